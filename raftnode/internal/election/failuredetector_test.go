package election

import (
	"testing"
	"time"

	"tidemark/raftnode/peer"
)

var detectorStart = time.Now()

// at returns the time d after the detector heard its first leader.
func at(d time.Duration) time.Time { return detectorStart.Add(d) }

// newDetector returns a detector that has just heard n1, the leader of term 4.
func newDetector() *failureDetector {
	d := &failureDetector{
		silenceLimit:     1500 * time.Millisecond,
		leaderlessLimit:  500 * time.Millisecond,
		resignationLasts: time.Hour,
	}
	d.observe(leaderObservation{"n1", 4, peer.Heard{At: at(0), Streams: 2}}, 0)
	return d
}

func wantGone(t *testing.T, d *failureDetector, cause string) {
	t.Helper()
	if got := d.gone(0); got != cause {
		t.Errorf("gone is %q, want %q", got, cause)
	}
}

func TestDetectorSilence(t *testing.T) {
	t.Parallel()
	d := newDetector()
	quiet := leaderObservation{"n1", 4, peer.Heard{At: at(0), Streams: 2}}
	d.observe(quiet, time.Second)
	wantGone(t, d, "")
	if d.gone(time.Second) != CauseSilent {
		t.Error("a shorter limit of the caller does not count")
	}
	d.observe(quiet, 600*time.Millisecond)
	wantGone(t, d, CauseSilent)
	d.observe(leaderObservation{"n1", 4, peer.Heard{At: at(time.Second), Streams: 2}}, time.Second)
	wantGone(t, d, "")
	if d.suspects() {
		t.Error("a leader with connections is suspected")
	}
}

// A leader whose request waits for this node is not silent.
func TestDetectorWaitingRequest(t *testing.T) {
	t.Parallel()
	d := newDetector()
	for range 5 {
		d.observe(leaderObservation{"n1", 4, peer.Heard{At: at(0), Streams: 2, Busy: true}}, time.Second)
	}
	wantGone(t, d, "")
}

func TestDetectorDeath(t *testing.T) {
	t.Parallel()
	d := newDetector()
	gone := leaderObservation{"n1", 4, peer.Heard{At: at(0), Ended: 2}}
	d.observe(gone, time.Millisecond)
	if !d.suspects() {
		t.Fatal("a leader without connections is not suspected")
	}
	d.conclude("n2", 4, CauseDead, at(time.Second))
	d.conclude("n1", 3, CauseDead, at(time.Second))
	wantGone(t, d, "")
	d.conclude("n1", 4, CauseDead, at(time.Second))
	wantGone(t, d, CauseDead)
	// The leader is heard: it was not dead.
	d.observe(leaderObservation{"n1", 4, peer.Heard{At: at(2 * time.Second), Streams: 1, Ended: 2}}, time.Millisecond)
	wantGone(t, d, "")
	d.conclude("n1", 4, CauseDead, at(time.Second))
	wantGone(t, d, "")
	if d.suspects() {
		t.Error("a leader with a connection is suspected")
	}
}

func TestDetectorDeathOfANewLeader(t *testing.T) {
	t.Parallel()
	d := newDetector()
	d.observe(leaderObservation{"n2", 5, peer.Heard{At: at(time.Second), Ended: 1}}, time.Millisecond)
	if !d.suspects() {
		t.Error("a leader whose connections ended before the first look is not suspected")
	}
}

func TestDetectorResignation(t *testing.T) {
	t.Parallel()
	d := newDetector()
	d.conclude("n1", 4, CauseResigned, at(time.Second))
	// Its heartbeats continue.
	d.observe(leaderObservation{"n1", 4, peer.Heard{At: at(2 * time.Second), Streams: 2}}, time.Millisecond)
	wantGone(t, d, CauseResigned)
	// It has not repeated the resignation for long enough.
	d.resignationLasts = 0
	d.observe(leaderObservation{"n1", 4, peer.Heard{At: at(3 * time.Second), Streams: 2}}, time.Millisecond)
	wantGone(t, d, "")
	d.conclude("n1", 4, CauseResigned, at(4*time.Second))
	d.observe(leaderObservation{"n2", 5, peer.Heard{}}, time.Millisecond)
	wantGone(t, d, "")
}

// A winner that stands still resigns within milliseconds, and repeats that only a second later.
func TestDetectorKeepsAResignationThatComesBeforeItsLeader(t *testing.T) {
	t.Parallel()
	d := newDetector()
	d.resigned(3)
	d.resigned(5)
	wantGone(t, d, "")
	d.observe(leaderObservation{term: 5}, time.Millisecond)
	d.observe(leaderObservation{"n2", 5, peer.Heard{At: at(time.Second), Streams: 2}}, time.Millisecond)
	wantGone(t, d, CauseResigned)
	d.observe(leaderObservation{"n3", 6, peer.Heard{At: at(time.Second), Streams: 2}}, time.Millisecond)
	wantGone(t, d, "")
	d.resigned(6)
	wantGone(t, d, CauseResigned)
}

func TestDetectorNoLeader(t *testing.T) {
	t.Parallel()
	d := newDetector()
	d.observe(leaderObservation{term: 4}, 0)
	d.observe(leaderObservation{term: 4}, 400*time.Millisecond)
	wantGone(t, d, "")
	// An election is under way.
	d.observe(leaderObservation{term: 5}, 400*time.Millisecond)
	d.observe(leaderObservation{term: 5}, 400*time.Millisecond)
	wantGone(t, d, "")
	d.observe(leaderObservation{term: 5}, 400*time.Millisecond)
	wantGone(t, d, CauseLeaderless)
}

// Raft's own timer makes it forget the leader. A node that has found that leader gone need not wait again.
func TestDetectorForgottenLeader(t *testing.T) {
	t.Parallel()
	quiet := leaderObservation{"n1", 4, peer.Heard{At: at(0), Streams: 2}}
	for _, c := range []struct {
		silence time.Duration
		term    uint64
		want    string
	}{
		{2 * time.Second, 4, CauseLeaderless},
		{time.Second, 4, ""},
		{2 * time.Second, 5, ""}, // an election is under way
	} {
		d := newDetector()
		d.observe(quiet, c.silence)
		d.observe(leaderObservation{term: c.term}, time.Millisecond)
		wantGone(t, d, c.want)
	}
}
