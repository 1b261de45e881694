package raftnode

import "tidemark/raftnode/peer"

// learnReplacements lets members connect that left and joined again with another data directory while this node was
// away. Otherwise only the log tells, and this node would refuse such a member forever if it is the one that leads.
func (n *Node) learnReplacements(infos map[string]peer.Info) {
	reported := reportedIncarnations(infos, n.machine.Applied().MembershipIndex, n.raft.LastIndex())
	for id, incarnation := range reported {
		if known, ok := n.registry.Known(id); !ok || known == incarnation {
			continue
		}
		if err := n.registry.Replace(id, incarnation); err != nil {
			n.logger.Error("cannot record that a member was replaced; this node will refuse it",
				"peer", id, "error", err)
			continue
		}
		n.logger.Info("a member joined with a new data directory while this node was away", "peer", id)
	}
}

// reportedIncarnations returns the data directories on which the witnesses agree, by member. A witness has applied
// a membership change after membershipIndex, and at least lastIndex entries: it knows more than this node ever did.
// A member that has merely lost its disk causes no change, and a witness that has met it contradicts the others.
//
// Only voters count. In this node's old configuration the id may still be a voter, so an empty replacement could
// elect this node, which lacks acknowledged entries. A promoted member has applied its own addition (awaitJoined),
// and refuses its vote to such a log.
func reportedIncarnations(infos map[string]peer.Info, membershipIndex, lastIndex uint64) map[string]string {
	latest := uint64(0)
	for _, info := range infos {
		latest = max(latest, info.MembershipIndex)
	}
	agreed := map[string]string{}
	disputed := map[string]bool{}
	for _, info := range infos {
		if latest <= membershipIndex || info.MembershipIndex < latest || info.AppliedIndex < lastIndex {
			continue
		}
		for _, m := range info.Members {
			if m.Incarnation == "" || !m.Voter {
				continue
			}
			if other, reported := agreed[m.ID]; reported && other != m.Incarnation {
				disputed[m.ID] = true
			}
			agreed[m.ID] = m.Incarnation
		}
	}
	for id := range disputed {
		delete(agreed, id)
	}
	return agreed
}
