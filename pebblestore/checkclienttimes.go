package pebblestore

import "tidemark"

// checkClientTime checks that the block of an entry covers its client time.
func (c *checker) checkClientTime(h *tidemark.Head, m *tidemark.Message) error {
	switch times := &c.summary.times; {
	case m.ClientTime == tidemark.NoTime || !times.knows(m.SeqID):
		return nil
	case m.SeqID > times.newest:
		return damaged(appendHeadKey(nil, h.Timeline), "it lacks the client time of message %d", m.SeqID)
	}
	return c.checkCovered(h, 0, m.SeqID, ticksOf(m.ClientTime, m.ClientTime))
}

// checkCovered checks that the block with a SeqID covers some ranges. An open block must be that of tier 0.
func (c *checker) checkCovered(h *tidemark.Head, t tier, seq tidemark.SeqID, ranges ...tickRange) error {
	key, set := appendHeadKey(nil, h.Timeline), c.summary.times.open
	if block := t.blockOf(seq); c.summary.times.isClosed(block) {
		key = appendClientTimesKey(nil, h.Number, t, block.last)
		record, _, err := c.look.find(key)
		if err != nil {
			return err
		}
		if record == nil {
			return damaged(key, "record is missing")
		}
		if set, err = decodeClientTimes(key, record); err != nil {
			return err
		}
	}
	for _, r := range ranges {
		if !set.covers(r) {
			return damaged(key, "it lacks a client time at entry %d", seq)
		}
	}
	return nil
}

// checkClientTimes checks that each record is that of a closed block with entries, and that the tier above covers it.
func (c *checker) checkClientTimes(h *tidemark.Head) error {
	w, times := c.walkers[tableClientTimes], &c.summary.times
	if times.from > h.Last || times.newest > h.Last || (times.newest != 0 && times.newest < h.First) {
		return damaged(appendHeadKey(nil, h.Timeline), "it has the client times of entries that do not exist")
	}
	for ; w.at(h.Number); w.next() {
		key := w.iter.Key()
		_, t, last, ok := splitClientTimesKey(key)
		if block := t.blockOf(last); !ok || block.last != last || last < h.First || !times.isClosed(block) {
			return damaged(key, "there is no such block")
		}
		record, err := w.value()
		if err != nil {
			return err
		}
		set, err := decodeClientTimes(key, record)
		if above := t + 1; err == nil && above < tiers && times.isClosed(above.blockOf(last)) {
			err = c.checkCovered(h, above, last, set.ranges()...)
		}
		if err != nil {
			return err
		}
	}
	return w.ended()
}
