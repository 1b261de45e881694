package pebblestore

import (
	"bytes"

	"tidemark"
	"tidemark/internal/erasure"
)

// userCounts is what a check knows of the index of users.
type userCounts struct {
	// unindexed are the timelines that need not be in it yet.
	unindexed backfill
	// entries counts those that the timelines so far account for.
	entries uint64
	// last is the entry that checkAuthor has found last.
	last userEntry
}

func (c *checker) checkBackfill() (err error) {
	c.users.unindexed, err = c.look.backfill()
	return err
}

// checkAuthor looks for the sender of a message in the index. checkAuthors looks for the twin.
func (c *checker) checkAuthor(h *tidemark.Head, user string, kind traceKind) error {
	if user == revisions || user == silentUser || c.users.unindexed.lacks(h.Number) {
		return nil
	}
	e := userEntry{keyOfUser(user), h.Number, kind}
	if e == c.users.last {
		return nil
	}
	c.users.last = e
	found, err := c.look.hasAuthor(e)
	if err == nil && !found {
		err = damaged(e.authorKey(nil), "entry is missing")
	}
	return err
}

// checkRunAuthors is checkAuthor for the users of a run.
func (c *checker) checkRunAuthors(h *tidemark.Head, run *runRecord) error {
	for user, last := range run.eachUser {
		kind := traceSent
		if last == 0 {
			kind = traceSilent
		}
		if err := c.checkAuthor(h, user, kind); err != nil {
			return err
		}
	}
	return nil
}

// checkAuthors counts the authors of a timeline, and looks for each one in its user's index.
func (c *checker) checkAuthors(h *tidemark.Head) error {
	w := c.walkers[tableAuthor]
	for ; w.at(h.Number); w.next() {
		value, err := w.value()
		if err != nil {
			return err
		}
		e, seq, err := decodeAuthor(w.iter.Key(), value)
		if err != nil {
			return err
		}
		if seq > h.Last || h.Deleted && seq >= c.remains.first {
			return damaged(w.iter.Key(), "the timeline has no entry %d, and no remains of it", seq)
		}
		if err := c.mustHave(e.key(nil)); err != nil {
			return err
		}
		c.users.entries++
	}
	return w.ended()
}

// checkIndexedRecipient looks for an inbox of a recipient set in its user's index.
func (c *checker) checkIndexedRecipient(h *tidemark.Head, inbox tidemark.TimelineID) error {
	e, ok := recipientEntry(h.Number, inbox)
	if !ok {
		return nil
	}
	found, err := c.look.has(e.key(nil))
	if found {
		c.users.entries++
	} else if err == nil && !c.users.unindexed.lacks(h.Number) {
		err = damaged(e.key(nil), "entry is missing")
	}
	return err
}

// checkUsers counts the entries of the index. Each was looked for, so there are no others if the counts are equal.
func (c *checker) checkUsers() error {
	count, err := c.countKeys(tableUser)
	if err == nil && count != c.users.entries {
		err = damaged([]byte{tableUser}, "the index of users has %d entries for %d authors and recipients", count,
			c.users.entries)
	}
	return err
}

// checkErasures checks the jobs, and that the queue has each of them once.
func (c *checker) checkErasures() error {
	table, jobs := []byte{tableErasure}, uint64(0)
	err := c.numbers.scan(table, table, func(key, record []byte) (bool, error) {
		j, err := decodeErasure(key, record)
		if err != nil {
			return false, err
		}
		if j.Phase != erasure.Done && !bytes.Equal(key, erasureKey(j.User)) {
			return false, damaged(key, "it is the job of another user")
		}
		jobs++
		return true, c.mustHave(erasureQueueKey(key, &j))
	})
	if err != nil {
		return err
	}
	queued, err := c.countKeys(tableErasureQueue)
	if err == nil && queued != jobs {
		err = damaged([]byte{tableErasureQueue}, "the queue has %d entries for %d erasures", queued, jobs)
	}
	return err
}
