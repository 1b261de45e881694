package raftnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/failstop/pause"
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
	return n.changes.add(ctx, id, raftAddress)
}

// PromoteMember makes a member a voter. It returns tidemark.ErrMemberNotReady if the member does
// not answer, does not accept the log, has not applied the last membership change, does not keep up or
// lags by more than Config.PromoteMaxLag entries. It returns tidemark.ErrMembershipUnsafe if the voters
// that keep up would no longer be a majority, and tidemark.ErrInvalid for a standby.
func (n *Node) PromoteMember(ctx context.Context, id string) error {
	return n.changes.promote(ctx, id)
}

// RemoveMember removes a member permanently: its data directory can never join again. It returns
// tidemark.ErrMembershipUnsafe if the remaining voters that keep up would not be a majority.
// A leader that is asked to remove itself transfers leadership and returns tidemark.ErrNotLeader; the
// caller should ask the new leader.
func (n *Node) RemoveMember(ctx context.Context, id string) error {
	return n.changes.remove(ctx, id)
}

// memberChanges decides on membership changes on the leader, one at a time.
type memberChanges struct {
	*environment
	raft         *raft.Raft
	proposer     *proposer.Proposer
	leadership   *leadership
	members      *memberView
	registry     *peer.FileRegistry
	mux          *peer.Mux
	peers        *surveyor
	reachability *reachability
	replication  *replication

	// changing is a semaphore: its holder decides on a membership change and owns unanswered.
	// unanswered is closed when Raft has answered the previous change; it is nil if there was none.
	changing   chan struct{}
	unanswered <-chan struct{}
}

// add is Node.AddMember.
func (m *memberChanges) add(ctx context.Context, id, raftAddress string) error {
	if id == "" || len(id) > peer.MaxNodeIDBytes {
		return tidemark.Invalid("node_id", "has %d bytes; limit is 1 to %d bytes", len(id), peer.MaxNodeIDBytes)
	}
	if raftAddress == "" {
		return tidemark.Invalid("raft_address", "must not be empty")
	}
	return m.change(ctx, func() error {
		c := m.members.configuration()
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
		if err := m.registry.Forget(id); err != nil {
			return err
		}
		if err := m.mayBeAdded(ctx, id, raftAddress); err != nil {
			return err
		}
		return m.reconfigure(ctx, "add "+id, func(timeout time.Duration) raft.IndexFuture {
			return m.raft.AddNonvoter(raft.ServerID(id), raft.ServerAddress(raftAddress), 0, timeout)
		})
	})
}

// mayBeAdded refuses a node that has another id or belongs to another cluster. A node that does not
// answer passes, because it may not have started yet.
func (m *memberChanges) mayBeAdded(ctx context.Context, id, raftAddress string) error {
	conn, err := m.mux.DialAt(ctx, peer.KindGRPC, id, raftAddress)
	if err == nil {
		return conn.Close()
	}
	refused, _ := errors.AsType[*peer.RefusedError](err)
	if refused != nil && (refused.Reason == peer.ReasonOtherCluster || refused.Reason == peer.ReasonWrongNode) {
		return tidemark.Invalid("raft_address", "belongs to a node that cannot be added: %s", refused.Detail)
	}
	return nil
}

