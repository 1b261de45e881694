package raftnode

import "tidemark/raftnode/internal/clock"

// buildParts builds the parts that need Raft, each after those that it uses. It starts nothing.
func (n *Node) buildParts(notify <-chan bool) {
	n.leader = &leaderWatch{
		environment: n.environment,
		leaderView:  n.leaderView,
		raft:        n.raft,
		proposer:    n.proposer,
		peers:       n.peers,
	}
	n.clockSync = &clock.Sync{
		Context:     n.ctx,
		Clock:       n.clock,
		Clients:     n.clients,
		PeerTimeout: n.cfg.PeerTimeout,
		Logger:      n.logger,
		Members:     n.members.configuration,
		LeaderID: func() string {
			leader, _ := n.leader.known()
			return leader.ID
		},
		IsLeader: n.proposer.Accepts,
		Answered: n.reachability.heard,
	}
	n.watchdog.attach(n.raft, n.fsm.applied.Load, n.logs.Log())
	n.leadership = &leadership{
		environment: n.environment,
		raft:        n.raft,
		proposer:    n.proposer,
		clock:       n.clockSync,
		cluster:     n.cluster,
		leader:      n.leader,
		members:     n.members,
		peers:       n.peers,
		replication: &n.replication,
		hasResigned: n.elections.hasResigned,
		notify:      notify,
	}
}
