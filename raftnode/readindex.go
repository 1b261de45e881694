package raftnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// A node that has applied a read index can answer a read linearizably. Raft's own VerifyLeader does
// not provide one: it counts answers to requests that were sent before the call. So the leader runs
// a round, which begins after the reads that wait for it arrived:
//
//   1. T is the current term, this node leads, and its state machine has applied an entry of term
//      T.
//   2. R is the commit index.
//   3. A majority of the voters, this node included, report that their term is at most T.
//   4. This node still leads, and its term is still T. The answer is R.
//
// A follower that asks for its own reads says in which term it is, which counts for step 3 as well: it was in
// that term after the reads had arrived. In a cluster of three, that and this node are the majority.
//
// Why R covers a write W that was acknowledged before the read arrived: a leader of some term t
// committed W. If t > T, a majority was in a term above T when it voted for that leader, before
// step 3. That majority shares a node with the majority of step 3, and terms never decrease, which
// is a contradiction. If t = T, this node acknowledged W itself, after its commit index had reached
// it. If t < T, W precedes the first entry of term T in the log, by Raft's leader completeness, and
// that entry was committed in step 1. The same holds for what another node has applied and shown to
// an earlier read, because that node learned its commit index from this leader or an earlier one.
//
// Why R reaches the state machine, so that WaitApplied(R) returns: Raft writes its own no-op entry
// at the beginning of a term and nowhere else, and this node uses no barriers. All entries of term
// T after the one in step 1 are therefore commands and configurations, which reach the state
// machine. R is the index of the entry in step 1 or of a later one. R was read in term T, because
// the term is still T in step 4, and the commit index only moves after the term.

// readPoint is the answer of a round. On a leader, a majority will not elect another leader before
// unopposed, which is zero if no majority says so; see Staleness.
type readPoint struct {
	index, term uint64
	unopposed   time.Time
}

// ReadIndex returns an index that covers every write that was acknowledged, and every linearizable
// read that was answered, before the call. A follower asks the leader for it. Calls that arrive
// during a round share the next one. The error wraps tidemark.ErrNoLeader if no leader is known or
// the leader does not answer, and tidemark.ErrStopping if the node stops.
func (n *Node) ReadIndex(ctx context.Context) (uint64, error) {
	point, err := n.readIndex(ctx)
	return point.index, err
}

func (n *Node) readIndex(ctx context.Context) (readPoint, error) {
	if n.stopping.Load() {
		return readPoint{}, tidemark.ErrStopping
	}
	if point, ok := n.plantedReadPoint(); ok {
		return point, nil
	}
	if n.raft.State() == raft.Leader {
		point, err := n.leaderReads.wait(ctx)
		if errors.Is(err, tidemark.ErrNotLeader) {
			err = fmt.Errorf("%w: this node has just lost leadership", tidemark.ErrNoLeader)
		}
		return point, err
	}
	return n.followerReads.wait(ctx)
}

// leaderRound runs one round on the leader.
func (n *Node) leaderRound() (readPoint, error) {
	start := time.Now()
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.PeerTimeout)
	defer cancel()
	point, err := n.confirmLeadership(ctx, n.majorityAtMost)
	n.plantedTakeLease(start, point.term, err)
	n.countRound("leader", start, err)
	return point, err
}

// readIndexFor answers a follower, which was in its term when it began to ask.
func (n *Node) readIndexFor(ctx context.Context, follower string, itsTerm uint64) (readPoint, error) {
	if itsTerm == 0 || !n.isMajorityWith(follower) {
		return n.leaderReads.wait(ctx)
	}
	return n.confirmLeadership(ctx, func(_ context.Context, term uint64) (unopposed time.Time, err error) {
		return time.Time{}, termAtMost(follower, itsTerm, term)
	})
}

// isMajorityWith reports whether this node and another one are a majority of the voters.
func (n *Node) isMajorityWith(other string) bool {
	all, both := membership.Voters(n.members.configuration()), 0
	for _, v := range all {
		if id := string(v.ID); id == n.cfg.NodeID || id == other {
			both++
		}
	}
	return both > len(all)/2
}

// confirmLeadership takes the steps above, with majorityAtMost for the third.
func (n *Node) confirmLeadership(
	ctx context.Context, majorityAtMost func(context.Context, uint64) (time.Time, error),
) (readPoint, error) {
	term := n.raft.CurrentTerm()
	if err := n.established(ctx, term); err != nil {
		return readPoint{}, err
	}
	index := n.raft.CommitIndex()
	unopposed, err := majorityAtMost(ctx, term)
	if err != nil {
		return readPoint{}, err
	}
	if !n.leadership.Leads(term) {
		return readPoint{}, tidemark.ErrNotLeader
	}
	return readPoint{index, term, unopposed}, nil
}

