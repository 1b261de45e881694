package fsm

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"tidemark"
)

// This file is fsmpb/command.proto for package fsm: each message has one function that lists its
// fields, in ascending order. The function encodes and decodes them.

// The kinds of commands.
const (
	kindAppend        = 1
	kindAppendBatch   = 2
	kindAck           = 3
	kindNoop          = 4
	kindRaiseLevel    = 5
	kindSetRecipients = 6
	kindTrim          = 7
	kindDelete        = 8
	kindUpdate        = 9
	kindSetPolicy     = 10
	kindImport        = 11
	kindRevise        = 12
	kindTrimChanges   = 14
	kindNameCluster   = 15
	kindDeleteCursors = 16
	kindTidy          = 17
	kindChangeAccess  = 18
	kindAct           = 19
	kindSettle        = 20
	kindParticipants  = 21
)

// kindNames has the name of each kind, for errors.
var kindNames = [...]string{
	kindAppend:        "append",
	kindAppendBatch:   "append_batch",
	kindAck:           "ack",
	kindNoop:          "noop",
	kindRaiseLevel:    "raise_level",
	kindSetRecipients: "set_recipients",
	kindTrim:          "trim",
	kindDelete:        "delete_timeline",
	kindUpdate:        "update_timeline",
	kindSetPolicy:     "set_policy",
	kindImport:        "import",
	kindRevise:        "revise",
	kindTrimChanges:   "trim_changes",
	kindNameCluster:   "name_cluster",
	kindDeleteCursors: "delete_cursors",
	kindTidy:          "tidy",
	kindChangeAccess:  "change_access",
	kindAct:           "act",
	kindSettle:        "settle",
	kindParticipants:  "set_participants",
}

// Encode returns the command for AppendEntry, as do the methods below.
func (a Append) Encode() []byte      { return encode(&command{kind: kindAppend, append: a}) }
func (b AppendBatch) Encode() []byte { return encode(&command{kind: kindAppendBatch, batch: b}) }
func (a Ack) Encode() []byte         { return encode(&command{kind: kindAck, ack: a}) }
func (Noop) Encode() []byte          { return encode(&command{kind: kindNoop}) }
func (r RaiseLevel) Encode() []byte  { return encode(&command{kind: kindRaiseLevel, raiseLevel: r}) }
func (s SetRecipients) Encode() []byte {
	return encode(&command{kind: kindSetRecipients, setRecipients: s})
}
func (t Trim) Encode() []byte           { return encode(&command{kind: kindTrim, trim: t}) }
func (d DeleteTimeline) Encode() []byte { return encode(&command{kind: kindDelete, deleteTimeline: d}) }
func (u UpdateTimeline) Encode() []byte { return encode(&command{kind: kindUpdate, updateTimeline: u}) }
func (s SetPolicy) Encode() []byte      { return encode(&command{kind: kindSetPolicy, setPolicy: s}) }
func (i Import) Encode() []byte         { return encode(&command{kind: kindImport, imp: i}) }
func (r Revise) Encode() []byte         { return encode(&command{kind: kindRevise, revise: r}) }
func (t TrimChanges) Encode() []byte    { return encode(&command{kind: kindTrimChanges, trimChanges: t}) }
func (n NameCluster) Encode() []byte    { return encode(&command{kind: kindNameCluster, nameCluster: n}) }
func (d DeleteCursors) Encode() []byte {
	return encode(&command{kind: kindDeleteCursors, deleteCursors: d})
}
func (t Tidy) Encode() []byte   { return encode(&command{kind: kindTidy, tidy: t}) }
func (s Settle) Encode() []byte { return encode(&command{kind: kindSettle, settle: s}) }
func (c ChangeAccess) Encode() []byte {
	return encode(&command{kind: kindChangeAccess, changeAccess: &c})
}
func (s SetParticipants) Encode() []byte {
	return encode(&command{kind: kindParticipants, participants: &s})
}
func (a Act) Encode() []byte { return encode(&command{kind: kindAct, act: &a}) }

// command is one command. Only the field that kind names is set. Decoded texts and payloads share
// memory with the encoded command. Whoever keeps one for long must copy it, or it keeps the whole
// entry alive.
type command struct {
	kind           protowire.Number
	append         Append
	batch          AppendBatch
	ack            Ack
	raiseLevel     RaiseLevel
	setRecipients  SetRecipients
	trim           Trim
	deleteTimeline DeleteTimeline
	updateTimeline UpdateTimeline
	setPolicy      SetPolicy
	imp            Import
	revise         Revise
	trimChanges    TrimChanges
	nameCluster    NameCluster
	deleteCursors  DeleteCursors
	tidy           Tidy
	settle         Settle
	// These are large and rare. As values they would make every append clear more memory.
	changeAccess *ChangeAccess
	act          *Act
	participants *SetParticipants
}

