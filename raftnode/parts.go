package raftnode

import "tidemark/raftnode/internal/clock"

// buildParts builds the parts that need Raft, each after those that it uses. It starts nothing.
func (n *Node) buildParts() {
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
}
