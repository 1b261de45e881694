package pebblestore

import (
	"strings"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// Archive has the reads of a store that concern the archive. All methods are safe for concurrent use.
type Archive struct{ store *Store }

// Archive returns the store's reads of runs and garbage.
func (s *Store) Archive() Archive { return Archive{s} }

// viewed returns what a function reads from a view of the last commit.
func viewed[T any](s *Store, read func(*view) (T, error)) (T, error) {
	v, err := s.view()
	if err != nil {
		var none T
		return none, err
	}
	defer v.close()
	return read(v)
}

// Reads returns the store as a viewer sees it, or with nil as it is, with the contents of some runs.
func (a Archive) Reads(viewer *query.Viewer, held query.Held) query.Reads {
	return sight{store: a.store, viewer: viewer, held: held}
}

// State returns the state of the archive as a whole.
func (a Archive) State() (query.ArchiveState, error) { return viewed(a.store, (*view).archiveState) }

// IsOrphan reports whether an object is neither that of a run nor garbage.
func (a Archive) IsOrphan(o query.Object) (bool, error) {
	return viewed(a.store, func(v *view) (bool, error) { return v.isOrphan(o) })
}

// HasRun reports whether a run has the object.
func (a Archive) HasRun(o query.Object) (bool, error) {
	return viewed(a.store, func(v *view) (bool, error) {
		_, found, err := v.runOf(o)
		return found, err
	})
}

// Garbage returns the oldest garbage of an owner, up to limit objects.
func (a Archive) Garbage(owner tidemark.History, limit int) ([]query.Garbage, error) {
	return a.GarbageAfter(owner, nil, limit)
}

// GarbageAfter is Garbage from behind an object of an earlier answer, or from the start for nil.
func (a Archive) GarbageAfter(owner tidemark.History, after *query.Garbage, limit int) ([]query.Garbage, error) {
	return viewed(a.store, func(v *view) (oldest []query.Garbage, err error) {
		prefix := appendGarbageQueuePrefix(nil, owner)
		visit := func(key, _ []byte) (bool, error) {
			g, ok := splitGarbageQueueKey(key)
			if !ok {
				return false, damaged(key, "key is malformed")
			}
			oldest = append(oldest, g)
			return len(oldest) < limit, nil
		}
		if after == nil {
			err = v.scanQueue(prefix, visit)
		} else {
			err = v.scan(prefix, append(appendGarbageQueueKey(nil, *after), 0), visit)
		}
		return oldest, err
	})
}

// maxRunSteps bounds the runs that one page of a listing looks at.
const maxRunSteps = 4096

// Runs lists up to limit runs of the timelines with a prefix, in the order of the timelines' numbers. It leaves out
// those that were given up, and the remains of deletions.
func (a Archive) Runs(prefix string, from query.RunPosition, limit int) (query.RunPage, error) {
	return viewed(a.store, func(v *view) (page query.RunPage, err error) {
		names := rows{iter: v.iter.Clone()}
		defer names.iter.Close()
		var number uint64
		var id tidemark.TimelineID
		var left remains
		first := appendRunKey(nil, from.Number, from.Seq)
		err = v.scan(first[:1], first, func(key, record []byte) (bool, error) {
			run, err := decodeRun(key, record)
			if err == nil && run.Object.Number != number {
				number = run.Object.Number
				if id, err = names.timelineID(number); err == nil {
					left, err = names.remains(number)
				}
			}
			if page.More = len(page.Runs) >= limit || page.Passed == maxRunSteps; page.More || err != nil {
				return false, err
			}
			run.Timeline = id
			if !run.lost && run.First >= left.first && strings.HasPrefix(string(id), prefix) {
				page.Runs = append(page.Runs, run.Run)
			}
			page.Passed++
			page.Next = query.RunPosition{Number: number, Seq: run.Object.Last + 1}
			return true, nil
		})
		return page, err
	})
}

// TrimStep returns how far one command trims a timeline on the way to a first entry. It returns a
// *query.ArchivedError if that needs a thaw, and tidemark.ErrTimelineNotFound.
func (a Archive) TrimStep(id tidemark.TimelineID, first tidemark.SeqID) (tidemark.SeqID, error) {
	return viewed(a.store, func(v *view) (tidemark.SeqID, error) {
		h, err := v.mustHead(id)
		if furthest := h.First + raftlog.MaxTrimMessages; err == nil && first > furthest {
			first, err = v.trimStep(&h, furthest)
		}
		if err == nil {
			_, err = v.runsToTrim(h.Number, first)
		}
		return first, err
	})
}
