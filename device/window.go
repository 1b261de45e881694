package device

import (
	"cmp"
	"slices"

	pb "tidemark/rpc/tidemarkv1"
)

// window returns what is stored of a window, and the entries to load next while it is Loading.
func (r *Replica) window(id string, last uint64, count int) (w Window, wanted Interval) {
	t := r.timelines[id]
	if t == nil {
		return Window{Timeline: Timeline{ID: id}}, wanted
	}
	last = min(cmp.Or(last, t.Complete), t.Complete)
	entries, lacks := r.readBack(t, last, uint64(max(0, count)))
	first := last + 1 - uint64(len(entries))
	w = Window{Timeline: timelineForApp(t.Timeline), Loading: lacks > 0 && first > t.Floor && !t.Left}
	if w.Loading {
		uncounted := uint64(len(entries)) - (uint64(count) - lacks)
		wanted = Interval{first - min(max(lacks, uncounted), first-t.Floor), first - 1}
		first = wanted.First
	}
	w.Older = first > t.Floor && (!t.Left || t.Intervals.Has(first-1))
	for _, m := range entries {
		if m.GetRevises() == nil && !r.isParticipation(m) {
			w.Messages = append(w.Messages, messageForApp(m))
		}
	}
	w.Pending = slices.DeleteFunc(r.outboxForApp(), func(op Operation) bool { return op.Timeline != id })
	return w, wanted
}

// readBack returns the stored entries that end at last and have count messages, and how many of those they lack. Each
// read goes at least as far again as the entries that did not count, so a long run of edits takes few.
func (r *ledger) readBack(t *timeline, last, count uint64) (entries []*pb.Message, lacks uint64) {
	stored, ok := t.Intervals.Find(last)
	for lacks = count; ok && lacks > 0 && last >= stored.First && r.failed == nil; {
		n := min(max(lacks, uint64(len(entries))-(count-lacks)), last+1-stored.First)
		older := r.read(t, Interval{last + 1 - n, last})
		from := len(older)
		for from > 0 && lacks > 0 {
			if from--; isAloud(older[from]) {
				lacks--
			}
		}
		entries = append(older[from:], entries...)
		last -= n
	}
	return entries, lacks
}

func (t *timeline) isWanted(i Interval) bool {
	all := t.wanted
	for _, stored := range t.Intervals {
		all = all.With(stored)
	}
	return all.Covers(i)
}
