package pebblestore

import (
	"sync"

	"tidemark"
)

// sharedHeads lets reads use the heads that the writer remembers. A sync asks for many heads that have not changed
// for long, and each would cost a search in all tables.
//
// Between two batches, the writer's heads are those of the last commit. Only a view of exactly that commit may use
// them. Any other view, and any view during a batch, searches the store: a read never waits for a batch.
type sharedHeads struct {
	mu sync.RWMutex
	// heads is nil while the writer may change them.
	heads *resident[headRow]
	// record is that of the commit. Its address identifies the commit. The applied index does not: another commit,
	// or an installed snapshot, may have the same.
	record []byte
}

// share offers the heads as of the commit with that record. The writer must not use them until withdraw.
func (s *sharedHeads) share(heads *resident[headRow], record []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.heads, s.record = heads, record
}

// withdraw returns when no read uses the heads any more.
func (s *sharedHeads) withdraw() { s.share(nil, nil) }

func (s *sharedHeads) isOf(record []byte) bool { return s.heads != nil && &s.record[0] == &record[0] }

// find returns a head as of the commit with that record. If it returns false, the timeline may still exist.
func (s *sharedHeads) find(id tidemark.TimelineID, record []byte) (tidemark.Head, summary, bool) {
	if !s.mu.TryRLock() { // warming may wait for the disk
		return tidemark.Head{}, summary{}, false
	}
	defer s.mu.RUnlock()
	if !s.isOf(record) {
		return tidemark.Head{}, summary{}, false
	}
	row := s.heads.peek(string(id))
	if row == nil {
		return tidemark.Head{}, summary{}, false
	}
	return row.head(id), row.summary, true
}

// warmFor is called at the end of a read that has looked heads up. Without it, only appends would warm the heads.
func (s *Store) warmFor(v *view) {
	all := s.writer.coldReads.Add(v.coldHeads)
	if all%lookupsPerWarming >= v.coldHeads || !s.shared.mu.TryLock() {
		return
	}
	defer s.shared.mu.Unlock()
	if s.shared.isOf(v.engine.Record()) {
		s.writer.warm(v.iter)
	}
}
