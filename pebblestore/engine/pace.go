package engine

import (
	"math"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Flushes and compactions are paced: they rest after each bit of work, so they take a small, steady share
// of a processor and of the disk instead of all of it for seconds. They work without a rest when
// somebody waits for them, and when they fall behind what is written. If they fall behind even so, the writer is
// paced: a little before each batch, and the more the further they are behind, until both go at the same speed.

const (
	// restFactor is how long a compaction or a purge rests, as a multiple of how long it has worked.
	restFactor = 3
	// workAtOnce is how long it works at once. Less would cost more wake-ups, and more would delay
	// whoever needs the processor.
	workAtOnce = time.Millisecond
	// A level is behind when it has behindFill times its size.
	behindFill = 1.5
	// At slowTables fresh tables the writer may fill its memtable with slowRate bytes a second. Each further one
	// multiplies that by slowStep, so that hardly anything is written at l0StopThreshold.
	slowRate = 32 << 20
	slowStep = 0.75
	// longestDelay bounds the wait before one batch. It is far below what a watchdog takes for a standstill.
	longestDelay = time.Second
	// tableBytesPerFilterByte estimates the filters that lookups ask: 10 bits for each of the keys of some 50 bytes
	// that make up a third of the tables.
	tableBytesPerFilterByte = 120
	// compactionCategory is Pebble's name for the files that compactions write.
	compactionCategory vfs.DiskWriteCategory = "pebble-compaction"
)

// pace says how fast the background work of a store has to be.
type pace struct {
	// waiting counts those who wait for a flush or a compaction.
	waiting atomic.Int32
	// depth is the freshDepth after the last flush or compaction.
	depth atomic.Int32
	// behind says that a lower level is much larger than it should be.
	behind atomic.Bool
	// replaying is set while Options.DeferCompactions is in force.
	replaying atomic.Bool
	// closing ends each compaction at its next write, and lets no other begin.
	closing atomic.Bool
	// admitted is when the last batch began, and next is when the one after it may. Only the writer uses them.
	admitted, next time.Time
	// slowedNanos sums up the waits for next.
	slowedNanos atomic.Int64
}

// measureDebt notes how far compactions are behind, and returns the freshDepth.
func (g *generation) measureDebt() int32 {
	m := g.db.Metrics()
	depth := g.freshDepth(m.Levels[0].Sublevels)
	if depth >= l0StopThreshold {
		g.compactions.start() // deferring them any longer would stop the flushes
	}
	behind := false
	for i := 1; i < len(m.Levels)-1; i++ {
		behind = behind || m.Levels[i].FillFactor >= behindFill
	}
	if !g.replaced.Load() { // the writer has moved on
		g.events.pace.behind.Store(behind)
		g.events.pace.depth.Store(depth)
	}
	// Pebble reads the filter of a table as one block. That costs far more than the one block of keys that it
	// spares, unless it stays in the cache.
	last := m.Levels[len(m.Levels)-1].TablesSize
	g.lastFilters.Store(last/tableBytesPerFilterByte <= g.options.CacheSize/2)
	return depth
}

// admit waits until the writer may begin a batch.
func (p *pace) admit() {
	p.admitted = time.Now()
	if wait := p.next.Sub(p.admitted); wait > 0 {
		time.Sleep(wait)
		p.slowedNanos.Add(int64(wait))
		p.admitted = p.next
	}
}

// wrote is called after a batch has added bytes to the memtable. A replay is not slowed: the node serves only after it,
// and no client would write less for that.
func (p *pace) wrote(bytes uint64) {
	if over := p.depth.Load() - slowTables; over >= 0 && !p.replaying.Load() {
		seconds := float64(bytes) / (slowRate * math.Pow(slowStep, float64(over)))
		p.next = p.admitted.Add(time.Duration(min(seconds, longestDelay.Seconds()) * float64(time.Second)))
	}
}

// hurry lets the background work go on without rests until the caller calls done.
func (p *pace) hurry() (done func()) {
	p.waiting.Add(1)
	return func() { p.waiting.Add(-1) }
}

// compactionRest returns the factor for compactions. It falls to 0 before the writer is slowed down.
func (p *pace) compactionRest() float64 {
	if p.behind.Load() {
		return 0
	}
	piled := float64(p.depth.Load()-freshTables) / (slowTables - freshTables)
	return restFactor * (1 - max(0, piled))
}

// worker is one flush, or one compaction's writing of a table.
type worker struct {
	pace *pace
	// began is when the work after the last rest began.
	began time.Time
}

func (p *pace) worker() worker { return worker{p, time.Now()} }

// rest is called after each bit of work.
func (w *worker) rest(factor float64) {
	worked := time.Since(w.began)
	if worked < workAtOnce {
		return
	}
	if factor > 0 && w.pace.waiting.Load() == 0 {
		// Work that took long has mostly waited, for the processor or the disk.
		time.Sleep(time.Duration(factor * float64(min(worked, 10*workAtOnce))))
	}
	w.began = time.Now()
}

// pacedFile is a table that a compaction writes.
type pacedFile struct {
	vfs.File
	worker worker
}

func (f *pacedFile) Write(b []byte) (int, error) {
	if f.worker.pace.closing.Load() {
		return 0, pebble.ErrCancelledCompaction // Pebble drops its tables, and reports no failure
	}
	n, err := f.File.Write(b)
	f.worker.rest(f.worker.pace.compactionRest())
	return n, err
}
