package raftnode

// buildParts builds the parts that need Raft, each after those that it uses. It starts nothing.
func (n *Node) buildParts() {
	n.leader = &leaderWatch{
		environment: n.environment,
		leaderView:  n.leaderView,
		raft:        n.raft,
		proposer:    n.proposer,
		peers:       n.peers,
	}
}