// promote is Node.PromoteMember.
func (m *memberChanges) promote(ctx context.Context, id string) error {
	return m.change(ctx, func() error {
		c := m.members.configuration()
		server, ok := membership.Find(c, id)
		if !ok {
			return fmt.Errorf("%w: %s", tidemark.ErrMemberNotFound, id)
		}
		if server.Suffrage == raft.Voter {
			return nil
		}
		commit := m.raft.CommitIndex()
		info, err := m.peers.askInfo(ctx, id, string(server.Address))
		if err != nil {
			if err := m.reachability.check(id, 0); err != nil {
				return fmt.Errorf("%w: %s is %w", tidemark.ErrMemberNotReady, id, err)
			}
			return fmt.Errorf("%w: %s does not answer at %s", tidemark.ErrMemberNotReady, id, server.Address)
		}
		if info.Standby {
			return tidemark.Invalid("node_id", "names the standby %s, which never gets a vote in this cluster; "+
				"if the voters are lost, see `tidemark recover --standby`", id)
		}
		if !m.cfg.Levels.understands(info.Level) {
			return fmt.Errorf("%w: %s runs version %s, which does not understand feature level %d of this cluster",
				tidemark.ErrMemberNotReady, id, info.Version, m.cfg.Levels.InForce())
		}
		if lack := m.cfg.lacksEntries(&info, commit); lack != "" {
			return fmt.Errorf("%w: %s does not keep up: %s", tidemark.ErrMemberNotReady, id, lack)
		}
		if err := m.awaitJoined(ctx, server); err != nil {
			return fmt.Errorf("%w: %w", tidemark.ErrMemberNotReady, err)
		}
		if err := m.checkPace(ctx, server); err != nil {
			return fmt.Errorf("%w: %w", tidemark.ErrMemberNotReady, err)
		}
		if err := m.checkQuorum(ctx, append(membership.Voters(c), server), "promoting "+id); err != nil {
			return err
		}
		return m.reconfigure(ctx, "promote "+id, func(timeout time.Duration) raft.IndexFuture {
			return m.raft.AddVoter(server.ID, server.Address, 0, timeout)
		})
	})
}

// checkPace returns an error unless a member keeps up.
func (m *memberChanges) checkPace(ctx context.Context, member raft.Server) (err error) {
	m.cfg.untilMeasured(ctx, func() bool {
		var info peer.Info
		if info, err = m.peers.askInfo(ctx, string(member.ID), string(member.Address)); err != nil {
			return true
		}
		if info.Behind != "" {
			err = fmt.Errorf("%s does not keep up: %s", member.ID, info.Behind)
		}
		return err == nil
	})
	return err
}

// remove is Node.RemoveMember.
func (m *memberChanges) remove(ctx context.Context, id string) error {
	err := m.change(ctx, func() error {
		c := m.members.configuration()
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
			if err := m.checkQuorum(ctx, rest, "removing "+id); err != nil {
				return err
			}
		}
		if id == m.cfg.NodeID {
			return errRemovesItself
		}
		return m.reconfigure(ctx, "remove "+id, func(timeout time.Duration) raft.IndexFuture {
			return m.raft.RemoveServer(server.ID, 0, timeout)
		})
	})
	if errors.Is(err, errRemovesItself) {
		next, err := m.leadership.transferOnRequest(ctx, "")
		if err != nil {
			return fmt.Errorf("transfer leadership before leaving: %w", err)
		}
		return fmt.Errorf("%w: leadership went to %s, which can remove %s now", tidemark.ErrNotLeader, next, id)
	}
	return err
}

var errRemovesItself = errors.New("the leader removes itself")

// change runs decide while no other membership change is under way.
func (m *memberChanges) change(ctx context.Context, decide func() error) error {
	if err := m.beginChange(ctx); err != nil {
		return err
	}
	defer m.endChange()
	if m.stopping.Load() {
		return tidemark.ErrStopping
	}
	if !m.proposer.Accepts() {
		return tidemark.ErrNotLeader
	}
	return decide()
}

// beginChange waits until Raft has answered the previous change, even if its caller has given up. A
// decision that ignores that change could leave the cluster without a quorum.
func (m *memberChanges) beginChange(ctx context.Context) (err error) {
	select {
	case m.changing <- struct{}{}:
	case <-ctx.Done():
		return fmt.Errorf("wait for another membership change: %w", context.Cause(ctx))
	}
	defer func() {
		if err != nil {
			m.endChange()
		}
	}()
	if m.unanswered == nil {
		return nil
	}
	select {
	case <-m.unanswered:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for a membership change that raft has not answered yet: %w", context.Cause(ctx))
	case <-m.raftDone:
		return tidemark.ErrStopping
	}
}

func (m *memberChanges) endChange() { <-m.changing }

