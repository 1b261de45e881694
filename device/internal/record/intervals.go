package record

import (
	"math"
	"slices"
)

// Interval is the SeqIds from First to Last, both included. It is empty if Last is less than First.
type Interval struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// Span returns the interval from first to last.
func Span(first, last uint64) Interval { return Interval{first, last} }

// Only returns the interval of one SeqId.
func Only(seq uint64) Interval { return Interval{seq, seq} }

// Intervals are in rising order. None is empty, and no two touch. Methods return new ones.
type Intervals []Interval

// Find returns the interval that has a SeqId.
func (s Intervals) Find(seq uint64) (Interval, bool) {
	at, found := slices.BinarySearchFunc(s, seq, func(i Interval, seq uint64) int {
		switch {
		case i.Last < seq:
			return -1
		case i.First > seq:
			return 1
		}
		return 0
	})
	if !found {
		return Interval{}, false
	}
	return s[at], true
}

// Has reports whether a SeqId is in one of the intervals.
func (s Intervals) Has(seq uint64) bool {
	_, found := s.Find(seq)
	return found
}

// Covers reports whether all of an interval is there.
func (s Intervals) Covers(wanted Interval) bool {
	i, found := s.Find(wanted.First)
	return wanted.Last < wanted.First || found && i.Last >= wanted.Last
}

// With returns the union.
func (s Intervals) With(added Interval) (union Intervals) {
	if added.Last < added.First {
		return s
	}
	union = make(Intervals, 0, len(s)+1)
	for at, i := range s {
		switch {
		case i.Last+1 < added.First:
			union = append(union, i)
		case i.First > added.Last+1:
			return append(append(union, added), s[at:]...)
		default:
			added = Interval{min(i.First, added.First), max(i.Last, added.Last)}
		}
	}
	return append(union, added)
}

// Without returns the difference.
func (s Intervals) Without(removed Interval) (rest Intervals) {
	if removed.Last < removed.First {
		return s
	}
	for _, i := range s {
		if i.First < removed.First {
			rest = append(rest, Interval{i.First, min(i.Last, removed.First-1)})
		}
		if i.Last > removed.Last {
			rest = append(rest, Interval{max(i.First, removed.Last+1), i.Last})
		}
	}
	return rest
}

// Union returns the SeqIds that are in either.
func Union(s Intervals, added Intervals) Intervals {
	for _, i := range added {
		s = s.With(i)
	}
	return s
}

// Difference returns the SeqIds that are only in the first.
func Difference(s Intervals, removed Intervals) (rest Intervals) {
	for _, i := range s {
		for len(removed) > 0 && removed[0].First <= i.Last {
			if removed[0].First > i.First {
				rest = append(rest, Interval{i.First, removed[0].First - 1})
			}
			i.First = max(i.First, removed[0].Last+1)
			if i.First > i.Last { // it may reach into the next one
				break
			}
			removed = removed[1:]
		}
		if i.First <= i.Last {
			rest = append(rest, i)
		}
	}
	return rest
}

// Back returns the first of the last n SeqIds up to last, or 1 if there are fewer.
func Back(s Intervals, last, n uint64) uint64 {
	for _, i := range slices.Backward(s) {
		if end := min(i.Last, last) + 1; end > i.First {
			if end-i.First >= n {
				return end - n
			}
			n -= end - i.First
		}
	}
	return 1
}

// Everything is all SeqIds.
var Everything = Interval{1, math.MaxUint64 - 1}
