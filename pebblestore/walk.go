package pebblestore

import (
	"tidemark"
	"tidemark/pebblestore/engine"
)

// walker walks one table of a view, for a check that walks several at the same time.
type walker struct {
	view
	ok bool // whether the iterator stands on a key
}

func newWalker(of *engine.View) *walker {
	return &walker{view: view{rows: rows{iter: of.Iterator(), checking: true}, index: of.Index()}}
}

// seek moves to the first key of a table, and next to the next one.
func (w *walker) seek(table byte) bool {
	w.ok = w.iter.SeekGE([]byte{table}, 1)
	return w.ok
}

func (w *walker) next() bool {
	w.ok = w.iter.Next()
	return w.ok
}

// at reports whether the walker stands on a key of the timeline.
func (w *walker) at(number uint64) bool {
	if !w.ok {
		return false
	}
	found, _, ok := splitNumber(w.iter.Key())
	return ok && found == number
}

// end returns an error for a key that was not visited, or for what ended the walk early.
func (w *walker) end(table byte) error {
	if w.ok {
		return damaged(w.iter.Key(), "there is no such timeline")
	}
	return w.err([]byte{table})
}

// ended returns what ended a walk early, if anything did.
func (w *walker) ended() error {
	if w.ok {
		return nil
	}
	return w.err(keyNextNumber)
}

// checkMessages walks the messages and the runs of a timeline, and recomputes the chain.
func (c *checker) checkMessages(h *tidemark.Head) error {
	w := c.walkers[tableMessage]
	at := chain{next: h.First, digest: h.FirstDigest(), last: h.CreatedTime}
	c.sent, c.own, c.archived = 0, 0, 0
	for ; w.at(h.Number); w.ok = w.toNext(at.next) {
		if err := c.passRuns(h, &at); err != nil {
			return err
		}
		if err := c.checkMessage(h, &at); err != nil {
			return err
		}
	}
	if err := w.ended(); err != nil {
		return err
	}
	if err := checkHead(h, at.next, at.digest, at.size, at.last); err != nil {
		return err
	}
	c.report.Messages += h.Entries()
	c.report.Bytes += at.size
	return nil
}

// checkMessage checks the next entry, where the walker of messages stands, and moves the chain past it.
func (c *checker) checkMessage(h *tidemark.Head, at *chain) error {
	w, seq := c.walkers[tableMessage], at.next
	record, err := w.recordAt(true, h.Number, seq)
	if err != nil {
		return err
	}
	if record == nil || seq > h.Last {
		return damaged(w.iter.Key(), "message %d of %q (to %d) is missing", seq, h.Timeline, h.Last)
	}
	key := appendMessageKey(nil, h.Number, seq)
	stored, r, err := decodeRecord(h.Timeline, key, record)
	if err != nil {
		return err
	}
	size := countedSize(record, &stored)
	m, err := w.decode(h.Timeline, key, record)
	if unlessArchived(err) != nil {
		return err
	}
	resolved, digest := err == nil, m.ChainDigest(at.digest)
	switch {
	case m.Digest != digest:
		return damaged(key, "its digest is %s; its content and the digest before make %s", m.Digest, digest)
	case m.ServerTime < at.last:
		return damaged(key, "its server time is before that of the message before")
	}
	*at = chain{next: seq + 1, digest: digest, last: m.ServerTime, size: at.size + size}
	if err := c.checkClientTime(h, &m); err != nil {
		return err
	}
	user, counted := sentBy(&stored, r)
	if sender := CountedUser(&m); resolved && m.Source != nil && !m.Source.Gone && !r.revision && sender != user {
		return damaged(key, "it says that %q has sent it; its source was sent by %q", user, sender)
	}
	if stored.Revises != nil && stored.Revises.Compacted {
		c.sent++ // countSenders knows how many have one entry
		return nil
	}
	if counted {
		if err := c.checkSender(h, seq, user); err != nil {
			return err
		}
	}
	if m.Source != nil {
		return nil
	}
	c.own++
	if err := c.onCheckMessage(h, &stored); err != nil {
		return err
	}
	if err := c.checkDedupe(h, &stored); err != nil || stored.Revision == nil {
		return err
	}
	return unlessArchived(c.checkRevision(h, &stored))
}

