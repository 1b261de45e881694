package raftnode

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/proposer"
)

// fsmAdapter passes committed entries from Raft to the state machine. Raft calls it from one
// goroutine, with commands and configurations but never with no-op or barrier entries.
type fsmAdapter struct {
	machine   StateMachine
	store     *snapshotStore
	retention *retention
	// void replaces the data of an entry with a wrong fence.
	void []byte
	// onMembership is called with each configuration after it was applied.
	onMembership func(raft.Configuration)
	fatal        func(error)
	metrics      *Metrics
	// awaitSynced waits until this node's log has synced the entries up to index. On a leader, Raft
	// considers them stored before that; see leaderlog.go.
	awaitSynced func(index uint64) error
	// skipped returns an error unless the entries from first to last are Raft's own.
	skipped func(first, last uint64) error
	// removals is zero while the node replays.
	removals removals

	// applied is the applied index, for callers that must not wait for the state machine.
	applied atomic.Uint64
	// halted means that no more entries are applied.
	halted atomic.Bool

	mu sync.Mutex
	// progressed is closed when more entries were applied.
	progressed chan struct{}
}

var _ raft.BatchingFSM = (*fsmAdapter)(nil)

func newFSMAdapter(cfg *Config, store *snapshotStore, keep *retention) *fsmAdapter {
	f := &fsmAdapter{
		machine:      cfg.Machine,
		store:        store,
		retention:    keep,
		void:         cfg.AppendEntry(nil, time.Unix(0, 0), [][]byte{cfg.Noop}),
		onMembership: func(raft.Configuration) {},
		fatal:        cfg.Fatal,
		metrics:      cfg.Metrics,
		progressed:   make(chan struct{}),
		awaitSynced:  func(uint64) error { return nil },
		skipped:      func(uint64, uint64) error { return nil },
	}
	f.applied.Store(cfg.Machine.Applied().Index)
	return f
}

// progress returns a channel that is closed when more entries are applied. Get it before reading
// the applied index.
func (f *fsmAdapter) progress() <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.progressed
}

func (f *fsmAdapter) announce() {
	f.mu.Lock()
	defer f.mu.Unlock()
	close(f.progressed)
	f.progressed = make(chan struct{})
}

// halt ends applying. It must be called before Raft is shut down: while Raft stops, it drops batches
// of committed entries, but may still pass on later ones (raft.processLogs). The state machine keeps
// its state, so it would never learn what was in the dropped ones.
func (f *fsmAdapter) halt() { f.halted.Store(true) }

// Apply implements raft.FSM. Raft calls ApplyBatch instead.
func (f *fsmAdapter) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch implements raft.BatchingFSM.
func (f *fsmAdapter) ApplyBatch(logs []*raft.Log) []any {
	entries := make([]raftlog.Entry, len(logs))
	answers := make([]any, len(logs))
	if f.halted.Load() {
		for i := range answers {
			answers[i] = proposer.Result{Halted: true}
		}
		return answers
	}
	bytes := 0
	for i, l := range logs {
		entry, void, err := f.entry(l)
		if err != nil {
			f.fatal(fmt.Errorf("apply log entry %d of term %d: %w", l.Index, l.Term, err))
			panic(err) // fatal must not return, and the entry must not be skipped
		}
		if void {
			f.metrics.voidEntries.Inc()
		}
		entries[i], answers[i] = entry, proposer.Result{Void: void}
		bytes += len(l.Data)
	}
	if err := f.awaitSynced(logs[len(logs)-1].Index); err != nil {
		f.fatal(fmt.Errorf("apply log entry %d: %w", logs[len(logs)-1].Index, err))
		panic(err) // fatal must not return
	}
	if err := f.checkOrder(logs); err != nil {
		f.fatal(err)
		panic(err) // fatal must not return
	}
	if err := f.removals.record(entries); err != nil {
		f.fatal(fmt.Errorf("record the index of a removal: %w", err))
		panic(err) // fatal must not return
	}
	start := time.Now()
	results := f.machine.ApplyBatch(entries)
	took := time.Since(start)
	answer := proposer.Result{History: f.machine.Applied().History, Began: tidemark.Time(start.UnixNano())}
	answer.Ended = answer.Began + tidemark.Time(took)
	for i := range results {
		answer.Results, answer.Void = results[i], answers[i].(proposer.Result).Void
		answers[i] = answer
	}
	f.applied.Store(logs[len(logs)-1].Index)
	f.metrics.applySeconds.Observe(took.Seconds())
	f.retention.observe(logs[len(logs)-1].Index, bytes)
	f.announce()
	for _, l := range logs {
		if l.Type == raft.LogConfiguration {
			f.onMembership(raft.DecodeConfiguration(l.Data))
		}
	}
	return answers
}

