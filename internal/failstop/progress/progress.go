// Package progress distinguishes slow work from stuck work.
//
// Work counts its steps. A Watch reads the counts at regular intervals and reports for each Meter
// how many consecutive looks found work but no step. It counts looks instead of time, because a
// process that was paused has missed looks but is not stuck. The counts are atomic, so a Watch
// never waits for a lock that the work holds.
package progress

import (
	"sync"
	"sync/atomic"
)

// Work counts the steps of one kind of work, which may run several times concurrently. The zero
// value is ready for use. All methods are safe for concurrent use and never block.
type Work struct {
	open  atomic.Int64
	steps atomic.Uint64
}

// Begin starts a piece of work, which lasts until End. Begin and End count as steps.
func (w *Work) Begin() {
	w.open.Add(1)
	w.steps.Add(1)
}

// Step records that the work has made progress.
func (w *Work) Step() { w.steps.Add(1) }

// End ends a piece of work that Begin started.
func (w *Work) End() {
	w.steps.Add(1)
	w.open.Add(-1)
}

// Steps returns the number of steps so far.
func (w *Work) Steps() uint64 { return w.steps.Load() }

// Read has the signature of Meter.Read.
func (w *Work) Read() (working bool, progress uint64) { return w.open.Load() > 0, w.steps.Load() }

// Mutex is a sync.Mutex that shows whether it is held and whether its holder makes progress. The
// holder may call Step. The zero value is unlocked.
type Mutex struct {
	mu sync.Mutex
	Work
}

// Lock locks m.
func (m *Mutex) Lock() {
	m.mu.Lock()
	m.Begin()
}

// Unlock unlocks m, which must be locked.
func (m *Mutex) Unlock() {
	m.End()
	m.mu.Unlock()
}

// Meter is one kind of work that a Watch observes.
type Meter struct {
	// Name identifies it in metric labels and messages.
	Name string
	// Read reports whether there is work, and returns a number that changes with every step. It
	// must not block.
	Read func() (working bool, progress uint64)
}

// Watch observes meters. Its methods must not be called concurrently.
type Watch struct {
	meters []Meter
	seen   []seen
}

// seen is the result of the last look at a meter.
type seen struct {
	working  bool
	progress uint64
	// stood counts the consecutive looks that found work but no step since the previous look.
	stood int
}

// NewWatch returns a Watch of the meters.
func NewWatch(meters ...Meter) *Watch {
	return &Watch{meters: meters, seen: make([]seen, len(meters))}
}

// Look reads all meters. It calls tell for each with the number of consecutive looks that found it
// stuck: there was work now and at the previous look, and no step in between.
func (w *Watch) Look(tell func(name string, looks int)) {
	for i, m := range w.meters {
		working, progress := m.Read()
		before := &w.seen[i]
		stood := 0
		if working && before.working && progress == before.progress {
			stood = before.stood + 1
		}
		*before = seen{working, progress, stood}
		tell(m.Name, stood)
	}
}
