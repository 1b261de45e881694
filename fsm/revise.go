package fsm

import (
	"fmt"

	"tidemark"
	"tidemark/pebblestore"
)

// revise applies one Revise. It looks for a duplicate first: a revision that was applied has
// changed the message's revision number, and may have redacted the message.
func (t *transition) revise(c *Revise) (ReviseResult, error) {
	if err := checkRevise(c, t.names()); err != nil {
		return ReviseResult{}, err
	}
	if c.AsUser {
		if err := t.bindSender(&c.Draft, &c.Participant); err != nil {
			return ReviseResult{}, err
		}
	}
	head, err := t.existing(c.Draft.Timeline)
	if c.Participant && reasonOf(err) != nil {
		err = refuseIn(c.Draft.Timeline, refusalOf(0, toRevise, c.AsUser))
	}
	if err != nil {
		return ReviseResult{}, err
	}
	known, found, err := t.batch.Lookup(head.Number, c.Draft.ID)
	if found && known.Gone {
		return t.repeatGoneRevision(c, head, known.SeqID)
	}
	if err == nil && !found { // the entry of a revision follows its message
		err = t.batch.Archive().CheckID(head, c.Draft.ID, c.SeqID, tidemark.NoTime)
	}
	var retry bool
	if err == nil && found {
		retry, err = t.isRevisionRetry(c, head, known)
	}
	if err != nil {
		return ReviseResult{}, err
	}
	if retry {
		if first, err := t.repeatRevision(head.Number, known.SeqID); err != nil || first.Duplicate {
			return first, err
		}
	}
	var reviser tidemark.Participant
	if c.Participant {
		if reviser, err = t.participant(head, true, c.Draft.Sender); err != nil {
			return ReviseResult{}, err
		}
	}
	switch {
	case c.Participant && reviser.Role < tidemark.Writer:
		return ReviseResult{}, refuseIn(head.Timeline, refusalOf(reviser.Role, toRevise, c.AsUser))
	case found && known.SeqID < reviser.First:
		return ReviseResult{}, refuse(tidemark.ErrMessageIDConflict)
	case found:
		return ReviseResult{}, t.revisionConflict(c, head.Number, known.SeqID)
	}
	target, err := t.revisable(head, c, &reviser)
	request := c.Draft // a retry lacks what the edit keeps, and what judgeEdit adds
	if err == nil && !c.Redact {
		err = t.completeEdit(c, head, &target, &reviser)
	}
	if err == nil && !c.Redact {
		err = t.saltEdit(c, &request, head, &target)
	}
	if err != nil {
		return ReviseResult{}, err
	}
	return t.execRevise(c, head, &target, c.requestHash(&request), false)
}

// completeEdit makes the draft of an edit the whole new content of its message, and judges that.
func (t *transition) completeEdit(
	c *Revise, head *tidemark.Head, target *tidemark.Message, reviser *tidemark.Participant,
) error {
	c.Draft = c.merged(target)
	if size := c.Draft.Attributes.Size(); size > rule1AttributesBytes {
		return invalid("attributes", "would have %d bytes with those that the message keeps; limit is %d bytes",
			size, rule1AttributesBytes)
	}
	if t.isSilent(&c.Draft) != t.isSilent(&target.Draft) {
		return invalid("attributes", "must have %s if the message has it, and only then", tidemark.SilentAttribute)
	}
	return t.judgeEdit(&c.Draft, head, target, reviser)
}

// revisionConflict is conflict for the message id of a revision.
func (t *transition) revisionConflict(c *Revise, number uint64, seq tidemark.SeqID) error {
	m, err := t.batch.Message(number, seq)
	if err != nil {
		return fmt.Errorf("read the message that has the id: %w", err)
	}
	differs := &tidemark.MessageIDConflictError{SeqID: seq}
	switch r := m.Revises; {
	case r == nil: // the id belongs to a message
	case r.SeqID != c.SeqID:
		differs.Fields = []string{"seq_id"}
	case r.Redacted != c.Redact:
		differs.Fields = []string{"redact"}
	case m.Sender != c.Draft.Sender:
		differs.Fields = []string{"sender"}
	default:
		differs.Fields = []string{"content"}
	}
	return refuse(differs)
}