// established waits until the state machine has applied an entry of term, which this node leads.
func (n *Node) established(ctx context.Context, term uint64) error {
	for {
		progress, changed := n.fsm.progress(), n.LeaderChanged()
		if !n.leadership.Leads(term) {
			return tidemark.ErrNotLeader
		}
		if n.machine.Applied().Term == term {
			return nil
		}
		select {
		case <-progress:
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("%w: the leadership of term %d is not established yet", tidemark.ErrNoLeader, term)
		}
	}
}

// majorityAtMost returns nil once a majority of the voters report that their term is at most term.
// The voters are those of the latest configuration. It differs by at most one voter from any
// configuration that could elect the next leader, so the majorities share a node. Until unopposed,
// none of that majority will support the election of another leader. It is zero if there is no such
// time; see Staleness.
func (n *Node) majorityAtMost(ctx context.Context, term uint64) (unopposed time.Time, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	all := membership.Voters(n.members.configuration())
	need := len(all)/2 + 1
	type answer struct {
		heard time.Duration
		err   error
	}
	answers := make(chan answer, len(all))
	asked := time.Now()
	for _, v := range all {
		if string(v.ID) == n.cfg.NodeID {
			own := answer{}
			if n.elections.Supports(term) {
				own.heard = peer.NotHeard
			}
			answers <- own
			continue
		}
		go func() {
			heard, err := n.askTerm(ctx, v, term)
			answers <- answer{heard, err}
		}()
	}
	var errs []error
	unopposed = asked.Add(n.cfg.HeartbeatTimeout / 2)
	for range all {
		a := <-answers
		if errors.Is(a.err, tidemark.ErrNotLeader) {
			return time.Time{}, a.err
		}
		if a.err != nil {
			errs = append(errs, a.err)
			continue
		}
		if until := asked.Add(n.cfg.HeartbeatTimeout/2 - a.heard); a.heard < 0 {
			unopposed = time.Time{}
		} else if until.Before(unopposed) {
			unopposed = until
		}
		if need--; need <= 0 {
			return unopposed, nil
		}
	}
	return time.Time{}, fmt.Errorf("%w: no majority confirms this node's leadership: %w",
		tidemark.ErrNoLeader, errors.Join(errs...))
}

// askTerm returns how long ago the voter heard the leader of term, or peer.NotHeard. The error
// wraps tidemark.ErrNotLeader if the voter is in a later term.
func (n *Node) askTerm(ctx context.Context, v raft.Server, term uint64) (heard time.Duration, err error) {
	client, err := n.clients.Get(string(v.ID), string(v.Address))
	if err != nil {
		return peer.NotHeard, err
	}
	theirs, heard, err := client.Term(ctx)
	if err == nil {
		err = termAtMost(string(v.ID), theirs, term)
	}
	if err != nil || theirs < term {
		return peer.NotHeard, err
	}
	return heard, nil
}

// termAtMost returns an error if another node is in a later term than this node, which led in term.
func termAtMost(other string, theirs, term uint64) error {
	if theirs > term {
		return fmt.Errorf("%w: %s is in term %d, this node in %d", tidemark.ErrNotLeader, other, theirs, term)
	}
	return nil
}

// followerRound asks the leader for a read index.
func (n *Node) followerRound() (readPoint, error) {
	start := time.Now()
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.PeerTimeout)
	defer cancel()
	point, err := n.askLeader(ctx)
	n.countRound("follower", start, err)
	return point, err
}

func (n *Node) askLeader(ctx context.Context) (readPoint, error) {
	own := n.raft.CurrentTerm()
	address, id := n.raft.LeaderWithID()
	if id == "" || string(id) == n.cfg.NodeID {
		return readPoint{}, tidemark.ErrNoLeader
	}
	client, err := n.clients.Get(string(id), string(address))
	if err != nil {
		return readPoint{}, fmt.Errorf("%w: %w", tidemark.ErrNoLeader, err)
	}
	index, term, err := client.ReadIndex(ctx, n.cfg.NodeID, own)
	if err != nil {
		return readPoint{}, fmt.Errorf("%w: ask %s for a read index: %w", tidemark.ErrNoLeader, id, err)
	}
	return readPoint{index: index, term: term}, nil
}

func (n *Node) countRound(role string, start time.Time, err error) {
	if err != nil {
		role = "failed"
	}
	n.metrics.readIndexRounds.WithLabelValues(role).Inc()
	if err == nil {
		n.metrics.readIndexSeconds.Observe(time.Since(start).Seconds())
	}
}
