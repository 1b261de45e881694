package election

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

const (
	// supportTime is how long a node that supports a candidate refuses all others. It is short
	// because the candidate may find no majority, or yield to a better one.
	supportTime = 300 * time.Millisecond
	// ElectionSupportTime replaces supportTime once the candidate has started its election, unless
	// the election ends earlier. An election takes milliseconds, but a candidate syncs three times
	// before it asks for a vote, and disks can be slow.
	ElectionSupportTime = 2 * time.Second
	// headStart is how long a node waits after its support has ended before it asks for itself. If
	// candidates have blocked each other, the one that yielded to nobody then asks alone.
	headStart = 100 * time.Millisecond
)

// A Canvass is this package's own pre-vote: before a node starts an election, it asks the voters
// whether they would support it. The type keeps simultaneous elections from splitting the
// votes. A node supports one candidate at a time, and any two majorities share a node. The state is
// in memory only: safety rests on Raft's votes.
type Canvass struct {
	self string
	// patience adds round trips to the times of support. It is nil if they are not measured.
	patience func(work time.Duration, roundTrips int) time.Duration

	mu sync.Mutex
	// supported is the candidate that this node supports, until that time.
	supported peer.Candidate
	until     time.Time
	// decided means that this node supports itself, and that a majority agreed.
	decided bool
}

// after returns the end of a support that lasts for work and a number of round trips.
func (c *Canvass) after(work time.Duration, roundTrips int) time.Time {
	if c.patience != nil {
		work = c.patience(work, roundTrips)
	}
	return time.Now().Add(work)
}

// outranks reports whether a is the better candidate: the one with the longer log, by the rule for
// votes, or else the one with the smaller id.
func outranks(a, b peer.Candidate) bool {
	order := cmp.Or(cmp.Compare(a.LastTerm, b.LastTerm), cmp.Compare(a.LastIndex, b.LastIndex), cmp.Compare(b.ID, a.ID))
	return order > 0
}

// hasLogOf reports whether the log of a is at least as long as that of b, by the rule for votes.
func hasLogOf(a, b peer.Candidate) bool {
	return cmp.Or(cmp.Compare(a.LastTerm, b.LastTerm), cmp.Compare(a.LastIndex, b.LastIndex)) >= 0
}

// Begin reports whether this node may ask the others for their support. It then supports itself for
// as long as they may take to answer.
func (c *Canvass) Begin(self peer.Candidate, timeout time.Duration) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.supportsOtherThan(c.self) {
		return false
	}
	c.supported, c.until, c.decided = self, time.Now().Add(max(supportTime, timeout)), false
	return true
}

// defers reports whether this node supports another candidate, or did within headStart.
func (c *Canvass) defers() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.supported.ID != c.self && time.Now().Before(c.until.Add(headStart))
}

// undecided reports whether this node has asked the others for their support, and waits for a majority.
func (c *Canvass) undecided() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.supported.ID == c.self && !c.decided && time.Now().Before(c.until)
}

// supportsOtherThan needs mu.
func (c *Canvass) supportsOtherThan(candidate string) bool {
	return time.Now().Before(c.until) && c.supported.ID != candidate
}

// Decide is called when a majority supports this node. It reports whether this node still supports
// itself, and then keeps it from supporting others for ElectionSupportTime.
func (c *Canvass) Decide() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.supported.ID != c.self {
		return false
	}
	c.decided, c.until = true, c.after(ElectionSupportTime, voteRoundTrips)
	return true
}

// withdraw ends this node's support for itself, unless it has decided.
func (c *Canvass) withdraw() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.supported.ID == c.self && !c.decided {
		c.until = time.Time{}
	}
}

// endWithin limits the remaining support for candidate: the election is over by then.
func (c *Canvass) endWithin(candidate string, within time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if end := time.Now().Add(within); c.supported.ID == candidate && end.Before(c.until) {
		c.until = end
	}
}

// Support reports whether this node supports candidate from now on, or else why not. own describes
// the end of this node's log. For a poll, it reports whether it would, and changes nothing.
func (c *Canvass) Support(candidate, own peer.Candidate) (ok bool, reason string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !hasLogOf(candidate, own) {
		return false, fmt.Sprintf("%s has a longer log", c.self)
	}
	if c.supportsOtherThan(candidate.ID) {
		mine := c.supported.ID == c.self && !c.decided
		if !mine || !outranks(candidate, c.supported) {
			return false, fmt.Sprintf("%s supports %s", c.self, c.supported.ID)
		}
	}
	if !candidate.Poll {
		c.supported, c.until, c.decided = candidate, c.after(supportTime, 1), false
	}
	return true, ""
}

// Extend prolongs the support for candidate to the length of an election. It reports false if the
// support has ended.
func (c *Canvass) Extend(candidate string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.supported.ID != candidate || !time.Now().Before(c.until) {
		return false
	}
	c.until = c.after(ElectionSupportTime, voteRoundTrips)
	return true
}

// Answer is this node's answer to the canvass of a candidate: whether it supports it, or else why not.
func (e *Elections) Answer(candidate peer.Candidate) (granted bool, why string) {
	if candidate.Stands {
		return e.Canvass.Extend(candidate.ID), e.cfg.NodeID + " has not agreed, or not lately"
	}
	if e.Raft.State() == raft.Leader && !e.HasResigned(e.Raft.CurrentTerm()) {
		return false, e.cfg.NodeID + " leads"
	}
	if !membership.IsVoter(e.Members(), candidate.ID) {
		return false, candidate.ID + " is not a voter"
	}
	if e.electing() {
		return false, e.cfg.NodeID + " takes part in an election"
	}
	if e.lostElection() {
		e.Canvass.endWithin(e.cfg.NodeID, 0)
	}
	leader, _ := e.detector.leader()
	if leader != "" && leader != candidate.ID && leader != e.cfg.NodeID &&
		e.detector.gone(e.cfg.HeartbeatTimeout/2) == "" {
		e.Kick()
		return false, e.cfg.NodeID + " hears " + leader
	}
	if leader == "" && e.detector.gone(0) == "" {
		// This node may have just started, and not have heard from the leader yet.
		return false, e.cfg.NodeID + " has not looked for a leader for long enough"
	}
	if candidate.Poll {
		return e.Canvass.Support(candidate, e.Candidate())
	}
	ok, reason := e.Canvass.Support(candidate, e.Candidate())
	if ok && leader != "" && leader != candidate.ID && leader != e.cfg.NodeID {
		// Raft's main loop may be reading a snapshot from the old leader, and could not vote
		// meanwhile.
		e.Transport.Disconnect(leader)
	}
	return ok, reason
}

// Candidate describes this node as a candidate.
func (e *Elections) Candidate() peer.Candidate {
	c := peer.Candidate{ID: e.cfg.NodeID, LastIndex: e.Raft.LastIndex()}
	if term, ok, err := e.Log.Term(c.LastIndex); err == nil && ok {
		c.LastTerm = term
	} else {
		// The log is empty after an installed snapshot.
		a := e.Applied()
		c.LastIndex, c.LastTerm = max(c.LastIndex, a.Index), a.Term
	}
	return c
}
