package fsm

import (
	"tidemark"
	"tidemark/internal/query"
)

// ack applies one Ack. It checks all items before it writes a cursor. If an item fails, it writes
// none, or in a partial Ack those of the other items.
func (t *transition) ack(a *Ack) (result AckResult, err error) {
	if err := checkName(string(a.Reader), t.names().reader, whole, "reader"); err != nil {
		return AckResult{}, err
	}
	valid := make([]*AckItem, 0, len(a.Items))
	result.Heads = make([]tidemark.Head, 0, len(a.Items))
	for i := range a.Items {
		item, at := &a.Items[i], itemIndex(i)
		if a.Partial {
			at = whole // its timeline names the item
		}
		head, err := t.acknowledgeable(a.Reader, item, at)
		if reason := reasonOf(err); reason != nil {
			failed := &tidemark.TimelineError{Timeline: item.Timeline, Err: reason}
			if !a.Partial {
				return AckResult{}, refuse(failed)
			}
			result.Failed = append(result.Failed, failed)
			continue
		}
		if err != nil {
			return AckResult{}, err
		}
		valid, result.Heads = append(valid, item), append(result.Heads, head)
	}
	t.delivered += len(valid)
	result.Cursors = make([]tidemark.Cursor, 0, len(valid))
	for i, item := range valid {
		t.onAck(a.Reader, item)
		if err := result.add(t.move(a, item, &result.Heads[i])); err != nil {
			return AckResult{}, err
		}
	}
	return result, nil
}

// acknowledgeable returns the head of the item's timeline, or a refusal if the item fails.
func (t *transition) acknowledgeable(
	reader tidemark.ReaderID, item *AckItem, at itemIndex,
) (head tidemark.Head, err error) {
	if err := checkName(string(item.Timeline), t.names().timeline, at, "timeline"); err != nil {
		return head, err
	}
	head, exists, err := t.batch.Head(item.Timeline)
	if err != nil {
		return head, err
	}
	limited, err := t.needsParticipant(item.Timeline, string(reader), item.Participant, item.Binding)
	if err != nil {
		return head, err
	}
	if limited {
		item.BoundCursors = item.BoundCursors || item.Binding == query.InConversations
		switch p, err := t.participant(&head, exists, string(reader)); {
		case err != nil:
			return head, err
		case p.Role == 0:
			return head, refuse(refusalOf(p.Role, "ack", !item.Participant))
		}
	}
	if !exists {
		return head, refuse(tidemark.ErrTimelineNotFound)
	}
	return head, checkMarks(item, at, head.Last)
}

// checkMarks refuses marks beyond the last SeqID: nobody has read a message that does not exist.
func checkMarks(item *AckItem, at itemIndex, last tidemark.SeqID) error {
	if item.Delivered != nil && *item.Delivered > last {
		return invalid(at.field("delivered_seq_id"),
			"is %d, beyond the last sequence id %d", *item.Delivered, last)
	}
	if item.Read != nil && *item.Read > last {
		return invalid(at.field("read_seq_id"), "is %d, beyond the last sequence id %d", *item.Read, last)
	}
	if item.MainRead > last {
		return invalid(at.field("main_read_seq_id"),
			"is %d, beyond the last sequence id %d", item.MainRead, last)
	}
	if item.Floor != nil && *item.Floor > last+1 {
		return invalid(at.field("floor_seq_id"), "is %d, beyond the next sequence id %d", *item.Floor, last+1)
	}
	return nil
}

// movedCursor is a cursor after an item.
type movedCursor struct {
	tidemark.Cursor
	// private says that others must not see its floor, and marked that its delivered mark or read mark has moved.
	private, marked bool
	// user is nil unless the reader is a participant's device. It is then the cursor of that participant.
	user *movedCursor
}

// add adds the outcome of move, and returns its error.
func (r *AckResult) add(c movedCursor, err error) error {
	if c.private {
		if r.Private == nil {
			r.Private = make(map[int]bool)
		}
		r.Private[len(r.Cursors)] = c.marked
	}
	r.Cursors = append(r.Cursors, c.Cursor)
	if c.user == nil {
		return err
	}
	if r.OfUser == nil {
		r.OfUser = new(AckResult)
	}
	return r.OfUser.add(*c.user, err)
}

