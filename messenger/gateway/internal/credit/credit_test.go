package credit

import (
	"testing"
	"time"
)

const least = 32 << 10

// link has a rate in bytes a second, a round trip, and buffers without a bound.
type link struct {
	rate      int
	roundTrip time.Duration
	// now is the sender's time, and free is when the buffers are empty.
	now, free     time.Time
	confirmations []confirmation
}

type confirmation struct {
	number uint64
	at     time.Time
}

func (l *link) timeFor(bytes int) time.Duration {
	return time.Duration(bytes) * time.Second / time.Duration(l.rate)
}

func (l *link) send(bytes int, checkpoint uint64) {
	l.free = l.now.Add(max(0, l.free.Sub(l.now)) + l.timeFor(bytes))
	if checkpoint != 0 {
		l.confirmations = append(l.confirmations, confirmation{checkpoint, l.free.Add(l.roundTrip)})
	}
}

// carry sends a backlog. It returns how long that took, and the most bytes that were on their way.
func (l *link) carry(w *Window, backlog int) (took time.Duration, ahead int) {
	began := l.now
	for backlog > 0 || len(l.confirmations) > 0 {
		for backlog > 0 && w.Room(l.now) > 0 {
			piece := min(w.Piece(), 64<<10)
			l.send(0, w.Begin(piece, l.now))
			l.send(piece, w.Spend(piece, l.now))
			backlog -= piece
			ahead = max(ahead, w.inFlight)
		}
		next := l.confirmations[0]
		l.confirmations = l.confirmations[1:]
		l.now = next.at
		l.send(0, w.Confirm(next.number, l.now))
	}
	return l.free.Sub(began), ahead
}

func newLink(rate int, roundTrip time.Duration) *link {
	start := time.Unix(1, 0)
	return &link{rate: rate, roundTrip: roundTrip, now: start, free: start}
}

func TestTheLinkIsBusyAndItsBuffersHoldLittle(t *testing.T) {
	const backlog = 20 << 20
	for name, c := range map[string]struct {
		*link
		ahead int
	}{
		"slow":          {newLink(16_000, 300*time.Millisecond), 45_000},
		"a phone":       {newLink(250_000, 200*time.Millisecond), 80_000},
		"fast and near": {newLink(10_000_000, time.Millisecond), 400_000},
		"fast and far":  {newLink(10_000_000, 300*time.Millisecond), 3_500_000},
	} {
		took, ahead := c.carry(New(least), backlog)
		if limit := c.timeFor(backlog)*11/10 + 4*c.roundTrip; took > limit || ahead > c.ahead {
			t.Errorf("%s: took %v with %d bytes on their way, want at most %v and %d",
				name, took, ahead, limit, c.ahead)
		}
	}
}

func TestTheWindowFollowsALinkThatChanges(t *testing.T) {
	l, w := newLink(1_000_000, 20*time.Millisecond), New(least)
	l.carry(w, 1<<20)
	l.roundTrip = 400 * time.Millisecond
	if took, _ := l.carry(w, 50<<20); took > l.timeFor(50<<20)*11/10+measurementLife {
		t.Errorf("with a longer round trip, the backlog took %v", took)
	}
	l.rate = 50_000
	l.carry(w, 1<<20)
	if _, ahead := l.carry(w, 1<<20); ahead > 45_000 {
		t.Errorf("with a lower rate, %d bytes were on their way", ahead)
	}
}

func TestADeviceThatNeverConfirmsCostsBoundedMemory(t *testing.T) {
	w, now := New(least), time.Unix(1, 0)
	for range 2 * maxCheckpoints {
		w.Begin(least, now)
		w.Spend(least, now)
	}
	if len(w.unconfirmed) != maxCheckpoints || w.Room(now) != 0 {
		t.Fatalf("%d checkpoints are kept, and there is room for %d bytes", len(w.unconfirmed), w.Room(now))
	}
	w.Confirm(w.Confirm(w.last, now), now)
	w.Confirm(1, now)
	if w.inFlight != 0 {
		t.Errorf("%d bytes are in flight after the last confirmation", w.inFlight)
	}
}
