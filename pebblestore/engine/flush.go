package engine

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"tidemark/internal/planted"
)

// A full memtable becomes immutable, and is flushed: all of it, with the record of its last commit,
// becomes tables, which Pebble ingests together past its own log and memtable. So Pebble's database is at
// every moment the state behind some entry of the caller's log, and after a crash that log is applied
// again from there.

// A memtable is flushed before it is full if its batches have taken replayTime, and a second more for each replayRate
// bytes in it. That bounds the replay after a crash when batches read much or write little. There is no such flush
// while the fresh tables wait for a compaction: that slows all batches, and small tables would pile up beside it.
const (
	replayTime = 5 * time.Second
	replayRate = 8 << 20
)

// slowToReplay reports whether that is so. Only the writer calls it.
func (m *memtable) slowToReplay() bool {
	return m.took > replayTime+time.Duration(m.allocated.Load())*time.Second/replayRate
}

// held takes the place of a lock that the caller holds already.
type held struct{}

func (held) Lock()   {}
func (held) Unlock() {}

// makeRoom waits until the active memtable has room for a batch. The caller holds writer.
func (g *generation) makeRoom() {
	g.mu.Lock()
	var last *state
	for g.state.active.size() >= g.state.active.room && !g.state.active.empty() {
		if g.state.immutable == nil {
			last = g.rotate()
			signal(g.wake)
			break
		}
		g.stall()
	}
	if g.state.immutable == nil && g.state.active.slowToReplay() && g.events.pace.depth.Load() <= freshTables {
		last = g.rotate()
		signal(g.wake)
	}
	g.mu.Unlock()
	g.drop(last)
}

// stall waits for the flush that is under way. The caller holds mu.
func (g *generation) stall() {
	began := time.Now()
	g.events.writeStalls.Add(1)
	defer g.events.pace.hurry()()
	g.flushed.Wait()
	g.events.stalledNanos.Add(int64(time.Since(began)))
}

// rotate begins a new active memtable, and returns the state before, which is to be dropped. The
// present memtable becomes the immutable one unless it is empty; then there must be no immutable one.
// The caller holds writer and mu.
func (g *generation) rotate() (last *state) {
	g.memtables++
	next := &state{
		active: g.newMemtable(g.memtables, g.last.Load()), immutable: g.state.immutable, tables: g.state.tables,
	}
	if !g.state.active.empty() {
		next.immutable = g.state.active
	}
	g.last.Store(next.active.last.Load())
	return g.setState(next)
}

// drop releases a state that is not in force any more. It may be nil.
func (g *generation) drop(s *state) {
	if s != nil {
		g.releaseState(s)
	}
}

// rotateTombstones has the active memtable flushed if it has range tombstones: the space of what
// they delete comes back by compactions, which see only what was flushed.
func (g *generation) rotateTombstones() {
	g.writer.Lock()
	defer g.writer.Unlock()
	g.mu.Lock()
	var last *state
	switch active := g.state.active; {
	case g.isStopped() || active.last.Load().tombstones.len() == 0:
	case g.state.immutable != nil:
		g.due.Reset(g.tombstoneDelay)
	default:
		last = g.rotate()
		signal(g.wake)
	}
	g.mu.Unlock()
	g.drop(last)
}

func (g *generation) isStopped() bool { return isClosed(g.stop) }

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// flushUntilStopped flushes in the background.
func (g *generation) flushUntilStopped() {
	defer close(g.done)
	for {
		select {
		case <-g.stop:
			return
		case <-g.wake:
			g.flushImmutable()
		case <-g.unsaved:
			g.saveFilters(false)
		case <-g.obsolete:
			tables := g.holdTables() // so that no flush closes them
			g.measureDebt()
			tables.compacted()
			g.releaseTables(tables)
		}
	}
}

// flushAll flushes everything that was committed before the call. writer is g.writer, or held.
func (g *generation) flushAll(writer sync.Locker) {
	defer g.events.pace.hurry()()
	g.flushImmutable()
	writer.Lock()
	g.mu.Lock()
	var last *state
	if g.state.immutable == nil && !g.state.active.empty() {
		last = g.rotate()
	}
	g.mu.Unlock()
	writer.Unlock()
	g.drop(last)
	// If somebody else rotated in between, that memtable has what was committed before the call.
	g.flushImmutable()
}

// flushImmutable flushes the immutable memtable, if there is one. A failure ends the process: the
// writer waits for the flush, and nothing that follows may be written before it.
func (g *generation) flushImmutable() {
	g.flushing.Lock()
	defer g.flushing.Unlock()
	g.events.work.Begin()
	defer g.events.work.End()
	g.mu.Lock()
	m, next := g.state.immutable, g.state.active
	g.mu.Unlock()
	if m == nil {
		return
	}
	pace := g.events.pace.flush(m, next)
	if err := g.events.guard("flush", func() error { return g.write(m, pace) }); err != nil {
		g.events.fatal(fmt.Sprintf("flush: %v", wrapDiskFull(err)))
	}
	tables := g.newSharedTables()
	g.mu.Lock()
	last := g.setState(&state{active: g.state.active, tables: tables})
	g.flushed.Broadcast()
	g.mu.Unlock()
	g.drop(last)
	signal(g.unsaved)
}

// write puts a memtable into the database, all of it or nothing. It is durable afterwards.
func (g *generation) write(m *memtable, pace *flushPace) error {
	last := m.last.Load()
	if planted.Is(planted.AppliedOutsideBatch) {
		// A crash between the two leaves an index whose data is missing.
		if err := g.db.Set(g.layout.CommitKey, last.record, pebble.Sync); err != nil {
			return err
		}
	}
	g.awaitCompactions()
	if err := g.events.purges.append(g.number, &m.purges); err != nil {
		return fmt.Errorf("note what is to be erased: %w", err)
	}
	paths, err := g.writeTables(m, last, pace)
	if err != nil {
		return fmt.Errorf("write table: %w", err)
	}
	if err := g.filterLog.beforeIngest(m); err != nil {
		return err
	}
	defer g.measureDebt()
	if err := g.db.Ingest(context.Background(), paths); err != nil {
		return err
	}
	g.filterLog.ingested(last)
	return nil
}

// isPiledUp reports whether there are too many fresh tables for another flush. The input tables of a compaction count
// until it ends, which can take minutes. The limit is therefore higher while one runs, unless the last one has failed.
func (g *generation) isPiledUp() bool {
	if g.compactions.isRunning() && g.events.pausedUntil.Load() == nil {
		return g.measureDebt() >= l0StopWhileCompacting
	}
	return g.measureDebt() >= l0StopThreshold
}

// awaitCompactions waits while there are too many fresh tables. The writer is slowed down long before, so that
// happens only if compactions fail or hang, if one outlasts dozens of flushes, or in a replay, which is not slowed.
func (g *generation) awaitCompactions() {
	if !g.isPiledUp() {
		return
	}
	defer g.events.pace.hurry()()
	look := time.NewTicker(time.Second)
	defer look.Stop()
	for g.isPiledUp() {
		select {
		case <-g.compacted:
		case <-look.C:
			g.events.awaitsCompactions()
		case <-g.ending: // on a full disk no compaction would end
			return
		case <-g.stop:
			return
		}
	}
}
