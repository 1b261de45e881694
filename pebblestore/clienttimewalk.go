package pebblestore

import (
	"tidemark"
	"tidemark/internal/query"
)

// clientTimeWalk names the entries whose client times may lie in an interval.
type clientTimeWalk struct {
	*course
	number uint64
	head   *clientTimes
	wanted tickRange
	// blocks walks the records of each tier. admitted has the last SeqID of the latest block that has met wanted.
	blocks   [tiers]seriesWalk
	admitted [tiers]tidemark.SeqID
}

func (c *course) walkClientTimes(of *counter, times *query.Times) *clientTimeWalk {
	return &clientTimeWalk{
		course: c, number: of.number, head: &of.summary.times, wanted: ticksOf(times.First, times.Last),
	}
}

// pass is selection.pass for the index of client times.
func (w *clientTimeWalk) pass(seq tidemark.SeqID) tidemark.SeqID {
	head := w.head
	switch {
	case !head.knows(seq) || w.admitted[0] == tier(0).blockOf(seq).last:
		return seq
	case seq > head.newest:
		return w.skip(interval{head.newest + 1, w.within.last})
	}
	for t := tiers - 1; t > 0; t-- {
		if block := t.blockOf(seq); head.isClosed(block) && !w.admits(t, block) {
			return w.skip(block)
		}
	}
	if block := tier(0).blockOf(seq); !w.admits(0, block) {
		return w.skip(block)
	}
	return seq
}

// skip returns the entry after some that are not wanted, as far as the index knows them.
func (w *clientTimeWalk) skip(entries interval) tidemark.SeqID {
	if w.direction == query.Forward {
		return entries.last + 1
	}
	return max(entries.first, w.head.from) - 1
}

// admits reports whether a block may have a wanted time. An open block must be that of tier 0.
func (w *clientTimeWalk) admits(t tier, block interval) bool {
	if w.admitted[t] == block.last {
		return true
	}
	set := w.head.open
	if w.work++; w.head.isClosed(block) {
		set = w.stored(t, block)
	}
	if !set.meets(w.wanted) {
		return false
	}
	w.admitted[t] = block.last
	return true
}

func (w *clientTimeWalk) stored(t tier, block interval) timeSet {
	records := &w.blocks[t]
	if records.course == nil {
		*records = seriesWalk{course: w.course, key: appendClientTimesKey(nil, w.number, t, 0)}
	}
	if records.reach(block.last) != block.last {
		return timeSet{}
	}
	set, err := decodeClientTimes(records.iter.Key(), records.value())
	w.fail(err)
	return set
}

// missesClientTimes reports whether a record shows by its first fields that its entry has no time of an interval. It
// reports false for a reference, whose source has the time, and for a record that only a decoder can judge.
func missesClientTimes(record []byte, times *query.Times) bool {
	if len(record) < messageFixed || record[0] > packedVersion+termsStep || isReference(record) {
		return false
	}
	if record[1]&flagClientTime == 0 {
		return true
	}
	d := decoder{rest: record[messageFixed:]}
	return !times.Has(d.time()) && !d.bad
}
