package gateway

import (
	"context"
	"fmt"

	"tidemark"
	"tidemark/internal/overload"
)

const (
	// maxCalls may wait or be under way. Each class leaves an eighth of them to the one above it, also of the
	// maxCallsOfToken, which are enough for a business system that pushes.
	maxCalls, maxCallsOfToken = 8192, 320
	// maxCallsUnderWay leaves some of the 4,096 streams of a connection to the questions about access.
	maxCallsUnderWay = 3072
)

// calls admits what the gateway passes on, by the rules of a node: see docs/overload.md. The gateway does not know the
// principal behind each token, so the token stands for it.
type calls struct{ admitted, underWay *overload.Pool }

func newCalls() calls {
	return calls{
		admitted: overload.NewPool(maxCalls, overload.Caps{Principal: maxCallsOfToken}),
		underWay: overload.NewPool(maxCallsUnderWay, overload.Caps{}),
	}
}

// enter waits for the turn of a call, or refuses it. leave must follow a success.
func (c calls) enter(ctx context.Context, caller overload.Client) error {
	if c.admitted.TryTake(caller, 1) != nil {
		return errTooManyCalls
	}
	err := c.underWay.Take(ctx, caller, 1)
	if err != nil {
		c.admitted.Release(caller, 1)
	}
	if err == overload.ErrLate {
		return errTooManyCalls
	}
	return err
}

var errTooManyCalls = fmt.Errorf("%w: too many calls are in flight at this gateway", tidemark.ErrOverloaded)

func (c calls) leave(caller overload.Client) {
	c.underWay.Release(caller, 1)
	c.admitted.Release(caller, 1)
}
