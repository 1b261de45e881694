package reads

import (
	"slices"

	"github.com/hashicorp/raft"

	"tidemark/internal/raftlog/cluster"
)

// The proof in index.go needs the questions of step 3 to leave after the read began. It does not need the leader to
// send them. A client can therefore ask the voters while it asks the leader, which saves a round trip:
//
//   a. The leader takes steps 1, 2 and 4 in Unconfirmed. It reads the store after it has applied R. Its answer has T,
//      and the voters of its latest configuration, which it has read between steps 1 and 4.
//   b. The client asks other nodes for their View. It sends each question after the read began.
//   c. A view counts if it has the leader's history, the term T and that leader, and is of one of those voters. The
//      leader's own view counts too. No voter counts twice.
//   d. The client hands the answer out once a majority counts, also if it is an error: "not found" can be stale.
//      Otherwise it drops the answer, which has changed nothing. internal/api/multiplex/confirm.go does b, c and d.
//
// Why R covers a write W that was acknowledged before the read began: a leader of some term t committed W. If t ≤ T,
// the proof in index.go applies unchanged, because step 2 follows the beginning of the read. Suppose that t > T, and
// take the earliest election that a node has won in a term above T. A majority M had voted in it before the read began.
// The winner's log has every entry that is committed in T, and none of a later term. The leader of T appends a
// configuration only when the previous one is committed, and Raft may send it a moment before it reports it. So M is a
// majority of the configuration in a, or of the one before or after. Each differs from that in a by at most one voter,
// and M therefore shares a voter with the majority of c. That voter was in term T after the read began: by step 4 if it
// is the leader, and by b otherwise. Terms never decrease, which is a contradiction. No step uses a clock, or needs the
// voters to answer after the leader.
//
// Terms never decrease only within one data directory that was not rolled back. Between nodes the handshake of package
// peer checks both, and a client skips that handshake. Two things take its place:
//
//   - A voter is named by its id and its data directory, as the leader knows them. A node that was removed, and still
//     runs, therefore never counts for the member that has since joined with its id.
//   - A view names the leader only if this process has heard it, and so has passed the handshake with it. A node that
//     was started from an old disk image may be in term T again, but its bare term counts for nothing.

// Unconfirmed returns a read index that holds only if a majority confirms the view. It does not wait. The view is nil
// unless this node is an established leader, and stays the same pointer while it is equal.
func (r *Reads) Unconfirmed() (index uint64, view *cluster.View) {
	term := r.cfg.Raft.CurrentTerm()
	if r.cfg.Stopping() || !r.cfg.Leadership.Leads(term) || r.cfg.Applied().Term != term {
		return 0, nil
	}
	index = r.cfg.Synced(r.cfg.Raft.CommitIndex())
	view = r.ownView(term)
	if !r.cfg.Leadership.Leads(term) {
		return 0, nil
	}
	return index, view
}

// ownView returns the view of this node as the leader of term.
func (r *Reads) ownView(term uint64) *cluster.View {
	voters := make([]string, 0, 8)
	for _, member := range r.cfg.Members().Servers {
		if member.Suffrage == raft.Voter {
			voters = append(voters, r.nameOf(string(member.ID)))
		}
	}
	history := r.cfg.History()
	view := r.lastView.Load()
	if view == nil || view.Term != term || view.History != history || !slices.Equal(view.Voters, voters) {
		view = &cluster.View{
			History: history, Term: term, Leader: r.cfg.NodeID, Node: r.name, Voters: slices.Clone(voters),
		}
		r.lastView.Store(view)
	}
	return view
}

// nameOf names a member. If this node does not know its data directory, no view has that name.
func (r *Reads) nameOf(id string) string {
	if id == r.cfg.NodeID {
		return r.name
	}
	incarnation, _ := r.cfg.Known(id)
	return voterName(id, incarnation)
}

// voterName begins with the id and a space, by which a client recognizes the node of a status.
func voterName(id, incarnation string) string { return id + " " + incarnation }

// View returns this node's answer to the question of a client.
func (r *Reads) View() cluster.View {
	for {
		term := r.cfg.Raft.CurrentTerm()
		// Raft forgets its leader before it enters a later term, and knows none after a start.
		_, leader := r.cfg.Raft.LeaderWithID()
		if r.cfg.Raft.CurrentTerm() == term {
			return cluster.View{History: r.cfg.History(), Term: term, Leader: string(leader), Node: r.name}
		}
	}
}
