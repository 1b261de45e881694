package raftnode

import (
	"context"
	"math/rand/v2"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/membership"
)

// A follower of hashicorp/raft starts an election when it has not heard from a leader for a random
// time of one to two heartbeat timeouts. Voters that still trust the leader refuse, and then
// everybody waits as long again. That takes more than four seconds at the median and eight at
// worst, although the death of a process can be detected in milliseconds.
//
// So each node watches the leader itself (failureDetector) and asks the other voters (canvass).
// When a majority, this node included, sees no leader, the node sends its own Raft a TimeoutNow, as
// a leader does that transfers leadership. Terms and votes remain Raft's: its safety does not
// depend on when an election starts. TimeoutNow bypasses what protects a live leader in the
// library: pre-votes, and voters that refuse while they know a leader. The canvass replaces both,
// because a voter that hears the leader refuses. A node that alone cannot hear the leader therefore
// disturbs nobody. The library's own timers keep running, for voters of a version without the
// canvass.

// elections is the state that a node keeps to start elections early.
type elections struct {
	detector failureDetector
	canvass  canvass
	// kicked holds a token when watchElections should look again at once.
	kicked chan struct{}
	// asking counts the canvass requests that this node is answering right now. supported is when,
	// and in which term, it last found that it would support another leader. See hears.
	asking    atomic.Int32
	supported atomic.Pointer[support]
	candidacy atomic.Pointer[candidacy]
	refused   refusedVotes
	// resigned is set once this node has asked for another leader.
	resigned atomic.Pointer[resignation]
	// tries counts the canvasses of this node since it last saw a leader. watchElections owns it.
	tries int
}

// resignation is that of the leader of a term: when it resigned, and when it last told the voters.
type resignation struct {
	term     uint64
	at, told time.Time
}

func (e *elections) hasResigned(term uint64) bool {
	r := e.resigned.Load()
	return r != nil && r.term == term
}

func newElections(cfg *Config) *elections {
	e := &elections{
		detector: failureDetector{
			// Earlier than the library's own timer, which fires after a whole heartbeat timeout at
			// the earliest: it makes the node a candidate, and a candidate ignores TimeoutNow.
			silenceLimit: cfg.HeartbeatTimeout * 3 / 4,
			// Longer than an election that another node has started.
			leaderlessLimit: cfg.HeartbeatTimeout / 4,
			// A leader that has resigned repeats it after half as long.
			resignationLasts: cfg.HeartbeatTimeout,
		},
		canvass: canvass{self: cfg.NodeID},
		kicked:  make(chan struct{}, 1),
	}
	e.candidacy.Store(&candidacy{})
	return e
}

func (e *elections) kick() {
	select {
	case e.kicked <- struct{}{}:
	default:
	}
}

// Campaign describes an election that this node starts early.
type Campaign struct {
	// Node starts the election because Leader, the leader of Term, is gone. Leader is empty if none
	// was known. Cause is "dead", "resigned", "silent" or "leaderless".
	Node, Leader, Cause string
	Term                uint64
}

// watchElections watches the leader until the node stops, and starts an election when it is gone.
func (n *Node) watchElections() {
	every := min(max(n.cfg.HeartbeatTimeout/100, 2*time.Millisecond), 20*time.Millisecond)
	tick := time.NewTicker(every)
	defer tick.Stop()
	last := time.Now()
	var rest time.Time
	var seen leaderObservation
	for {
		select {
		case <-tick.C:
		case <-n.elections.kicked:
		case <-n.ctx.Done():
			return
		}
		now, before := time.Now(), seen
		seen = n.observeLeader()
		n.elections.detector.observe(seen, min(now.Sub(last), n.cfg.HeartbeatTimeout/8))
		last = now
		if seen.leader != "" && (seen.leader != before.leader || seen.term != before.term) {
			n.elections.canvass.endWithin(seen.leader, 0)
			n.elections.tries = 0
		}
		n.watchCandidate()
		n.checkResignation()
		if n.elections.detector.suspects() {
			n.probeLeader()
		}
		cause := n.elections.detector.gone(0)
		if cause == "" || now.Before(rest) || !n.mayStand() || n.transport.VotePending() {
			continue
		}
		n.stand(cause)
		rest = time.Now().Add(every + rand.N(2*every))
	}
}

