package peer

import (
	"context"
	"fmt"
	"time"
)

// A deadline between nodes has two parts: a fixed time for the work and the pauses of both nodes, and the measured
// round trips of the exchange. The preface of each dial and each call of Clock are the samples.

// DialRoundTrips is the number of round trips of a dial: TCP, TLS and the preface.
const DialRoundTrips = 3

// RoundTrip returns the measured round trip to a node, or 0 if the node has not answered lately.
func (c *Clients) RoundTrip(id string) time.Duration { return c.mux.roundTrips.Of(id) }

// Patience returns the timeout of an exchange with any node that takes a number of round trips, and work besides.
func (c *Clients) Patience(work time.Duration, roundTrips int) time.Duration {
	return c.mux.patience(work, roundTrips)
}

// Within returns a context that ends after Patience.
func (c *Clients) Within(
	ctx context.Context, work time.Duration, roundTrips int,
) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, c.Patience(work, roundTrips))
}

func (m *Mux) patience(work time.Duration, roundTrips int) time.Duration {
	return work + time.Duration(roundTrips)*m.roundTrips.Longest()
}

// dialTimer ends a dial in which one step takes too long. The first dial of a process knows no round trip, so a
// deadline for all steps together would have to be long enough for any distance.
type dialTimer struct {
	*time.Timer
	limit time.Duration
}

// timeSteps returns the context of a dial, and starts the time of its first step. The caller must call stop.
func (m *Mux) timeSteps(ctx context.Context, id string) (_ context.Context, _ dialTimer, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	// Behind a proxy that accepts TCP by itself, the next step takes two round trips.
	limit := m.cfg.DialTimeout + 2*m.roundTrips.Of(id)
	timer := time.AfterFunc(limit, func() { cancel(silenceError{limit}) })
	return ctx, dialTimer{timer, limit}, func() {
		timer.Stop()
		cancel(nil)
	}
}

// next starts the time of the next step.
func (t dialTimer) next() { t.Reset(t.limit) }

// silenceError says that a step of a dial had no answer within its limit.
type silenceError struct{ limit time.Duration }

func (e silenceError) Error() string {
	return fmt.Sprintf("no answer within %s: the node is down or cut off, or the latency to it is too high",
		e.limit.Round(time.Millisecond))
}

func (silenceError) Unwrap() error { return context.DeadlineExceeded }
