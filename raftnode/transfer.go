package raftnode

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// TransferLeadership transfers leadership to the voter id, or to the most up-to-date voter if id is
// empty, and returns the id of the new leader. From the start of the transfer, proposals fail with
// tidemark.ErrNotLeader. If the voter does not answer or does not catch up within an election
// timeout, TransferLeadership returns tidemark.ErrMemberNotReady, and this node continues to lead.
func (n *Node) TransferLeadership(ctx context.Context, id string) (string, error) {
	if n.stopping.Load() {
		return "", tidemark.ErrStopping
	}
	return n.transfer(ctx, id)
}

// transfer transfers leadership. If ctx ends, the caller returns at once, but a transfer that has
// begun continues: Raft may still accept the request, and then refuses all entries until the
// transfer has failed. An epoch that opened before that would have a gap. Until Raft has answered,
// no epoch may open and no other transfer may begin.
func (n *Node) transfer(ctx context.Context, id string) (string, error) {
	if !n.transferring.TryLock() {
		return "", fmt.Errorf("%w: leadership is being handed over already", tidemark.ErrMemberNotReady)
	}
	type outcome struct {
		leader string
		err    error
	}
	done := make(chan outcome, 1)
	n.tasks.Go(func() {
		defer n.transferring.Unlock()
		leader, err := n.transferTo(ctx, id)
		done <- outcome{leader, err}
	})
	select {
	case o := <-done:
		return o.leader, o.err
	case <-ctx.Done():
		return "", fmt.Errorf("transfer leadership: %w", context.Cause(ctx))
	}
}

func (n *Node) transferTo(ctx context.Context, id string) (string, error) {
	if !n.IsLeader() {
		return "", tidemark.ErrNotLeader
	}
	if id == n.cfg.NodeID {
		return id, nil
	}
	target, err := n.chooseSuccessor(ctx, id)
	if err != nil {
		return "", err
	}
	term := n.raft.CurrentTerm()
	n.proposer.End(fmt.Errorf("%w: leadership is being handed to %s", tidemark.ErrNotLeader, target.ID))
	n.leader.kick()
	if err := n.handOver(ctx, target, term); err != nil {
		// If Raft still leads, it accepts proposals again once the transfer has failed.
		if n.leads(term) && !n.elections.hasResigned(term) {
			n.elected()
			if n.elections.hasResigned(term) { // in the meantime
				n.proposer.End(fmt.Errorf("%w: this node asked for another leader", tidemark.ErrNotLeader))
			}
			n.leader.kick()
		}
		return "", err
	}
	return n.awaitSuccessor(ctx)
}

// chooseSuccessor returns the voter id, or the one with the longest log if id is empty. The voter
// must answer and be nearly up to date. Voters that refuse the log come last, drained ones before
// them, and before those the ones that are short of disk space.
func (n *Node) chooseSuccessor(ctx context.Context, id string) (raft.Server, error) {
	c := n.members.configuration()
	if id != "" {
		if server, ok := membership.Find(c, id); !ok {
			return raft.Server{}, fmt.Errorf("%w: %s", tidemark.ErrMemberNotFound, id)
		} else if server.Suffrage != raft.Voter {
			return raft.Server{}, fmt.Errorf("%w: %s is not a voter", tidemark.ErrMemberNotReady, id)
		}
	}
	infos := n.peers.survey(ctx, c)
	var best raft.Server
	var longest uint64
	var least int // the reluctance of best
	for _, v := range membership.Voters(c) {
		info, ok := infos[string(v.ID)]
		if !ok || id != "" && string(v.ID) != id {
			continue
		}
		if r := n.reluctance(&info); best.ID == "" || r < least || r == least && info.LastIndex > longest {
			best, longest, least = v, info.LastIndex, r
		}
	}
	if best.ID == "" {
		return best, fmt.Errorf("%w: no voter that could take over leadership answers", tidemark.ErrMemberNotReady)
	}
	if last := n.raft.LastIndex(); longest+n.cfg.PromoteMaxLag < last {
		return best, fmt.Errorf("%w: %s has %d of %d log entries", tidemark.ErrMemberNotReady, best.ID, longest, last)
	}
	return best, nil
}

// reluctance is higher for a voter that is less fit to lead.
func (n *Node) reluctance(info *peer.Info) int {
	switch {
	case n.replication.fails(info.NodeID, n.raft.CurrentTerm()):
		return 3
	case info.Drained:
		return 2
	case info.DiskLow:
		return 1
	}
	return 0
}

// SetDrained says whether an operator has drained this node. Members show it in their status, and transfer
// leadership to a drained node only by name, or if no other voter answers. It still votes, and can be elected.
func (n *Node) SetDrained(drained bool) { n.drained.Store(drained) }

// handOver waits until the successor has every entry of the term, and then asks Raft to transfer
// leadership.
func (n *Node) handOver(ctx context.Context, target raft.Server, term uint64) error {
	ready, cancel := context.WithTimeout(ctx, n.cfg.ElectionTimeout)
	defer cancel()
	if !n.proposer.Drained(ready.Done()) {
		return fmt.Errorf("%w: earlier proposals are not committed yet", tidemark.ErrMemberNotReady)
	}
	if err := n.awaitLog(ready, target); err != nil {
		return err
	}
	if !n.leads(term) {
		// If this node has been elected again, there is a new epoch, and Raft would refuse its
		// entries.
		return tidemark.ErrNotLeader
	}
	n.handedOver.Store(term)
	done := make(chan error, 1)
	go func() { done <- n.raft.LeadershipTransferToServer(target.ID, target.Address).Error() }()
	limit := time.NewTimer(n.transferLimit())
	defer limit.Stop()
	select {
	case err := <-done:
		if err != nil {
			return fmt.Errorf("%w: transfer leadership to %s: %w", tidemark.ErrMemberNotReady, target.ID, err)
		}
		return nil
	case <-limit.C:
		return fmt.Errorf("%w: the leadership transfer to %s does not end", tidemark.ErrMemberNotReady, target.ID)
	case <-n.raftDone:
		return tidemark.ErrStopping
	}
}

// askLogInterval is how often the leader asks its successor for the end of its log.
const askLogInterval = 2 * time.Millisecond

// awaitLog waits until the target's log is as long as this node's, which does not grow meanwhile.
func (n *Node) awaitLog(ctx context.Context, target raft.Server) error {
	for {
		info, err := n.peers.askInfo(ctx, string(target.ID), string(target.Address))
		if err == nil && info.LastIndex >= n.raft.LastIndex() {
			return nil
		}
		select {
		case <-time.After(askLogInterval):
		case <-ctx.Done():
			return fmt.Errorf("%w: %s has %d of %d log entries", tidemark.ErrMemberNotReady, target.ID,
				info.LastIndex, n.raft.LastIndex())
		}
	}
}

// awaitSuccessor waits until this node knows the new leader.
func (n *Node) awaitSuccessor(ctx context.Context) (string, error) {
	limit := time.NewTimer(n.transferLimit())
	defer limit.Stop()
	for {
		changed := n.LeaderChanged()
		n.leader.kick()
		if leader, ok := n.Leader(); ok && leader.ID != n.cfg.NodeID {
			return leader.ID, nil
		}
		select {
		case <-changed:
		case <-limit.C:
			return "", fmt.Errorf("%w: leadership was transferred, but no node has taken it", tidemark.ErrNoLeader)
		case <-ctx.Done():
			return "", fmt.Errorf("wait for the new leader: %w", context.Cause(ctx))
		case <-n.raftDone:
			return "", tidemark.ErrStopping
		}
	}
}
