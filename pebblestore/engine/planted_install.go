package engine

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"tidemark/internal/planted"
)

// plantedSync is after how many keys plantedOverwrite syncs, so that a crash finds it at work.
const plantedSync = 16

// plantedOverwrite is a planted bug in place of the rename of CURRENT: it copies a received state over
// the database in force, key by key, and syncs now and then. The leading keys of one byte come first:
// they are the records of the whole store, among them its format and its last commit. A crash therefore
// leaves a store that opens, and has the index of the new state without its data.
func (db *DB) plantedOverwrite(received *generation) error {
	g := db.present()
	g.flushAll(&g.writer)
	for _, filter := range g.filters.byTable {
		if filter != nil {
			filter.completed.Store(0) // it does not know the keys that come here
		}
	}
	last := received.last.Load()
	err := g.db.DeleteRange([]byte{0}, []byte{255}, pebble.Sync)
	keys, iterErr := received.db.NewIter(nil)
	if err := errors.Join(err, iterErr); err != nil {
		return err
	}
	for ok := keys.First(); ok && err == nil && len(keys.Key()) == 1; ok = keys.Next() {
		err = g.db.Set(keys.Key(), keys.Value(), pebble.Sync)
	}
	copied := 0
	for ok := keys.Last(); ok && err == nil; ok = keys.Prev() {
		copied++
		err = g.db.Set(keys.Key(), keys.Value(), &pebble.WriteOptions{Sync: copied%plantedSync == 0})
	}
	if err == nil {
		err = g.db.LogData(nil, pebble.Sync)
	}
	g.writer.Lock()
	defer g.writer.Unlock()
	g.mu.Lock()
	before := g.setState(&state{active: g.newMemtable(g.memtables+1, last), tables: g.newSharedTables()})
	g.memtables++
	g.mu.Unlock()
	g.drop(before)
	g.last.Store(last)
	g.durable.Store(last)
	return errors.Join(err, keys.Error(), keys.Close())
}

// plantedTable is the table that plantedLoss deletes: that of cursors, which no chain of digests covers.
const plantedTable = 6

// plantedLoss is a planted bug: a received state lacks a table.
func (g *generation) plantedLoss() error {
	if !planted.Is(planted.SnapshotWithoutCursors) {
		return nil
	}
	return wrapError(g.db.DeleteRange([]byte{plantedTable}, []byte{plantedTable + 1}, pebble.Sync))
}
