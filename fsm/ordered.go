package fsm

import (
	"slices"

	"tidemark"
)

// The inboxes of a set, of the participants and of a delivery list are each ordered by name, and mostly the same. The
// helpers in this file compare such lists in one pass.

// union adds inboxes to some that are distinct and ordered by name, and keeps them so. It modifies neither list.
func union(ordered, more []tidemark.TimelineID) []tidemark.TimelineID {
	if len(more) == 0 || slices.Equal(ordered, more) {
		return ordered
	}
	if !slices.IsSorted(more) {
		more = slices.Sorted(slices.Values(more))
	}
	all := make([]tidemark.TimelineID, 0, len(ordered)+len(more))
	for _, inbox := range more {
		for len(ordered) > 0 && ordered[0] <= inbox {
			all = append(all, ordered[0])
			ordered = ordered[1:]
		}
		if len(all) == 0 || all[len(all)-1] != inbox {
			all = append(all, inbox)
		}
	}
	return append(all, ordered...)
}

// filtered returns the inboxes whose places keep accepts. It asks in order, and copies only if it leaves some out.
func filtered(inboxes []tidemark.TimelineID, keep func(i int) bool) []tidemark.TimelineID {
	i := 0
	for i < len(inboxes) && keep(i) {
		i++
	}
	kept := inboxes[:i:i]
	for i++; i < len(inboxes); i++ {
		if keep(i) {
			kept = append(kept, inboxes[i])
		}
	}
	return kept
}

// finder searches inboxes that are ordered by name. A search for the one after the last takes one comparison.
type finder struct {
	ordered []tidemark.TimelineID
	// next is the place after that of the last search.
	next int
}

func (f *finder) find(inbox tidemark.TimelineID) (at int, found bool) {
	at, found = f.next, f.next < len(f.ordered) && f.ordered[f.next] == inbox
	if !found {
		at, found = slices.BinarySearch(f.ordered, inbox)
	}
	if f.next = at; found {
		f.next++
	}
	return at, found
}

func (f *finder) has(inbox tidemark.TimelineID) bool {
	_, found := f.find(inbox)
	return found
}

// includes reports whether inboxes that are ordered by name have all of some others.
func includes(ordered, others []tidemark.TimelineID) bool {
	all := finder{ordered: ordered}
	return !slices.ContainsFunc(others, func(inbox tidemark.TimelineID) bool { return !all.has(inbox) })
}
