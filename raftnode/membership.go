package raftnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/proposer"
	"tidemark/raftnode/peer"
)

// AddMember adds a non-voter, which receives the log. It succeeds if the member already exists with
// the same address, and returns tidemark.ErrMemberExists if the id or the address belongs to
// another one. Like all membership changes it works on the leader only and returns
// tidemark.ErrNotLeader elsewhere. It returns when the change is committed. The outcome is unknown
// if the error wraps tidemark.ErrOutcomeUnknown.
func (n *Node) AddMember(ctx context.Context, id, raftAddress string) error {
	if id == "" || len(id) > peer.MaxNodeIDBytes {
		return tidemark.Invalid("node_id", "has %d bytes; limit is 1 to %d bytes", len(id), peer.MaxNodeIDBytes)
	}
	if raftAddress == "" {
		return tidemark.Invalid("raft_address", "must not be empty")
	}
	return n.change(ctx, func() error {
		c := n.members.configuration()
		for _, s := range c.Servers {
			same := string(s.ID) == id
			if same && string(s.Address) == raftAddress {
				return nil
			}
			if same || string(s.Address) == raftAddress {
				return fmt.Errorf("%w: %s at %s", tidemark.ErrMemberExists, s.ID, s.Address)
			}
		}
		// A former member with this id must not keep the new one out.
		if err := n.registry.Forget(id); err != nil {
			return err
		}
		if err := n.mayBeAdded(ctx, id, raftAddress); err != nil {
			return err
		}
		return n.reconfigure(ctx, "add "+id, func(timeout time.Duration) raft.IndexFuture {
			return n.raft.AddNonvoter(raft.ServerID(id), raft.ServerAddress(raftAddress), 0, timeout)
		})
	})
}

// mayBeAdded refuses a node that has another id or belongs to another cluster. A node that does not
// answer passes, because it may not have started yet.
func (n *Node) mayBeAdded(ctx context.Context, id, raftAddress string) error {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.PeerTimeout)
	defer cancel()
	conn, err := n.mux.DialAt(ctx, peer.KindGRPC, id, raftAddress)
	if err == nil {
		return conn.Close()
	}
	refused, _ := errors.AsType[*peer.RefusedError](err)
	if refused != nil && (refused.Reason == peer.ReasonOtherCluster || refused.Reason == peer.ReasonWrongNode) {
		return tidemark.Invalid("raft_address", "belongs to a node that cannot be added: %s", refused.Detail)
	}
	return nil
}

// PromoteMember makes a member a voter. It returns tidemark.ErrMemberNotReady if the member does
// not answer, does not accept the log, has not applied the last membership change or lags behind by
// more than Config.PromoteMaxLag entries. It returns tidemark.ErrMembershipUnsafe if the voters that
// accept the log would no longer be a majority.
func (n *Node) PromoteMember(ctx context.Context, id string) error {
	return n.change(ctx, func() error {
		c := n.members.configuration()
		server, ok := membership.Find(c, id)
		if !ok {
			return fmt.Errorf("%w: %s", tidemark.ErrMemberNotFound, id)
		}
		if server.Suffrage == raft.Voter {
			return nil
		}
		commit := n.raft.CommitIndex()
		infos := n.peers.survey(ctx, c)
		info, ok := infos[id]
		if !ok {
			if err := n.reachability.check(id, 0); err != nil {
				return fmt.Errorf("%w: %s is %w", tidemark.ErrMemberNotReady, id, err)
			}
			return fmt.Errorf("%w: %s does not answer at %s", tidemark.ErrMemberNotReady, id, server.Address)
		}
		if !n.understands(info.Level) {
			return fmt.Errorf("%w: %s runs version %s, which does not understand feature level %d of this cluster",
				tidemark.ErrMemberNotReady, id, info.Version, n.cfg.Levels.InForce())
		}
		if info.AppliedIndex+n.cfg.PromoteMaxLag < commit {
			return fmt.Errorf("%w: %s has applied %d of %d entries; at most %d may be missing",
				tidemark.ErrMemberNotReady, id, info.AppliedIndex, commit, n.cfg.PromoteMaxLag)
		}
		if err := n.awaitJoined(ctx, server); err != nil {
			return fmt.Errorf("%w: %w", tidemark.ErrMemberNotReady, err)
		}
		if err := n.checkQuorum(ctx, append(membership.Voters(c), server), infos, "promoting "+id); err != nil {
			return err
		}
		return n.reconfigure(ctx, "promote "+id, func(timeout time.Duration) raft.IndexFuture {
			return n.raft.AddVoter(server.ID, server.Address, 0, timeout)
		})
	})
}

