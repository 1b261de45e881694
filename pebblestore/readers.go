package pebblestore

import (
	"cmp"
	"fmt"
	"strings"

	"tidemark"
	"tidemark/internal/query"
)

// receiptsFrom returns the first message for which the participant's marks are a receipt, or 0 for all messages.
func (p *participantRecord) receiptsFrom() tidemark.SeqID {
	if from := max(p.First, p.skipped+1); from > 1 {
		return from
	}
	return 0
}

// SkipReceipts makes the marks of a participant no receipt for the entries up to last, although it may see them.
func (b *Batch) SkipReceipts(h *tidemark.Head, user tidemark.Principal, last tidemark.SeqID) error {
	if b.err != nil {
		return b.err
	}
	before, err := b.view.participantRecord(h, user)
	if err == nil && last > before.skipped {
		record := before
		record.skipped = last
		b.putParticipantRecord(h.Number, &before, &record)
	}
	return err
}

// receiptsFrom returns Cursor.From for the cursors of a user. It may be called during a walk.
func (v *view) receiptsFrom(h *tidemark.Head, user string) (tidemark.SeqID, error) {
	p, err := v.openSources().view.participantRecord(h, tidemark.Principal(user))
	return p.receiptsFrom(), err
}

// ReceiptsFrom implements query.ReceiptSight.
func (s sight) ReceiptsFrom(id tidemark.TimelineID, user tidemark.Principal) (tidemark.SeqID, error) {
	v, err := s.view()
	if err != nil {
		return 0, err
	}
	defer v.close()
	h, err := v.mustHead(id)
	if err != nil {
		return 0, err
	}
	p, err := v.participantRecord(&h, user)
	return p.receiptsFrom(), err
}

// scanReceipts is rows.cursors for a conversation. It sets Cursor.From.
func (v *view) scanReceipts(
	h *tidemark.Head, prefix, start tidemark.ReaderID, visit func(*tidemark.Cursor) bool,
) error {
	var (
		user   string
		from   tidemark.SeqID
		failed error
	)
	err := v.cursors(h.Number, prefix, start, func(c *tidemark.Cursor) bool {
		if c.Reader.User() != user {
			user = c.Reader.User()
			from, failed = v.receiptsFrom(h, user)
		}
		c.From = from
		return failed == nil && visit(c)
	})
	return cmp.Or(err, failed)
}

// marksOfUser returns the read mark of a user, and the highest delivered mark of the user and its devices.
func (v *view) marksOfUser(h *tidemark.Head, user string) (query.UserMarks, error) {
	own, _, err := v.storedCursor(h.Number, tidemark.ReaderID(user))
	marks := query.UserMarks{User: user, Delivered: own.Delivered, Read: own.Read}
	if err == nil {
		marks.From, err = v.receiptsFrom(h, user)
	}
	if err != nil {
		return marks, err
	}
	devices := tidemark.ReaderID(user + "#")
	err = v.cursors(h.Number, devices, devices, func(c *tidemark.Cursor) bool {
		marks.Delivered = max(marks.Delivered, c.Delivered)
		return true
	})
	return marks, err
}

// soleReader returns the viewer if it may see only its own cursors in a conversation, or else "".
func (v *view) soleReader(h *tidemark.Head, c *tidemark.Conversation) (tidemark.Principal, error) {
	if c.PrivateReadMarks {
		return v.viewerIn(h.Timeline), nil
	}
	return v.subscriberIn(h.Timeline, h.Number)
}