// revisable returns the message to revise, or a refusal if it cannot be revised. reviser is zero unless the
// command is that of a participant.
func (t *transition) revisable(
	head *tidemark.Head, c *Revise, reviser *tidemark.Participant,
) (target tidemark.Message, err error) {
	if c.SeqID < max(head.First, reviser.First) || c.SeqID > head.Last {
		return target, refuse(tidemark.ErrMessageNotFound)
	}
	reference, err := t.batch.IsReference(head.Number, c.SeqID)
	if err != nil {
		return target, err
	}
	if reference {
		return target, invalid("seq_id",
			"is an entry of an inbox: revise the message that it refers to")
	}
	if target, err = t.batch.Message(head.Number, c.SeqID); err != nil {
		return target, err
	}
	target.Timeline = head.Timeline
	var revision uint64
	if target.Revision != nil {
		revision = target.Revision.Number
	}
	switch {
	case target.Revises != nil && target.Revises.Lost:
		return target, refuse(tidemark.ErrMessageNotFound)
	case target.Revises != nil && target.Revises.Compacted:
		return target, invalid("seq_id", "is a revision entry: revise the message")
	case target.Revises != nil:
		return target, invalid("seq_id",
			"is a revision entry: revise message %d", target.Revises.SeqID)
	case c.Participant && !reviser.User.Owns(target.Sender) && (reviser.Role != tidemark.Moderator || !c.Redact):
		if c.AsUser {
			return target, refuseIn(head.Timeline, errNotTheSenders)
		}
		return target, refuseIn(head.Timeline, errOthersMessage)
	case target.Revision != nil && target.Revision.Redacted:
		return target, refuse(tidemark.ErrRedacted)
	case c.Expected != nil && *c.Expected != revision:
		return target, refuse(&tidemark.RevisionConflictError{Expected: *c.Expected, Revision: revision})
	}
	return target, nil
}

// execRevise writes the revision. The order matters: the revision entry has the hash of the
// message's new content, and the inboxes get references to the entry.
func (t *transition) execRevise(
	c *Revise, head *tidemark.Head, target *tidemark.Message, request tidemark.ContentHash, expired bool,
) (ReviseResult, error) {
	revision := &tidemark.Revision{
		Number: 1, SeqID: head.Last + 1, Time: max(t.time, head.LastTime), Redacted: c.Redact, Expired: expired,
	}
	if before := target.Revision; before != nil {
		revision.Number, revision.Original = before.Number+1, before.Original
	} else {
		revision.Original = target.Hash(tidemark.HashPayload(target.Payload))
	}
	if err := t.beforeRevise(head, target); err != nil {
		return ReviseResult{}, err
	}
	former := target.Draft
	head.Bytes -= uint64(target.Size())
	target.Type, target.Attributes, target.Payload = c.Draft.Type, c.Draft.Attributes, c.Draft.Payload
	target.Revision = revision
	head.Bytes += uint64(target.Size())

	entry := &tidemark.Message{
		Draft: tidemark.Draft{
			Timeline: head.Timeline, ID: c.Draft.ID, Sender: c.Draft.Sender, ClientTime: tidemark.NoTime,
		},
		SeqID:      revision.SeqID,
		ServerTime: revision.Time,
		Revises:    &tidemark.Revises{SeqID: target.SeqID, Number: revision.Number, Redacted: c.Redact},
	}
	entry.Revises.Expired = expired
	t.completeRevisionEntry(target, entry)
	t.batch.ReplaceMessage(head.Number, target)
	if !c.Redact {
		entry.Revises.Content = target.Hash(tidemark.HashPayload(target.Payload))
	}
	entry.Digest = tidemark.NextRevisionDigest(head.Digest, entry)
	if t.batch.Level() >= LevelMessageCounts {
		t.batch.PutRevisionEntry(head.Number, entry, request)
	} else {
		t.batch.PutMessage(head.Number, entry, request)
		head.Bytes += uint64(entry.Size())
	}
	head.Last, head.LastTime, head.Digest = entry.SeqID, entry.ServerTime, entry.Digest
	t.batch.PutHead(*head)

	inboxes, err := t.deliverRevision(head, &former, target, entry)
	if err == nil {
		err = t.afterRevise(head, &former, target)
	}
	if err == nil && c.Redact {
		err = t.batch.PutRedacted(head.Number, target.SeqID, pebblestore.CountedUser(target))
	}
	return ReviseResult{
		Revision: revision.Number, SeqID: entry.SeqID, ServerTime: entry.ServerTime, Digest: entry.Digest,
		Inboxes: inboxes,
	}, err
}

// repeatRevision returns the result of the first revision to a retry. The result is zero if the entry is no
// revision entry: an import can give a message any hash, also that of a request.
func (t *transition) repeatRevision(number uint64, seq tidemark.SeqID) (ReviseResult, error) {
	entry, err := t.batch.Message(number, seq)
	if err != nil || entry.Revises == nil {
		return ReviseResult{}, err
	}
	return ReviseResult{
		Revision: entry.Revises.Number, SeqID: seq, ServerTime: entry.ServerTime, Digest: entry.Digest, Duplicate: true,
	}, nil
}

func checkRevise(c *Revise, names *nameRules) error {
	if err := checkDraft(&c.Draft, names, whole); err != nil {
		return err
	}
	content := c.Draft.Type != "" || len(c.Draft.Payload) > 0 || len(c.Draft.Attributes) > 0 || c.Partial != nil
	switch {
	case c.SeqID == 0:
		return invalid("seq_id", "must not be 0")
	case c.Redact && content:
		return invalid("redact", "must not be set together with content")
	case c.Partial != nil:
		return refuse(c.Partial.Validate(&c.Draft))
	}
	return nil
}
