package fsm

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"tidemark"
	"tidemark/internal/api/coder"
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
	kindArchive       = 22
	kindThaw          = 23
	kindTendArchive   = 24
	kindCleanUp       = 25
	kindUpdateDialogs = 26
	kindTendDialogs   = 27
	kindEraseUser     = 28
	kindRecordErasure = 29
	kindTendUsers     = 30
	kindCountErased   = 31
	kindAcks          = 32
	kindExpire        = 33
	kindUpdateBlocks  = 34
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
	kindArchive:       "archive",
	kindThaw:          "thaw",
	kindTendArchive:   "tend_archive",
	kindCleanUp:       "clean_up",
	kindUpdateDialogs: "update_dialogs",
	kindTendDialogs:   "tend_dialogs",
	kindEraseUser:     "erase_user",
	kindRecordErasure: "record_erasure",
	kindTendUsers:     "tend_users",
	kindCountErased:   "count_erased",
	kindAcks:          "acks",
	kindExpire:        "expire",
	kindUpdateBlocks:  "update_blocks",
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
func (a Act) Encode() []byte         { return encode(&command{kind: kindAct, act: &a}) }
func (a Archive) Encode() []byte     { return encode(&command{kind: kindArchive, archive: &a}) }
func (t Thaw) Encode() []byte        { return encode(&command{kind: kindThaw, thaw: &t}) }
func (t TendArchive) Encode() []byte { return encode(&command{kind: kindTendArchive, tendArchive: &t}) }
func (c CleanUp) Encode() []byte     { return encode(&command{kind: kindCleanUp, cleanUp: &c}) }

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
	changeAccess  *ChangeAccess
	act           *Act
	participants  *SetParticipants
	archive       *Archive
	thaw          *Thaw
	tendArchive   *TendArchive
	cleanUp       *CleanUp
	updateDialogs *UpdateDialogs
	tendDialogs   *TendDialogs
	eraseUser     *EraseUser
	recordErasure *RecordErasure
	tendUsers     *TendUsers
	countErased   *CountErased
	acks          *Acks
	expire        *Expire
	updateBlocks  *UpdateBlocks
}

func (cmd *command) fields(c *coder.Coder) {
	switch cmd.kind {
	case kindAppend:
		cmd.append.fields(c)
	case kindAppendBatch:
		cmd.batch.fields(c)
	case kindAck:
		cmd.ack.fields(c)
	case kindAcks:
		allocated(&cmd.acks).fields(c)
	case kindRaiseLevel:
		coder.Number(c, 1, &cmd.raiseLevel.Level)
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
		cmd.settle.fields(c)
	case kindCleanUp:
		allocated(&cmd.cleanUp).fields(c)
	case kindChangeAccess:
		allocated(&cmd.changeAccess).fields(c)
	case kindAct:
		allocated(&cmd.act).fields(c)
	case kindParticipants:
		allocated(&cmd.participants).fields(c)
	case kindArchive:
		allocated(&cmd.archive).fields(c)
	case kindThaw:
		allocated(&cmd.thaw).fields(c)
	case kindTendArchive:
		allocated(&cmd.tendArchive).fields(c)
	case kindUpdateDialogs:
		allocated(&cmd.updateDialogs).fields(c)
	case kindTendDialogs:
		allocated(&cmd.tendDialogs).fields(c)
	case kindEraseUser:
		allocated(&cmd.eraseUser).fields(c)
	case kindRecordErasure:
		allocated(&cmd.recordErasure).fields(c)
	case kindTendUsers:
		coder.Number(c, 1, &allocated(&cmd.tendUsers).ForgetBefore)
	case kindExpire:
		allocated(&cmd.expire).fields(c)
	case kindUpdateBlocks:
		allocated(&cmd.updateBlocks).fields(c)
	case kindCountErased:
		allocated(&cmd.countErased).fields(c)
	}
}

// allocated returns what a pointer points to, which it allocates if there is nothing.
func allocated[T any](pointer **T) *T {
	if *pointer == nil {
		*pointer = new(T)
	}
	return *pointer
}

func (a *Append) fields(c *coder.Coder) {
	d := &a.Draft
	coder.Text(c, 1, &d.Timeline)
	coder.Text(c, 2, &d.ID)
	coder.Text(c, 3, &d.Sender)
	coder.Text(c, 4, &d.Type)
	attributes(c, 5, &d.Attributes)
	coder.Instant(c, 6, &d.ClientTime, tidemark.NoTime)
	coder.Optional(c, 7, &a.Expected)
	coder.Payload(c, 8, &d.Payload)
	coder.Choice(c, 9, &a.FanOut.Recipients, &a.SkipSet)
	coder.Texts(c, 10, &a.FanOut.Inboxes)
	coder.Flag(c, 11, &a.AdvanceSender)
	coder.Flag(c, 12, &a.Participant)
	coder.Flag(c, 13, &a.BoundCursors)
	coder.Given(c, 14, &d.Timer.Seconds, &d.Timer.Given)
	coder.Number(c, 15, &d.Timer.At)
	coder.Flag(c, 16, &a.OwnLine)
	coder.Flag(c, 17, &a.AsUser)
}

