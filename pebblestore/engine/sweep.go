package engine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
)

// A sweep removes the old values of some ranges. It goes through them in windows of one table of the last level. It
// reads a window's ranges in each table on the disk, and compacts only from the first old value to the last. So a
// value that a compaction has dropped already costs a few reads, and no write.
type sweep struct {
	*generation
	worker   worker
	progress func(done, total uint64)
}

// purgePoll is how often a purge looks whether views have ended and files are gone.
const purgePoll = 20 * time.Millisecond

func (s *sweep) run(ctx context.Context, ranges []Range) error {
	ranges = joinRanges(ranges)
	if len(ranges) == 0 {
		return nil
	}
	end := ranges[len(ranges)-1].End
	var total uint64
	for len(ranges) > 0 {
		left, err := s.db.EstimateDiskUsage(ranges[0].Start, end)
		if err != nil {
			return wrapError(err)
		}
		total = max(total, left)
		s.progress(total-left, total)
		var window []Range
		if window, ranges, err = s.nextWindow(ranges); err != nil {
			return err
		}
		if err := s.clean(ctx, window); err != nil {
			return err
		}
	}
	s.progress(total, total)
	return nil
}

// nextWindow cuts the ranges behind the first table of the lowest level that has some of them.
func (s *sweep) nextWindow(ranges []Range) (window, rest []Range, err error) {
	levels, err := s.db.SSTables(pebble.WithKeyRangeFilter(ranges[0].Start, ranges[len(ranges)-1].End))
	if err != nil {
		return nil, nil, wrapError(err)
	}
	var end []byte
	for _, tables := range levels[1:] {
		if len(tables) > 0 {
			end = after(tables[0].Largest.UserKey)
		}
	}
	for len(ranges) > 0 && (end == nil || bytes.Compare(ranges[0].End, end) <= 0) {
		window = append(window, ranges[0])
		ranges = ranges[1:]
	}
	if len(ranges) > 0 && bytes.Compare(ranges[0].Start, end) < 0 {
		window = append(window, Range{ranges[0].Start, end})
		ranges[0].Start = end
	}
	if len(window) == 0 { // the table lies between two ranges
		return ranges[:1], ranges[1:], nil
	}
	return window, ranges, nil
}

// after returns the next key in byte order.
func after(key []byte) []byte { return append(bytes.Clone(key), 0) }

// clean returns when no table has an old value in the window.
func (s *sweep) clean(ctx context.Context, window []Range) error {
	present, err := s.presentValues()
	if err != nil {
		return err
	}
	defer s.releaseTables(present.tables)
	for {
		old, err := s.findOld(ctx, window, present)
		switch {
		case errors.Is(err, fs.ErrNotExist) && ctx.Err() == nil:
			continue // a compaction has replaced a table
		case err != nil || len(old) == 0:
			return err
		}
		// Compactions keep old values for the views that see them.
		if err := await(ctx, func() (bool, error) { return s.oldestTables() == present.tables, nil }); err != nil {
			return err
		}
		if err := s.restate(old); err != nil {
			return err
		}
		all := Range{old[0], after(old[len(old)-1])}
		if err := s.compact(ctx, all); err != nil {
			return err
		}
	}
}

// presentValues is the state that old values differ from. What is written later is left to the next purge.
type presentValues struct {
	tables *sharedTables
	// newest is the highest of Pebble's sequence numbers in it.
	newest pebble.SeqNum
}

// presentValues returns the state of the last flush. The caller releases its tables.
func (g *generation) presentValues() (p presentValues, err error) {
	g.flushing.Lock()
	defer g.flushing.Unlock()
	levels, err := g.db.SSTables()
	if err != nil {
		return p, wrapError(err)
	}
	for _, tables := range levels {
		for i := range tables {
			p.newest = max(p.newest, tables[i].LargestSeqNum)
		}
	}
	p.tables = g.holdTables()
	return p, nil
}

// findOld returns, in order, the first and the last key with an old value of each table. The error is
// fs.ErrNotExist if a table was replaced meanwhile.
func (s *sweep) findOld(ctx context.Context, window []Range, present presentValues) (old [][]byte, err error) {
	levels, err := s.db.SSTables(pebble.WithKeyRangeFilter(window[0].Start, window[len(window)-1].End))
	if err != nil {
		return nil, wrapError(err)
	}
	// All are opened first, so that a compaction rarely makes the search begin anew.
	tables := slices.Concat(levels...)
	readers := make([]*sstable.Reader, len(tables))
	for i := range tables {
		if readers[i], err = s.openTable(ctx, &tables[i]); err != nil {
			return nil, err
		}
		defer readers[i].Close()
	}
	live, err := present.tables.snapshot.NewIter(nil)
	if err != nil {
		return nil, wrapError(err)
	}
	defer func() { err = errors.Join(err, wrapError(live.Close())) }()
	for i := range tables {
		search := oldSearch{sweep: s, live: live, newest: present.newest, least: tables[i].SmallestSeqNum}
		if err := search.table(ctx, readers[i], window); err != nil {
			return nil, wrapError(err)
		}
		if search.first != nil {
			old = append(old, search.first, search.last)
		}
	}
	slices.SortFunc(old, bytes.Compare)
	return slices.CompactFunc(old, bytes.Equal), nil
}

