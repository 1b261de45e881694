package raftnode

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// TransferLeadership transfers leadership to the voter id, or to the most up-to-date voter if id is
// empty, and returns the id of the new leader. From the start of the transfer, proposals fail with
// tidemark.ErrNotLeader. If the voter does not answer, does not keep up, or lacks entries after an
// election timeout, TransferLeadership returns tidemark.ErrMemberNotReady, and this node still leads.
func (n *Node) TransferLeadership(ctx context.Context, id string) (string, error) {
	return n.leadership.transferOnRequest(ctx, id)
}

// SetDrained says whether an operator has drained this node. Members show it in their status, and transfer
// leadership to a drained node only by name, or if no other voter answers. It still votes, and can be elected.
func (n *Node) SetDrained(drained bool) { n.drained.Store(drained) }

// transferOnRequest is transfer for callers other than the shutdown, which it refuses once that has begun.
func (l *leadership) transferOnRequest(ctx context.Context, id string) (string, error) {
	if l.stopping.Load() {
		return "", tidemark.ErrStopping
	}
	return l.transfer(ctx, id)
}

// transfer transfers leadership. If ctx ends, the caller returns at once, but a transfer that has
// begun continues: Raft may still accept the request, and then refuses all entries until the
// transfer has failed. An epoch that opened before that would have a gap. Until Raft has answered,
// no epoch may open and no other transfer may begin.
func (l *leadership) transfer(ctx context.Context, id string) (string, error) {
	if !l.transferring.TryLock() {
		return "", fmt.Errorf("%w: leadership is being handed over already", tidemark.ErrMemberNotReady)
	}
	type outcome struct {
		leader string
		err    error
	}
	done := make(chan outcome, 1)
	l.tasks.Go(func() {
		defer l.transferring.Unlock()
		leader, err := l.transferTo(ctx, id)
		done <- outcome{leader, err}
	})
	select {
	case o := <-done:
		return o.leader, o.err
	case <-ctx.Done():
		return "", fmt.Errorf("transfer leadership: %w", context.Cause(ctx))
	}
}

func (l *leadership) transferTo(ctx context.Context, id string) (string, error) {
	if !l.proposer.Accepts() {
		return "", tidemark.ErrNotLeader
	}
	if id == l.cfg.NodeID {
		return id, nil
	}
	target, err := l.chooseSuccessor(ctx, id)
	if err != nil {
		return "", err
	}
	term := l.raft.CurrentTerm()
	l.proposer.End(fmt.Errorf("%w: leadership is being handed to %s", tidemark.ErrNotLeader, target.ID))
	l.leader.kick()
	if err := l.handOver(ctx, target, term); err != nil {
		// If Raft still leads, it accepts proposals again once the transfer has failed.
		if l.Leads(term) && !l.hasResigned(term) {
			l.elected()
			if l.hasResigned(term) { // in the meantime
				l.proposer.End(fmt.Errorf("%w: this node asked for another leader", tidemark.ErrNotLeader))
			}
			l.leader.kick()
		}
		return "", err
	}
	return l.awaitSuccessor(ctx, term)
}

// chooseSuccessor returns the voter id, or the one that has applied the most if id is empty. The voter
// must answer and keep up. Voters that refuse the log come last, drained ones before them, and
// before those the ones that are short of disk space.
func (l *leadership) chooseSuccessor(ctx context.Context, id string) (raft.Server, error) {
	c := l.members.configuration()
	if id != "" {
		if server, ok := membership.Find(c, id); !ok {
			return raft.Server{}, fmt.Errorf("%w: %s", tidemark.ErrMemberNotFound, id)
		} else if server.Suffrage != raft.Voter {
			return raft.Server{}, fmt.Errorf("%w: %s is not a voter", tidemark.ErrMemberNotReady, id)
		}
	}
	best, behind := l.fittest(ctx, c, id)
	if best.ID == "" {
		return best, fmt.Errorf("%w: no voter that could take over leadership answers", tidemark.ErrMemberNotReady)
	}
	// A leader that stops, or does not serve yet, has nothing to lose by trying.
	if behind != "" && !l.stopping.Load() && l.isEstablished() {
		return best, fmt.Errorf("%w: %s does not keep up: %s", tidemark.ErrMemberNotReady, best.ID, behind)
	}
	return best, nil
}

// fittest returns the best successor among the voters that answer, and why it does not keep up. If id is not empty,
// no other voter counts.
func (l *leadership) fittest(ctx context.Context, c raft.Configuration, id string) (best raft.Server, behind string) {
	if named, ok := membership.Find(c, id); ok {
		c.Servers = []raft.Server{named} // a silent voter must not delay the survey
	}
	commit := l.raft.CommitIndex()
	infos := l.peers.surveyVoters(ctx, c)
	var furthest uint64
	var least int // the reluctance of best
	for _, v := range membership.Voters(c) {
		info, ok := infos[string(v.ID)]
		if !ok {
			continue
		}
		why := whyBehindNow(&info, commit)
		r := l.reluctance(&info, why != "")
		if best.ID == "" || r < least || (r == least && info.AppliedIndex > furthest) {
			best, behind = v, why
			furthest, least = info.AppliedIndex, r
		}
	}
	return best, behind
}

// backlogPatience is how long a new leader works on its backlog before it looks for a voter without one, and
// backlogPoll is how often it then asks.
const (
	backlogPatience = 100 * time.Millisecond
	backlogPoll     = 25 * time.Millisecond
)

