package election

import (
	"fmt"
	"time"

	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// voteRoundTrips is what a vote or a pre-vote takes: a candidate asks on a new connection.
const voteRoundTrips = peer.DialRoundTrips + 1

// farthestVoter returns the voter with the longest round trip from this node.
func (e *Elections) farthestVoter() (id string, roundTrip time.Duration) {
	for _, voter := range membership.VoterIDs(e.Members()) {
		if took := e.Clients.RoundTrip(voter); took > roundTrip {
			id, roundTrip = voter, took
		}
	}
	return id, roundTrip
}

// patience returns the timeout of an exchange with the voters that takes a number of round trips, and work besides.
func (e *Elections) patience(work time.Duration, roundTrips int) time.Duration {
	if !e.attached.Load() {
		return work
	}
	_, roundTrip := e.farthestVoter()
	return work + time.Duration(roundTrips)*roundTrip
}

// electionTimeout is how long a candidate waits for votes at least, and a leader for its successor.
func (e *Elections) electionTimeout() time.Duration {
	return e.patience(e.cfg.ElectionTimeout, voteRoundTrips)
}

// TooDistant returns an error that names the latency if a voter is too far away for a steady leader. A leader sends
// the next heartbeat up to a fifth of the heartbeat timeout after the answer to the last one.
func (e *Elections) TooDistant() error {
	limit := e.detector.silenceLimit - e.cfg.HeartbeatTimeout/5
	if id, roundTrip := e.farthestVoter(); roundTrip > limit {
		return fmt.Errorf("the latency to %s is too high: a round trip takes %s; limit is %s",
			id, roundTrip.Round(time.Millisecond), limit)
	}
	return nil
}

// distance is what Run has last done about the round trips.
type distance struct {
	// electionTimeout is the one that Raft has.
	electionTimeout time.Duration
	warned          bool
}

// followDistance gives Raft the present election timeout, and logs a latency that is too high. The heartbeat timeout
// never changes: bounded-staleness reads rely on all nodes having the same.
func (e *Elections) followDistance(d *distance) {
	if want := e.electionTimeout(); (want - d.electionTimeout).Abs() > e.cfg.ElectionTimeout/10 {
		d.electionTimeout = want
		reloaded := e.Raft.ReloadableConfig()
		reloaded.ElectionTimeout = want
		if err := e.Raft.ReloadConfig(reloaded); err != nil {
			e.cfg.Logger.Warn("cannot adapt the election timeout to the round trip", "error", err)
		}
	}
	err := e.TooDistant()
	if err != nil && !d.warned {
		// The logger may be what hangs.
		e.Go(func() { e.cfg.Logger.Warn("the cluster may lose its leader again and again", "error", err) })
	}
	d.warned = err != nil
}
