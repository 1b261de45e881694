package pebblestore

import "tidemark"

// waiter is a cursor as retention sees it.
type waiter struct {
	*tidemark.Cursor
	// next is the first entry that its reader lacks. A participant lacks none from before its join.
	next tidemark.SeqID
	// lasting says that it is a participant's dialog, which no policy removes. It is not set if nothing is lacking.
	lasting bool
}

// waiterOf takes a cursor of the timeline of h.
func (v *view) waiterOf(h *tidemark.Head, c *tidemark.Cursor) (waiter, error) {
	w := waiter{Cursor: c, next: max(c.Delivered+1, h.First)}
	if w.next > h.Last {
		return w, nil
	}
	p, err := v.participant(h, tidemark.Principal(c.Reader.User()))
	if p.Role != 0 {
		marks := *c
		err = v.addUserMarks(h, &marks)
		w.next = max(w.next, p.First, marks.Floor)
		w.lasting = isUser(c.Reader)
	}
	return w, err
}

// waiters visits the cursors of a timeline until visit returns false. A marker of what is hidden waits for nothing.
func (v *view) waiters(h *tidemark.Head, visit func(waiter) bool) error {
	conversation, err := v.conversation(h.Number)
	if err != nil {
		return err
	}
	beside := view{rows: rows{iter: v.iter.Clone()}}
	defer beside.closeIterators()
	var failed error
	err = v.cursors(h.Number, "", "", func(c *tidemark.Cursor) bool {
		if _, hides := hiderOf(c.Reader); hides {
			return true
		}
		w := waiter{Cursor: c, next: max(c.Delivered+1, h.First)}
		if conversation.Count > 0 {
			w, failed = beside.waiterOf(h, c)
		}
		return failed == nil && visit(w)
	})
	if failed != nil {
		return failed
	}
	return err
}

// idleSince returns the test for readers who have acknowledged nothing since a time, although there was a message
// for them. It returns nil if no message is that old.
func (v *view) idleSince(h *tidemark.Head, before tidemark.Time) (func(waiter) bool, error) {
	young, err := v.firstSince(h, before)
	if err != nil || young == h.First {
		return nil, err
	}
	return func(w waiter) bool { return w.UpdatedTime < before && w.next < young }, nil
}
