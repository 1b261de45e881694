package reads

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/question"
)

// A node that has applied a read index can answer a read linearizably. Raft's own VerifyLeader does
// not provide one: it counts answers to requests that were sent before the call. So the leader runs
// a round, which begins after the reads that wait for it arrived:
//
//   1. T is the current term, this node leads, and its state machine has applied an entry of term
//      T.
//   2. R is the commit index, but at most the last entry that is on this node's disk.
//   3. A majority of the voters, this node included, report that their term is at most T (majority.go).
//   4. This node still leads, and its term is still T. The answer is R.
//
// A follower that asks for its own reads says in which term it is, which counts for step 3 as well: it was in
// that term after the reads had arrived. In a cluster of three, that and this node are the majority.
//
// Why R covers a write W that was acknowledged before the read arrived: a leader of some term t
// committed W. If t > T, a majority was in a term above T when it voted for that leader, before
// step 3. That majority shares a node with the majority of step 3, and terms never decrease, which
// is a contradiction. If t = T, this node acknowledged W itself, after it had committed and synced
// it. If t < T, W precedes the first entry of term T in the log, by Raft's leader completeness, and
// that entry was committed in step 1. The same holds for what another node has applied and shown to
// an earlier read, because that node learned its commit index from this leader or an earlier one,
// and no leader reports a commit before it has synced the entry (raftnode/leaderlog.go).
//
// Why R reaches the state machine, so that WaitApplied(R) returns: Raft writes its own no-op entry
// at the beginning of a term and nowhere else, and this node uses no barriers. All entries of term
// T after the one in step 1 are therefore commands and configurations, which reach the state
// machine. R is the index of the entry in step 1 or of a later one. R was read in term T, because
// the term is still T in step 4, and the commit index only moves after the term.
//
// So the entry at R has the term T, is committed, and is on this node's disk. That is what package commits needs to
// let a follower apply it at once.

// readPoint is the answer of a round.
type readPoint struct{ index, term uint64 }

// Index returns a read index for this node's own reads; raftnode.Node.ReadIndex lists the errors.
func (r *Reads) Index(ctx context.Context) (uint64, error) {
	point, err := r.readIndex(ctx, r.leaderReads.wait)
	return point.index, err
}

// IndexFor returns a read index and its term for a follower, like peer.Service.ReadIndex.
func (r *Reads) IndexFor(ctx context.Context, follower string, itsTerm uint64) (index, term uint64, err error) {
	if r.cfg.Raft.State() != raft.Leader {
		return 0, 0, tidemark.ErrNotLeader
	}
	point, err := r.readIndexFor(ctx, follower, itsTerm)
	return point.index, point.term, err
}

// readIndex calls asLeader if this node leads, and asks the leader otherwise.
func (r *Reads) readIndex(ctx context.Context, asLeader func(context.Context) (readPoint, error)) (readPoint, error) {
	if r.cfg.Stopping() {
		return readPoint{}, tidemark.ErrStopping
	}
	if point, ok := r.plantedReadPoint(); ok {
		return point, nil
	}
	if r.cfg.Raft.State() == raft.Leader {
		point, err := asLeader(ctx)
		if errors.Is(err, tidemark.ErrNotLeader) {
			err = fmt.Errorf("%w: this node has just lost leadership", tidemark.ErrNoLeader)
		}
		return point, err
	}
	return r.followerReads.wait(ctx)
}

// RoundTrips is how many round trips a round may take. A follower's may wait for two rounds of the leader.
const RoundTrips = 3

// within returns the context of a round.
func (r *Reads) within(ctx context.Context) (context.Context, context.CancelFunc) {
	return r.cfg.Clients.Within(ctx, r.cfg.PeerTimeout, RoundTrips)
}

// leaderRound runs one round on the leader, and asks as few voters as it can.
func (r *Reads) leaderRound(ctx context.Context) (readPoint, error) {
	return r.roundAsking(ctx, *r.lastMajority.Load())
}

// wideRound runs one round on the leader, and asks all voters.
func (r *Reads) wideRound(ctx context.Context) (readPoint, error) { return r.roundAsking(ctx, nil) }

func (r *Reads) roundAsking(caller context.Context, first []string) (readPoint, error) {
	start := time.Now()
	ctx, cancel := r.within(caller)
	defer cancel()
	point, err := r.confirmLeadership(ctx, func(ctx context.Context, term uint64) error {
		return r.majorityAtMost(ctx, term, first)
	})
	if err == nil && r.cfg.Applied().Index >= point.index {
		r.caughtUp(start)
	}
	r.plantedTakeLease(start, point.term, err)
	r.countRound(caller, "leader", start, err)
	return point, err
}

