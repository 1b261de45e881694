package raftnode

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/diskbudget"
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
	fsm       *fsmAdapter

	// backlogLimit is the size of the backlog from which this node wants no more log.
	backlogLimit atomic.Uint64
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
		return "it has not caught up since it started" + p.backlogText()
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
	return fmt.Sprintf("its data is %s old%s", staleness.Round(time.Second), p.backlogText())
}

// backlogText continues a reason.
func (p *pace) backlogText() string {
	backlog := p.fsm.backlog()
	switch {
	case backlog == 0:
		return ""
	case backlog < p.backlogLimit.Load():
		return fmt.Sprintf(", and it has %s of log to apply", diskbudget.MiB(backlog))
	}
	return fmt.Sprintf(", and it has %s of log to apply, and takes more only if the majority needs it",
		diskbudget.MiB(backlog))
}

// run renews the verdict, which depends on the one before, also while nobody asks for it.
func (p *pace) run() {
	// waiting has the end of the backlog at each check, from the first one that is not applied.
	var waiting []logMark
	for wait := time.Duration(0); pause.For(p.ctx, wait); wait = p.cfg.checkInterval() {
		applied := p.fsm.applied.Load()
		waiting = slices.DeleteFunc(waiting, func(m logMark) bool { return m.index <= applied })
		waiting = append(waiting, logMark{index: p.fsm.due.Load(), at: time.Now()})
		p.backlogLimit.Store(p.affordableBacklog(time.Since(waiting[0].at)))
		p.admission.review(p.reason() == "")
	}
}

// A backlog may always hold the largest request. A snapshot is usually quicker than applying the largest backlog.
const leastBacklog, mostBacklog = 16 << 20, 4 << 30

// affordableBacklog returns how large a backlog of an age may be. It gets half of the disk's room. Removed text can
// only be erased once its removal is applied, so a backlog that has used up a part of that deadline gets nothing.
func (p *pace) affordableBacklog(age time.Duration) (bytes uint64) {
	if p.cfg.EraseAfter > 0 && age > max(p.cfg.EraseAfter/eraseChecks, p.cfg.StandstillWarning) {
		return 1
	}
	return min(max(p.cfg.Budget.Room(diskbudget.VoterLog), leastBacklog), mostBacklog)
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
