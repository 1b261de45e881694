package service

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/overload"
	"tidemark/internal/raftlog"
)

// admission bounds what is in flight. Unary calls beyond a bound are refused at once. Those that are in wait for their
// turn in front of the proposer, the read index and the store, where they may be dropped before any work is done.
// Streams wait, because a client that sends on a stream is held back by not being read. Nothing here queues without a
// bound: a stream holds at most one message while it waits, and calls and streams are bounded.
type admission struct {
	limits Limits
	meter  Meter
	// asked counts all unary calls and all items of streams.
	asked atomic.Uint64
	// memory has the pools of bytes and pages.
	memory *overload.Budget
	// held has the bytes of all heldAppends.
	held *overload.Account

	calls, streams, bytes         limited
	proposals, readIndexes, pages limited
}

// limited is a pool with the name of its limit.
type limited struct {
	*overload.Pool
	name string
}

// The names of the limits on what is in flight, in errors and for Meter.Refused.
const (
	limitCalls         = "calls"
	limitBytes         = "bytes"
	limitMemory        = "memory"
	limitStreams       = "streams"
	limitProposals     = "proposals"
	limitReadIndexes   = "linearizable reads"
	limitPages         = "bytes of pages"
	limitDeliveries    = "deliveries to inboxes"
	limitSubscriptions = "tail subscriptions"
)

// LimitNames are all that Meter.Refused is called with.
var LimitNames = []string{
	limitCalls, limitBytes, limitStreams, limitProposals, limitReadIndexes, limitPages, limitDeliveries,
	limitSubscriptions, limitTimed, limitMemory,
}

func newAdmission(l Limits, meter Meter) *admission {
	// A queue needs no shares: it serves principals in turn.
	queue := func(name string, size int64) limited { return limited{overload.NewPool(size, overload.Caps{}), name} }
	shared := func(name string, size int64) limited { return limited{overload.NewPool(size, l.Shares.Of(size)), name} }
	memory := overload.NewBudget(4*l.MaxBytes, l.Shares)
	return &admission{
		limits: l, meter: meter, memory: memory, held: memory.Open(func() {}),
		calls:       shared(limitCalls, int64(l.MaxCalls)),
		streams:     shared(limitStreams, int64(l.MaxStreams)),
		bytes:       limited{memory.Requests, limitBytes},
		proposals:   queue(limitProposals, int64(l.MaxProposals)),
		readIndexes: queue(limitReadIndexes, int64(l.MaxReadIndexes)),
		pages:       limited{memory.Pages, limitPages},
	}
}

type clientKey struct{}

// WithClient returns the context of a call of a client. Doors use it for each call and stream. Any other call counts
// as the node's own.
func WithClient(ctx context.Context, c overload.Client) context.Context {
	return context.WithValue(ctx, clientKey{}, c)
}

func clientOf(ctx context.Context) overload.Client {
	c, _ := ctx.Value(clientKey{}).(overload.Client)
	return c
}

// refuse counts a refusal for a reason of package overload, and returns its error.
func (a *admission) refuse(limit string, most int64, why error) error {
	a.meter.Refused(limit)
	return fmt.Errorf("%w: no more %s, of at most %d: %v", tidemark.ErrOverloaded, limit, most, why)
}

// try takes n of a pool without waiting.
func (a *admission) try(ctx context.Context, pool limited, n int64) error {
	if why := pool.TryTake(clientOf(ctx), n); why != nil {
		return a.refuse(pool.name, pool.Size(), why)
	}
	return nil
}

// enterStream admits a stream. Streams stay open, so a reserve would keep the lower classes out for good.
func (a *admission) enterStream(ctx context.Context) error {
	c := clientOf(ctx)
	c.Class = overload.Cluster
	return a.try(WithClient(ctx, c), a.streams, 1)
}

type keepKey struct{}

// kept returns the context of a call that has changed something, and so is not dropped from queues any more.
func kept(ctx context.Context) context.Context { return context.WithValue(ctx, keepKey{}, true) }

