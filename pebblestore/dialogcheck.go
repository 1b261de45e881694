package pebblestore

import "tidemark"

// dialogCounts counts dialogs, also among the remains of deletions.
type dialogCounts struct{ all, polled uint64 }

func (c *checker) checkDialogState() (err error) {
	c.dialogState, err = c.look.dialogState()
	return err
}

// checkDialog checks a cursor of the timeline. A dialog that is not polled must learn of each change in another way.
func (c *checker) checkDialog(h *tidemark.Head, cursor *cursorRecord) error {
	key, exists := appendCursorKey(nil, h.Number, cursor.Reader), !c.remains.hides(cursor)
	switch {
	case cursor.version == 0 && exists && isUser(cursor.Reader) && c.dialogState.ready():
		return damaged(key, "it was not made a dialog")
	case cursor.version == 0:
		return nil
	case !isUser(cursor.Reader) || cursor.version > c.report.Applied.Index || cursor.HiddenBefore > h.Last+1:
		return damaged(key, "it cannot be a dialog of version %d, hidden before %d",
			cursor.version, cursor.HiddenBefore)
	case c.summary.stamp == 0:
		return damaged(key, "the head of its timeline has no stamp")
	}
	c.dialogs.all++
	if cursor.polled {
		c.dialogs.polled++
		return c.mustHave(appendPolledKey(nil, cursor.Reader, h.Number))
	}
	if !exists {
		return nil
	}
	conversation, err := c.look.conversation(h.Number)
	if err != nil {
		return err
	}
	if !IsJournaled(&conversation) || !c.summary.conversation && c.dialogState.ready() {
		return damaged(key, "it is not polled, and its conversation writes no journals")
	}
	user := tidemark.Principal(cursor.Reader)
	if err := c.mustHave(appendParticipantKey(nil, h.Number, user)); err != nil {
		return err
	}
	return c.mustHave(appendRecipientKey(nil, h.Number, tidemark.InboxOf(user)))
}

// checkMutes checks those of a user's settings. One with an end must be in the queue.
func (c *checker) checkMutes(h *tidemark.Head) error {
	w := c.walkers[tableMute]
	for ; w.at(h.Number); w.next() {
		key := w.iter.Key()
		record, err := w.value()
		if err != nil {
			return err
		}
		m, err := decodeMute(key, record)
		switch _, settings := ownerOfSettings(h.Timeline); {
		case err != nil:
		case !settings || h.Deleted || m.seq > h.Last:
			err = damaged(key, "its timeline has no setting %d", m.seq)
		case m.until != 0:
			err = c.mustHave(appendMuteEndKey(nil, m.until, h.Number, tidemark.TimelineID(key[numberPrefixBytes:])))
		}
		if err != nil {
			return err
		}
	}
	return w.ended()
}

// checkJournals compares the counts of all journals, and the index of polled dialogs, with the dialogs.
func (c *checker) checkJournals() error {
	var sum dialogCounts
	indexed := uint64(0)
	for _, table := range [][]byte{{tableJournal}, {tablePolled}, {tableMuteEnd}} {
		err := c.look.scan(table, table, func(key, record []byte) (_ bool, err error) {
			switch key[0] {
			case tableJournal:
				var j journal
				j, err = decodeJournal(key, record)
				sum.all += j.dialogs
				sum.polled += j.polled
			case tablePolled:
				indexed++
			default:
				_, err = decodeMuteEnd(key)
			}
			return true, err
		})
		if err != nil {
			return err
		}
	}
	if sum != c.dialogs || indexed != sum.polled {
		return damaged(keyDialogState, "journals count %d dialogs and %d polled ones, of which %d are indexed; "+
			"there are %d and %d", sum.all, sum.polled, indexed, c.dialogs.all, c.dialogs.polled)
	}
	return nil
}
