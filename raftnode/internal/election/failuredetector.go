package election

import (
	"sync"
	"time"

	"tidemark/raftnode/peer"
)

// The reasons why a node considers its leader gone.
const (
	// CauseDead: the leader's connections ended, and nothing listens at its address.
	CauseDead = "dead"
	// CauseResigned: the leader said so, or a new process with its id answers and does not lead.
	CauseResigned = "resigned"
	// CauseSilent: the node has not heard from the leader for silenceLimit.
	CauseSilent = "silent"
	// CauseLeaderless: the node has known no leader for leaderlessLimit.
	CauseLeaderless = "leaderless"
)

// leaderObservation is what a node sees of its leader at one moment.
type leaderObservation struct {
	// leader is empty if the node knows none.
	leader string
	term   uint64
	// heard is what package peer received from the leader. Without a leader, Busy means that a
	// candidate waits for this node's vote.
	heard peer.Heard
}

// failureDetector decides whether the leader is gone. One goroutine calls observe, at short
// intervals. Any goroutine may call the other methods.
type failureDetector struct {
	// silenceLimit is how long a leader may be silent, and leaderlessLimit how long there may be
	// none.
	silenceLimit, leaderlessLimit time.Duration
	// resignationLasts is how long a resignation counts if the leader is heard and does not repeat
	// it.
	resignationLasts time.Duration

	mu   sync.Mutex
	seen leaderObservation
	// heard says that the leader was heard since it was first seen.
	heard bool
	// quiet is how long the leader has been silent, or how long there has been none.
	quiet time.Duration
	// cause is CauseDead or CauseResigned once the node knows it of the leader, since concluded.
	cause     string
	concluded time.Time
	// resignedTerm is the term of the last resignation, which can arrive before observe has seen that leader.
	resignedTerm uint64
	// endedBefore counts the connections that had ended when the leader was last heard.
	endedBefore uint64
}

// observe records what the node sees now. elapsed is the time to count since the last call. The
// caller limits it, so that a process that was paused does not hold its own pause against the
// leader.
func (d *failureDetector) observe(now leaderObservation, elapsed time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	before := d.seen
	wasGone := d.cause != "" || d.quiet >= d.silenceLimit
	d.seen = now
	switch {
	case now.leader != before.leader || now.term != before.term:
		d.quiet, d.cause, d.endedBefore, d.heard = 0, "", now.heard.Ended, false
		if now.heard.Streams == 0 && now.heard.Ended > 0 {
			// The node has heard from this leader, or it would not know it, and the connection has
			// ended already.
			d.endedBefore--
		}
		if now.leader != "" && now.term == d.resignedTerm && time.Since(d.concluded) < d.resignationLasts {
			d.cause = CauseResigned
		}
		if wasGone && now.leader == "" && now.term == before.term {
			// Raft's own timer has made it forget the leader. The others may need this node's support.
			d.quiet = d.leaderlessLimit
		}
	case now.leader != "" && (now.heard.At.After(before.heard.At) || now.heard.Busy):
		// The leader is alive. That refutes an earlier conclusion, except a recent resignation.
		d.quiet, d.heard = 0, true
		if d.cause == CauseDead || d.cause == CauseResigned && time.Since(d.concluded) >= d.resignationLasts {
			d.cause = ""
		}
		if now.heard.Streams > 0 {
			d.endedBefore = now.heard.Ended
		}
	case now.leader == "" && now.heard.Busy:
		d.quiet = 0
	default:
		d.quiet += elapsed
	}
}

// backdate follows an observe that has come after a long pause. The silence then counts from the moment at which the
// leader was heard, and not from that at which this node has noticed it.
func (d *failureDetector) backdate(now time.Time, elapsed time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.quiet == 0 && d.heard && !d.seen.heard.Busy {
		d.quiet = min(max(now.Sub(d.seen.heard.At), 0), elapsed)
	}
}

// gone returns why the leader counts as gone, or "" if it does not. It counts as silent after
// limit, or after silenceLimit if limit is 0.
func (d *failureDetector) gone(limit time.Duration) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	if limit == 0 {
		limit = d.silenceLimit
	}
	switch {
	case d.seen.leader == "" && d.quiet >= d.leaderlessLimit:
		return CauseLeaderless
	case d.seen.leader == "":
		return ""
	case d.cause != "":
		return d.cause
	case d.quiet >= limit:
		return CauseSilent
	}
	return ""
}

// leader returns the known leader and its term.
func (d *failureDetector) leader() (id string, term uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.seen.leader, d.seen.term
}

// suspects reports whether all connections of the leader have ended. The node should then probe the
// leader's process.
func (d *failureDetector) suspects() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.seen.leader != "" && d.cause == "" && d.seen.heard.Streams == 0 && d.seen.heard.Ended > d.endedBefore
}

// conclude records why the leader of term is gone, unless another leader is known by now or this
// one was heard after asked.
func (d *failureDetector) conclude(leader string, term uint64, cause string, asked time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.seen.leader == leader && d.seen.term == term && !d.seen.heard.At.After(asked) {
		d.cause, d.concluded = cause, time.Now()
	}
}

// resigned records that the leader of term has asked for another one.
func (d *failureDetector) resigned(term uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if term < max(d.seen.term, d.resignedTerm) {
		return
	}
	d.resignedTerm, d.concluded = term, time.Now()
	if d.seen.leader != "" && d.seen.term == term {
		d.cause = CauseResigned
	}
}
