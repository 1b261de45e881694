package raftnode

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/internal/proposer"
)

// applier turns log entries into batches of the state machine. One goroutine at a time may apply.
type applier struct {
	machine   StateMachine
	retention *retention
	// void replaces the data of an entry with a wrong fence.
	void    []byte
	fatal   func(error)
	metrics *Metrics
	// removals is zero unless the node runs.
	removals removals
	// entryTime is how long one entry of the last batch took.
	entryTime time.Duration

	// applied is the applied index, for callers that must not wait for the state machine.
	applied atomic.Uint64
}

func newApplier(cfg *Config, keep *retention) *applier {
	a := &applier{
		machine:   cfg.Machine,
		retention: keep,
		void:      cfg.AppendEntry(nil, time.Unix(0, 0), [][]byte{cfg.Noop}),
		fatal:     cfg.Fatal,
		metrics:   cfg.Metrics,
	}
	a.applied.Store(cfg.Machine.Applied().Index)
	return a
}

// A batch ends at maxBatchBytes, which bounds the memory of a backlog. It should take at most batchTime, because
// nobody sees its progress, and an install or a shutdown waits for it.
const (
	maxBatchBytes = 4 << 20
	batchTime     = 250 * time.Millisecond
)

// nextBatch reads the next entries that the state machine lacks, up to last. It leaves out Raft's own no-ops.
func (a *applier) nextBatch(log raft.LogStore, last uint64) (batch []*raft.Log, err error) {
	bytes, most := 0, int(min(1+batchTime/max(a.entryTime, 1), maxAppendEntries))
	for i := a.applied.Load() + 1; i <= last && len(batch) < most && bytes < maxBatchBytes; i++ {
		entry := new(raft.Log)
		if err := log.GetLog(i, entry); err != nil {
			return nil, fmt.Errorf("read log entry %d: %w", i, err)
		}
		if entry.Type == raft.LogCommand || entry.Type == raft.LogConfiguration {
			batch = append(batch, entry)
			bytes += len(entry.Data)
		}
	}
	return batch, nil
}

// apply applies commands and configurations as one batch, and returns the result of each.
func (a *applier) apply(logs []*raft.Log) []proposer.Result {
	entries := make([]raftlog.Entry, len(logs))
	answers := make([]proposer.Result, len(logs))
	bytes := 0
	for i, l := range logs {
		var err error
		if entries[i], answers[i].Void, err = a.entry(l); err != nil {
			a.must(fmt.Errorf("apply log entry %d of term %d: %w", l.Index, l.Term, err))
		}
		if answers[i].Void {
			a.metrics.voidEntries.Inc()
		}
		bytes += len(l.Data)
	}
	a.must(a.removals.record(entries))
	start := time.Now()
	results := a.machine.ApplyBatch(entries)
	took := time.Since(start)
	a.entryTime = took / time.Duration(len(logs))
	history, began := a.machine.Applied().History, tidemark.Time(start.UnixNano())
	for i := range results {
		answer := &answers[i]
		answer.Results, answer.History = results[i], history
		answer.Began, answer.Ended = began, began+tidemark.Time(took)
	}
	a.applied.Store(logs[len(logs)-1].Index)
	a.metrics.applySeconds.Observe(took.Seconds())
	a.retention.observe(logs[len(logs)-1].Index, bytes)
	return answers
}

// must ends the process unless err is nil. No entry may be skipped, so it does not return then, even if fatal does.
func (a *applier) must(err error) {
	if err != nil {
		a.fatal(err)
		panic(err)
	}
}

// entry returns what the state machine receives for a log entry, and whether the entry is void. It
// is safe for concurrent use.
func (a *applier) entry(l *raft.Log) (entry raftlog.Entry, void bool, err error) {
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
			entry.Data = a.void
			return entry, true, nil
		}
		entry.Data = commands
		return entry, false, nil
	default:
		return entry, false, fmt.Errorf("unknown type %d", l.Type)
	}
}
