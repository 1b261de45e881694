package archive

import (
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// Status is what one node knows of the archive. Reading it makes no request.
type Status struct {
	// State is that of the cluster, as far as the node has applied. Own is the cluster among its owners.
	State query.ArchiveState
	Own   tidemark.History
	// OldestGarbage has, for each owner of State, since when its oldest garbage waits, or 0.
	OldestGarbage []tidemark.Time

	// Location is that of the node's bucket, or empty.
	Location string
	Grace    time.Duration
	Failure  Failure
	// Waiting counts the timelines that the leader has yet to look at.
	Waiting    int64
	CacheBytes int64
	// These count since the node's start: runs, reads that met a lost or damaged object, and requests.
	Moved, Thawed, Damages             uint64
	Puts, Gets, Lists, Deletes, Failed uint64
}

// Status returns the present one.
func (a *Archive) Status() (s Status, err error) {
	o := a.objects
	s = Status{
		Own: a.history(), Grace: a.Grace, Failure: a.failures.oldest(),
		Waiting: a.waiting.Load(), CacheBytes: a.fetcher.cacheBytes(),
		Moved: a.moved.Load(), Thawed: a.thawed.Load(), Damages: a.damages.Load(),
		Puts: o.puts.Load(), Gets: o.gets.Load(), Lists: o.lists.Load(), Deletes: o.deletes.Load(),
		Failed: o.failed.Load(),
	}
	if a.Configured() {
		s.Location = a.Bucket.String()
	}
	s.State, err = a.store.Archive().State()
	s.OldestGarbage = make([]tidemark.Time, len(s.State.Owners))
	for i := 0; i < len(s.State.Owners) && err == nil; i++ {
		var oldest []query.Garbage
		if oldest, err = a.store.Archive().Garbage(s.State.Owners[i].History, 1); len(oldest) > 0 {
			s.OldestGarbage[i] = oldest[0].Since
		}
	}
	return s, err
}

// SetWaiting sets Status.Waiting. With nothing to archive, archiving does not fail.
func (a *Archive) SetWaiting(timelines int) {
	a.waiting.Store(int64(timelines))
	if timelines == 0 {
		a.failures.clear(moving)
	}
}
