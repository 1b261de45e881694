package engine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/failstop/progress"
	"tidemark/internal/files/durable"
)

// DB is a store of keys and values. All methods are safe for concurrent use, but there is only one
// Batch at a time. After Close, all methods that can fail return tidemark.ErrStopping.
type DB struct {
	dir     string
	fs      FS
	closeFS io.Closer
	options Options
	log     *slog.Logger
	events  events

	// mu guards generation and closed.
	mu         sync.RWMutex
	generation *generation
	closed     bool

	// swapping is held by Install and Close.
	swapping progress.Mutex
	// retiring is the goroutine that removes the replaced generation. It is used under swapping.
	retiring sync.WaitGroup
	// inForce is the content of CURRENT. currentMu guards it.
	currentMu progress.Mutex
	inForce   current
	// batchOpen is true from NewBatch to Commit or Discard, and during Install.
	batchOpen atomic.Bool
	// prefetching and prefetched belong to the batch; see Batch.Prefetch.
	prefetching []prefetchKey
	prefetched  readahead

	// lastNumber is the highest number of a generation or checkpoint directory.
	lastNumber    atomic.Uint64
	openSnapshots atomic.Int64

	purger    purger
	reclaimer reclaimer
	pinner    pinner
}

// Open opens the store in dir, or creates it if dir holds none. It refuses a store of a newer format
// (tidemark.ErrNewerFormat) without changing it, and a damaged one (tidemark.ErrCorrupt) with the name
// of the damaged file, as far as damage shows without reading everything: CheckFiles does that. It
// removes what unfinished receives and snapshots left. Only one process may have a store open.
func Open(dir string, o Options) (*DB, error) {
	db := &DB{dir: dir, options: o, fs: o.FS, log: o.logger()}
	db.events.options, db.events.log = &db.options, db.log
	if db.fs == nil {
		db.fs, db.closeFS = vfs.WithDiskHealthChecks(vfs.Default, diskSlowAfter, nil, db.events.slow)
	}
	db.fs = orderedMarkers{steppedFS{db.fs, &db.events}}
	if err := db.open(); err != nil {
		return nil, errors.Join(fmt.Errorf("open store %s: %w", dir, err), db.releaseFS())
	}
	return db, nil
}

func (db *DB) open() error {
	c, err := db.ensureCurrent()
	if err != nil {
		return err
	}
	db.inForce = c
	dir := db.fs.PathJoin(db.dir, generationName(c.generation))
	db.generation, err = openGeneration(dir, c.generation, c.durable, &db.options, &db.events, db.fs)
	if err != nil {
		return err
	}
	db.events.pace.replaying.Store(true)
	if !db.options.DeferCompactions {
		db.StartCompactions()
	}
	// The process before may have ended between the rename of CURRENT and its sync, so what was read
	// may be in the page cache only. It has to be durable before anybody relies on it: removeLeftovers
	// removes what it replaced, and the caller cuts its log up to what this generation holds. The
	// present format also makes a program that lacks it refuse the store at its first line.
	db.inForce.format = db.options.Layout.Format
	if _, err = writeCurrent(db.fs, db.dir, db.inForce); err == nil {
		err = db.removeLeftovers()
	}
	if err == nil {
		err = db.purger.start(db)
	}
	if err != nil {
		return errors.Join(err, db.generation.close(false))
	}
	db.log.Info("opened store", "dir", db.dir, "generation", c.generation, "index", db.Index())
	return nil
}

// ensureCurrent returns the content of CURRENT, after it has created the store if there is none.
func (db *DB) ensureCurrent() (current, error) {
	names, err := db.fs.List(db.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return current{}, err
	}
	c, found, err := readCurrent(db.fs, db.dir, db.options.Layout.Format)
	if err != nil || (found && !c.creating) {
		return c, err
	}
	if !found {
		for _, name := range names {
			if _, ok := parseNumbered(name, generationPrefix); ok {
				return current{}, fmt.Errorf("%w: %s is missing, but %s exists", tidemark.ErrCorrupt,
					db.fs.PathJoin(db.dir, currentName), name)
			}
		}
	}
	return db.create()
}

// create makes the first generation. It may run again after a crash in it.
func (db *DB) create() (current, error) {
	if err := makeDirs(db.fs, db.dir); err != nil {
		return current{}, err
	}
	c := current{format: db.options.Layout.Format, generation: 1, creating: true}
	if _, err := writeCurrent(db.fs, db.dir, c); err != nil {
		return current{}, err
	}
	dir := db.fs.PathJoin(db.dir, generationName(c.generation))
	if err := db.fs.RemoveAll(dir); err != nil {
		return current{}, err
	}
	if err := createGeneration(dir, &db.options, &db.events, db.fs); err != nil {
		return current{}, err
	}
	c.creating = false
	_, err := writeCurrent(db.fs, db.dir, c)
	return c, err
}

