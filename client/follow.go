package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"tidemark"
)

const (
	// maxSilence is how long a node may send nothing on a tail or a change feed before the client
	// turns to another one. A node sends a heartbeat every two seconds.
	maxSilence = 7 * time.Second
	// A node may be without a leader for the stall timeout, within these bounds, before the client
	// turns to another one, which may have heard from a leader.
	minFollowStaleness, maxFollowStaleness = time.Second, 5 * time.Second
	// overdue is after how much silence a heartbeat is missing.
	overdue = 2500 * time.Millisecond
)

var errSilent = errors.New("node sends nothing, not even heartbeats")

// follower keeps a tail or a change feed running: when the stream from one node fails, it opens the
// next stream on another node.
type follower struct {
	c *Client
	// ctx ends with the tail or the change feed.
	ctx context.Context
	// operation is the method of the API, for the observer and the log.
	operation string
	wait      backoff
	// choose returns the node for the next stream.
	choose func() *endpoint
	// serve reads one stream from a node until it fails, and returns how many responses came.
	serve func(node *endpoint) (answered int, f *failure)
	// refused handles a failure that is not the node's fault. It reports false for all others.
	refused func(node *endpoint, f *failure) bool
}

func (c *Client) newFollower(ctx context.Context, operation string) follower {
	wait := backoff{base: c.options.backoffBase, limit: c.options.backoffMax}
	return follower{c: c, ctx: ctx, operation: operation, wait: wait, choose: c.nodes.any}
}

// attempt serves one stream and then waits until it is time for the next one.
func (l *follower) attempt() {
	node := l.choose()
	begin, link := time.Now(), node.conn.link()
	answered, f := l.serve(node)
	if link.isRetired() {
		f = unfit(node, errMoved)
	}
	if l.c.options.observer != nil {
		l.c.options.observer(Attempt{
			Operation: l.operation, Endpoint: node.address, Duration: time.Since(begin),
			Answered: answered, Err: f.observed(false),
		})
	}
	if l.ctx.Err() != nil || errors.Is(f.err, errMoved) || l.refused(node, f) {
		return
	}
	l.c.options.logger.Debug("stream interrupted", "operation", l.operation, "endpoint", node.address, "error", f.err)
	if answered > 0 {
		l.wait.reset()
	}
	// A node that withholds is healthy. Any other failure counts against the node, even a final one: another node
	// may do better.
	if !f.isWithheld() {
		f.verdict = notApplied
		l.c.nodes.failed(node, f)
	}
	l.c.sleep(l.ctx, l.wait.next(f.retryAfter), nil)
}

// receive passes each response of a stream to take, until the stream or take fails. ctx is that of
// the stream; receive cancels it if the node is silent for too long. It returns how many responses
// came.
func receive[R any](
	ctx context.Context, cancel context.CancelCauseFunc, node *endpoint, stream grpc.ClientStream,
	take func(*endpoint, *R) *failure,
) (answered int, f *failure) {
	silence := time.AfterFunc(maxSilence, func() { cancel(errSilent) })
	defer silence.Stop()
	late := time.AfterFunc(overdue, node.suspect)
	defer late.Stop()
	for {
		response := new(R)
		silence.Reset(maxSilence)
		late.Reset(overdue)
		err := stream.RecvMsg(response)
		silence.Stop()
		late.Stop()
		if err != nil && errors.Is(context.Cause(ctx), errSilent) {
			return answered, unfit(node, errSilent)
		}
		if err != nil {
			return answered, understand(node.address, err)
		}
		answered++
		if f := take(node, response); f != nil {
			return answered, f
		}
	}
}

// unfit is the failure of a node that cannot serve a stream as it should. Another node may.
func unfit(node *endpoint, err error) *failure {
	return &failure{verdict: notApplied, code: codes.Unavailable, err: fmt.Errorf("%s: %w", node.address, err)}
}

// cutOff returns an error if the node has not heard from a leader for too long and the client can
// turn to another endpoint. Without one, the stream ends when the address leads to a better node.
func (c *Client) cutOff(node *endpoint, stalenessMillis uint64) error {
	staleness := stalenessOf(stalenessMillis)
	if staleness > max(c.options.suspicion(), minFollowStaleness) {
		node.suspect()
	}
	limit := min(max(c.options.stallTimeout, minFollowStaleness), maxFollowStaleness)
	if staleness <= limit || !c.nodes.hasOther(node) {
		return nil
	}
	return fmt.Errorf("%w: last heard from a leader %v ago", tidemark.ErrStale, staleness)
}