// queue waits for the turn of a unary call.
func (a *admission) queue(ctx context.Context, pool limited, n int64) error {
	if ctx.Value(keepKey{}) != nil {
		return pool.Await(ctx, clientOf(ctx), n)
	}
	err := pool.Take(ctx, clientOf(ctx), n)
	if err == overload.ErrLate {
		return a.refuse(pool.name, pool.Size(), err)
	}
	return err
}

// await waits for n of a pool, but no longer than patience.
func (a *admission) await(ctx context.Context, pool limited, n int64, patience time.Duration) error {
	patient, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if pool.Await(patient, clientOf(ctx), n) == nil {
		return nil
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return a.refuse(pool.name, pool.Size(), overload.ErrFull)
}

// release gives back what a call has taken.
func (l limited) release(ctx context.Context, n int64) { l.Release(clientOf(ctx), n) }

// enterCall admits a unary call with a request of size bytes. leaveCall must follow a success,
// with the same size.
func (a *admission) enterCall(ctx context.Context, size int64) error {
	a.asked.Add(1)
	if err := a.try(ctx, a.calls, 1); err != nil {
		return err
	}
	err := a.try(ctx, a.bytes, size)
	if err != nil {
		a.calls.release(ctx, 1)
	}
	return err
}

func (a *admission) leaveCall(ctx context.Context, size int64) {
	a.bytes.release(ctx, size)
	a.calls.release(ctx, 1)
}

// waitBytes waits for room for a request of a stream with so many items and bytes, up to
// StreamPatience. A release of the bytes must follow a success.
func (a *admission) waitBytes(ctx context.Context, items, size int64) error {
	a.asked.Add(uint64(items))
	if a.bytes.TryTake(clientOf(ctx), size) == nil {
		return nil
	}
	return a.await(ctx, a.bytes, size, a.limits.StreamPatience)
}

// enterProposer waits for the turn of a unary call with n commands. It is the last moment at which a call can end
// and be sure that nothing was done. A release of n proposals must follow a success.
func (a *admission) enterProposer(ctx context.Context, n int64) error {
	if err := a.queue(ctx, a.proposals, n); err != nil {
		return fmt.Errorf("nothing was proposed: %w", err)
	}
	return nil
}

func (a *admission) refuseMemory() error {
	return a.refuse(limitMemory, a.memory.Size(), overload.ErrConnectionShare)
}

// reserve waits until the connection of a unary call has room for a reply of size bytes.
func (a *admission) reserve(ctx context.Context, account *overload.Account, size int64) error {
	patience := a.limits.StreamPatience
	if ctx.Value(keepKey{}) != nil {
		patience = 0
	}
	err := account.Reserve(ctx, size, patience)
	if err == overload.ErrConnectionShare {
		return a.refuseMemory()
	}
	return err
}

// waitPage waits for room to read and to send a page of at most size bytes, and returns what releases it. The door
// charges the encoded page.
func (a *admission) waitPage(ctx context.Context, size int64) (release func(), err error) {
	account := overload.AccountOf(ctx)
	if err := a.reserve(ctx, account, size); err != nil {
		return nil, err
	}
	if err := a.queue(ctx, a.pages, size); err != nil {
		account.Unreserve(size)
		return nil, err
	}
	return a.keepPage(ctx, account, size)
}

// waitStreamPage is waitPage for a stream, which is never dropped, and waits only for its own responses.
func (a *admission) waitStreamPage(ctx context.Context, size int64) (release func(), err error) {
	if err := a.pages.Await(ctx, clientOf(ctx), size); err != nil {
		return nil, err
	}
	return a.keepPage(ctx, nil, size)
}

// keepPage waits while the budget is full, which it may have become since the page began to wait.
func (a *admission) keepPage(ctx context.Context, reserved *overload.Account, size int64) (release func(), err error) {
	release = func() {
		a.pages.release(ctx, size)
		reserved.Unreserve(size)
	}
	if err := a.memory.AwaitRoom(ctx); err != nil {
		release()
		return nil, err
	}
	return release, nil
}

// countRefusal counts an error of the proposer if that refuses heavy work, and returns the error.
func (a *admission) countRefusal(err error) error {
	if errors.Is(err, raftlog.ErrTooMuchWork) {
		a.meter.Refused(limitDeliveries)
	}
	return err
}
