package pebblestore

import (
	"sync"

	"tidemark/internal/raftlog"
	"tidemark/pebblestore/engine"
)

// A batch keeps what it reads in the caches of its store, which belong to the one writer. The batch of a rehearsal
// therefore gets a stand-in: a Store without a database, whose caches are empty.

// standInBytes is Options.ResidentBytes of a stand-in.
const standInBytes = 64 << 10

var standIns = sync.Pool{New: func() any { return &Store{writer: newWriter(&Options{ResidentBytes: standInBytes})} }}

// Rehearse calls do with a batch that reads the last commit, and with the applied record of that commit. It stops do at
// its first write, and reports whether a commit of the batch would have had any effect. The store does not change.
// Rehearse does not wait for the open batch.
//
// do must neither commit nor discard the batch. A panic stops it, so it must release by defer whatever it holds.
func (s *Store) Rehearse(do func(*Batch, raftlog.Applied) error) (writes bool, err error) {
	standIn := standIns.Get().(*Store)
	w := &standIn.writer
	b := &Batch{stage: stage{store: standIn, number: 1, value: w.batch.value}}
	queues := s.fronts.beforeView()
	var failure error
	writes, err = s.db.Rehearse(func(opened *engine.Batch) {
		standIn.level.Store(s.level.Load())
		standIn.access.Store(s.access.Load())
		s.onRehearse(standIn)
		b.engine = engineBatch{opened, &standIn.purgedTables}
		b.view = view{rows: rows{iter: opened.Iterator(), queues: queues}, index: opened.Index(), pending: &w.heads}
		b.entry.index = opened.Index() + 1
		var applied raftlog.Applied
		if applied, failure = decodeApplied(opened.Record()); failure == nil {
			failure = do(b, applied)
		}
		b.fail(failure)
	})
	w.reset()
	w.batch.value = b.value
	standIns.Put(standIn)
	if err != nil || writes {
		return writes, err
	}
	return b.hasEffect(), b.err
}

// hasEffect reports whether the batch keeps anything for its commit, beside the records that it has written.
func (b *Batch) hasEffect() bool {
	return len(b.heads)+len(b.touched)+len(b.changes) > 0 || b.access != nil || b.featuresAwaitCommit()
}
