package pebblestore

import "tidemark"

// passRemains reads the remains of a timeline, and moves the walker of runs past those of deleted entries.
func (c *checker) passRemains(h *tidemark.Head) (err error) {
	if c.remains, err = c.look.remains(h.Number); err != nil {
		return err
	}
	if c.remains.first > h.First {
		return damaged(c.look.key, "they end before %d, and the timeline begins at %d", c.remains.first, h.First)
	}
	for w := c.walkers[tableRun]; w.at(h.Number); w.next() {
		run, _, err := w.runHere(true, nil)
		if err != nil || run.Object.Last >= c.remains.first {
			return err
		}
		if !run.lost {
			c.archive.Runs++
			c.archive.Entries += run.Entries()
			c.archive.Stored += run.Stored
		}
	}
	return nil
}

// checkRemains follows passRemains, which has read the record.
func (c *checker) checkRemains(h *tidemark.Head) error {
	w := c.walkers[tableRemains]
	if w.at(h.Number) && len(w.iter.Key()) == numberPrefixBytes {
		w.next()
	}
	return w.ended()
}

// checkDroppedRuns checks that each one is of deleted entries.
func (c *checker) checkDroppedRuns(h *tidemark.Head) error {
	w := c.walkers[tableDroppedRun]
	for ; w.at(h.Number); w.next() {
		run, _, err := w.runHere(true, nil)
		if err != nil {
			return err
		}
		if run.Object.Last >= h.First {
			return damaged(w.iter.Key(), "its entries were not deleted")
		}
	}
	return w.ended()
}
