package raftnode

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/reads"
	"tidemark/raftnode/peer"
)

// pace decides whether this node keeps up with the cluster. Readiness, drains, promotions and leadership transfers
// all go by that verdict, and no other code makes one.
//
// A node falls behind when its staleness exceeds Config.StandstillWarning, and keeps up again at half of that, so the
// verdict does not flap. Two parts of the staleness are not the node's fault, and do not count: the time that the
// measurement takes, which grows with the distance, and the leader's own staleness, which grows when all nodes are
// busy. An established leader always keeps up, so load alone never makes all nodes unready.
type pace struct {
	*environment
	raft      *raft.Raft
	reads     *reads.Reads
	commits   *commitWatch
	arrival   *arrival
	admission *admission

	// keepsUp is the last verdict.
	keepsUp atomic.Bool
}

// behind returns nil if the node keeps up. The error wraps tidemark.ErrNotCaughtUp.
func (p *pace) behind() error {
	reason := p.reason()
	if reason == "" {
		return nil
	}
	return fmt.Errorf("%w: %s", tidemark.ErrNotCaughtUp, reason)
}

// reason says why the node does not keep up. It is empty if it does.
func (p *pace) reason() string {
	reason := p.judge()
	p.keepsUp.Store(reason == "")
	if reason == "" {
		p.arrival.keptUp()
	} else if _, active := p.arrival.progress(); !active {
		return cmp.Or(p.admission.obstacle(), reason)
	}
	return reason
}

func (p *pace) judge() string {
	// Raft passes on no entry meanwhile, so each linearizable read would wait until its deadline.
	if _, active := p.arrival.progress(); active {
		return "it is receiving or installing a snapshot"
	}
	staleness := p.reads.Staleness()
	if staleness == reads.Never {
		return "it has not caught up since it started"
	}
	if p.raft.State() == raft.Leader && p.machine.Applied().Term == p.raft.CurrentTerm() {
		return ""
	}
	limit := p.cfg.StandstillWarning / 2
	if p.keepsUp.Load() {
		limit = p.cfg.StandstillWarning
	}
	if staleness-p.reads.Resolution() <= limit+p.commits.leaderStaleness() {
		return ""
	}
	return fmt.Sprintf("its data is %s old", staleness.Round(time.Second))
}

// run renews the verdict, which depends on the one before, also while nobody asks for it.
func (p *pace) run() {
	for pause.For(p.ctx, p.cfg.checkInterval()) {
		p.admission.review(p.reason() == "")
	}
}

// whyBehindNow says why another member does not keep up, for a caller that cannot wait until a member that has just
// started has measured its staleness. Such a member counts if it lacks next to nothing. commit is this node's commit
// index from before the member answered.
func whyBehindNow(info *peer.Info, commit uint64) string {
	unmeasured := info.Staleness == 0 && !info.ReceivesSnapshot
	if unmeasured && info.AppliedIndex+trailingEntries >= commit {
		return ""
	}
	return info.Behind
}

// lacksEntries is empty unless a member lags by more than PromoteMaxLag entries.
func (c *Config) lacksEntries(info *peer.Info, commit uint64) string {
	if commit-min(commit, info.AppliedIndex) <= c.PromoteMaxLag {
		return ""
	}
	return fmt.Sprintf("it has applied %d of %d entries, and at most %d may be missing",
		info.AppliedIndex, commit, c.PromoteMaxLag)
}

// untilMeasured repeats try while it returns false, for as long as a member that has just caught up needs to notice
// that.
func (c *Config) untilMeasured(ctx context.Context, try func() bool) {
	until := time.Now().Add(2 * c.ProbeInterval)
	for last := false; !try() && !last && pause.For(ctx, c.ProbeInterval/2); {
		last = time.Now().After(until)
	}
}