// move moves one cursor and returns it. If no mark moves, it writes only the time, and only once
// per tidemark.CursorLifeInterval, to show that the reader is still active.
func (t *transition) move(a *Ack, item *AckItem, head *tidemark.Head) (c movedCursor, err error) {
	if c.user, err = t.moveUser(a, item, head); err != nil {
		return c, err
	}
	var found bool
	if c.Cursor, found, err = t.batch.Cursor(head.Number, a.Reader); err != nil {
		return c, err
	}
	if !found {
		c.Cursor = tidemark.Cursor{UpdatedTime: tidemark.NoTime}
	}
	c.Timeline, c.Reader = head.Timeline, a.Reader
	delivered, read, floor := forward(&c.Cursor, item)
	if a.Rewind {
		delivered, read, floor = rewind(&c.Cursor, item)
	}
	if c.user != nil { // the user's cursor has taken these two marks
		read, floor = min(read, c.Read), min(floor, c.Floor)
	}
	delivered, read = plantedCursorRegress(item, delivered, read)
	more, moreMoved, err := t.beforeMove(a, item, head, read)
	if err == nil && floor|c.Floor != 0 {
		c.private, err = t.hidesFloors(head)
	}
	c.marked = delivered != c.Delivered || read != c.Read
	alive := found && t.batch.Level() >= LevelIdleCursors && t.time-c.UpdatedTime >= rule9CursorLife
	alive = alive || (c.user != nil && c.user.marked)
	if err != nil || !c.marked && floor == c.Floor && !moreMoved && !alive {
		return c, err
	}
	if !found && item.BoundCursors {
		if err := t.makeRoomFor(a.Reader, head); err != nil {
			return c, err
		}
	}
	c.Delivered, c.Read, c.Floor = delivered, read, floor
	if secret := c.private && !c.marked && item.Floor != nil; !secret || !found {
		// A leader whose clock is behind never takes the time of a cursor back. NoTime is the lowest
		// Time, so this also works for a new cursor.
		c.UpdatedTime = max(c.UpdatedTime, t.time)
	}
	t.putCursor(head.Number, c.Cursor, more)
	return c, nil
}

// forward raises each mark to the item's.
func forward(c *tidemark.Cursor, item *AckItem) (delivered, read, floor tidemark.SeqID) {
	delivered, read, floor = c.Delivered, c.Read, c.Floor
	if item.Delivered != nil {
		delivered = max(delivered, *item.Delivered)
	}
	if item.Read != nil {
		read = max(read, *item.Read)
	}
	read = max(read, item.MainRead)
	delivered = max(delivered, read)
	if item.Floor != nil {
		floor = max(floor, *item.Floor)
	}
	return delivered, read, floor
}

// rewind sets each mark to the item's. It moves the other one of delivered and read only as far as
// needed to keep read within delivered.
func rewind(c *tidemark.Cursor, item *AckItem) (delivered, read, floor tidemark.SeqID) {
	delivered, read, floor = c.Delivered, c.Read, c.Floor
	if item.Delivered != nil {
		delivered = *item.Delivered
		read = min(read, delivered)
	}
	if item.Read != nil {
		read = *item.Read
		delivered = max(delivered, read)
	}
	if item.Floor != nil {
		floor = *item.Floor
	}
	return delivered, read, floor
}

// deleteCursors applies one DeleteCursors.
func (t *transition) deleteCursors(c *DeleteCursors) (result DeleteCursorsResult, err error) {
	if n := len(c.Cursors); n > rule9DeleteCursors {
		return DeleteCursorsResult{}, invalid("cursors", "has %d cursors; limit is %d cursors", n, rule9DeleteCursors)
	}
	if c.IdleSince == tidemark.NoTime {
		if err := t.keepsDialogs(c.Cursors); err != nil {
			return DeleteCursorsResult{}, err
		}
	}
	for i := range c.Cursors {
		name := &c.Cursors[i]
		head, exists, err := t.batch.Head(name.Timeline)
		if err != nil {
			return DeleteCursorsResult{}, err
		}
		if !exists {
			continue
		}
		cursor, found, err := t.batch.Cursor(head.Number, name.Reader)
		if err != nil {
			return DeleteCursorsResult{}, err
		}
		if found && c.IdleSince != tidemark.NoTime {
			found, err = t.isIdle(&head, &cursor, c.IdleSince)
		}
		if err != nil {
			return DeleteCursorsResult{}, err
		}
		if found {
			t.batch.DeleteCursor(head.Number, name.Reader)
			t.delivered++
			result.Deleted++
		}
	}
	return result, nil
}

// isIdle reports whether a reader has acknowledged nothing since a time although it lacked a
// message from before it. A reader that has every message of a quiet timeline is not idle,
// and neither is a participant.
func (t *transition) isIdle(h *tidemark.Head, c *tidemark.Cursor, since tidemark.Time) (bool, error) {
	next := max(c.Delivered+1, h.First)
	if c.UpdatedTime >= since || next > h.Last {
		return false, nil
	}
	if lasts, err := t.lasts(h, c.Reader); lasts || err != nil {
		return false, err
	}
	appended, err := t.batch.ServerTime(h.Number, next)
	return err == nil && appended < since, err
}
