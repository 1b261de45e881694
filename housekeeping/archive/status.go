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
	// Unclaimed says that the cluster was restored or recovered, and only reads the archive until Allow is called.
	Unclaimed bool
	// Neighbors are the other owners in the location. Only the leader knows them.
	Neighbors []Neighbor
	// CompareEvery is how often the leader compares all runs with a listing. Uncompared is the time since the last
	// complete comparison, or since the node's start if there was none.
	CompareEvery, Uncompared time.Duration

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
		Grace: a.PresentGrace(), CompareEvery: a.compareEvery(), Failure: a.failures.oldest(),
		Waiting: a.waiting.Load(), CacheBytes: a.fetcher.cacheBytes(),
		Moved: a.moved.Load(), Thawed: a.thawed.Load(), Damages: a.damages.Load(),
		Puts: o.puts.Load(), Gets: o.gets.Load(), Lists: o.lists.Load(), Deletes: o.deletes.Load(),
		Failed: o.failed.Load(),
	}
	if a.Configured() {
		s.Location = a.Bucket.String()
	}
	s.State, err = a.state()
	s.Own, s.Unclaimed = a.own(&s.State), a.inherited(&s.State) || a.beside.Load() && s.State.NamedIn != a.history()
	if s.Uncompared = time.Since(a.opened); s.State.Compared != 0 {
		s.Uncompared = time.Since(s.State.Compared.Go())
	}
	if listed := a.neighbors.Load(); listed != nil {
		s.Neighbors = listed.owners
	}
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