// openTable returns fs.ErrNotExist only for a table that the database has dropped.
func (g *generation) openTable(ctx context.Context, table *pebble.SSTableInfo) (*sstable.Reader, error) {
	name := tableName(table)
	file, err := g.fs.Open(g.fs.PathJoin(g.dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		if names, listErr := liveTables(g.db); listErr != nil || slices.Contains(names, name) {
			return nil, errors.Join(listErr, fmt.Errorf("table %s of %s is missing", name, g.dir))
		}
	}
	if err != nil {
		return nil, err
	}
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	reader, err := sstable.NewReader(ctx, readable, tableOptions(g.fs))
	return reader, wrapError(err)
}

// oldSearch looks for old values in one table.
type oldSearch struct {
	*sweep
	live *pebble.Iterator
	// least is the sequence number of the records of a flush, which have none of their own.
	newest, least pebble.SeqNum
	first, last   []byte
}

func (o *oldSearch) table(ctx context.Context, table *sstable.Reader, window []Range) (err error) {
	records, err := table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, records.Close()) }()
	for _, r := range window {
		record := records.SeekGE(r.Start, 0)
		for ; record != nil && bytes.Compare(record.K.UserKey, r.End) < 0; record = records.Next() {
			kind := record.Kind()
			hasValue := kind == pebble.InternalKeyKindSet || kind == pebble.InternalKeyKindSetWithDelete
			if !hasValue || max(record.SeqNum(), o.least) > o.newest {
				continue
			}
			value, _, err := record.Value(nil)
			if err == nil {
				err = o.compare(record.K.UserKey, value)
			}
			if err := errors.Join(err, ctx.Err()); err != nil {
				return err
			}
			o.worker.rest(restFactor)
		}
		if err := errors.Join(records.Error(), ctx.Err()); err != nil || record == nil {
			return err
		}
		o.worker.rest(restFactor)
	}
	return nil
}

// compare notes the key unless the value is its present one.
func (o *oldSearch) compare(key, value []byte) error {
	if o.live.SeekGE(key) && bytes.Equal(o.live.Key(), key) {
		present, err := o.live.ValueAndErr()
		if err != nil || bytes.Equal(present, value) {
			return err
		}
	}
	if o.first == nil {
		o.first = bytes.Clone(key)
	}
	o.last = append(o.last[:0], key...)
	return o.live.Error()
}

// restate writes what the disk says of some keys once more, above all tables that have them. A compaction then
// rewrites each of those, where it would otherwise leave or move one. That matters twice: the last level may have an
// old value beside the new one, and a flush that Pebble has put right above it spans all of it until it is cut up.
func (g *generation) restate(keys [][]byte) (err error) {
	g.flushing.Lock()
	defer g.flushing.Unlock()
	path := g.flushPath(0)
	out, err := g.createTable(path)
	if err != nil {
		return wrapDiskFull(err)
	}
	for _, key := range keys {
		var value []byte
		switch value, err = g.get(key); {
		case err != nil:
		case value == nil:
			err = out.Delete(key)
		default:
			err = out.Set(key, value)
		}
		if err != nil {
			break
		}
	}
	if err = errors.Join(err, out.Close()); err == nil {
		err = g.events.guard("purge", func() error { return g.db.Ingest(context.Background(), []string{path}) })
	}
	if err != nil {
		return wrapError(errors.Join(err, g.fs.RemoveAll(path)))
	}
	return nil
}

// awaitRemovals waits until the files are gone that may have old values although the database has dropped them:
// tables that are still being read, checkpoints, and other generations.
func (db *DB) awaitRemovals(ctx context.Context, g *generation) error {
	left, err := db.dropped(g)
	if err != nil {
		return err
	}
	return await(ctx, func() (bool, error) {
		signal(g.obsolete)
		now, err := db.dropped(g)
		left = slices.DeleteFunc(left, func(name string) bool { return !slices.Contains(now, name) })
		return len(left) == 0, err
	})
}

// dropped returns the names of such files, and of the tables that compactions are writing.
func (db *DB) dropped(g *generation) (dropped []string, err error) {
	beside, err := db.fs.List(db.dir)
	if err != nil {
		return nil, err
	}
	for _, name := range beside {
		n, isGeneration := parseNumbered(name, generationPrefix)
		if _, isCheckpoint := parseNumbered(name, checkpointPrefix); isCheckpoint || isGeneration && n != g.number {
			dropped = append(dropped, name)
		}
	}
	files, err := db.fs.List(g.dir)
	if err != nil {
		return nil, err
	}
	live, err := liveTables(g.db)
	slices.Sort(live)
	for _, name := range files {
		if _, isLive := slices.BinarySearch(live, name); !isLive && strings.HasSuffix(name, tableSuffix) {
			dropped = append(dropped, name)
		}
	}
	return dropped, err
}

// await polls less and less often: a backup may keep its checkpoint for hours.
func await(ctx context.Context, holds func() (bool, error)) error {
	for pause := purgePoll; ; pause = min(pause+pause/4, time.Second) {
		if done, err := holds(); done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
	}
}
