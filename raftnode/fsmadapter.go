package raftnode

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/proposer"
)

// fsmAdapter is the state machine as Raft sees it. The log on the disk is its queue: ApplyBatch only notes how far
// the log is committed, and run applies the entries from there. Raft's main loop would otherwise stop at a backlog of
// 128 batches, and the node could neither store an entry nor vote.
type fsmAdapter struct {
	*applier
	// ctx ends when the node stops.
	ctx   context.Context
	store *snapshotStore
	logs  Logs
	// onMembership is called with each committed configuration and its index, before that is applied.
	onMembership func(raft.Configuration, uint64)
	// onApplied gets the time that one entry of a batch took.
	onApplied func(time.Duration)

	// due is the last command or configuration that is known to be committed. Those after applied are the backlog.
	due atomic.Uint64
	// backlogBytes is the size of the backlog.
	backlogBytes atomic.Int64
	// led is the last term in which this node was elected. Only entries of that term can have callers.
	led atomic.Uint64
	// wake holds a token when due has moved, and applying one while the state machine changes. ended is closed when
	// run has ended.
	wake, applying, ended chan struct{}

	mu sync.Mutex
	// awaited has the channel for the result of each entry of the backlog that may have a caller.
	awaited map[uint64]chan proposer.Result
	// began is when the batch began that is being applied; zero if there is none.
	began time.Time
	// progressed is closed when more entries were applied.
	progressed chan struct{}
}

var _ raft.BatchingFSM = (*fsmAdapter)(nil)

func newFSMAdapter(ctx context.Context, cfg *Config, store *snapshotStore, logs Logs) *fsmAdapter {
	f := &fsmAdapter{
		applier:      newApplier(cfg, store.retention),
		ctx:          ctx,
		store:        store,
		logs:         logs,
		onMembership: func(raft.Configuration, uint64) {},
		onApplied:    func(time.Duration) {},
		wake:         make(chan struct{}, 1),
		applying:     make(chan struct{}, 1),
		ended:        make(chan struct{}),
		awaited:      map[uint64]chan proposer.Result{},
		progressed:   make(chan struct{}),
	}
	f.due.Store(f.applied.Load())
	store.due = f.due.Load
	return f
}

// progress returns a channel that is closed when more entries are applied. Get it before reading
// the applied index.
func (f *fsmAdapter) progress() <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.progressed
}

// announce needs mu.
func (f *fsmAdapter) announce() {
	close(f.progressed)
	f.progressed = make(chan struct{})
}

// backlog returns the size of the committed entries that are not applied yet.
func (f *fsmAdapter) backlog() (bytes uint64) { return uint64(max(f.backlogBytes.Load(), 0)) }

// running returns for how long the present batch has been applied, or 0.
func (f *fsmAdapter) running() time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.began.IsZero() {
		return 0
	}
	return time.Since(f.began)
}

// Apply implements raft.FSM. Raft calls ApplyBatch instead.
func (f *fsmAdapter) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// noResult answers an entry that no caller awaits.
var noResult any = proposer.Result{Halted: true}

// ApplyBatch implements raft.BatchingFSM. Raft calls it from one goroutine, with commands and configurations but never
// with no-ops.
func (f *fsmAdapter) ApplyBatch(logs []*raft.Log) []any {
	answers := make([]any, len(logs))
	due := f.due.Load()
	for i, l := range logs {
		answers[i] = noResult
		// While Raft stops, it drops batches and may pass on later ones. A change of the members could be missed.
		if l.Index <= due || f.ctx.Err() != nil {
			continue
		}
		due = l.Index
		f.backlogBytes.Add(int64(len(l.Data)))
		if l.Type == raft.LogConfiguration {
			f.onMembership(raft.DecodeConfiguration(l.Data), l.Index)
		} else if l.Term == f.led.Load() {
			answers[i] = proposer.Result{Later: f.await(l.Index)}
		}
	}
	f.due.Store(due)
	select {
	case f.wake <- struct{}{}:
	default:
	}
	return answers
}

func (f *fsmAdapter) await(index uint64) <-chan proposer.Result {
	result := make(chan proposer.Result, 1)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.awaited[index] = result
	return result
}

// run applies the backlog until the node stops.
func (f *fsmAdapter) run() {
	defer close(f.ended)
	for f.ctx.Err() == nil {
		if f.applied.Load() < f.due.Load() {
			f.applyNext()
			continue
		}
		select {
		case <-f.wake:
		case <-f.ctx.Done():
		}
	}
}

func (f *fsmAdapter) applyNext() {
	f.applying <- struct{}{}
	defer func() { <-f.applying }()
	batch, err := f.nextBatch(f.logs.Log(), f.due.Load())
	if f.must(err); len(batch) == 0 {
		return // an installed snapshot has replaced the backlog
	}
	// A leader's Raft counts an entry as stored before it is synced; see leaderlog.go.
	f.must(f.logs.AwaitSynced(batch[len(batch)-1].Index))
	f.mu.Lock()
	f.began = time.Now()
	f.mu.Unlock()
	results := f.apply(batch)
	f.onApplied(f.entryTime)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.began = time.Time{}
	f.announce()
	for i, l := range batch {
		f.backlogBytes.Add(-int64(len(l.Data)))
		if result, ok := f.awaited[l.Index]; ok {
			result <- results[i]
			delete(f.awaited, l.Index)
		}
	}
}

// Snapshot implements raft.FSM. Raft would stamp a snapshot with the last entry that it has passed on, which the state
// may lack. So the node never asks it for one, and cuts the log itself (shorten.go).
func (f *fsmAdapter) Snapshot() (raft.FSMSnapshot, error) {
	return nil, errors.New("the state machine takes no snapshot through raft")
}

// Restore implements raft.FSM. It replaces the state and the backlog with the received snapshot that Raft has just
// opened. Raft passes a wrapped reader, which Restore does not read.
func (f *fsmAdapter) Restore(io.ReadCloser) error {
	f.applying <- struct{}{}
	defer func() { <-f.applying }()
	if err := f.store.install(); err != nil {
		err = fmt.Errorf("install the received snapshot: %w", err)
		f.fatal(err)
		return err
	}
	a := f.machine.Applied()
	f.applied.Store(a.Index)
	f.due.Store(a.Index)
	f.backlogBytes.Store(0)
	f.mu.Lock()
	f.announce()
	for _, result := range f.awaited {
		result <- proposer.Result{Halted: true}
	}
	clear(f.awaited)
	f.mu.Unlock()
	configuration, err := membership.Decode(a.Membership)
	if err != nil {
		f.fatal(err)
		return err
	}
	f.onMembership(configuration, a.MembershipIndex)
	return nil
}
