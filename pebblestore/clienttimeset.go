package pebblestore

import (
	"encoding/binary"
	"slices"

	"tidemark"
)

// These decide what is stored, so they must not change.
const (
	// tickBits makes a tick about a millisecond. Finer bounds would only make each head longer.
	tickBits = 20
	// nearTicks is about a second. Ranges with no larger gap are joined, so a busy timeline needs only one.
	nearTicks = 1 << 10
	// timeSetRanges has room for the right clocks, for one that is ahead, and for one that is behind.
	timeSetRanges = 3
)

// tickOf rounds a time down. The result is never 0.
func tickOf(t tidemark.Time) uint64 { return (uint64(t)^1<<63)>>tickBits + 1 }

// tickRange is the ticks from first to last.
type tickRange struct{ first, last uint64 }

func ticksOf(first, last tidemark.Time) tickRange { return tickRange{tickOf(first), tickOf(last)} }

// timeSet covers some times by a few disjoint ranges, in rising order. Unused ones are zero, and come last. One range
// would not do: a single wrong clock would stretch it over years, and every read would have to look inside.
type timeSet [timeSetRanges]tickRange

func (s *timeSet) empty() bool { return s[0].first == 0 }

func (s *timeSet) ranges() []tickRange {
	n := 0
	for n < len(s) && s[n].first != 0 {
		n++
	}
	return s[:n]
}

// meets reports whether the set has some tick of a range.
func (s *timeSet) meets(r tickRange) bool {
	return slices.ContainsFunc(s[:], func(own tickRange) bool { return own.first <= r.last && r.first <= own.last })
}

// covers reports whether the set has all ticks of a range.
func (s *timeSet) covers(r tickRange) bool {
	return slices.ContainsFunc(s[:], func(own tickRange) bool { return own.first <= r.first && r.last <= own.last })
}

// add makes the set cover a range. If that takes one range too many, it closes the smallest gap.
func (s *timeSet) add(r tickRange) {
	var all [timeSetRanges + 1]tickRange
	n, own := 0, s.ranges()
	for ; len(own) > 0 && own[0].last+nearTicks < r.first; own = own[1:] {
		all[n] = own[0]
		n++
	}
	for ; len(own) > 0 && own[0].first <= r.last+nearTicks; own = own[1:] {
		r = tickRange{min(r.first, own[0].first), max(r.last, own[0].last)}
	}
	all[n] = r
	if n += 1 + copy(all[n+1:], own); n > len(s) {
		at := 1
		for i := 2; i < n; i++ {
			if all[i].first-all[i-1].last < all[at].first-all[at-1].last {
				at = i
			}
		}
		all[at-1].last = all[at].last
		copy(all[at:], all[at+1:])
	}
	*s = timeSet(all[:])
}

func (s *timeSet) append(b []byte) []byte {
	ranges, before := s.ranges(), uint64(0)
	b = append(b, byte(len(ranges)))
	for _, r := range ranges {
		b = binary.AppendUvarint(binary.AppendUvarint(b, r.first-before), r.last-r.first)
		before = r.last
	}
	return b
}

func (d *decoder) timeSet() (s timeSet) {
	n, before := int(d.u8()), uint64(0)
	d.bad = d.bad || n > len(s)
	for i := 0; i < n && !d.bad; i++ {
		first := before + d.uvarint()
		s[i] = tickRange{first, first + d.uvarint()}
		d.bad = d.bad || first <= before || s[i].last < first
		before = s[i].last
	}
	return s
}
