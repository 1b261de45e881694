package election

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/internal/membership"
)

// preVoteTimeout is how long a candidate waits for pre-votes, beside the round trips. Voters that grant one do so
// within milliseconds.
const preVoteTimeout = 250 * time.Millisecond

// candidacy is what this node has observed of its Raft as a candidate.
type candidacy struct {
	term uint64
	// since is when Raft was first seen as a candidate in this term, or zero if it is not a
	// candidate.
	since time.Time
	// elects means that the term has risen since Raft was a follower. Raft then asks for votes, not
	// only for pre-votes, which leave the term unchanged.
	elects bool
}

// watchCandidate makes Raft a follower again when its pre-votes lead nowhere. The library's timers
// make a node that hears nobody a candidate, and it remains one until it hears a leader. A
// candidate ignores TimeoutNow, and if its log is the longest, no other node can win. When a
// majority returns, the cluster would be without a leader for up to two timeouts.
//
// It also ends the pre-votes of a node that supports another candidate, or asks for support itself. At a distance, the
// library's timer fires before the canvass has led to an election, and two candidates would split the votes.
func (e *Elections) watchCandidate() {
	term := e.Raft.CurrentTerm() // before the state: a later term belongs to a later candidacy
	last := e.candidacy.Load()
	switch {
	case e.Raft.State() != raft.Candidate:
		if last.term != term || !last.since.IsZero() {
			e.candidacy.Store(&candidacy{term: term})
		}
	case last.since.IsZero() || last.term != term:
		e.candidacy.Store(&candidacy{term: term, since: time.Now(), elects: last.elects || last.term != term})
	case !last.elects && (e.Canvass.defers() || e.Canvass.undecided()),
		last.stuckInPreVote(e.electionTimeout(), e.patience(preVoteTimeout, voteRoundTrips)):
		ctx, cancel := context.WithTimeout(e.Context, campaignTimeout)
		defer cancel()
		e.Transport.StepDown(ctx, term)
	}
}

// stuckInPreVote reports whether Raft has asked for pre-votes for too long. An election takes at
// most two timeouts, and pre-votes follow it again.
func (c *candidacy) stuckInPreVote(election, preVote time.Duration) bool {
	if c.elects {
		return time.Since(c.since) > 2*election+preVote
	}
	return time.Since(c.since) > preVote
}

// electing reports whether an election is under way in which this node is a candidate or was asked
// for its vote. Another election would take votes from it, and depose its winner. A candidacy
// counts for electionTimeout. Its pre-votes count only for preVoteTimeout: at a distance they wait seconds for a dead
// voter, and they end when this node supports another candidate.
func (e *Elections) electing() bool {
	if e.Transport.VotePending() {
		return true
	}
	c, counts := e.candidacy.Load(), e.electionTimeout()
	if !c.elects && c.term == e.Raft.CurrentTerm() {
		counts = min(counts, preVoteTimeout)
	}
	return e.Raft.State() == raft.Candidate && !e.lostElection() && (c.since.IsZero() || time.Since(c.since) < counts)
}

// refusedVotes are the votes that this node was refused in its last election.
type refusedVotes struct {
	mu   sync.Mutex
	term uint64
	// asked is when the election began, if this node began it early. first is when the first vote
	// was refused.
	asked, first time.Time
	voters       map[string]bool
}

// begin starts an election in term. Refusals from earlier terms do not count.
func (r *refusedVotes) begin(term uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.term, r.asked, r.first, r.voters = term, time.Now(), time.Time{}, map[string]bool{}
}

func (r *refusedVotes) add(term uint64, voter string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if term < r.term {
		return
	}
	if term > r.term {
		r.term, r.asked, r.voters = term, time.Now(), map[string]bool{}
	}
	if len(r.voters) == 0 {
		r.first = time.Now()
	}
	r.voters[voter] = true
}

// lost reports whether the candidate of term has lost. Either a majority can no longer be reached,
// or the missing votes have taken as long again as the first refusal, which measures the disks of
// the voters. Voters that do not answer by then are usually down.
func (r *refusedVotes) lost(term uint64, voters int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if term != r.term || len(r.voters) == 0 {
		return false
	}
	return len(r.voters) >= (voters+1)/2 || time.Since(r.first) >= max(supportTime, r.first.Sub(r.asked))
}

// VoteRefused implements peer.TransportConfig.OnVoteRefused.
func (e *Elections) VoteRefused(voter string, term uint64) {
	e.refused.add(term, voter)
	e.Kick()
}

// Voted implements peer.TransportConfig.OnVoted. A candidate that loses waits for a timeout before
// it tries again. The other nodes need not: a voter that received another entry after the canvass
// refuses its vote, and can win itself. So a vote ends the support for the candidate: at once if
// refused, and otherwise when the other voters have had as much time for theirs.
func (e *Elections) Voted(candidate string, term uint64, granted bool, took time.Duration) {
	switch {
	case granted:
		e.Canvass.endWithin(candidate, e.patience(max(supportTime, took), 1))
	case e.attached.Load() && term >= e.Raft.CurrentTerm(): // otherwise the vote belongs to an earlier election
		e.Canvass.endWithin(candidate, 0)
	}
	e.Kick()
}

// lostElection reports whether this node has lost its election, although its Raft is still a
// candidate.
func (e *Elections) lostElection() bool {
	return e.refused.lost(e.Raft.CurrentTerm(), len(membership.Voters(e.Members())))
}
