// Package election starts an election as soon as a majority sees no leader, and makes a leader resign that cannot
// commit.
package election

import (
	"context"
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
// disturbs nobody. The library's own timers keep running as a last resort.

// Elections starts elections early for one node.
type Elections struct {
	cfg Config
	// Node must not be used before attached is set.
	Node
	attached atomic.Bool

	detector failureDetector
	Canvass  Canvass
	// kicked holds a token when Run should look again at once.
	kicked    chan struct{}
	candidacy atomic.Pointer[candidacy]
	refused   refusedVotes
	// resigned is set once this node has asked for another leader.
	resigned atomic.Pointer[resignation]
	// standing is set while this node asks the voters, and rests afterwards. tries counts how often
	// it has asked since it last saw a leader.
	standing atomic.Bool
	tries    atomic.Int32
	// probing is set while probeLeader runs.
	probing atomic.Bool
}

// resignation is that of the leader of a term: when it resigned, and when it last told the voters.
type resignation struct {
	term     uint64
	at, told time.Time
}

// HasResigned reports whether this node has asked for another leader in term.
func (e *Elections) HasResigned(term uint64) bool {
	r := e.resigned.Load()
	return r != nil && r.term == term
}

// New returns Elections that can take the transport's calls at once: Kick, Voted and VoteRefused. All other methods
// need Attach.
func New(cfg Config) *Elections {
	e := &Elections{
		cfg: cfg,
		detector: failureDetector{
			// Earlier than the library's own timer, which fires after a whole heartbeat timeout at
			// the earliest: it makes the node a candidate, and a candidate ignores TimeoutNow.
			silenceLimit: cfg.HeartbeatTimeout * 3 / 4,
			// Longer than an election that another node has started.
			leaderlessLimit: cfg.HeartbeatTimeout / 4,
			// A leader that has resigned repeats it after half as long.
			resignationLasts: cfg.HeartbeatTimeout,
		},
		Canvass: Canvass{self: cfg.NodeID},
		kicked:  make(chan struct{}, 1),
	}
	e.Canvass.patience = e.patience
	e.candidacy.Store(&candidacy{})
	return e
}

// Attach passes the rest of the node, once Raft exists.
func (e *Elections) Attach(node Node) {
	e.Node = node
	e.attached.Store(true)
}

// Kick makes Run look at the leader again at once.
func (e *Elections) Kick() {
	select {
	case e.kicked <- struct{}{}:
	default:
	}
}

// LeaderRole is peer.Info.Role of a leader.
const LeaderRole = "leader"

// Campaign describes an election that this node starts early.
type Campaign struct {
	// Node starts the election because Leader, the leader of Term, is gone. Leader is empty if none
	// was known. Cause is "dead", "resigned", "silent" or "leaderless".
	Node, Leader, Cause string
	Term                uint64
}

// Run watches the leader until the node stops, and starts an election when it is gone.
func (e *Elections) Run() {
	tick := time.NewTicker(e.interval())
	defer tick.Stop()
	// unresigned is the last look that found no resignation.
	last, unresigned := time.Now(), time.Now()
	var seen leaderObservation
	distance := distance{electionTimeout: e.cfg.ElectionTimeout}
	for calm := false; ; {
		select {
		case <-tick.C:
		case <-e.kicked:
		case <-e.Context.Done():
			return
		}
		now, before := time.Now(), seen
		seen = e.observeLeader()
		elapsed := min(now.Sub(last), e.cfg.HeartbeatTimeout/8)
		if e.detector.observe(seen, elapsed); calm {
			e.detector.backdate(now, elapsed)
		}
		last = now
		if e.isCalm(seen, before) != calm {
			calm = !calm
			tick.Reset(e.pause(calm))
		}
		if seen.leader != "" && (seen.leader != before.leader || seen.term != before.term) {
			e.Canvass.endWithin(seen.leader, 0)
			e.tries.Store(0)
		}
		e.followDistance(&distance)
		e.watchCandidate()
		e.checkResignation()
		if e.detector.suspects() && e.probing.CompareAndSwap(false, true) {
			// The detector must count the leader's silence meanwhile.
			e.Go(func() {
				defer e.probing.Store(false)
				e.probeLeader()
			})
		}
		cause := e.detector.gone(0)
		if cause != CauseResigned {
			unresigned = now
		} else if now.Sub(unresigned) < e.cfg.HeartbeatTimeout/2 && e.Applying() >= e.cfg.HeartbeatTimeout {
			continue // a voter that is not blocked goes first, since this one would resign in turn
		}
		if cause == "" || !e.mayStand() || e.Canvass.defers() || !e.standing.CompareAndSwap(false, true) {
			continue
		}
		// The detector must not wait for a silent voter: this node answers the others by it.
		e.Go(func() {
			defer e.standing.Store(false)
			e.stand(cause)
			e.rest(e.Context)
		})
	}
}

// interval is how often Run looks at a leader that may be gone.
func (e *Elections) interval() time.Duration {
	return min(max(e.cfg.HeartbeatTimeout/100, 2*time.Millisecond), 20*time.Millisecond)
}

// isCalm reports whether nothing can call for an election before the next heartbeat. The end of a connection or a
// vote kicks Run in any case.
func (e *Elections) isCalm(seen, before leaderObservation) bool {
	limit := e.cfg.HeartbeatTimeout / 4
	switch {
	case seen.leader == "" || seen.leader != before.leader || seen.term != before.term:
		return false
	case seen.leader == e.cfg.NodeID:
		return e.Log.Busy() < limit && !e.HasResigned(seen.term)
	}
	return seen.heard.Streams > 0 && e.detector.gone(limit) == ""
}

// pause is the time between two looks. Each wakes an idle node.
func (e *Elections) pause(calm bool) time.Duration {
	if calm {
		return max(e.cfg.HeartbeatTimeout/10, e.interval())
	}
	return e.interval()
}

// observeLeader returns what this node sees of its leader. A leader sees itself, and is never gone.
func (e *Elections) observeLeader() leaderObservation {
	term := e.Raft.CurrentTerm()
	_, id := e.Raft.LeaderWithID()
	seen := leaderObservation{leader: string(id), term: term}
	if seen.leader == e.cfg.NodeID {
		seen.heard.Busy = true
	} else if seen.leader != "" {
		seen.heard = e.Transport.Heard(seen.leader)
	} else {
		seen.heard.Busy = e.Transport.VotePending()
	}
	return seen
}

const (
	// A leader counts as dead after this many refused connections, this far apart: a process that
	// restarts closes its port and opens it again.
	refusals           = 2
	refusalsApart      = 10 * time.Millisecond
	leaderProbeTimeout = 200 * time.Millisecond
)

// probeLeader checks whether the leader's process still exists after its connections ended. If
// nothing listens on its port, the kernel says that it does not. If a process answers and does not
// lead, it has restarted.
func (e *Elections) probeLeader() {
	id, term := e.detector.leader()
	server, ok := membership.Find(e.Members(), id)
	if !ok {
		return
	}
	asked := time.Now()
	ctx, cancel := context.WithTimeout(e.Context, e.patience(leaderProbeTimeout, refusals+1))
	defer cancel()
	for i := range refusals {
		if i > 0 && !pause.For(ctx, refusalsApart) {
			return
		}
		if !e.Refused(ctx, id, string(server.Address)) {
			e.askWhetherItLeads(ctx, server, term, asked)
			return
		}
	}
	e.detector.conclude(id, term, CauseDead, asked)
	e.Kick()
}

func (e *Elections) askWhetherItLeads(ctx context.Context, leader raft.Server, term uint64, asked time.Time) {
	client, err := e.Clients.Get(string(leader.ID), string(leader.Address))
	if err != nil {
		return
	}
	info, err := client.Info(ctx)
	if err == nil && info.Term >= term && info.Role != LeaderRole {
		e.detector.conclude(string(leader.ID), term, CauseResigned, asked)
		e.Kick()
	}
}
