package engine

import (
	"errors"
	"fmt"
	"time"

	"tidemark/internal/planted"
)

// markInstalled replaces the record of a received state, durably; see Layout.Installed.
func (g *generation) markInstalled(announced []byte) error {
	<-g.filtersRead
	record, err := g.layout.Installed(g.last.Load().record, announced)
	if err != nil {
		return err
	}
	index, err := g.layout.Index(record)
	if err != nil {
		return err
	}
	g.writer.Lock()
	defer g.writer.Unlock()
	g.mu.Lock()
	active := g.state.active
	g.mu.Unlock()
	g.last.Store(active.commit(index, record))
	g.flushAll(held{})
	g.raiseDurable(g.last.Load())
	return nil
}

// View returns a view of a state that was received and finished. It must be closed before Install or Abort.
func (in *Incoming) View() (*View, error) {
	if in.generation == nil || in.err != nil || in.installed {
		return nil, errors.New("install snapshot: it is not one that this store received and finished")
	}
	in.generation.readers.Add(1)
	return in.generation.view(), nil
}

// Install replaces the present state with one that was received and finished. A crash at any point
// leaves the one or the other: the swap is one atomic rename of CURRENT. Views that are open keep the
// old state, and Install waits for them. The old state is then closed and removed in the background, and
// the next Install waits for that. No batch may be open.
//
// The received state may be of an earlier index than the present one. What lies between is then
// dropped.
//
// After an error the old state is in force, and the Incoming is to be aborted. If it is unknown which
// of the two a crash would leave, Options.Fatal is called instead.
func (db *DB) Install(in *Incoming) error {
	if in.db != db || in.generation == nil || in.err != nil || in.installed {
		return errors.New("install snapshot: it is not one that this store received and finished")
	}
	if !db.batchOpen.CompareAndSwap(false, true) {
		return errors.New("install snapshot: a batch is open")
	}
	defer db.batchOpen.Store(false)
	db.swapping.Lock()
	defer db.swapping.Unlock()

	db.retiring.Wait() // replaced states must not pile up
	old, err := db.swap(in)
	if err != nil {
		return fmt.Errorf("install snapshot: %w", err)
	}
	in.installed = true
	db.log.Info("installed snapshot", "generation", in.number, "index", in.generation.last.Load().index)

	db.purger.installed(in.number)
	db.reclaimer.forget()
	db.endPin()
	old.replaced.Store(true)
	in.generation.measureDebt()
	old.end()
	old.readers.Wait()
	db.retiring.Go(func() { db.retire(old) })
	return nil
}

// retire closes and removes a generation that is no longer in force and has no readers. On a slow disk
// that takes minutes, because Pebble's Close waits for running compactions. If it fails, the generation
// takes up space until the next Open.
func (db *DB) retire(old *generation) {
	start := time.Now()
	if err := errors.Join(old.close(false), db.removeGeneration(old.dir)); err != nil {
		db.log.Warn("cannot remove the state before the snapshot", "path", old.dir, "error", err)
		return
	}
	db.log.Info("removed the state before the snapshot", "generation", old.number, "took", time.Since(start))
}

// swap replaces CURRENT and the generation in force, and returns the old one. The caller holds
// swapping, so nothing is closed meanwhile.
func (db *DB) swap(in *Incoming) (*generation, error) {
	old, err := db.acquire() // only to see that the store is not closed
	if err != nil {
		return nil, err
	}
	old.release()
	if planted.Is(planted.RestoreWithoutRename) {
		return in.generation, db.plantedOverwrite(in.generation)
	}
	db.currentMu.Lock()
	defer db.currentMu.Unlock()
	c := current{format: db.options.Layout.Format, generation: in.number, durable: in.generation.durableIndex()}
	renamed, err := writeCurrent(db.fs, db.dir, c)
	if err != nil && renamed {
		db.events.fatal(fmt.Sprintf("install snapshot: it is unknown which state is in force: %v", err))
	}
	if err != nil {
		return nil, err
	}
	db.inForce = c
	db.mu.Lock()
	defer db.mu.Unlock()
	db.generation = in.generation
	return old, nil
}