// checkHead compares a head with what its messages say, the next of which would be seq.
func checkHead(h *tidemark.Head, seq tidemark.SeqID, digest tidemark.Digest, size uint64, last tidemark.Time) error {
	key := appendHeadKey(nil, h.Timeline)
	switch {
	case seq != h.Last+1:
		return damaged(key, "last is %d, and message %d is missing", h.Last, seq)
	case digest != h.Digest:
		return damaged(key, "its digest is %s; that of its last message is %s", h.Digest, digest)
	case size != h.Bytes || h.Entries() > 0 && last != h.LastTime:
		return damaged(key, "it has %d bytes, last time %d; its messages have %d, %d", h.Bytes, h.LastTime, size, last)
	}
	return nil
}

// checkDedupe looks for the entry of a message, with the hash of what was appended. That of
// a revision entry has the hash of a request that is not kept.
func (c *checker) checkDedupe(h *tidemark.Head, m *tidemark.Message) error {
	key, err := c.look.dedupeKeyOf(h.Number, &c.summary, m.ID, m.SeqID)
	if err != nil {
		return err
	}
	e, err := c.look.dedupeAt(key)
	if err != nil {
		return err
	}
	content := e.Content[:]
	if m.Revises == nil && !e.lean {
		hash := appended(m)
		content = hash[:]
	}
	if e != dedupeOf(m, &c.summary, content) {
		return damaged(key, "entry of message %d is missing, or not that of the message", m.SeqID)
	}
	return nil
}

// checkRecipients counts the inboxes of a timeline's recipient set.
func (c *checker) checkRecipients(h *tidemark.Head) error {
	w := c.walkers[tableRecipient]
	count := uint64(0)
	for ; w.at(h.Number); w.next() {
		count++
		if err := c.onCheckRecipient(h, tidemark.TimelineID(w.iter.Key()[numberPrefixBytes:])); err != nil {
			return err
		}
	}
	if err := w.ended(); err != nil {
		return err
	}
	version, expected, err := c.look.recipientSet(h.Number)
	if err == nil && (count != expected || version == 0 && count > 0) {
		err = damaged(appendRecipientSetKey(nil, h.Number), "it has version %d and %d inboxes, and there are %d",
			version, expected, count)
	}
	return err
}

// countDedupe counts the entries of a timeline: each message but references has one of
// its own, and so has each kept id, so there are no others if there are as many.
func (c *checker) countDedupe(h *tidemark.Head) error {
	w := c.walkers[tableDedupe]
	count := uint64(0)
	for ; w.at(h.Number); w.next() {
		count++
		if key := w.iter.Key(); c.summary.excludes(idOfDedupeKey(key)) {
			return damaged(key, "the head of %q says that it has no such id", h.Timeline)
		}
	}
	if err := w.ended(); err != nil {
		return err
	}
	kept, err := c.countKeptIDs(h)
	if err == nil && count != c.own+kept {
		return damaged(appendHeadKey(nil, h.Timeline), "it has %d messages of its own and %d dedupe entries, of which "+
			"%d are kept ids", c.own, count, kept)
	}
	return err
}

func (c *checker) checkCursors(h *tidemark.Head) error {
	w := c.walkers[tableCursor]
	for ; w.at(h.Number); w.next() {
		key := w.iter.Key()
		record, err := w.value()
		if err != nil {
			return err
		}
		cursor, err := decodeCursor(key, record)
		switch {
		case err != nil:
			return err
		case cursor.deletions > c.remains.stamp(cursor.Reader):
			return damaged(key, "it follows deletion %d, which has left no cursors there", cursor.deletions)
		case c.remains.hides(&cursor):
			c.deletedCursors++
		case h.Deleted:
			return damaged(key, "its timeline was deleted")
		default:
			c.report.Cursors++
		}
		if cursor.Delivered > h.Last || cursor.Floor > h.Last+1 {
			return damaged(key, "delivered %d or floor %d is past the last message %d", cursor.Delivered, cursor.Floor,
				h.Last)
		}
		if err := c.mustHave(appendReaderKey(nil, cursor.Reader, h.Number)); err != nil {
			return err
		}
		if err := c.onCheckCursor(h, &cursor); err != nil {
			return err
		}
	}
	return w.ended()
}