// observeLeader returns what this node sees of its leader. A leader sees itself, and is never gone.
func (n *Node) observeLeader() leaderObservation {
	term := n.raft.CurrentTerm()
	_, id := n.raft.LeaderWithID()
	seen := leaderObservation{leader: string(id), term: term}
	if seen.leader == n.cfg.NodeID {
		seen.heard.Busy = true
	} else if seen.leader != "" {
		seen.heard = n.transport.Heard(seen.leader)
	} else {
		seen.heard.Busy = n.transport.VotePending()
	}
	return seen
}

// mayStand reports whether Raft would start an election on a TimeoutNow. A candidate ignores it.
func (n *Node) mayStand() bool {
	return n.raft.State() == raft.Follower && membership.IsVoter(n.members.configuration(), n.cfg.NodeID) &&
		!n.stopping.Load() && n.cluster.Belongs()
}

const (
	// A leader counts as dead after this many refused connections, this far apart: a process that
	// restarts closes its port and opens it again.
	refusals           = 2
	refusalsApart      = 10 * time.Millisecond
	leaderProbeTimeout = 200 * time.Millisecond
	canvassTimeout     = 250 * time.Millisecond
	// campaignTimeout is much shorter than electionSupportTime: a node that has not started its
	// election by then must ask for support again.
	campaignTimeout = 150 * time.Millisecond
)

// probeLeader checks whether the leader's process still exists after its connections ended. If
// nothing listens on its port, the kernel says that it does not. If a process answers and does not
// lead, it has restarted.
func (n *Node) probeLeader() {
	id, term := n.elections.detector.leader()
	server, ok := membership.Find(n.members.configuration(), id)
	if !ok {
		return
	}
	asked := time.Now()
	ctx, cancel := context.WithTimeout(n.ctx, leaderProbeTimeout)
	defer cancel()
	for i := range refusals {
		if i > 0 && !pause.For(ctx, refusalsApart) {
			return
		}
		if !n.mux.Refused(ctx, id, string(server.Address)) {
			n.askWhetherItLeads(ctx, server, term, asked)
			return
		}
	}
	n.elections.detector.conclude(id, term, causeDead, asked)
}

func (n *Node) askWhetherItLeads(ctx context.Context, leader raft.Server, term uint64, asked time.Time) {
	client, err := n.clients.Get(string(leader.ID), string(leader.Address))
	if err != nil {
		return
	}
	info, err := client.Info(ctx)
	if err == nil && info.Term >= term && info.Role != leaderRole {
		n.elections.detector.conclude(string(leader.ID), term, causeResigned, asked)
	}
}

// stand asks the voters for support, and starts an election if a majority agrees.
func (n *Node) stand(cause string) {
	leader, term := n.elections.detector.leader()
	self := n.candidate()
	self.Leader, self.Cause = leader, cause
	timeout := n.canvassTimeout()
	if !n.elections.canvass.begin(self, timeout) {
		return
	}
	n.elections.tries++
	defer n.elections.canvass.withdraw()
	n.elections.refused.begin(n.raft.CurrentTerm() + 1)
	n.elections.support(n.raft.CurrentTerm())
	if n.elections.detector.gone(0) == "" {
		return
	}
	supported := n.supported(self, timeout)
	n.metrics.canvasses.WithLabelValues(strconv.FormatBool(supported)).Inc()
	if !supported || !n.mayStand() || n.transport.VotePending() || !n.elections.canvass.decide() {
		return
	}
	n.logger.Warn("starting an election early", "cause", cause, "leader", leader, "term", term)
	n.metrics.campaigns.WithLabelValues(cause).Inc()
	if n.cfg.OnCampaign != nil {
		n.cfg.OnCampaign(Campaign{Node: n.cfg.NodeID, Leader: leader, Cause: cause, Term: term})
	}
	if leader != "" {
		n.transport.Disconnect(leader)
	}
	self.Stands = true
	n.tasks.Go(func() { n.supported(self, timeout) }) // extends their support for the length of the election
	ctx, cancel := context.WithTimeout(n.ctx, campaignTimeout)
	defer cancel()
	if err := n.transport.Campaign(ctx); err != nil {
		n.logger.Warn("cannot start an election: raft's main loop is busy", "error", err)
	}
}