// scanCursors visits the cursors of a timeline that the viewer may see, after a reader ("" for the start), until visit
// returns false. Unless read is 0, it visits only the readers of that message. In a conversation those are users.
func (v *view) scanCursors(
	h *tidemark.Head, after tidemark.ReaderID, read tidemark.SeqID, visit func(*tidemark.Cursor) bool,
) error {
	settings, err := v.conversation(h.Number)
	if err != nil {
		return err
	}
	only, err := v.soleReader(h, &settings)
	if err != nil {
		return err
	}
	prefix := tidemark.ReaderID(only)
	start := prefix
	if after != "" && after >= prefix {
		start = after + "\x00"
	}
	if !strings.HasPrefix(string(start), string(only)) {
		return nil // all of them come before it
	}
	if settings.Version == 0 {
		return v.cursors(h.Number, prefix, start, func(c *tidemark.Cursor) bool {
			c.Timeline = h.Timeline
			return c.Read < read || visit(c)
		})
	}
	viewer := v.viewerIn(h.Timeline)
	return v.scanReceipts(h, prefix, start, func(c *tidemark.Cursor) bool {
		c.Timeline = h.Timeline
		if settings.PrivateDeletions && viewer != "" && !viewer.Owns(string(c.Reader)) {
			if _, hides := hiderOf(c.Reader); hides || (c.Delivered == 0 && !isUser(c.Reader)) {
				return true // it exists only for its floor
			}
			c.Floor = 0
		}
		isReader := isUser(c.Reader) && c.From <= read && read <= c.Read
		return (only != "" && !only.Owns(string(c.Reader))) || (read != 0 && !isReader) || visit(c)
	})
}

var errOtherUser = fmt.Errorf("%w: a participant may name only itself as user; another user needs read or inspect",
	tidemark.ErrPermissionDenied)

// ExplainUser implements query.ReceiptSight.
func (s sight) ExplainUser(
	id tidemark.TimelineID, seq tidemark.SeqID, user tidemark.Principal, inbox *tidemark.InboxEntry,
) (e query.ExplainedUser, err error) {
	v, err := s.view()
	if err != nil {
		return e, err
	}
	defer v.close()
	h, err := v.mustHead(id)
	if err != nil {
		return e, err
	}
	if viewer := v.viewerIn(id); viewer != "" && viewer != user {
		return e, &tidemark.TimelineError{Timeline: id, Err: errOtherUser}
	}
	p, err := v.participantRecord(&h, user)
	if err != nil {
		return e, err
	}
	e = query.ExplainedUser{First: p.First, Inbox: inbox}
	if e.Reach, err = v.reachOf(&h, seq, &p, inbox); err != nil || p.Role != 0 {
		return e, err
	}
	c, err := v.conversation(h.Number)
	if err != nil || c.Version == 0 {
		return e, err
	}
	removed, err := v.wasRemoved(&h, user)
	switch {
	case removed:
		e.Reach = tidemark.ReachRemoved
	case e.Reach == tidemark.ReachNotInInbox: // a recipient or a service can have a message without taking part
		e.Reach = tidemark.ReachNeverTookPart
	}
	return e, err
}

// reachOf judges by the record and the cursors of a user. inbox is nil if the user's inbox has not got the message.
func (v *view) reachOf(
	h *tidemark.Head, seq tidemark.SeqID, p *participantRecord, inbox *tidemark.InboxEntry,
) (tidemark.Reach, error) {
	own, _, err := v.cursor(h.Number, tidemark.ReaderID(p.User))
	if err != nil {
		return 0, err
	}
	marks, err := v.marksOfUser(h, string(p.User))
	switch {
	case err != nil:
		return 0, err
	case seq < p.First:
		return tidemark.ReachJoinedLater, nil
	case seq < own.Floor:
		return tidemark.ReachCleared, nil
	case seq < marks.From && seq <= marks.Delivered:
		return tidemark.ReachMarkedAtJoin, nil
	case seq <= marks.Read:
		return tidemark.ReachRead, nil
	case seq <= marks.Delivered:
		return tidemark.ReachDelivered, nil
	case inbox == nil:
		return tidemark.ReachNotInInbox, nil
	}
	inboxHead, found, err := v.head(inbox.Inbox)
	if err != nil || !found {
		return tidemark.ReachInInbox, err
	}
	if marks, err = v.marksOfUser(&inboxHead, string(p.User)); marks.Delivered >= inbox.SeqID {
		return tidemark.ReachDelivered, err
	}
	return tidemark.ReachInInbox, err
}
