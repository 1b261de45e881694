package raftnode

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/raftlog/cluster"
	"tidemark/raftnode/internal/reads"
)

// role returns Raft's state as Status and Info report it.
func (n *Node) role() string {
	if state := n.raft.State(); state != raft.Shutdown {
		return strings.ToLower(state.String())
	}
	return "stopped"
}

// Ready returns nil if the node can serve: it knows a leader and reaches it, it keeps up
// (keepingup.go), and commits have not stalled (commitstall.go).
// The error wraps tidemark.ErrStopping, ErrNoLeader or ErrNotCaughtUp, or is a *Standstill.
func (n *Node) Ready() error {
	// First, because the other checks take locks.
	if standing := n.watchdog.standstill(); standing != nil {
		return standing
	}
	if n.stopping.Load() {
		return tidemark.ErrStopping
	}
	behind := n.pace.behind()
	if _, receiving := n.arrival.progress(); receiving && behind != nil {
		return behind // the node learns of no leader meanwhile
	}
	if err := n.formation.notMember(); err != nil {
		// A leader sends only to members. A new one learns that it is one near the end of the log.
		if n.Staleness() == reads.Never && time.Since(n.raft.LastContact()) < n.cfg.stallTime() {
			err = cmp.Or(behind, err)
		}
		return cluster.Outsider{Reason: err}
	}
	if _, id := n.raft.LeaderWithID(); id == "" {
		if n.logs.LastIndex() < n.members.disowned.Load() {
			return cluster.Outsider{Reason: fmt.Errorf("%w; a member refuses this node, which may have been removed",
				n.addressWatch.noLeader())}
		}
		if distant := n.elections.TooDistant(); distant != nil {
			return fmt.Errorf("%w; %w", n.addressWatch.noLeader(), distant)
		}
		return n.addressWatch.noLeader()
	}
	return cmp.Or(n.addressWatch.reachesLeader(), n.commits.ofCluster(), behind)
}

// statusTimeout is how long Status waits for members that do not answer, beside the round trip. It is
// less than the second for which a client waits when it asks a node for the leader, and much more
// than a healthy member needs.
const statusTimeout = 500 * time.Millisecond

// Status reports the status of the node and of the other members, which it asks. It returns within
// half a second and a round trip, or when ctx ends. Members that have not answered by then count as unreachable.
func (n *Node) Status(ctx context.Context) cluster.Status {
	ctx, cancel := n.clients.Within(ctx, statusTimeout, 1)
	defer cancel()
	leader, _ := n.Leader()
	s := cluster.Status{
		NodeID: n.cfg.NodeID, Version: n.cfg.Version, Role: n.role(), Leader: leader,
		Term: n.raft.CurrentTerm(), CommitIndex: n.raft.CommitIndex(), AppliedIndex: n.machine.Applied().Index,
		FirstLogIndex: n.logs.FirstIndex(), LastLogIndex: n.raft.LastIndex(), SnapshotIndex: n.machine.DurableIndex(),
		StartedAt: n.started, NotServing: n.Ready(), LogStore: string(n.cfg.LogStore),
	}
	applied := n.machine.Applied()
	if s.History, s.Parent = applied.History, applied.Parent; s.History.Cluster.IsZero() {
		s.History.Cluster = n.cluster.ID()
	}
	s.ClusterTime, s.ClockDoubt = n.AgreedTime()
	c := n.members.configuration()
	infos, failures := n.peers.surveyWithErrors(ctx, c)
	infos[n.cfg.NodeID] = n.info()
	for _, server := range c.Servers {
		m := cluster.Member{
			ID: string(server.ID), RaftAddress: string(server.Address),
			Voter: server.Suffrage == raft.Voter, Leader: string(server.ID) == leader.ID,
		}
		if info, ok := infos[m.ID]; ok {
			m.Reachable, m.Version, m.Drained = true, info.Version, info.Drained
			m.ClientAddress, m.HTTPAddress = info.ClientAddress, info.HTTPAddress
			m.AppliedIndex, m.LastLogIndex = info.AppliedIndex, info.LastIndex
			m.Stalled = info.CommitStall != "" && m.ID != n.cfg.NodeID // NotServing speaks for this node
			m.Behind = info.Behind
			m.Transfer = cluster.Transfer(info.Transfer)
		} else {
			m.Unreachable = failures[m.ID].Error()
			m.LastHeard = n.reachability.lastHeard(m.ID)
		}
		if m.Reachable && s.CommitIndex > m.AppliedIndex {
			m.Lag = s.CommitIndex - m.AppliedIndex
		}
		m.ClockOffset, m.ClockError, m.ClockKnown = n.clock.Offset(m.ID)
		n.standbyWatch.describe(&m, infos[m.ID])
		s.Members = append(s.Members, m)
	}
	s.Standby = n.IsStandby()
	s.Warnings = slices.DeleteFunc(append(slowMembers(c, infos), n.leadership.slow.status(), n.brake.note()),
		func(line string) bool { return line == "" })
	if n.reads.HasCaughtUp() { // before that, its level may be that of an old entry
		s.UpgradeHeld = n.cfg.Levels.heldBy(s.Members, infos)
		s.NotServing = cmp.Or(s.NotServing, n.cfg.Levels.notServing(s.Members, infos))
	}
	return s
}
