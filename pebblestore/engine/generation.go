package engine

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"
	"weak"

	"github.com/cockroachdb/pebble/v2"

	"tidemark"
	"tidemark/internal/failstop/progress"
)

// generation is one Pebble database with the memtables in front of it. A store has one in force. An
// installed snapshot replaces it. Whoever reads counts as one of its readers, and it is closed only
// after them.
type generation struct {
	number uint64
	dir    string
	fs     FS
	layout *Layout
	events *events
	db     *pebble.DB
	// options are those of db.
	options *pebble.Options
	// compactions decides when those of db run.
	compactions *scheduler
	// compacted and obsolete receive a signal when a compaction has ended, for a flush that waits for it,
	// and for the iterators that keep its inputs.
	compacted, obsolete chan struct{}
	filters             *filters
	rows                *rowCache
	// lastFilters says that the block cache has room for the filters of the last level.
	lastFilters atomic.Bool
	// loading are the goroutines that fill filters.
	loading sync.WaitGroup
	// filtersRead is closed when the saved filters are read or refused. Batches and filterLog wait for that.
	filtersRead chan struct{}

	// memtableBytes and tombstoneDelay are from Options.
	memtableBytes  int
	tombstoneDelay time.Duration
	chunks         chunkPool

	// writer is held by whoever changes or replaces the active memtable: the open batch, and a
	// rotation.
	writer progress.Mutex
	// mu guards state, the references in it, and the next two fields: memtables is the number of the
	// last memtable, and openTables are those that are not closed, the oldest first. flushed is
	// signalled when there is no immutable memtable any more.
	mu         sync.Mutex
	state      *state
	memtables  uint64
	openTables []*sharedTables
	flushed    *sync.Cond

	// flushing is held by whoever flushes.
	flushing sync.Mutex
	// filterLog keeps the filters for the next start. unsaved receives a signal when it may need a new image.
	filterLog filterLog
	unsaved   chan struct{}
	// wake starts a flush in the background, and due a rotation for the sake of range tombstones.
	// stop ends the background work, and done is closed when it has ended.
	wake       chan struct{}
	due        *time.Timer
	stop, done chan struct{}
	// ending is closed when nobody may wait for compactions any more.
	ending chan struct{}

	// last is the last commit. durable is the last one that is known to be on the disk, or nil.
	last, durable atomic.Pointer[commit]
	// readers is added to only under DB.mu while the generation is in force.
	readers sync.WaitGroup
	// replaced says that an install waits for the readers.
	replaced atomic.Bool
}

// createGeneration makes a new database, complete and synced.
func createGeneration(dir string, o *Options, e *events, fsys FS) error {
	options := o.pebbleOptions(fsys, e)
	options.ErrorIfNotExists, options.ErrorIfExists = false, true
	db, err := pebble.Open(dir, options)
	if err != nil {
		return wrapError(fmt.Errorf("create database %s: %w", dir, err))
	}
	layout := &o.Layout
	record, pairs := layout.Create()
	pairs = append(pairs, [2][]byte{layout.FormatKey, formatRecord(layout)}, [2][]byte{layout.CommitKey, record})
	batch := db.NewBatch()
	for _, pair := range pairs {
		err = errors.Join(err, batch.Set(pair[0], pair[1], nil))
	}
	if err == nil {
		err = e.guard("create database", func() error { return batch.Commit(pebble.Sync) })
	}
	return wrapError(errors.Join(err, batch.Close(), db.Close()))
}

func formatRecord(l *Layout) []byte { return binary.BigEndian.AppendUint32(nil, l.Format) }

// openGeneration opens an existing database, which must hold the log index durable. What it holds
// when it was opened is durable. Its compactions wait for scheduler.start.
func openGeneration(dir string, number, durable uint64, o *Options, e *events, fsys FS) (*generation, error) {
	found, err := inspect(fsys, dir, durable, o, e)
	if err != nil {
		return nil, err
	}
	failures := e.backgroundErrors.Load()
	g := &generation{
		number: number, dir: dir, fs: fsys, layout: &o.Layout, events: e, options: o.pebbleOptions(fsys, e),
		compacted: make(chan struct{}, 1), obsolete: make(chan struct{}, 1), unsaved: make(chan struct{}, 1),
		memtableBytes: o.MemtableBytes, tombstoneDelay: o.TombstoneFlushDelay,
		chunks: chunkPool{limit: o.MemtableBytes/chunkBytes + 1},
		wake:   make(chan struct{}, 1), stop: make(chan struct{}), done: make(chan struct{}),
		ending: make(chan struct{}), rows: newRowCache(o.Layout.Cached, o.BlockCacheBytes/rowCacheShare),
		filters: newFilters(o.Layout.Tables, o.FilterBytes), filtersRead: make(chan struct{}),
	}
	g.flushed = sync.NewCond(&g.mu)
	g.options.EventListener.CompactionEnd = g.compactionEnded
	g.compactions = newScheduler(&e.pace)
	g.options.Experimental.CompactionScheduler = g.compactions
	if g.db, err = pebble.Open(dir, g.options); err != nil {
		return nil, found.suspect(openError(dir, err))
	}
	if err = g.removeUnflushed(); err == nil {
		err = g.load(found, o)
	}
	if err != nil {
		return nil, errors.Join(err, g.db.Close())
	}
	g.readFilters()
	signal(g.unsaved)
	go g.flushUntilStopped()
	if e.backgroundErrors.Load() == failures {
		// Open replays Pebble's log into tables and waits until they are synced. Without a failure on
		// the way, all that was read is on the disk.
		g.durable.Store(g.last.Load())
	}
	return g, nil
}