// RemoveMember removes a member permanently: its data directory can never join again. It returns
// tidemark.ErrMembershipUnsafe if the remaining voters that accept the log would not be a majority.
// A leader that is asked to remove itself transfers leadership and returns tidemark.ErrNotLeader; the
// caller should ask the new leader.
func (n *Node) RemoveMember(ctx context.Context, id string) error {
	err := n.change(ctx, func() error {
		c := n.members.configuration()
		server, ok := membership.Find(c, id)
		if !ok {
			return fmt.Errorf("%w: %s", tidemark.ErrMemberNotFound, id)
		}
		if server.Suffrage == raft.Voter {
			var rest []raft.Server
			for _, v := range membership.Voters(c) {
				if v.ID != server.ID {
					rest = append(rest, v)
				}
			}
			if err := n.checkQuorum(ctx, rest, n.peers.survey(ctx, c), "removing "+id); err != nil {
				return err
			}
		}
		if id == n.cfg.NodeID {
			return errRemovesItself
		}
		return n.reconfigure(ctx, "remove "+id, func(timeout time.Duration) raft.IndexFuture {
			return n.raft.RemoveServer(server.ID, 0, timeout)
		})
	})
	if errors.Is(err, errRemovesItself) {
		next, err := n.TransferLeadership(ctx, "")
		if err != nil {
			return fmt.Errorf("transfer leadership before leaving: %w", err)
		}
		return fmt.Errorf("%w: leadership went to %s, which can remove %s now", tidemark.ErrNotLeader, next, id)
	}
	return err
}

var errRemovesItself = errors.New("the leader removes itself")

// change runs decide while no other membership change is under way.
func (n *Node) change(ctx context.Context, decide func() error) error {
	if err := n.beginChange(ctx); err != nil {
		return err
	}
	defer n.endChange()
	if n.stopping.Load() {
		return tidemark.ErrStopping
	}
	if !n.IsLeader() {
		return tidemark.ErrNotLeader
	}
	return decide()
}

// beginChange waits until Raft has answered the previous change, even if its caller has given up. A
// decision that ignores that change could leave the cluster without a quorum.
func (n *Node) beginChange(ctx context.Context) (err error) {
	select {
	case n.changing <- struct{}{}:
	case <-ctx.Done():
		return fmt.Errorf("wait for another membership change: %w", context.Cause(ctx))
	}
	defer func() {
		if err != nil {
			n.endChange()
		}
	}()
	if n.unanswered == nil {
		return nil
	}
	select {
	case <-n.unanswered:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for a membership change that raft has not answered yet: %w", context.Cause(ctx))
	case <-n.raftDone:
		return tidemark.ErrStopping
	}
}

func (n *Node) endChange() { <-n.changing }

// checkQuorum returns an error unless a majority of the voters in next answers and accepts the log.
func (n *Node) checkQuorum(ctx context.Context, next []raft.Server, infos map[string]peer.Info, what string) error {
	alive := 0
	for _, v := range next {
		if _, ok := infos[string(v.ID)]; ok || string(v.ID) == n.cfg.NodeID {
			alive++
		}
	}
	if len(next) == 0 || alive < len(next)/2+1 {
		return fmt.Errorf("%w: %s leaves %d voters, and %d of them answer",
			tidemark.ErrMembershipUnsafe, what, len(next), alive)
	}
	if err := n.awaitAccepted(ctx, next); err != nil {
		return fmt.Errorf("%w: %s leaves %d voters, and no majority of them accepts the log: %w",
			tidemark.ErrMembershipUnsafe, what, len(next), err)
	}
	return nil
}

// reconfigure changes Raft's configuration and waits until the change is committed.
func (n *Node) reconfigure(
	ctx context.Context, what string, change func(timeout time.Duration) raft.IndexFuture,
) error {
	timeout := 4 * n.cfg.ElectionTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = max(time.Until(deadline), time.Millisecond)
	}
	done, answered := make(chan error, 1), make(chan struct{})
	n.unanswered = answered
	go func() {
		done <- change(timeout).Error()
		close(answered)
	}()
	select {
	case err := <-done:
		if err = proposer.Outcome(err); err != nil {
			return fmt.Errorf("%s: %w", what, err)
		}
		n.logger.Info("membership changed", "change", what)
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%s: %w: %w", what, tidemark.ErrOutcomeUnknown, context.Cause(ctx))
	case <-n.raftDone:
		return fmt.Errorf("%s: %w: %w", what, tidemark.ErrOutcomeUnknown, tidemark.ErrStopping)
	}
}