func (cmd *command) fields(c *coder) {
	switch cmd.kind {
	case kindAppend:
		cmd.append.fields(c)
	case kindAppendBatch:
		cmd.batch.fields(c)
	case kindAck:
		cmd.ack.fields(c)
	case kindRaiseLevel:
		number(c, 1, &cmd.raiseLevel.Level)
	case kindSetRecipients:
		cmd.setRecipients.fields(c)
	case kindTrim:
		cmd.trim.fields(c)
	case kindDelete:
		cmd.deleteTimeline.fields(c)
	case kindUpdate:
		cmd.updateTimeline.fields(c)
	case kindSetPolicy:
		cmd.setPolicy.fields(c)
	case kindImport:
		cmd.imp.fields(c)
	case kindRevise:
		cmd.revise.fields(c)
	case kindTrimChanges:
		cmd.trimChanges.fields(c)
	case kindNameCluster:
		cmd.nameCluster.fields(c)
	case kindDeleteCursors:
		cmd.deleteCursors.fields(c)
	case kindTidy:
		cmd.tidy.fields(c)
	case kindSettle:
		number(c, 1, &cmd.settle.Index)
	case kindChangeAccess:
		allocated(&cmd.changeAccess).fields(c)
	case kindAct:
		allocated(&cmd.act).fields(c)
	case kindParticipants:
		allocated(&cmd.participants).fields(c)
	}
}

// allocated returns what a pointer points to, which it allocates if there is nothing.
func allocated[T any](pointer **T) *T {
	if *pointer == nil {
		*pointer = new(T)
	}
	return *pointer
}

func (a *Append) fields(c *coder) {
	d := &a.Draft
	text(c, 1, &d.Timeline)
	text(c, 2, &d.ID)
	text(c, 3, &d.Sender)
	text(c, 4, &d.Type)
	attributes(c, 5, &d.Attributes)
	instant(c, 6, &d.ClientTime, tidemark.NoTime)
	optional(c, 7, &a.Expected)
	payload(c, 8, &d.Payload)
	flag(c, 9, &a.FanOut.Recipients)
	texts(c, 10, &a.FanOut.Inboxes)
	flag(c, 11, &a.AdvanceSender)
	flag(c, 12, &a.Participant)
}

func attributes(c *coder, n protowire.Number, values *tidemark.Attributes) {
	for a := range messages(c, n, "attribute", (*[]tidemark.Attribute)(values)) {
		text(c, 1, &a.Key)
		text(c, 2, &a.Value)
	}
}

func (b *AppendBatch) fields(c *coder) {
	for item := range messages(c, 1, "append", &b.Items) {
		item.fields(c)
	}
}

func (a *Ack) fields(c *coder) {
	text(c, 1, &a.Reader)
	for item := range messages(c, 2, "ack_item", &a.Items) {
		text(c, 1, &item.Timeline)
		optional(c, 2, &item.Delivered)
		optional(c, 3, &item.Read)
		optional(c, 4, &item.Floor)
		flag(c, 5, &item.Participant)
	}
	flag(c, 3, &a.Rewind)
	flag(c, 4, &a.Partial)
}

func (s *SetRecipients) fields(c *coder) {
	text(c, 1, &s.Timeline)
	flag(c, 2, &s.Change.Replace)
	texts(c, 3, &s.Change.Add)
	texts(c, 4, &s.Change.Remove)
	optional(c, 5, &s.Change.ExpectedVersion)
}

func (s *SetParticipants) fields(c *coder) {
	text(c, 1, &s.Timeline)
	for join := range messages(c, 2, "join", &s.Change.Add) {
		text(c, 1, &join.User)
		number(c, 2, &join.Role)
		number(c, 3, &join.First)
	}
	texts(c, 3, &s.Change.Remove)
	setting(c, 4, &s.Change.FanOut)
	setting(c, 5, &s.Change.PrivateReadMarks)
	optional(c, 6, &s.Change.ExpectedVersion)
	for a := range message(c, 7, "append", &s.Message) {
		a.fields(c)
	}
}

func (t *Trim) fields(c *coder) {
	text(c, 1, &t.Timeline)
	number(c, 2, &t.First)
}

func (d *DeleteTimeline) fields(c *coder) {
	text(c, 1, &d.Timeline)
	optional(c, 2, &d.Expected)
}

func (u *UpdateTimeline) fields(c *coder) {
	text(c, 1, &u.Timeline)
	attributes(c, 2, &u.Set)
	texts(c, 3, &u.Remove)
}

