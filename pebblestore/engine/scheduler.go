package engine

import (
	"bytes"
	"context"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// scheduler grants as many compactions as Pebble asks for, like Pebble's own, but none before start. Pebble's Open
// waits for each compaction that begins meanwhile, so a store that was stopped with work left would keep its node away
// for seconds. It implements pebble.CompactionScheduler and pebble.CompactionGrantHandle.
type scheduler struct {
	db   pebble.DBForCompaction
	pace *pace
	// wake has room for one. It says that a compaction may be waiting, and may be allowed to run.
	wake, stop chan struct{}
	granting   sync.WaitGroup
	stopOnce   sync.Once
	// manual is the context of manual compactions, which asking waits for.
	manual    context.Context
	endManual context.CancelFunc
	asking    sync.WaitGroup

	// mu guards the fields below. Pebble holds its own lock while it calls TrySchedule.
	mu        sync.Mutex
	on, ended bool
	running   int
}

func newScheduler(p *pace) *scheduler {
	s := &scheduler{pace: p, wake: make(chan struct{}, 1), stop: make(chan struct{})}
	s.manual, s.endManual = context.WithCancel(context.Background())
	return s
}

// compact has Pebble rewrite a range. If ctx ends, it returns and the compaction goes on. Pebble (v2.1.7) keeps one
// that is cancelled while it waits for its turn, and panics when that is granted.
func (s *scheduler) compact(ctx context.Context, db *pebble.DB, r Range) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	s.start()
	start, end := bytes.Clone(r.Start), bytes.Clone(r.End)
	done := make(chan error, 1)
	s.asking.Go(func() { done <- db.Compact(s.manual, start, end, false) })
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// start may be called once Pebble's Open has returned. Only the first call before Unregister has an effect.
func (s *scheduler) start() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.on || s.ended {
		return
	}
	s.on = true
	s.granting.Go(func() {
		for {
			select {
			case <-s.stop:
				return
			case <-s.wake:
				s.grant()
			}
		}
	})
}

// grant starts the compactions that wait, as far as they are allowed.
func (s *scheduler) grant() {
	for s.reserve() {
		if waiting, _ := s.db.GetWaitingCompaction(); !waiting || !s.db.Schedule(s) {
			s.release()
			return
		}
	}
}

func (s *scheduler) reserve() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.on || s.pace.closing.Load() || s.running >= s.db.GetAllowedWithoutPermission() {
		return false
	}
	s.running++
	return true
}

func (s *scheduler) isRunning() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.running > 0
}

func (s *scheduler) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running--
}

// Register implements pebble.CompactionScheduler.
func (s *scheduler) Register(_ int, db pebble.DBForCompaction) { s.db = db }

// Unregister implements pebble.CompactionScheduler. Nothing calls the database afterwards. After a call of
// compact, it must be called before Pebble's Close too.
func (s *scheduler) Unregister() {
	s.mu.Lock()
	s.on = false
	s.ended = true
	s.mu.Unlock()
	s.stopOnce.Do(func() { close(s.stop) })
	s.granting.Wait()
	s.endManual()
	s.asking.Wait()
}

// TrySchedule implements pebble.CompactionScheduler.
func (s *scheduler) TrySchedule() (bool, pebble.CompactionGrantHandle) {
	if s.reserve() {
		return true, s
	}
	signal(s.wake) // grant may hold the last place without needing it
	return false, nil
}

// UpdateGetAllowedWithoutPermission implements pebble.CompactionScheduler.
func (s *scheduler) UpdateGetAllowedWithoutPermission() { signal(s.wake) }

// Done implements pebble.CompactionGrantHandle.
func (s *scheduler) Done() {
	s.release()
	signal(s.wake)
}

// The other methods of pebble.CompactionGrantHandle report what this scheduler does not need.
func (s *scheduler) Started()                                          {}
func (s *scheduler) MeasureCPU(pebble.CompactionGoroutineKind)         {}
func (s *scheduler) CumulativeStats(pebble.CompactionGrantHandleStats) {}
