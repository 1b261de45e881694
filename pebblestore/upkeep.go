package pebblestore

import (
	"sync/atomic"

	"tidemark"
	"tidemark/internal/erasure"
	"tidemark/internal/query"
)

// upkeep remembers the records that each round of housekeeping reads, and that seldom change. To read them again would
// take a seek in each level, so a round with nothing to do would cost more in a larger store.
type upkeep struct {
	// begun and ended count the commits and installs that may change the records.
	begun, ended atomic.Uint64
	policies     atomic.Pointer[remembered[[]tidemark.Policy]]
	search       atomic.Pointer[remembered[query.Search]]
	remains      atomic.Pointer[remembered[query.Remains]]
	dialogs      atomic.Pointer[remembered[query.DialogChores]]
	users        atomic.Pointer[remembered[erasure.Chores]]
	expiry       atomic.Pointer[remembered[[]query.Expiry]]
	timers       atomic.Pointer[remembered[[]query.Expiry]]
}

// remembered is what the records were after so many changes.
type remembered[T any] struct {
	value   T
	changes uint64
}

// change is called before a change can be seen, and end afterwards, even if it failed.
func (u *upkeep) change() (end func()) {
	u.begun.Add(1)
	return func() { u.ended.Add(1) }
}

// readUpkeep returns what read finds in the last commit, and the applied index of that. The value must not be changed.
func readUpkeep[T any](
	s *Store, known *atomic.Pointer[remembered[T]], read func(*view) (T, error),
) (value T, applied uint64, err error) {
	changes := s.upkeep.ended.Load()
	v, err := s.view()
	if err != nil {
		return value, 0, err
	}
	defer v.close()
	// Otherwise it is unknown whether the view has the change that was under way.
	steady := s.upkeep.begun.Load() == changes
	if last := known.Load(); steady && last != nil && last.changes == changes {
		return last.value, v.index, nil
	}
	if value, err = read(v); steady && err == nil {
		known.Store(&remembered[T]{value, changes})
	}
	return value, v.index, err
}