// yieldToApplied transfers leadership to a voter that applies the first command of this term before ctx ends. The
// longest log must win an election, however much of it is left to apply. The successor has applied all but its own
// no-op and first command, so leadership cannot go round.
func (l *leadership) yieldToApplied(ctx context.Context, first uint64) {
	if !pause.For(ctx, backlogPatience) || l.machine.Applied().Index+2 >= first {
		return
	}
	var asking sync.WaitGroup
	for _, v := range membership.Voters(l.members.configuration()) {
		if string(v.ID) != l.cfg.NodeID {
			asking.Go(func() { l.offer(ctx, v, first) })
		}
	}
	asking.Wait()
}

// offer transfers leadership to a voter once that has applied the first command, a little later if it is reluctant. A
// transfer that fails midway is followed by a new first command, which has its own offers.
func (l *leadership) offer(ctx context.Context, v raft.Server, first uint64) {
	term := l.raft.CurrentTerm()
	for wait := time.Duration(0); pause.For(ctx, wait) && l.Leads(term); wait = backlogPoll {
		info, err := l.peers.askInfo(ctx, string(v.ID), string(v.Address))
		if err != nil || info.AppliedIndex < first {
			continue
		}
		if !pause.For(ctx, time.Duration(l.reluctance(&info, false))*backlogPoll) || l.first.Load() != first {
			return
		}
		if next, err := l.transferOnRequest(ctx, info.NodeID); err == nil {
			l.logger.Info("transferred leadership, because this node has a backlog to apply", "leader", next)
		}
	}
}

// firstFit returns the first of some voters that answers and has no reluctance to lead, or "".
func (l *leadership) firstFit(ctx context.Context, ids []string) string {
	commit := l.raft.CommitIndex()
	infos := l.peers.surveyVoters(ctx, l.members.configuration())
	for _, id := range ids {
		if info, ok := infos[id]; ok && l.reluctance(&info, whyBehindNow(&info, commit) != "") == 0 {
			return id
		}
	}
	return ""
}

// reluctance is higher for a voter that is less fit to lead.
func (l *leadership) reluctance(info *peer.Info, behind bool) int {
	switch {
	case l.replication.fails(info.NodeID, l.raft.CurrentTerm()):
		return 4
	case behind:
		return 3
	case info.Drained:
		return 2
	case info.DiskLow:
		return 1
	}
	return 0
}

// handOver waits until the successor has every entry of the term, and then asks Raft to transfer
// leadership.
func (l *leadership) handOver(ctx context.Context, target raft.Server, term uint64) error {
	// Each entry in flight takes a round trip, and asking for the log one or two. An entry also takes a sync of
	// this node, and one that removes text up to two more.
	syncs := time.Duration(3*l.cfg.MaxInFlightEntries) * min(l.delays.Delay(), l.cfg.ElectionTimeout)
	ready, cancel := l.peers.clients.Within(ctx, l.cfg.ElectionTimeout+syncs, l.cfg.MaxInFlightEntries+2)
	defer cancel()
	if !l.proposer.Drained(ready.Done()) {
		return fmt.Errorf("%w: earlier proposals are not committed yet", tidemark.ErrMemberNotReady)
	}
	if err := l.awaitLog(ready, target); err != nil {
		return err
	}
	if !l.Leads(term) {
		// If this node has been elected again, there is a new epoch, and Raft would refuse its
		// entries.
		return tidemark.ErrNotLeader
	}
	l.handedOver.Store(term)
	done := make(chan error, 1)
	go func() { done <- l.raft.LeadershipTransferToServer(target.ID, target.Address).Error() }()
	limit := time.NewTimer(l.transferLimit())
	defer limit.Stop()
	select {
	case err := <-done:
		if err != nil {
			return fmt.Errorf("%w: transfer leadership to %s: %w", tidemark.ErrMemberNotReady, target.ID, err)
		}
		return nil
	case <-limit.C:
		return fmt.Errorf("%w: the leadership transfer to %s does not end", tidemark.ErrMemberNotReady, target.ID)
	case <-l.raftDone:
		return tidemark.ErrStopping
	}
}

// askLogInterval is how often the leader asks its successor for the end of its log.
const askLogInterval = 2 * time.Millisecond

// awaitLog waits until the target's log is as long as this node's, which does not grow meanwhile.
func (l *leadership) awaitLog(ctx context.Context, target raft.Server) error {
	for {
		info, err := l.peers.askInfo(ctx, string(target.ID), string(target.Address))
		if err == nil && info.LastIndex >= l.raft.LastIndex() {
			return nil
		}
		select {
		case <-time.After(askLogInterval):
		case <-ctx.Done():
			return fmt.Errorf("%w: %s has %d of %d log entries", tidemark.ErrMemberNotReady, target.ID,
				info.LastIndex, l.raft.LastIndex())
		}
	}
}

// awaitSuccessor waits until this node knows the leader after a term. If the successor fails, that may be this node.
func (l *leadership) awaitSuccessor(ctx context.Context, term uint64) (string, error) {
	limit := time.NewTimer(l.transferLimit())
	defer limit.Stop()
	for {
		changed := l.leader.changes()
		l.leader.kick()
		if leader, ok := l.leader.known(); ok && leader.ID != l.cfg.NodeID {
			return leader.ID, nil
		}
		if now := l.raft.CurrentTerm(); now > term && l.Leads(now) {
			return "", fmt.Errorf("%w: the successor has lost its election to this node", tidemark.ErrMemberNotReady)
		}
		select {
		case <-changed:
		case <-limit.C:
			return "", fmt.Errorf("%w: leadership was transferred, but no node has taken it", tidemark.ErrNoLeader)
		case <-ctx.Done():
			return "", fmt.Errorf("wait for the new leader: %w", context.Cause(ctx))
		case <-l.raftDone:
			return "", tidemark.ErrStopping
		}
	}
}
