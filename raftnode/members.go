package raftnode

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"tidemark/internal/raftlog"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// memberView is what this node knows about the members.
type memberView struct {
	raft atomic.Pointer[raft.Raft]
	// refreshes holds a token when a stranger was refused or the members changed.
	refreshes chan struct{}
	// disowned is the index after the end of this node's log when a peer last refused it as a stranger. A leader does
	// not always tell a member of its removal. The refusal counts until that entry arrives.
	disowned atomic.Uint64

	mu sync.Mutex
	// committed is the last configuration that is known to be committed, and index is that of its entry.
	committed raft.Configuration
	index     uint64
	// logged is the last configuration in the log at the start. It counts until Raft runs.
	logged raft.Configuration
	// learned holds the members that other members reported, with their addresses. A node that was
	// away during a membership change must let them connect. Otherwise a leader that it does not
	// know yet could never send it that change.
	learned map[string]string
}

// newMemberView takes the record of the state after the replay at a start, and the last membership in the log.
func newMemberView(replayed raftlog.Applied, logged []byte) (v *memberView, err error) {
	v = &memberView{refreshes: make(chan struct{}, 1), index: replayed.MembershipIndex}
	if replayed.Index > 0 {
		if v.committed, err = membership.Decode(replayed.Membership); err != nil {
			return nil, err
		}
	}
	if v.logged = v.committed; logged != nil {
		v.logged, err = membership.Decode(logged)
	}
	return v, err
}

// committedIndex returns the index of the last membership change that is known to be committed.
func (v *memberView) committedIndex() uint64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.index
}

// follow makes Raft's latest configuration, committed or not, the one that counts.
func (v *memberView) follow(r *raft.Raft) { v.raft.Store(r) }

// configuration returns the latest configuration that this node has.
func (v *memberView) configuration() raft.Configuration {
	if r := v.raft.Load(); r != nil {
		return r.GetConfiguration().Configuration()
	}
	return v.logged
}

// withLeader returns configuration and the leader. A node that waits for its first snapshot knows no other member.
func (v *memberView) withLeader() raft.Configuration {
	c := v.configuration()
	if r := v.raft.Load(); r != nil {
		address, id := r.LeaderWithID()
		if _, known := membership.Find(c, string(id)); id != "" && !known {
			c.Servers = append(slices.Clip(c.Servers), raft.Server{ID: id, Address: address})
		}
	}
	return c
}

// peers returns configuration as package peer represents it.
func (v *memberView) peers() []peer.Member {
	var out []peer.Member
	for _, s := range v.configuration().Servers {
		voter := s.Suffrage == raft.Voter
		out = append(out, peer.Member{ID: string(s.ID), RaftAddress: string(s.Address), Voter: voter})
	}
	return out
}

// contains reports whether a node may connect: any member, or any node while this one belongs to no
// cluster.
func (v *memberView) contains(id string) bool {
	c := v.configuration()
	if len(c.Servers) == 0 {
		return true
	}
	if _, ok := membership.Find(c, id); ok {
		return true
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	_, learned := v.learned[id]
	return learned
}

// addresses returns the Raft address of each member that may connect, by its id.
func (v *memberView) addresses() map[string]string {
	c, addresses := v.configuration(), map[string]string{}
	v.mu.Lock()
	maps.Copy(addresses, v.learned)
	v.mu.Unlock()
	for _, s := range c.Servers {
		addresses[string(s.ID)] = string(s.Address)
	}
	return addresses
}

// sends implements peer.TransportConfig.Sends.
func (v *memberView) sends(id, address string, term uint64) bool {
	r := v.raft.Load()
	if r == nil || r.State() != raft.Leader || r.CurrentTerm() != term {
		return false
	}
	server, ok := membership.Find(v.configuration(), id)
	return ok && string(server.Address) == address
}

// follows implements peer.TransportConfig.Follows. It reads the term last: if that
// still matches, this node has followed no later leader in between.
func (v *memberView) follows(leader string, term uint64) (lastLog uint64, ok bool) {
	r := v.raft.Load()
	if r == nil || r.State() != raft.Follower {
		return 0, false
	}
	_, id := r.LeaderWithID()
	lastLog = r.LastIndex()
	return lastLog, string(id) == leader && r.CurrentTerm() == term
}

// candidateID implements peer.TransportConfig.CandidateID. The library refuses its vote to a candidate that is no
// voter in its own configuration. A node that was away during a promotion would refuse the new voter, and if that
// has the longest log of the majority, nobody could be elected. In Raft only the candidate's configuration counts
// (section 4.1 of Ongaro's thesis). The library therefore sees such a candidate under the id of a voter that it
// knows. It still compares terms and logs, and the handshake has already refused nodes that are no members.
func (v *memberView) candidateID(id string) string {
	all := membership.Voters(v.configuration())
	if len(all) > 0 && !membership.IsVoter(v.configuration(), id) {
		return string(all[0].ID)
	}
	return id
}

// refresh makes memberTracker.learn ask the members soon.
func (v *memberView) refresh() {
	select {
	case v.refreshes <- struct{}{}:
	default:
	}
}

// update replaces the learned members with those in infos. It ignores members that have committed
// less than this node, because they may still count members that left. This node would remember
// such a member's data directory, and later refuse a new node with the same id.
func (v *memberView) update(infos map[string]peer.Info, machine StateMachine) {
	v.mu.Lock()
	defer v.mu.Unlock()
	// Read under the lock: if a removal is committed later, replace deletes that member from learned.
	own := max(machine.Applied().Index, v.index)
	v.learned = map[string]string{}
	for _, info := range infos {
		if committedOn(&info) < own {
			continue
		}
		for _, m := range info.Members {
			v.learned[m.ID] = m.RaftAddress
		}
	}
}

// replace records a committed configuration, and returns the members that left.
func (v *memberView) replace(c raft.Configuration, index uint64) (left []string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, s := range v.committed.Servers {
		if _, ok := membership.Find(c, string(s.ID)); !ok {
			left = append(left, string(s.ID))
			delete(v.learned, string(s.ID))
		}
	}
	v.committed, v.index = c, index
	return left
}

// forgetNonMembers forgets all nodes that are not members when this node starts. The process may
// have ended between a removal and membershipCommitted.
func (n *Node) forgetNonMembers() error {
	c := n.members.logged
	if len(c.Servers) == 0 {
		return nil // the members are not known yet
	}
	return n.registry.Keep(func(id string) bool {
		_, member := membership.Find(c, id)
		return member
	})
}