// load reads the last commit, migrates an older format, and makes the first memtable.
func (g *generation) load(found *finding, o *Options) error {
	format, err := g.format()
	if err != nil {
		return found.suspect(err)
	}
	record, err := g.get(g.layout.CommitKey)
	if err != nil {
		return found.suspect(err)
	}
	index, err := g.layout.Index(record)
	if err == nil && index != found.index {
		err = fmt.Errorf("%w: database %s holds index %d; its files led to %d", tidemark.ErrCorrupt, g.dir, index,
			found.index)
	}
	if err != nil {
		return found.suspect(err)
	}
	g.filterLog = filterLog{fs: g.fs, dir: g.dir, events: g.events, filters: g.filters, index: index, record: record}
	if format < g.layout.Format {
		g.compactions.start()
		// A migration writes keys past the filters, and leaves the record as it is.
		if err := g.filterLog.remove(); err != nil {
			return err
		}
		if err := g.migrate(format, o); err != nil {
			return err
		}
	}
	g.measureDebt()
	last := &commit{index: index, record: record}
	g.last.Store(last)
	// The runtime may keep a stopped timer until it is due, and with it all the memory of a replaced generation.
	self := weak.Make(g)
	g.due = time.AfterFunc(math.MaxInt64, func() {
		if g := self.Value(); g != nil {
			g.rotateTombstones()
		}
	})
	g.memtables = 1
	g.setState(&state{active: g.newMemtable(1, last), tables: g.newSharedTables()})
	return nil
}

// format reads the format of the database.
func (g *generation) format() (uint32, error) {
	record, err := g.get(g.layout.FormatKey)
	if err != nil {
		return 0, err
	}
	if len(record) != 4 || binary.BigEndian.Uint32(record) == 0 {
		return 0, fmt.Errorf("%w: store format in %s is malformed or missing", tidemark.ErrCorrupt, g.dir)
	}
	format := binary.BigEndian.Uint32(record)
	if format > g.layout.Format {
		return 0, fmt.Errorf("%w: database %s has store format %d; this version of tidemark knows %d",
			tidemark.ErrNewerFormat, g.dir, format, g.layout.Format)
	}
	return format, nil
}

// migrate brings the database to the present format. The format is written last, and synced, so the
// next start begins anew after a crash.
func (g *generation) migrate(from uint32, o *Options) error {
	o.logger().Info("bringing the store to the present format", "dir", g.dir, "from", from, "to", g.layout.Format)
	m := &Migration{db: g.db, events: g.events, out: g.db.NewBatch()}
	defer func() { _ = m.out.Close() }() // an empty batch in memory
	err := g.layout.Migrate(m, from)
	if err == nil {
		err = m.out.Set(g.layout.FormatKey, formatRecord(g.layout), nil)
	}
	if err == nil {
		err = m.commit(pebble.Sync)
	}
	if err != nil {
		return wrapError(fmt.Errorf("bring %s to format %d: %w", g.dir, g.layout.Format, err))
	}
	return nil
}

// get returns a copy of a value on the disk, or nil if there is none.
func (g *generation) get(key []byte) ([]byte, error) {
	value, closer, err := g.db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, wrapError(fmt.Errorf("read key %x: %w", key, err))
	}
	defer closer.Close()
	return append([]byte{}, value...), nil
}

func (g *generation) compactionEnded(info pebble.CompactionInfo) {
	g.events.compacted(info.Err)
	signal(g.compacted)
	signal(g.obsolete)
}

// signal wakes the one that waits on a channel with room for one, now or later.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// sync makes everything durable that was committed before the call.
func (g *generation) sync() error {
	last := g.last.Load()
	if durable := g.durable.Load(); durable != nil && durable.number >= last.number {
		return nil
	}
	g.flushAll(&g.writer)
	if g.durable.Load() == nil {
		// What Open found in Pebble's log may be in memory only.
		if err := g.db.Flush(); err != nil {
			return wrapError(fmt.Errorf("sync store: %w", err))
		}
	}
	g.raiseDurable(last)
	return nil
}

func (g *generation) raiseDurable(to *commit) {
	to = &commit{number: to.number, index: to.index} // without the memtable
	for {
		known := g.durable.Load()
		if known != nil && known.number >= to.number || g.durable.CompareAndSwap(known, to) {
			return
		}
	}
}

func (g *generation) durableIndex() uint64 {
	if durable := g.durable.Load(); durable != nil {
		return durable.index
	}
	return 0
}

func (g *generation) release() { g.readers.Done() }

// end lets flushes go on without waiting for compactions. Whoever waits for readers calls it before.
func (g *generation) end() { close(g.ending) }

// close ends the background work and closes the database. There are no readers. What was not flushed
// is lost. flushed says that nothing is, and that the generation will be opened again.
func (g *generation) close(flushed bool) error {
	defer g.events.pace.hurry()()
	g.due.Stop()
	g.writer.Lock() // rotateTombstones may run; later it does nothing
	close(g.stop)
	g.writer.Unlock()
	<-g.done
	g.loading.Wait()
	g.compactions.Unregister()
	if flushed {
		g.saveFilters(true)
	}
	g.mu.Lock()
	last := g.state
	g.mu.Unlock()
	g.releaseState(last)
	return wrapError(g.db.Close())
}
