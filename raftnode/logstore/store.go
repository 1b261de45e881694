package logstore

import (
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/files/dirsize"
)

// Store is a node's Raft log with its terms and votes. Its methods are safe for concurrent use, but
// only one goroutine may append, as hashicorp/raft does.
type Store struct {
	log    *log
	stable *stable
	mark   *mark

	// stop ends the goroutines of background.
	stop       chan struct{}
	background sync.WaitGroup
	closing    sync.Once
	closeErr   error
}

// Log returns the log for hashicorp/raft. Do not wrap it in a raft.LogCache: it has a cache, and
// SnapshotInstalled could not empty another one.
func (s *Store) Log() raft.LogStore { return s.log }

// StoreUnsynced appends entries and returns as soon as readers see them. A leader sends them to its
// followers while its own disk syncs. Until AwaitSynced returns, the entries must not count as
// stored by this node in anything that another node learns, and must not be applied. A log of kind
// BoltDB returns only when they are durable. An error of the sync ends the process.
func (s *Store) StoreUnsynced(logs []*raft.Log) error { return s.log.storeUnsynced(logs) }

// AwaitSynced waits until all entries up to index are durable. It returns an error if they never
// will be.
func (s *Store) AwaitSynced(index uint64) error { return s.log.awaitSynced(index) }

// Synced returns the highest index, up to the given one, for which AwaitSynced returns without
// waiting.
func (s *Store) Synced(index uint64) uint64 { return s.log.syncedUpTo(index) }

// Busy returns how long the current write, with its fsync, has taken so far; 0 if there is none. It
// does not block.
func (s *Store) Busy() time.Duration { return s.log.write.held() }

// Stable returns the store of term and vote for hashicorp/raft.
func (s *Store) Stable() raft.StableStore { return s.stable }

// Close syncs and closes all files. Shut down Raft before. Later calls of the store return an
// error.
func (s *Store) Close() error {
	s.closing.Do(func() {
		close(s.stop)
		s.background.Wait()
		s.log.awaitWrite()
		s.log.stop.close()
		s.closeErr = errors.Join(s.log.inner.Close(), s.stable.db.Close(), s.mark.close())
	})
	return s.closeErr
}

// FirstIndex returns the index of the oldest entry, or 0 if the log is empty.
func (s *Store) FirstIndex() uint64 {
	first, _ := s.log.bounds()
	return first
}

// LastIndex returns the index of the newest entry, or 0 if the log is empty.
func (s *Store) LastIndex() uint64 {
	_, last := s.log.bounds()
	return last
}

// Term returns the term of an entry, and whether the log holds the entry.
func (s *Store) Term(index uint64) (term uint64, ok bool, err error) { return s.log.term(index) }

// DiskBytes returns the size of all files of the store, including preallocated space.
func (s *Store) DiskBytes() (int64, error) { return dirsize.Of(s.log.o.Dir) }

// SnapshotInstalled adapts the log to a state machine that is durable at the given index and term.
// Call it in two places: in FSM.Restore, after the received state has replaced the current one and
// before Restore returns; and at each start before raft.NewRaft, because a crash may have come
// between these two steps.
//
// If the log holds index with the same term, the entries after index stay. A log that ends before
// index is emptied: the next append is at index+1. A log that holds index with another term is
// emptied too, and conflict is true. The running Raft instance then remembers a last entry that no
// longer exists, and would ask for snapshots for ever: restart it at once. At a start there is no
// such instance, and conflict needs no action. But check before the call that a snapshot explains
// an applied index after LastIndex, because SnapshotInstalled empties the log without checking
// that.
//
// The error wraps ErrSnapshotTooOld if the log starts after index+1. Such a snapshot would take the
// state machine back: refuse it before restoring it.
func (s *Store) SnapshotInstalled(index, term uint64) (conflict bool, err error) {
	return s.log.snapshotInstalled(index, term)
}

// Scrub overwrites what the files still have of deleted entries, durably. It returns the index before which
// they have nothing. That is less than FirstIndex if the last append has deleted entries: they can go only
// after the next one.
func (s *Store) Scrub() (before uint64, err error) { return s.log.scrub() }

// Reset empties the log. It fails unless the state machine is durable up to the last entry.
func (s *Store) Reset() error { return s.log.reset() }
