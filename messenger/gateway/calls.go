package gateway

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxCalls may wait or be under way. Each class leaves an eighth of them to the one above it, also of the
	// maxCallsOfToken, which are enough for a business system that pushes.
	maxCalls, maxCallsOfToken = 8192, 320
	// maxCallsUnderWay leaves some of the 4,096 streams of a connection to the questions about access. The limit falls
	// while even the quickest append takes standingQueue more than twice its usual time. minCallsUnderWay still keep a
	// cluster busy.
	minCallsUnderWay, maxCallsUnderWay = 64, 3072
	// standingQueue is above what a busy cluster adds while it still keeps up: the wait for a frame, for the entry in
	// flight, and for a large entry. A lower limit would then make the batches smaller, and each message more costly.
	standingQueue = 150 * time.Millisecond
	// maxQueueTime is how long a message waits for its turn. Its sender is then told when to try again.
	maxQueueTime = time.Second
)

// calls admits what the gateway passes on, by the rules of a node: see docs/reference/overload.md. Its principals are
// the results of holderOf.
type calls struct {
	admitted, underWay *overload.Pool
	congestion         *overload.Congestion
	// memory may be nil.
	memory *overload.Budget
}

func newCalls() calls {
	underWay := overload.NewDividedPool(maxCallsUnderWay)
	return calls{
		admitted: overload.NewPool(maxCalls, overload.Caps{Principal: maxCallsOfToken}),
		underWay: underWay,
		congestion: &overload.Congestion{
			Pool: underWay, Least: minCallsUnderWay, Most: maxCallsUnderWay, Standing: standingQueue,
		},
	}
}

// classOf is the class of a method at a node, except for acknowledgements. A device whose acknowledgement waits loses
// nothing, and its next one then has more marks.
func classOf(method string) overload.Class {
	if method == pb.TimelineService_Ack_FullMethodName {
		return overload.History
	}
	return requests.ClassOf(method)
}

// do runs a call for a holder when it has its turn, or refuses it.
func (c calls) do(ctx context.Context, holder, method string, call func(context.Context) error) error {
	if c.memory != nil && c.memory.Full() && requests.ClassOf(method) > overload.Write {
		return errNoMemory
	}
	if !hasTurn(ctx) {
		caller, err := c.enter(ctx, overload.Client{Class: classOf(method), Principal: holder})
		if err != nil {
			return err
		}
		defer c.leave(caller)
	}
	began := time.Now()
	err := call(ctx)
	c.ended(method, began, err)
	return err
}

// ended tells the congestion of a call, before that leaves.
func (c calls) ended(method string, began time.Time, err error) {
	now, took := time.Now(), time.Duration(0)
	if err == nil && method == pb.TimelineService_Append_FullMethodName {
		took = max(now.Sub(began), 1)
	}
	c.congestion.Ended(now, took)
}

// enterNow is enter for a call that cannot wait. It reports whether the call has its turn.
func (c calls) enterNow(caller overload.Client) bool {
	if c.admitted.TryTake(caller, 1) != nil {
		return false
	}
	entered := c.underWay.TakeNow(caller, 1)
	if !entered {
		c.admitted.Release(caller, 1)
	}
	return entered
}

// enter waits for the turn of a call, or refuses it. leave must follow a success, with the returned caller.
func (c calls) enter(ctx context.Context, caller overload.Client) (overload.Client, error) {
	if c.admitted.TryTake(caller, 1) != nil {
		return caller, errTooManyCalls
	}
	var err error
	switch s, _ := ctx.Value(sessionKey{}).(*session); {
	case c.underWay.TakeNow(caller, 1):
	case s == nil || caller.Class == overload.Write:
		err = c.takeTurn(ctx, caller)
	case !c.awaitTurn(ctx, caller, s.messageWaits()):
		caller.Class = overload.Write
		if c.takeTurn(ctx, caller) != nil {
			err = errTooManyCalls
		}
	}
	if err != nil {
		c.admitted.Release(caller, 1)
	}
	return caller, err
}

// takeTurn gives up after maxQueueTime. The queue itself drops only the calls of a user who has many.
// The time begins after a measurement of the congestion, which holds calls back although the cluster may have room.
func (c calls) takeTurn(ctx context.Context, caller overload.Client) error {
	if measuring := c.congestion.Measuring(); measuring != nil && c.awaitTurn(ctx, caller, measuring) {
		return nil
	}
	waiting, cancel := context.WithTimeout(ctx, maxQueueTime)
	defer cancel()
	if c.underWay.Take(waiting, caller, 1) == nil {
		return nil
	}
	return cmp.Or(ctx.Err(), errTooManyCalls)
}

// awaitTurn waits without being dropped from the queue, and reports false once until ends. A request of a session that
// is no message waits in this way until a message waits for it, because a device sends nothing for a while after a
// refusal.
func (c calls) awaitTurn(ctx context.Context, caller overload.Client, until context.Context) bool {
	waiting, moveUp := context.WithCancel(ctx)
	defer moveUp()
	defer context.AfterFunc(until, moveUp)()
	return c.underWay.Await(waiting, caller, 1) == nil
}

var errTooManyCalls = fmt.Errorf("%w: too many calls are in flight at this gateway", tidemark.ErrOverloaded)

func (c calls) leave(caller overload.Client) {
	c.underWay.Release(caller, 1)
	c.admitted.Release(caller, 1)
}