// readIndexFor answers a follower, which was in its term when it began to ask.
func (r *Reads) readIndexFor(ctx context.Context, follower string, itsTerm uint64) (readPoint, error) {
	if itsTerm == 0 || !r.isMajorityWith(follower) {
		return r.leaderReads.wait(ctx)
	}
	return r.confirmLeadership(ctx, func(_ context.Context, term uint64) error {
		return termAtMost(follower, itsTerm, term)
	})
}

// isMajorityWith reports whether this node and another one are a majority of the voters.
func (r *Reads) isMajorityWith(other string) bool {
	all, both := membership.Voters(r.cfg.Members()), 0
	for _, v := range all {
		if id := string(v.ID); id == r.cfg.NodeID || id == other {
			both++
		}
	}
	return both > len(all)/2
}

// confirmLeadership takes the steps above, with majorityAtMost for the third.
func (r *Reads) confirmLeadership(
	ctx context.Context, majorityAtMost func(context.Context, uint64) error,
) (readPoint, error) {
	term := r.cfg.Raft.CurrentTerm()
	if err := r.established(ctx, term); err != nil {
		return readPoint{}, err
	}
	index := r.cfg.Synced(r.cfg.Raft.CommitIndex())
	if err := majorityAtMost(ctx, term); err != nil {
		return readPoint{}, err
	}
	if !r.cfg.Leadership.Leads(term) {
		return readPoint{}, tidemark.ErrNotLeader
	}
	return readPoint{index, term}, nil
}

// established waits until the state machine has applied an entry of term, which this node leads.
func (r *Reads) established(ctx context.Context, term uint64) error {
	if r.cfg.Leadership.Leads(term) && r.cfg.Applied().Term == term {
		return nil
	}
	ctx, cancel := r.within(ctx)
	defer cancel()
	for {
		progress, changed := r.cfg.Progress(), r.cfg.LeaderChanged()
		if !r.cfg.Leadership.Leads(term) {
			return tidemark.ErrNotLeader
		}
		if r.cfg.Applied().Term == term {
			return nil
		}
		select {
		case <-progress:
		case <-changed:
		case <-r.cfg.Context.Done():
			return tidemark.ErrStopping
		case <-ctx.Done():
			return fmt.Errorf("%w: the leadership of term %d is not established yet", tidemark.ErrNoLeader, term)
		}
	}
}

// termAtMost returns an error if another node is in a later term than this node, which led in term.
func termAtMost(other string, theirs, term uint64) error {
	if theirs > term {
		return fmt.Errorf("%w: %s is in term %d, this node in %d", tidemark.ErrNotLeader, other, theirs, term)
	}
	return nil
}

// followerRound asks the leader for a read index.
func (r *Reads) followerRound(caller context.Context) (readPoint, error) {
	start := time.Now()
	ctx, cancel := r.within(caller)
	defer cancel()
	point, err := r.askLeader(ctx)
	r.countRound(caller, "follower", start, err)
	return point, err
}

func (r *Reads) askLeader(ctx context.Context) (readPoint, error) {
	own := r.cfg.Raft.CurrentTerm()
	address, id := r.cfg.Raft.LeaderWithID()
	if id == "" || string(id) == r.cfg.NodeID {
		return readPoint{}, tidemark.ErrNoLeader
	}
	answers := make(chan answer, 1)
	leader := raft.Server{ID: id, Address: address}
	r.ask(ctx, leader, question.Question{Kind: question.ReadIndex, Argument: own}, answers)
	var a answer
	select {
	case a = <-answers:
	case <-ctx.Done():
		a.err = ctx.Err()
	}
	if a.err != nil {
		return readPoint{}, fmt.Errorf("%w: ask %s for a read index: %w", tidemark.ErrNoLeader, id, a.err)
	}
	r.cfg.Learn(a.Index, a.Term)
	return readPoint{index: a.Index, term: a.Term}, nil
}

// Refresh has a follower ask for a read index, for the commit that it learns from the answer. It does not wait.
func (r *Reads) Refresh() {
	address, id := r.cfg.Raft.LeaderWithID()
	if id != "" && string(id) != r.cfg.NodeID && r.cfg.Questions.Get(string(id), string(address)) != nil {
		r.followerReads.join()
	}
}

// countRound counts a round, unless its caller has given it up.
func (r *Reads) countRound(caller context.Context, role string, start time.Time, err error) {
	if err != nil && caller.Err() != nil {
		return
	}
	if err != nil {
		role = "failed"
	}
	r.cfg.Metrics.Rounds.WithLabelValues(role).Inc()
	if err == nil {
		r.cfg.Metrics.Seconds.Observe(time.Since(start).Seconds())
	}
}
