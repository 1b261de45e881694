package raftnode

import (
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/stablekey"
)

// A crash takes the state machine back to its last flush, and Raft replays the log only when a leader names the commit
// index. Until then the node would show text and accept keys that it had removed. So it records the index of each
// entry that removes something before it applies the entry, and replays to there by itself when it starts. It votes
// and stores entries meanwhile, and only its clients wait.

// removals keeps the index of the last committed entry that removes text or access.
type removals struct {
	stable raft.StableStore
	// removes is Config.Removes.
	removes func(entry []byte) bool
	// atStart is an index up to which all removals were recorded before this process began.
	atStart uint64
}

// record returns when a start would replay those of the entries that remove something. A replay never lowers the
// index, or the start after a second crash would serve too early.
func (r *removals) record(entries []raftlog.Entry) error {
	if r.removes == nil || plantedForgetsRemoval() {
		return nil
	}
	for _, e := range slices.Backward(entries) {
		if e.Index > r.atStart && e.Kind == raftlog.EntryCommands && r.removes(e.Data) {
			if err := r.stable.SetUint64([]byte(stablekey.LastRemoval), e.Index); err != nil {
				return fmt.Errorf("record the index of a removal: %w", err)
			}
			break
		}
	}
	return nil
}

// replayPlan is what the log holds beyond the state when the node starts.
type replayPlan struct {
	// replayed is the record of the state after the last removal, and bytes is the size of the entries up to there.
	// Raft takes that state for its snapshot. It therefore never asks for those entries, which the node may cut.
	replayed raftlog.Applied
	bytes    int64
	// membership is the last one in the log; nil if the state has it.
	membership []byte
}

// planReplay reads the entries that the state lacks.
func planReplay(logs Logs, applied raftlog.Applied) (plan replayPlan, err error) {
	removal, err := stableUint64(logs.Stable(), []byte(stablekey.LastRemoval))
	if err != nil {
		return plan, err
	}
	end := logs.LastIndex()
	if removal > max(applied.Index, end) {
		return plan, fmt.Errorf("%w: entry %d was committed, but the log ends at %d: %s",
			tidemark.ErrCorrupt, removal, end, rebuild)
	}
	plan.replayed = applied
	for i := applied.Index + 1; i <= end; i++ {
		var entry raft.Log
		if err := logs.Log().GetLog(i, &entry); err != nil {
			return plan, fmt.Errorf("read log entry %d: %w", i, err)
		}
		if entry.Type == raft.LogConfiguration {
			plan.membership = entry.Data
		}
		if i > removal {
			continue
		}
		plan.replayed.Index, plan.replayed.Term = i, entry.Term
		plan.bytes += int64(len(entry.Data))
		if entry.Type == raft.LogConfiguration {
			plan.replayed.Membership, plan.replayed.MembershipIndex = entry.Data, i
		}
	}
	return plan, nil
}

// awaitReplay returns when the node has applied the last removal that it may have shown.
func (n *Node) awaitReplay() error {
	from, to, began := n.fsm.applied.Load(), n.replay.replayed.Index, time.Now()
	if from >= to {
		return nil
	}
	n.logger.Info("replaying the log up to the last removal", "applied_index", from, "index", to)
	for progress := n.fsm.progress(); n.fsm.applied.Load() < to; progress = n.fsm.progress() {
		select {
		case <-progress:
		case <-n.fsm.ended:
			return fmt.Errorf("replay the log up to entry %d: %w", to, tidemark.ErrStopping)
		}
	}
	n.logger.Info("replayed the log", "entries", to-from, "took", time.Since(began))
	return nil
}

// ReplayCopy brings a copy of a stopped node's state machine up to the end of the node's log, including entries that
// were never known to be committed. cfg.Machine is the copy. cfg.Directory may be read-only, and is not changed.
func ReplayCopy(cfg Config) error {
	cfg.RaftListen = "none"
	if err := cfg.check(); err != nil {
		return err
	}
	applier := newApplier(&cfg, newRetention(cfg.TrailingTime, cfg.TrailingBytes))
	a := cfg.Machine.Applied()
	next, term := a.Index+1, a.Term
	return datadir.ReadEntries(cfg.Directory, func(l *raft.Log) error {
		switch {
		case l.Index < next || l.Term < term: // a lower term is from before an installed snapshot
			return nil
		case l.Index > next:
			return fmt.Errorf("%w: the log lacks entry %d", tidemark.ErrCorrupt, next)
		case l.Type == raft.LogCommand || l.Type == raft.LogConfiguration:
			entry := *l
			entry.Data, entry.Extensions = slices.Clone(l.Data), slices.Clone(l.Extensions)
			applier.apply([]*raft.Log{&entry})
		}
		next++
		return nil
	})
}

// replayAll applies all log entries that the state machine lacks. The returned record has the index and term of the
// last of them, whatever its type.
func replayAll(cfg *Config, logs Logs) (raftlog.Applied, error) {
	applier, last := newApplier(cfg, newRetention(cfg.TrailingTime, cfg.TrailingBytes)), logs.LastIndex()
	batch, err := applier.nextBatch(logs.Log(), last)
	for ; len(batch) > 0; batch, err = applier.nextBatch(logs.Log(), last) {
		applier.apply(batch)
	}
	a := cfg.Machine.Applied()
	if err == nil && a.Index < last {
		a.Index = last
		a.Term, _, err = logs.Term(last)
	}
	return a, err
}