// removeLeftovers removes what nobody uses: generations that were never installed or were replaced,
// and checkpoints of snapshots that were open.
func (db *DB) removeLeftovers() error {
	names, err := db.fs.List(db.dir)
	if err != nil {
		return err
	}
	db.lastNumber.Store(db.generation.number)
	for _, name := range names {
		n, isGeneration := parseNumbered(name, generationPrefix)
		_, isCheckpoint := parseNumbered(name, checkpointPrefix)
		if isGeneration && n == db.generation.number || !isGeneration && !isCheckpoint && !isTemporary(name) {
			continue
		}
		path := db.fs.PathJoin(db.dir, name)
		db.log.Info("removing what an earlier process left unfinished", "path", path)
		if err := db.fs.RemoveAll(path); err != nil {
			return fmt.Errorf("remove %s: %w", path, err)
		}
	}
	return nil
}

// isTemporary reports whether a file was about to replace CURRENT or PURGE.
func isTemporary(name string) bool {
	return name == currentTmpName || name == purgeName+durable.TempSuffix
}

// Close waits for views to be closed and for a replaced state to be removed, and closes the store. It
// syncs what was committed. It fails while a batch is open.
func (db *DB) Close() error {
	db.swapping.Lock()
	defer db.swapping.Unlock()
	if closed, err := db.setClosed(); closed || err != nil {
		return err
	}
	db.purger.shutDown()
	db.reclaimer.forget()
	db.endPin()
	g := db.generation
	g.end()
	g.readers.Wait()
	err := db.sync(g)
	// Pebble's Close waits for its compactions, and a large one takes longer than a stop may.
	db.events.pace.closing.Store(true)
	err = errors.Join(err, g.close(err == nil))
	db.retiring.Wait()
	if err := errors.Join(err, db.releaseFS()); err != nil {
		return fmt.Errorf("close store %s: %w", db.dir, err)
	}
	return nil
}

// setClosed makes acquire refuse from now on, and reports whether it did before. It looks for an open
// batch under mu: a batch that begins later cannot acquire the generation that Close waits for.
func (db *DB) setClosed() (before bool, err error) {
	db.mu.Lock()
	defer db.mu.Unlock()
	if db.closed {
		return true, nil
	}
	if db.batchOpen.Load() {
		return false, fmt.Errorf("close store %s: a batch is open", db.dir)
	}
	db.closed = true
	return false, nil
}

func (db *DB) releaseFS() error {
	if db.closeFS == nil {
		return nil
	}
	return db.closeFS.Close()
}

// acquire returns the generation in force, which stays open until release.
func (db *DB) acquire() (*generation, error) {
	db.mu.RLock()
	defer db.mu.RUnlock()
	if db.closed {
		return nil, fmt.Errorf("%w: store %s is closed", tidemark.ErrStopping, db.dir)
	}
	db.generation.readers.Add(1)
	return db.generation, nil
}

// present returns the generation in force without holding it, for its counters only.
func (db *DB) present() *generation {
	db.mu.RLock()
	defer db.mu.RUnlock()
	return db.generation
}

// View returns a view of the last commit.
func (db *DB) View() (*View, error) {
	g, err := db.acquire()
	if err != nil {
		return nil, err
	}
	return g.view(), nil
}

// Index returns the log index of the last commit, and Record its record, which must not be changed.
func (db *DB) Index() uint64  { return db.present().last.Load().index }
func (db *DB) Record() []byte { return db.present().last.Load().record }

// DurableIndex returns a log index whose state survives a loss of power. It is at most Index, and
// goes back only when a snapshot of an earlier index is installed.
func (db *DB) DurableIndex() uint64 { return db.present().durableIndex() }

// Sync makes everything durable that was committed before the call. It costs a flush and a replacement
// of CURRENT.
func (db *DB) Sync() error {
	g, err := db.acquire()
	if err != nil {
		return err
	}
	defer g.release()
	return db.sync(g)
}

func (db *DB) sync(g *generation) error {
	if err := g.sync(); err != nil {
		return err
	}
	return db.noteDurable(g)
}

// noteDurable raises the durable index in CURRENT, if g is still in force.
func (db *DB) noteDurable(g *generation) error {
	db.currentMu.Lock()
	defer db.currentMu.Unlock()
	c := db.inForce
	c.durable = g.durableIndex()
	if c.generation != g.number || c.durable <= db.inForce.durable {
		return nil
	}
	if _, err := writeCurrent(db.fs, db.dir, c); err != nil {
		return fmt.Errorf("sync store: %w", err)
	}
	db.inForce = c
	return nil
}

// StartCompactions ends Options.DeferCompactions. Further calls, and calls after Close, have no effect.
func (db *DB) StartCompactions() {
	db.events.pace.replaying.Store(false)
	db.present().compactions.start()
}

// compact rewrites all tables that have keys of a range.
func (g *generation) compact(ctx context.Context, r Range) error {
	return wrapError(g.compactions.compact(ctx, g.db, r))
}
