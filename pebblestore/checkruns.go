package pebblestore

import (
	"tidemark"
	"tidemark/internal/query"
)

// unlessArchived drops the error of a check that would need the content of a run. The archive verifies those.
func unlessArchived(err error) error {
	if isArchived(err) {
		return nil
	}
	return err
}

// chain is how far the check of a timeline's entries has come.
type chain struct {
	next   tidemark.SeqID
	digest tidemark.Digest
	last   tidemark.Time
	size   uint64
}

// passRuns moves a chain past the runs that continue it.
func (c *checker) passRuns(h *tidemark.Head, at *chain) error {
	for w := c.walkers[tableRun]; w.at(h.Number); w.next() {
		run, _, err := w.runHere(true, nil)
		switch key := w.iter.Key(); {
		case err != nil || run.First > at.next:
			return err
		case run.First < at.next || run.Object.Last >= h.Last:
			return damaged(key, "it begins at %d, where %d of at most %d is next", run.First, at.next, h.Last)
		case run.Previous != at.digest || run.FirstTime < at.last || run.LastTime < run.FirstTime:
			return damaged(key, "its digest or its times do not continue the entry before")
		case !c.summary.archived || c.summary.until < run.until:
			return damaged(key, "the head of %q does not know it", h.Timeline)
		}
		if err := c.onCheckRun(h, &run); err != nil {
			return err
		}
		*at = chain{next: run.Object.Last + 1, digest: run.Digest, last: run.LastTime, size: at.size + run.bytes}
		c.sent += run.sent
		c.archived += run.Entries()
		if !run.lost {
			c.archive.Runs++
			c.archive.Entries += run.Entries()
			c.archive.Stored += run.Stored
		}
	}
	return nil
}

// checkRuns follows checkMessages, which has passed the runs of the timeline.
func (c *checker) checkRuns(h *tidemark.Head) error {
	w := c.walkers[tableRun]
	if w.at(h.Number) {
		return damaged(w.iter.Key(), "there are no such entries")
	}
	return w.ended()
}

// checkArchived checks the count of a timeline's archived entries.
func (c *checker) checkArchived(h *tidemark.Head) error {
	w, count := c.walkers[tableArchived], uint64(0)
	if w.at(h.Number) {
		value, err := w.value()
		if err == nil {
			count, err = decodeCount(w.iter.Key(), value)
		}
		if err != nil {
			return err
		}
		w.next()
	}
	if count != c.archived {
		key := appendNumberPrefix(nil, tableArchived, h.Number)
		return damaged(key, "it is %d; the runs have %d", count, c.archived)
	}
	return w.ended()
}

// checkGarbage checks that no run has an object that is garbage, that its two tables agree, and the sums.
func (c *checker) checkGarbage() error {
	key, queued := []byte{tableGarbageQueue}, uint64(0)
	err := c.numbers.scan(key, key, func(key, _ []byte) (bool, error) {
		g, ok := splitGarbageQueueKey(key)
		if !ok {
			return false, damaged(key, "key is malformed")
		}
		queued++
		return true, c.checkQueued(key, g)
	})
	if err != nil {
		return err
	}
	key = []byte{tableGarbage}
	err = c.numbers.scan(key, key, func(_, _ []byte) (bool, error) {
		c.archive.Garbage++
		return true, nil
	})
	if err != nil {
		return err
	}
	s, err := c.look.archiveState()
	if found := &c.archive; err == nil && (s.Runs != found.Runs || s.Entries != found.Entries ||
		s.Stored != found.Stored || s.Garbage != found.Garbage || queued != found.Garbage) {
		err = damaged(keyArchive, "it is %+v; there are %+v, and %d objects in the queues", s, *found, queued)
	}
	return err
}

func (c *checker) checkQueued(key []byte, g query.Garbage) error {
	since, found, err := c.look.garbage(g.Object)
	if err != nil {
		return err
	}
	_, needed, err := c.look.runOf(g.Object)
	if err == nil && (!found || since != g.Since || needed) {
		err = damaged(key, "it is not garbage since that time")
	}
	return err
}