// checkOrder returns an error if there is an entry for the state machine between the applied ones
// and logs, or within logs. A state with a hole would differ from that of the other nodes forever,
// and nothing else would notice.
func (f *fsmAdapter) checkOrder(logs []*raft.Log) error {
	last := f.applied.Load()
	for _, l := range logs {
		if l.Index > last+1 {
			if err := f.skipped(last+1, l.Index-1); err != nil {
				return fmt.Errorf("apply log entry %d after %d: %w", l.Index, last, err)
			}
		}
		last = l.Index
	}
	return nil
}

// onlyRaftsOwn returns an error unless the entries of log from first to last are Raft's own: no-ops
// and barriers, which it does not pass on.
func onlyRaftsOwn(log raft.LogStore, first, last uint64) error {
	for index := first; index <= last; index++ {
		l := new(raft.Log)
		if err := log.GetLog(index, l); err != nil {
			return fmt.Errorf("raft did not pass on log entry %d, and it cannot be read: %w", index, err)
		}
		if l.Type == raft.LogCommand || l.Type == raft.LogConfiguration {
			return fmt.Errorf("raft did not pass on log entry %d, which is committed", index)
		}
	}
	return nil
}

// entry returns what the state machine receives for a log entry, and whether the entry is void. It
// is safe for concurrent use.
func (f *fsmAdapter) entry(l *raft.Log) (entry raftlog.Entry, void bool, err error) {
	entry = raftlog.Entry{Index: l.Index, Term: l.Term, Kind: raftlog.EntryCommands}
	switch l.Type {
	case raft.LogConfiguration:
		entry.Kind, entry.Data = raftlog.EntryMembership, l.Data
		if l.Index == bootstrapIndex {
			copy(entry.Cluster[:], l.Extensions)
		}
		return entry, false, nil
	case raft.LogCommand:
		fence, commands, err := proposer.OpenEntry(l.Data)
		if err != nil {
			return entry, false, err
		}
		if fence != l.Term {
			entry.Data = f.void
			return entry, true, nil
		}
		entry.Data = commands
		return entry, false, nil
	default:
		return entry, false, fmt.Errorf("unknown type %d", l.Type)
	}
}

// Snapshot implements raft.FSM. The state machine is the snapshot, so there is nothing to copy.
func (f *fsmAdapter) Snapshot() (raft.FSMSnapshot, error) {
	return &localSnapshot{store: f.store, machine: f.machine, applied: f.machine.Applied().Index}, nil
}

// Restore implements raft.FSM. It replaces the state with the received snapshot that Raft has just
// opened. Raft passes a wrapped reader, which Restore does not read.
func (f *fsmAdapter) Restore(source io.ReadCloser) error {
	if err := f.store.install(); err != nil {
		err = fmt.Errorf("install the received snapshot: %w", err)
		f.fatal(err)
		return err
	}
	f.applied.Store(f.machine.Applied().Index)
	f.announce()
	configuration, err := membership.Decode(f.machine.Applied().Membership)
	if err != nil {
		f.fatal(err)
		return err
	}
	f.onMembership(configuration)
	return nil
}

// localSnapshot makes the applied state durable. Raft calls Persist and Release from one goroutine.
// It calls Release last, after it has recorded the snapshot as its latest one.
type localSnapshot struct {
	store   *snapshotStore
	machine StateMachine
	applied uint64
	// finishing means that Persist holds store.finishing.
	finishing bool
}

// Persist implements raft.FSMSnapshot. It refuses a snapshot that an installed one has overtaken.
func (s *localSnapshot) Persist(to raft.SnapshotSink) error {
	sink, ok := to.(*snapshotSink)
	if !ok {
		return fmt.Errorf("cannot write a snapshot of the state machine to a %T", to)
	}
	s.store.finishing <- struct{}{}
	s.finishing = true
	if restored := s.store.restored; restored > sink.meta.Index && !plantedStaleSnapshot() {
		s.store.overtaken.Add(1)
		return fmt.Errorf("a snapshot at %d was installed since this one began at %d", restored, sink.meta.Index)
	}
	if err := s.machine.Sync(); err != nil {
		return fmt.Errorf("make the state machine durable: %w", err)
	}
	if durable := s.machine.DurableIndex(); durable < s.applied {
		return fmt.Errorf("the state machine is durable up to %d after a sync at %d", durable, s.applied)
	}
	sink.local = true
	return nil
}

// Release implements raft.FSMSnapshot.
func (s *localSnapshot) Release() {
	if s.finishing {
		<-s.store.finishing
	}
}
