package fsm

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"

	"tidemark/internal/failstop/ending"
	"tidemark/internal/failstop/progress"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

// Options configure a Machine. With the zero value it logs nothing, and exits the process when an
// entry cannot be applied.
type Options struct {
	// Logger receives messages for the operator. Nil discards them.
	Logger *slog.Logger
	// Fatal is called when a committed entry cannot be applied. It must not return: a replica that
	// continued would differ from the others. The error names the entry and says what to do. Nil
	// writes it to Logger and to standard error, and exits with status 1.
	Fatal func(error)
}

// Machine applies committed entries to a store. It is the only writer of the store. All methods are
// safe for concurrent use.
type Machine struct {
	store   *pebblestore.Store
	logger  *slog.Logger
	fatal   func(error)
	waiters waiters

	// writing is held while the store is written or replaced.
	writing progress.Mutex
	// reading is under way while a snapshot is being read.
	reading progress.Work
	// stopped is the error of an entry that could not be applied. Nothing is written after it. It
	// is guarded by writing.
	stopped error
	scratch scratch
	planted plantedState
	// batchBytes is maxBatchBytes, or less in tests.
	batchBytes int
	// heaviest is the result of HeaviestEntry.
	heaviest atomic.Int64
}

// scratch is memory that is reused for each entry.
type scratch struct {
	commands [][]byte
	// group has the commands that are decoded together, and upcoming the entries that their appends add.
	group    [pebblestore.MaxPrefetch]command
	upcoming [pebblestore.MaxPrefetch]pebblestore.Upcoming
}

// New returns a machine that continues from the store's applied index.
func New(store *pebblestore.Store, o Options) *Machine {
	m := &Machine{store: store, logger: o.Logger, fatal: o.Fatal, batchBytes: maxBatchBytes}
	if m.logger == nil {
		m.logger = slog.New(slog.DiscardHandler)
	}
	if m.fatal == nil {
		m.fatal = m.exit
	}
	m.waiters.publish(store.Applied().Index)
	return m
}

// Applied returns the applied record of the last entry whose effect is visible.
func (m *Machine) Applied() raftlog.Applied { return m.store.Applied() }

// Level returns the feature level of the cluster, as of the applied index.
func (m *Machine) Level() uint32 { return m.store.Level() }

// WaitApplied waits until the entry with the index is applied and visible. If ctx ends first, the
// error wraps tidemark.ErrNotCaughtUp and the context's cause.
//
// The index must be that of an entry with commands or a membership: Raft's own entries (no-ops,
// barriers) never reach the machine.
func (m *Machine) WaitApplied(ctx context.Context, index uint64) error {
	return m.waiters.wait(ctx, index)
}

// Meters returns the meters by which a watchdog finds work that hangs: locks of the machine and of
// its store, the flush that writers wait for, and reads of snapshots.
func (m *Machine) Meters() []progress.Meter {
	lock := progress.Meter{Name: "machine_lock", Read: func() (bool, uint64) {
		held, _ := m.writing.Read()
		return held, m.Steps()
	}}
	return append(m.store.Meters(), lock, progress.Meter{Name: "snapshot_read", Read: m.reading.Read})
}

// Steps returns a counter that grows while the machine applies a batch or installs a snapshot. It
// never blocks.
func (m *Machine) Steps() uint64 { return m.writing.Steps() + m.store.Steps() }

// Sync makes everything applied durable.
func (m *Machine) Sync() error { return m.store.Sync() }

// DurableIndex returns an applied index that a loss of power cannot take back.
func (m *Machine) DurableIndex() uint64 { return m.store.DurableIndex() }

// SetMembership replaces the applied record and makes it durable. Only two operations on a stopped
// node use it: the recovery of a cluster that lost its majority, and the restore of a backup, which
// changes the Parent. The index must not be less than the applied index, because state cannot be
// taken back.
func (m *Machine) SetMembership(applied raftlog.Applied) error {
	m.writing.Lock()
	defer m.writing.Unlock()
	if m.stopped != nil {
		return m.stopped
	}
	present := m.store.Applied()
	if applied.Index < present.Index {
		return fmt.Errorf("fsm: set membership: index %d is less than the applied index %d",
			applied.Index, present.Index)
	}
	batch := m.store.NewBatch()
	defer batch.Discard()
	batch.SetApplied(applied)
	// Consumers of the change feed may have seen changes that only the lost majority had. The feed
	// therefore gets a new id. (The feed of a restored cluster gets its id from NameCluster.)
	id, _, found, err := batch.Feed()
	if err == nil && found && applied.Parent == present.Parent {
		err = batch.StartFeed(recoveredFeedID(id, &applied), applied.Index+1)
	}
	if err != nil {
		return fmt.Errorf("fsm: set membership: %w", err)
	}
	if err := batch.Commit(); err != nil {
		return fmt.Errorf("fsm: set membership: %w", err)
	}
	if err := m.store.Sync(); err != nil {
		return fmt.Errorf("fsm: set membership: %w", err)
	}
	m.waiters.publish(applied.Index)
	return nil
}

// stop ends the process through Options.Fatal. It never returns.
func (m *Machine) stop(err error) {
	m.stopped = err
	m.fatal(err)
	panic(errors.Join(errors.New("fsm: Options.Fatal returned"), err))
}

func (m *Machine) exit(err error) {
	ending.Exit(1,
		func() { m.logger.Error("a committed entry cannot be applied; the node stops", "error", err) },
		func() { fmt.Fprintln(os.Stderr, "tidemark:", err) })
}
