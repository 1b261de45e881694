package raftnode

import (
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/stablekey"
	"tidemark/raftnode/peer"
)

// memberTracker follows the membership on every node: it forgets members that left, and learns of changes that this
// node missed while it was away.
type memberTracker struct {
	*environment
	members      *memberView
	registry     *peer.FileRegistry
	stable       raft.StableStore
	mux          *peer.Mux
	clients      *peer.Clients
	peers        *surveyor
	reachability *reachability
	leader       *leaderView
	// notMember returns an error if no configuration contains this node.
	notMember func() error
}

// learnInterval limits how often strangers can make this node ask its peers.
const learnInterval = time.Second

// dismissGrace is how long a removed member may still receive the answers to calls that it has forwarded. The leader
// records the removal in the audit trail and asks the members for their status before it answers.
const dismissGrace = 5 * time.Second

// learn asks the members for their view when a stranger was refused or the members changed.
func (t *memberTracker) learn() {
	for {
		select {
		case <-t.members.refreshes:
		case <-t.ctx.Done():
			return
		}
		infos := t.peers.survey(t.ctx, t.members.configuration())
		t.members.update(infos, t.machine)
		t.learnReplacements(infos)
		if !pause.For(t.ctx, learnInterval) {
			return
		}
	}
}

// membershipCommitted follows a committed configuration. The members that left are forgotten once: their ids are free
// for new nodes, and a replay of the same entry must not forget those.
func (t *memberTracker) membershipCommitted(c raft.Configuration, index uint64) {
	if left := t.members.replace(c, index); len(left) > 0 {
		key := []byte(stablekey.LastDeparture)
		followed, err := stableUint64(t.stable, key)
		if err == nil && index > followed {
			t.forget(left)
			err = t.stable.SetUint64(key, index)
		}
		if err != nil {
			t.cfg.Fatal(fmt.Errorf("record that members have left: %w", err))
		}
	}
	t.members.refresh()
	t.leader.kick()
}

func (t *memberTracker) forget(left []string) {
	for _, id := range left {
		if id == t.cfg.NodeID {
			go t.logRemoved()
			continue
		}
		if err := t.registry.Forget(id); err != nil {
			t.logger.Error("cannot forget a removed member; this node will refuse a new one with the same id",
				"peer", id, "error", err)
		}
		t.clients.Remove(id)
		t.reachability.forget(id)
		t.mux.Dismiss(id, dismissGrace)
		t.logger.Info("member removed", "peer", id)
	}
}

// logRemoved logs that this node was removed. It waits first: the node may be reading old log
// entries, and have been added again since.
func (t *memberTracker) logRemoved() {
	if pause.For(t.ctx, unreachableLogDelay) && t.notMember() != nil {
		t.logger.Warn("this node was removed from the cluster: stop it; " +
			"to let it join again, move its data directory aside with `tidemark rebuild`")
	}
}

// membershipMissed marks the data directories of all members as doubtful. One of them may have left
// and returned with another directory. Only the log records that, and a snapshot replaces the log.
// This runs before the snapshot becomes the state: a crash cannot leave the new members with what
// the node knew about the old ones. Members that have not changed connect again within a second.
func (t *memberTracker) membershipMissed(c raft.Configuration) {
	var ids []string
	for _, s := range c.Servers {
		ids = append(ids, string(s.ID))
	}
	if err := t.registry.AllowReplacement(ids); err != nil {
		t.logger.Error("cannot mark members as possibly replaced; this node will refuse those that were", "error", err)
	}
}

// learnReplacements lets members connect that left and joined again with another data directory while this node was
// away. Otherwise only the log tells, and this node would refuse such a member forever if it is the one that leads.
func (t *memberTracker) learnReplacements(infos map[string]peer.Info) {
	reported := reportedIncarnations(infos, t.members.committedIndex(), t.members.raft.Load().LastIndex())
	for id, incarnation := range reported {
		if known, ok := t.registry.Known(id); !ok || known == incarnation {
			continue
		}
		if err := t.registry.Replace(id, incarnation); err != nil {
			t.logger.Error("cannot record that a member was replaced; this node will refuse it",
				"peer", id, "error", err)
			continue
		}
		t.logger.Info("a member joined with a new data directory while this node was away", "peer", id)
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
