package pebblestore

import (
	"math"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// NextDue returns the number of a timeline, and the first time after now at which the policy may ask for something
// although nothing was written to the timeline. It returns false if only a write can bring that about, or if the
// timeline no longer exists.
func (s *Store) NextDue(
	id tidemark.TimelineID, p *tidemark.Policy, now tidemark.Time,
) (number uint64, due tidemark.Time, ok bool, err error) {
	if p.MaxAge == 0 && p.CursorMaxIdle == 0 && p.CompactRevisionsAfter == 0 {
		return 0, 0, false, nil
	}
	v, err := s.view()
	if err != nil {
		return 0, 0, false, err
	}
	defer v.close()
	h, found, err := v.head(id)
	if err != nil || !found || h.Entries() == 0 {
		return 0, 0, false, err
	}
	search := dueSearch{view: v, head: &h, now: now, due: math.MaxInt64}
	if p.MaxAge > 0 {
		// If the oldest entry is old already, another limit keeps it, and all behind it.
		err = search.entry(h.First, p.MaxAge)
	}
	if err == nil && p.CursorMaxIdle > 0 {
		err = search.cursors(p.CursorMaxIdle, tidemark.CursorLifeInterval)
	}
	if err == nil && p.CompactRevisionsAfter > 0 {
		err = search.revisions(p.CompactRevisionsAfter)
	}
	return h.Number, search.due, err == nil && search.due < math.MaxInt64, err
}

// dueSearch finds the first of some moments that is not behind now.
type dueSearch struct {
	view     *view
	head     *tidemark.Head
	now, due tidemark.Time
}

// later returns the time at which something is older than age. A sum that overflows is never.
func later(t tidemark.Time, age time.Duration) tidemark.Time {
	if sum := t + tidemark.Time(age); sum >= t {
		return sum
	}
	return math.MaxInt64
}

func (s *dueSearch) note(due tidemark.Time) {
	if due >= s.now {
		s.due = min(s.due, due)
	}
}

func (s *dueSearch) timeOf(seq tidemark.SeqID) (tidemark.Time, error) {
	return s.view.timeOf(s.head.Number, seq, atLatest)
}

func (s *dueSearch) entry(seq tidemark.SeqID, age time.Duration) error {
	t, err := s.view.timeOf(s.head.Number, seq, func(run *query.Run) (tidemark.Time, bool) {
		if seq == run.First {
			return run.FirstTime, true
		}
		return atLatest(run)
	})
	s.note(later(t, age))
	return err
}

// cursors notes when each cursor becomes idle; see IdleCursors.
func (s *dueSearch) cursors(idle, grace time.Duration) error {
	// The last signs of life of the readers that wait at each entry.
	waiting := make(map[tidemark.SeqID][]tidemark.Time)
	err := s.view.waiters(s.head, func(w waiter) bool {
		if w.next <= s.head.Last {
			waiting[w.next] = append(waiting[w.next], w.UpdatedTime)
		}
		return true
	})
	if err != nil {
		return err
	}
	for seq, updates := range waiting {
		sent, err := s.timeOf(seq)
		if err != nil {
			return err
		}
		for _, updated := range updates {
			s.note(later(later(max(sent, updated), idle), grace))
		}
	}
	return nil
}

// revisions notes when the next revision entry is old enough to be compacted.
func (s *dueSearch) revisions(age time.Duration) error {
	young, err := s.view.searchTimes(s.head, func(t tidemark.Time) bool { return later(t, age) >= s.now }, atLatest)
	if err != nil {
		return err
	}
	entries, err := s.view.revisionsFrom(s.head.Number, young)
	if err != nil || len(entries) == 0 {
		return err
	}
	return s.entry(entries[0], age)
}