func attributes(c *coder.Coder, n protowire.Number, values *tidemark.Attributes) {
	for a := range coder.Messages(c, n, "attribute", (*[]tidemark.Attribute)(values)) {
		coder.Text(c, 1, &a.Key)
		coder.Text(c, 2, &a.Value)
	}
}

func (b *AppendBatch) fields(c *coder.Coder) {
	for item := range coder.Messages(c, 1, "append", &b.Items) {
		item.fields(c)
	}
}

func (a *Ack) fields(c *coder.Coder) {
	coder.Text(c, 1, &a.Reader)
	for item := range coder.Messages(c, 2, "ack_item", &a.Items) {
		coder.Text(c, 1, &item.Timeline)
		coder.Optional(c, 2, &item.Delivered)
		coder.Optional(c, 3, &item.Read)
		coder.Optional(c, 4, &item.Floor)
		coder.Flag(c, 5, &item.Participant)
		coder.Flag(c, 6, &item.BoundCursors)
		coder.Number(c, 7, &item.MainRead)
		coder.Number(c, 8, &item.Binding)
	}
	coder.Flag(c, 3, &a.Rewind)
	coder.Flag(c, 4, &a.Partial)
}

func (s *SetRecipients) fields(c *coder.Coder) {
	coder.Text(c, 1, &s.Timeline)
	coder.Flag(c, 2, &s.Change.Replace)
	coder.Texts(c, 3, &s.Change.Add)
	coder.Texts(c, 4, &s.Change.Remove)
	coder.Optional(c, 5, &s.Change.ExpectedVersion)
}

func (t *Trim) fields(c *coder.Coder) {
	coder.Text(c, 1, &t.Timeline)
	coder.Number(c, 2, &t.First)
}

func (d *DeleteTimeline) fields(c *coder.Coder) {
	coder.Text(c, 1, &d.Timeline)
	coder.Optional(c, 2, &d.Expected)
}

func (u *UpdateTimeline) fields(c *coder.Coder) {
	coder.Text(c, 1, &u.Timeline)
	attributes(c, 2, &u.Set)
	coder.Texts(c, 3, &u.Remove)
}

func (s *SetPolicy) fields(c *coder.Coder) {
	p := &s.Policy
	coder.Text(c, 1, &p.Prefix)
	coder.Number(c, 2, &p.MaxAge)
	coder.Number(c, 3, &p.MaxMessages)
	coder.Number(c, 4, &p.MaxBytes)
	coder.Flag(c, 5, &p.AckedByAll)
	coder.Texts(c, 6, &p.AckedBy)
	coder.Number(c, 7, &p.KeepAtLeast)
	coder.Number(c, 8, &p.CursorMaxIdle)
	coder.Number(c, 9, &p.CompactRevisionsAfter)
	coder.Number(c, 10, &p.ArchiveAfter)
	coder.Number(c, 11, &p.KeepHot)
	coder.Flag(c, 12, &p.Exact)
	coder.Flag(c, 13, &p.FirstLimit)
}

func (i *Import) fields(c *coder.Coder) {
	coder.Text(c, 1, &i.Timeline)
	coder.Number(c, 2, &i.First)
	coder.Hash(c, 3, i.Previous[:])
	for item := range coder.Messages(c, 4, "import_item", &i.Items) {
		item.fields(c)
	}
	coder.Instant(c, 5, &i.PreviousTime, 0)
}

func (i *ImportItem) fields(c *coder.Coder) {
	draftField(c, &i.Draft)
	coder.Instant(c, 2, &i.ServerTime, 0)
	coder.Hash(c, 3, i.Digest[:])
	for r := range coder.Message(c, 4, "import_revision", &i.Revision) {
		coder.Number(c, 1, &r.Number)
		coder.Instant(c, 2, &r.Time, 0)
		coder.Flag(c, 3, &r.Redacted)
		coder.Hash(c, 4, r.Original[:])
		coder.Flag(c, 5, &r.Expired)
	}
	for r := range coder.Message(c, 5, "import_revises", &i.Revises) {
		coder.Number(c, 1, &r.SeqID)
		coder.Number(c, 2, &r.Number)
		coder.Flag(c, 3, &r.Redacted)
		coder.Hash(c, 4, r.Content[:])
		coder.Flag(c, 5, &r.Superseded)
		coder.Flag(c, 6, &r.Compacted)
		coder.Flag(c, 7, &r.Expired)
	}
	coder.Number(c, 6, &i.ExpiresAt)
	coder.Number(c, 7, &i.Thread)
	coder.Flag(c, 8, &i.Silent)
}