func (s *SetPolicy) fields(c *coder) {
	p := &s.Policy
	text(c, 1, &p.Prefix)
	number(c, 2, &p.MaxAge)
	number(c, 3, &p.MaxMessages)
	number(c, 4, &p.MaxBytes)
	flag(c, 5, &p.AckedByAll)
	texts(c, 6, &p.AckedBy)
	number(c, 7, &p.KeepAtLeast)
	number(c, 8, &p.CursorMaxIdle)
	number(c, 9, &p.CompactRevisionsAfter)
}

func (i *Import) fields(c *coder) {
	text(c, 1, &i.Timeline)
	number(c, 2, &i.First)
	hash(c, 3, i.Previous[:])
	for item := range messages(c, 4, "import_item", &i.Items) {
		item.fields(c)
	}
	instant(c, 5, &i.PreviousTime, 0)
}

func (i *ImportItem) fields(c *coder) {
	draftField(c, &i.Draft)
	instant(c, 2, &i.ServerTime, 0)
	hash(c, 3, i.Digest[:])
	for r := range message(c, 4, "import_revision", &i.Revision) {
		number(c, 1, &r.Number)
		instant(c, 2, &r.Time, 0)
		flag(c, 3, &r.Redacted)
		hash(c, 4, r.Original[:])
	}
	for r := range message(c, 5, "import_revises", &i.Revises) {
		number(c, 1, &r.SeqID)
		number(c, 2, &r.Number)
		flag(c, 3, &r.Redacted)
		hash(c, 4, r.Content[:])
		flag(c, 5, &r.Superseded)
		flag(c, 6, &r.Compacted)
	}
}

func (r *Revise) fields(c *coder) {
	if c.mode == reading {
		r.Draft.ClientTime = tidemark.NoTime // also if there is no draft
	}
	a := draftField(c, &r.Draft)
	if a.Expected != nil || !a.FanOut.None() || a.AdvanceSender || a.Participant ||
		a.Draft.ClientTime != tidemark.NoTime {
		c.fail(fmt.Errorf("%w: revise has a draft with more than its content", tidemark.ErrCorrupt))
	}
	number(c, 2, &r.SeqID)
	optional(c, 3, &r.Expected)
	flag(c, 4, &r.Redact)
	flag(c, 5, &r.Participant)
}

// draftField is field 1, an Append that stands for its draft. It returns the Append.
func draftField(c *coder, d *tidemark.Draft) (a Append) {
	a.Draft = *d
	if c.mode != reading || c.is(1, protowire.BytesType) {
		o := c.enter(1, "append")
		a.fields(c)
		c.leave(o, 2)
	}
	*d = a.Draft
	return a
}

func (t *TrimChanges) fields(c *coder) {
	if c.mode != reading || c.next.value != 0 { // 0 is refused
		number(c, 1, &t.First)
	}
}

func (n *NameCluster) fields(c *coder) {
	if c.is(1, protowire.BytesType) && len(c.next.bytes) != len(n.ID) {
		c.fail(fmt.Errorf("%w: the id of a cluster has %d bytes, not %d",
			tidemark.ErrCorrupt, len(c.next.bytes), len(n.ID)))
	}
	hash(c, 1, n.ID[:])
}

func (d *DeleteCursors) fields(c *coder) {
	for cursor := range messages(c, 1, "cursor_name", &d.Cursors) {
		text(c, 1, &cursor.Timeline)
		text(c, 2, &cursor.Reader)
	}
	instant(c, 2, &d.IdleSince, tidemark.NoTime)
}

func (t *Tidy) fields(c *coder) {
	text(c, 1, &t.Timeline)
	number(c, 2, &t.First)
	number(c, 3, &t.Last)
	flag(c, 4, &t.Compact)
}

func (a *ChangeAccess) fields(c *coder) {
	number(c, 1, &a.Action)
	text(c, 2, &a.Grant.Subject)
	number(c, 3, &a.Grant.Verbs)
	text(c, 4, &a.Grant.Scope)
	flag(c, 5, &a.Grant.Exact)
	flag(c, 6, &a.Grant.Deny)
	text(c, 7, &a.Principal)
	text(c, 8, &a.Name)
	hash(c, 9, a.Hash[:])
	number(c, 10, &a.Lifetime)
	number(c, 11, &a.Overlap)
	text(c, 12, &a.FirstAdmin)
	text(c, 13, &a.Author.Principal)
	number(c, 14, &a.Author.Issued)
	hash(c, 15, a.Author.Key[:])
	number(c, 16, &a.WallTime)
	flag(c, 17, &a.Grant.Participants)
}

func (a *Act) fields(c *coder) {
	text(c, 1, &a.ID)
	text(c, 2, &a.Who)
	text(c, 3, &a.How)
	text(c, 4, &a.From)
	text(c, 5, &a.Node)
	text(c, 6, &a.Action)
	text(c, 7, &a.Detail)
	text(c, 8, &a.Outcome)
	payload(c, 9, &a.Command)
}