// checkQuorum returns an error unless a majority of the voters in next answers, keeps up and accepts the log.
func (m *memberChanges) checkQuorum(ctx context.Context, next []raft.Server, what string) error {
	var alive, keeping int
	m.cfg.untilMeasured(ctx, func() bool {
		alive, keeping = m.countVoters(ctx, next)
		return alive <= len(next)/2 || keeping > len(next)/2
	})
	if alive <= len(next)/2 {
		return fmt.Errorf("%w: %s leaves %d voters, and %d of them answer",
			tidemark.ErrMembershipUnsafe, what, len(next), alive)
	}
	if err := m.awaitAccepted(ctx, next); err != nil {
		return fmt.Errorf("%w: %s leaves %d voters, and no majority of them accepts the log: %w",
			tidemark.ErrMembershipUnsafe, what, len(next), err)
	}
	if keeping <= len(next)/2 {
		return fmt.Errorf("%w: %s leaves %d voters, and %d of them keep up",
			tidemark.ErrMembershipUnsafe, what, len(next), keeping)
	}
	return nil
}

// countVoters returns how many of the voters answer, and how many of those keep up. This node does both.
func (m *memberChanges) countVoters(ctx context.Context, voters []raft.Server) (alive, keeping int) {
	infos := m.peers.survey(ctx, raft.Configuration{Servers: voters})
	for _, v := range voters {
		info, answers := infos[string(v.ID)]
		if !answers && string(v.ID) != m.cfg.NodeID {
			continue
		}
		alive++
		if !answers || info.Behind == "" {
			keeping++
		}
	}
	return alive, keeping
}

// reconfigure changes Raft's configuration and waits until the change is committed.
func (m *memberChanges) reconfigure(
	ctx context.Context, what string, change func(timeout time.Duration) raft.IndexFuture,
) error {
	timeout := 4 * m.cfg.ElectionTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = max(time.Until(deadline), time.Millisecond)
	}
	done, answered := make(chan error, 1), make(chan struct{})
	m.unanswered = answered
	go func() {
		term := m.raft.CurrentTerm()
		future := change(timeout)
		nudge := time.AfterFunc(m.cfg.restTime(), func() { m.appendNoop(term) })
		err := future.Error()
		nudge.Stop()
		done <- err
		close(answered)
	}()
	select {
	case err := <-done:
		if err = proposer.Outcome(err); err != nil {
			return fmt.Errorf("%s: %w", what, err)
		}
		m.logger.Info("membership changed", "change", what)
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%s: %w: %w", what, tidemark.ErrOutcomeUnknown, context.Cause(ctx))
	case <-m.raftDone:
		return fmt.Errorf("%s: %w: %w", what, tidemark.ErrOutcomeUnknown, tidemark.ErrStopping)
	}
}

// appendNoop follows a change that waits. Raft may have dropped a new voter's answer to it, and asks again only with
// the next entry (trap 22). The proposer would hold that entry behind those in flight, which wait for the same voter.
// A refusal does no harm: each leadership begins with an entry, also after a transfer that has failed.
func (m *memberChanges) appendNoop(term uint64) {
	data := m.cfg.AppendEntry(proposer.EntryHead(term), m.leadership.clock.Clock.Now(), [][]byte{m.cfg.Noop})
	m.raft.ApplyLog(raft.Log{Data: data}, 0)
}

// awaitAccepted waits until a majority of the servers accepts another request, for as long as commits may stall.
func (m *memberChanges) awaitAccepted(ctx context.Context, servers []raft.Server) error {
	ctx, cancel := context.WithTimeout(ctx, m.cfg.stallTime())
	defer cancel()
	for since := time.Now(); ; {
		err := m.replication.majorityAccepted(servers, m.raft.CurrentTerm(), since)
		if err == nil || !pause.For(ctx, m.cfg.CommitTimeout) {
			return err
		}
	}
}

// awaitJoined waits until a member accepts the log and has applied the last membership change. Its log then reaches
// beyond the removal of any earlier member with its id, on which reportedIncarnations relies.
func (m *memberChanges) awaitJoined(ctx context.Context, member raft.Server) error {
	if err := m.awaitAccepted(ctx, []raft.Server{member}); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, m.cfg.stallTime())
	defer cancel()
	for {
		established, change := m.leadership.isEstablished(), m.members.committedIndex()
		info, err := m.peers.askInfo(ctx, string(member.ID), string(member.Address))
		if err == nil && established && info.AppliedIndex >= change {
			return nil
		}
		if !pause.For(ctx, m.cfg.CommitTimeout) {
			return fmt.Errorf("%s has not applied entry %d, the last membership change", member.ID, change)
		}
	}
}
