package service

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"tidemark"
)

// admission bounds what is in flight. Unary calls beyond a bound are refused at once. Streams
// wait, because a client that sends on a stream is held back by not being read. Nothing here
// queues without a bound: a stream holds at most one message while it waits, and streams are
// bounded.
type admission struct {
	limits               Limits
	meter                Meter
	calls, streams, held atomic.Int64
	// asked counts all unary calls and all items of streams.
	asked        atomic.Uint64
	bytes, pages *semaphore.Weighted
	// inboxes bounds the deliveries of appends in flight: all those of one log entry are one
	// write of the store.
	inboxes *semaphore.Weighted
}

const (
	// maxInboxesInFlight lets two of the largest recipient sets be in flight at a time.
	maxInboxesInFlight = 2 * tidemark.MaxRecipients
	// inboxPatience is how long a call waits for room among the deliveries in flight.
	inboxPatience = time.Second
)

// The names of the limits on what is in flight, in errors and for Meter.Refused.
const (
	limitCalls         = "calls"
	limitBytes         = "bytes"
	limitStreams       = "streams"
	limitDeliveries    = "deliveries to inboxes"
	limitSubscriptions = "tail subscriptions"
)

// LimitNames are all that Meter.Refused is called with.
var LimitNames = []string{limitCalls, limitBytes, limitStreams, limitDeliveries, limitSubscriptions}

func newAdmission(limits Limits, meter Meter) *admission {
	return &admission{
		limits: limits, meter: meter,
		bytes:   semaphore.NewWeighted(limits.MaxBytes),
		pages:   semaphore.NewWeighted(limits.MaxPageBytes),
		inboxes: semaphore.NewWeighted(maxInboxesInFlight),
	}
}

// refuse counts a refusal, and returns its error.
func (a *admission) refuse(limit string, most int64) error {
	a.meter.Refused(limit)
	return fmt.Errorf("%w: %d %s are in flight, the limit of this node", tidemark.ErrOverloaded, most, limit)
}

// enterCall admits a unary call with a request of size bytes. leaveCall must follow a success,
// with the same size.
func (a *admission) enterCall(size int64) error {
	a.asked.Add(1)
	if a.calls.Add(1) > int64(a.limits.MaxCalls) {
		a.calls.Add(-1)
		return a.refuse(limitCalls, int64(a.limits.MaxCalls))
	}
	if !a.bytes.TryAcquire(a.clamp(size)) {
		a.calls.Add(-1)
		return a.refuse(limitBytes, a.limits.MaxBytes)
	}
	a.held.Add(size)
	return nil
}

func (a *admission) leaveCall(size int64) {
	a.releaseBytes(size)
	a.calls.Add(-1)
}

// enterStream admits a stream. leaveStream must follow a success.
func (a *admission) enterStream() error {
	if a.streams.Add(1) > int64(a.limits.MaxStreams) {
		a.streams.Add(-1)
		return a.refuse(limitStreams, int64(a.limits.MaxStreams))
	}
	return nil
}

func (a *admission) leaveStream() { a.streams.Add(-1) }

// waitBytes waits for room for a request of a stream with so many items and bytes, up to
// StreamPatience. releaseBytes must follow a success.
func (a *admission) waitBytes(ctx context.Context, items, size int64) error {
	a.asked.Add(uint64(items))
	if !a.bytes.TryAcquire(a.clamp(size)) {
		patient, cancel := context.WithTimeout(ctx, a.limits.StreamPatience)
		defer cancel()
		if err := a.bytes.Acquire(patient, a.clamp(size)); err != nil {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			return a.refuse(limitBytes, a.limits.MaxBytes)
		}
	}
	a.held.Add(size)
	return nil
}

func (a *admission) releaseBytes(size int64) {
	a.held.Add(-size)
	a.bytes.Release(a.clamp(size))
}

// clamp admits a single request that is larger than all the room when it is alone.
func (a *admission) clamp(size int64) int64 { return min(size, a.limits.MaxBytes) }

// waitPage waits for room to read a page of at most size bytes, and returns what releases it.
func (a *admission) waitPage(ctx context.Context, size int64) (release func(), err error) {
	size = min(size, a.limits.MaxPageBytes)
	if err := a.pages.Acquire(ctx, size); err != nil {
		return nil, err
	}
	return func() { a.pages.Release(size) }, nil
}

// enterInboxes waits a moment for room for n deliveries, or for other changes of many records.
// A release of n must follow a success.
func (a *admission) enterInboxes(ctx context.Context, n int64) error {
	if n == 0 || a.inboxes.TryAcquire(n) {
		return nil
	}
	waiting, cancel := context.WithTimeout(ctx, inboxPatience)
	defer cancel()
	if err := a.inboxes.Acquire(waiting, n); err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		return a.refuse(limitDeliveries, maxInboxesInFlight)
	}
	return nil
}