func (r *Revise) fields(c *coder.Coder) {
	if c.Reading() {
		r.Draft.ClientTime = tidemark.NoTime // also if there is no draft
	}
	a := draftField(c, &r.Draft)
	if a.Expected != nil || !a.FanOut.None() || a.AdvanceSender || a.Participant || a.BoundCursors ||
		a.OwnLine || a.AsUser || a.SkipSet || a.Draft.ClientTime != tidemark.NoTime {
		c.Fail(fmt.Errorf("%w: revise has a draft with more than its content", tidemark.ErrCorrupt))
	}
	coder.Number(c, 2, &r.SeqID)
	coder.Optional(c, 3, &r.Expected)
	coder.Flag(c, 4, &r.Redact)
	coder.Flag(c, 5, &r.Participant)
	coder.Flag(c, 6, &r.AsUser)
	r.partialFields(c)
}

// draftField is field 1, an Append that stands for its draft. It returns the Append.
func draftField(c *coder.Coder, d *tidemark.Draft) (a Append) {
	a.Draft = *d
	a.Draft.Timer = tidemark.Timer{} // only an append has one
	always := &a
	for range coder.Message(c, 1, "append", &always) {
		a.fields(c)
	}
	*d = a.Draft
	return a
}

func (t *TrimChanges) fields(c *coder.Coder) {
	if !c.Reading() || c.Value() != 0 { // 0 is refused
		coder.Number(c, 1, &t.First)
	}
}

func (n *NameCluster) fields(c *coder.Coder) {
	if c.Is(1, protowire.BytesType) && len(c.Bytes()) != len(n.ID) {
		c.Fail(fmt.Errorf("%w: the id of a cluster has %d bytes, not %d",
			tidemark.ErrCorrupt, len(c.Bytes()), len(n.ID)))
	}
	coder.Hash(c, 1, n.ID[:])
}

func (d *DeleteCursors) fields(c *coder.Coder) {
	for cursor := range coder.Messages(c, 1, "cursor_name", &d.Cursors) {
		coder.Text(c, 1, &cursor.Timeline)
		coder.Text(c, 2, &cursor.Reader)
	}
	coder.Instant(c, 2, &d.IdleSince, tidemark.NoTime)
}

func (t *Tidy) fields(c *coder.Coder) {
	coder.Text(c, 1, &t.Timeline)
	coder.Number(c, 2, &t.First)
	coder.Number(c, 3, &t.Last)
	coder.Flag(c, 4, &t.Compact)
}

func (s *Settle) fields(c *coder.Coder) {
	coder.Number(c, 1, &s.Index)
	coder.Text(c, 2, &s.Timeline)
	coder.Number(c, 3, &s.Next)
}

func (u *CleanUp) fields(c *coder.Coder) {
	coder.Number(c, 1, &u.Number)
	for reference := range coder.Messages(c, 2, "reference", &u.References) {
		coder.Number(c, 1, &reference.Inbox)
		coder.Number(c, 2, &reference.SeqID)
	}
	coder.Number(c, 3, &u.Run)
	coder.Flag(c, 4, &u.Search)
}

func (a *Archive) fields(c *coder.Coder) {
	coder.Text(c, 1, &a.Object)
	coder.Number(c, 2, &a.First)
	coder.Hash(c, 3, a.Hash[:])
	coder.Number(c, 4, &a.Stored)
	coder.Flag(c, 5, &a.Referenced)
}

func (t *Thaw) fields(c *coder.Coder) {
	coder.Text(c, 1, &t.Object)
	coder.Payload(c, 2, &t.Content)
	coder.Flag(c, 3, &t.Lost)
}

func (t *TendArchive) fields(c *coder.Coder) {
	coder.Flag(c, 1, &t.Begin)
	coder.Text(c, 2, &t.Adopt)
	coder.Texts(c, 3, &t.Orphans)
	coder.Number(c, 4, &t.Swept)
	coder.Text(c, 5, &t.SweptOwner)
	coder.Texts(c, 6, &t.Collected)
	coder.Text(c, 7, &t.Claim)
	coder.Texts(c, 8, &t.Homes)
	coder.Number(c, 9, &t.Grace)
	coder.Number(c, 10, &t.Intend)
	coder.Number(c, 11, &t.Seal)
	coder.Number(c, 12, &t.Location)
	coder.Flag(c, 13, &t.Foreign)
	coder.Number(c, 14, &t.Listed)
	coder.Number(c, 15, &t.ComparedIn)
	coder.Number(c, 16, &t.Missing)
	coder.Text(c, 17, &t.Remove)
}
