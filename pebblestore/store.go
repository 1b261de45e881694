package pebblestore

import (
	"context"
	"encoding/binary"
	"fmt"
	"sync/atomic"
	"time"

	"tidemark/internal/auth/access"
	"tidemark/internal/failstop/progress"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore/engine"
)

// Store holds timelines. All methods are safe for concurrent use, but there is only one Batch at a time.
// After Close, all methods that can fail return tidemark.ErrStopping.
type Store struct {
	// sight has the reads that SeenBy also offers.
	sight
	db  *engine.DB
	dir string
	// applied is the applied record of the last commit, decoded, if somebody has asked for it.
	applied atomic.Pointer[decodedApplied]
	// level is the feature level that the last commit left.
	level atomic.Uint32
	// access has the records of tableAccess that the last commit left.
	access atomic.Pointer[access.Rules]
	// writer is used by the one batch, and by Install, which excludes it.
	writer   writer
	recorder recorder
	// shared offers the writer's heads to reads between batches.
	shared       sharedHeads
	touched      touched
	upkeep       upkeep
	fronts       queueFronts
	feedIDs      feedIDs
	audiences    audiences
	purgedTables purgedTables
	storeFeatures
}

type decodedApplied struct {
	record []byte
	raftlog.Applied
}

// Open opens the store in dir, or creates it if dir holds none. It refuses a store of a newer format
// (tidemark.ErrNewerFormat) without changing it, and a damaged one (tidemark.ErrCorrupt) with the name of the
// damaged file, as far as damage shows without reading everything: Check does that. It removes what
// unfinished receives and snapshots left. Only one process may have a store open.
func Open(dir string, o Options) (*Store, error) {
	db, err := engine.Open(dir, o.engine())
	if err != nil {
		return nil, err
	}
	s := &Store{db: db, dir: dir, writer: newWriter(&o)}
	s.writer.replaying.Store(o.DeferCompactions)
	s.sight.store = s
	s.onOpen(&o)
	if err := s.load(); err != nil {
		return nil, fmt.Errorf("open store %s: %w", dir, joined(err, db.Close()))
	}
	return s, nil
}

// load reads what the store keeps in memory.
func (s *Store) load() error {
	rules, err := readAccess(s.db.View())
	if err != nil {
		return err
	}
	s.access.Store(rules)
	return s.loadLevel()
}

// layout describes the keys and records of the package comment to the engine.
func layout() engine.Layout {
	described := tables()
	engines := make([]engine.Table, len(described))
	for i := range described {
		engines[i] = described[i].Table
	}
	return engine.Layout{
		Tables: engines,
		Format: storeFormat, FormatKey: keyFormat, CommitKey: keyApplied,
		Index: func(record []byte) (uint64, error) {
			a, err := decodeApplied(record)
			return a.Index, err
		},
		Create: func() ([]byte, [][2][]byte) {
			first := binary.BigEndian.AppendUint64(nil, 1)
			return appendApplied(nil, &raftlog.Applied{}), [][2][]byte{{keyNextNumber, first}}
		},
		Migrate:   migrate,
		Installed: installed,
		Time:      appliedTime,
		Purged:    tablesWith(func(t *table) bool { return t.purged }),
		Cuts:      tablesWith(func(t *table) bool { return t.cut }),
		Cached:    tablesWith(func(t *table) bool { return t.cached }),
	}
}

// appliedTime returns the leader's time in an applied record, or zero if it has none.
func appliedTime(record []byte) time.Time {
	if a, err := decodeApplied(record); err == nil && a.Time > 0 {
		return time.Unix(0, int64(a.Time))
	}
	return time.Time{}
}

// Applied returns the applied record of the last committed batch. Its Membership must not be changed.
func (s *Store) Applied() raftlog.Applied {
	record := s.db.Record()
	known := s.applied.Load()
	if known == nil || &known.record[0] != &record[0] {
		a, err := decodeApplied(record)
		if err != nil {
			panic(err) // the engine has read it, or a batch has written it
		}
		known = &decodedApplied{record, a}
		s.applied.Store(known)
	}
	return known.Applied
}

// Close waits for reads to end and closes the store. It syncs what was committed. It fails while a batch is
// open.
func (s *Store) Close() error { return s.db.Close() }

// Sync makes everything durable that was committed before the call. It costs a flush and a replacement of
// the file CURRENT.
func (s *Store) Sync() error { return s.db.Sync() }

// DurableIndex returns the applied index that survives a loss of power. It is at most that of Applied, and
// goes back only when a snapshot of an earlier index is installed.
func (s *Store) DurableIndex() uint64 { return s.db.DurableIndex() }

// StartCompactions ends Options.DeferCompactions.
func (s *Store) StartCompactions() {
	s.writer.replaying.Store(false)
	s.db.StartCompactions()
}

// Reclaim returns the space of messages that were trimmed or deleted since the last call to the file system.
// It needs room for what is left of the tables that it merges.
func (s *Store) Reclaim(ctx context.Context) error { return s.db.Reclaim(ctx) }

// Erase removes from all files what was redacted, edited, trimmed or deleted so far. It does not wait for
// Options.PurgeDelay. It waits for reads, pins and snapshots that still have the text.
func (s *Store) Erase(ctx context.Context) error { return s.db.Purge(ctx) }

// HeadLoads returns how many heads batches have written, and how many they have read from the store. evicted says
// that Options.ResidentBytes has not been enough for all.
func (s *Store) HeadLoads() (written, read uint64, evicted bool) {
	return s.writer.changedHeads.Load(), s.writer.coldHeads.Load(), s.writer.evicted.Load()
}

// Meters returns the meters by which a watchdog finds work that hangs.
func (s *Store) Meters() []progress.Meter { return s.db.Meters() }

// Steps returns a count that grows with every step of a flush, a compaction, an install and the check of a
// received snapshot. It never blocks.
func (s *Store) Steps() uint64 { return s.db.Steps() }

// Metrics are the numbers of a store.
type Metrics = engine.Metrics

// Metrics returns the present numbers.
func (s *Store) Metrics() Metrics { return s.db.Metrics() }
