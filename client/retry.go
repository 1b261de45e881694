package client

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/internal/api/forwarding"
	"tidemark/internal/api/multiplex"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxRetryAfter is the longest pause that a node can impose on the client.
	maxRetryAfter = 10 * time.Second
	// slowFactor is how many stall timeouts a slow call may take. A promotion waits for members three times.
	slowFactor = 4
	// minBlame is how long a node must have had to answer before a timeout counts against it.
	minBlame = 100 * time.Millisecond
	// lastChance is the least time that a write must have left for another attempt after a node has shut it out.
	lastChance = 250 * time.Millisecond
)

// backoff is exponential with full jitter, so that clients that fail together do not retry
// together.
type backoff struct {
	base, limit time.Duration
	failures    int
}

func (b *backoff) reset() { b.failures = 0 }

// next returns the next pause: the time that the node asked for, plus a random one.
func (b *backoff) next(asked time.Duration) time.Duration {
	ceiling := min(b.base<<min(b.failures, 20), b.limit)
	b.failures++
	return min(asked, maxRetryAfter) + rand.N(ceiling+1)
}

// call describes a unary call.
type call struct {
	name string
	// write reports whether a failed attempt may have changed something.
	write bool
	// repeatable reports whether a write may be sent again although an earlier attempt may have
	// been applied.
	repeatable bool
	// blameless says that the request itself may make a node fail or wait, which then is not held against the node.
	blameless bool
	// slow says that the leader waits for members before it answers. Such a write is not repeatable, so to give up
	// early would only replace the leader's reason by an unknown outcome.
	slow bool
	// forwarded says that the caller serves many devices, which retry by themselves. The call does not wait for the
	// archive, or such calls would take the places of all others.
	forwarded bool
	// named says that the call names the member that must answer. Any node forwards it there, whoever leads.
	named bool
	// node is the only node to ask, or nil for any.
	node *endpoint
	// first, if not nil, is an attempt that the caller has made itself.
	first *forwarding.Attempt
	// request, if not nil, tells which conversation and sender a refusal may concern, and whether the call is a
	// linearizable read.
	request any
	// ticket is the call's place among all calls of the client. 0 stands for a new call.
	ticket uint64
}

// do repeats attempt until it succeeds, fails with an error that a retry would repeat, or ctx ends.
func do[T any](
	ctx context.Context, c *Client, call call, attempt func(context.Context, *endpoint) (T, error),
) (result T, err error) {
	r := retrier{c: c, call: call, wait: backoff{base: c.options.backoffBase, limit: c.options.backoffMax}}
	defer r.leaveLine()
	if call.first != nil {
		if err := r.resume(ctx, call.first); err != nil {
			return result, err
		}
	}
	if err := c.begin(); err != nil {
		if r.maybe {
			return result, r.unknown(err)
		}
		return result, fmt.Errorf("%s: %w", call.name, err)
	}
	defer c.calls.Done()
	for {
		r.skipLastMoment(ctx)
		if err := r.awaitTurn(ctx); err != nil {
			return result, err
		}
		node := r.choose(ctx)
		result, f := once(ctx, &r, node, attempt)
		if f == nil {
			c.nodes.succeeded(node)
			return result, nil
		}
		if err := r.afterFailure(ctx, node, f); err != nil {
			return result, err
		}
	}
}

// afterFailure returns the error of the call if a failure ends it. Otherwise it pauses before the next attempt.
func (r *retrier) afterFailure(ctx context.Context, node *endpoint, f *failure) error {
	if err := r.conclude(ctx, node, f); err != nil {
		return err
	}
	r.keepPlace(ctx, f)
	c, call, asked := r.c, &r.call, f.retryAfter
	if !f.isOverload() && !r.awaitsArchive() && !f.isWithheld() && call.node == nil && c.nodes.hasOther(node) {
		// The pause is for this node. Another one may answer at once.
		asked = 0
	}
	var early <-chan struct{}
	if call.write || r.superseded {
		early = c.nodes.otherLeads(node, f, r.wait.failures)
	}
	c.sleep(ctx, r.wait.next(asked), early)
	return nil
}

// timelineMethod is a method of the TimelineService, such as pb.TimelineServiceClient.Trim.
type timelineMethod[Q, R any] func(pb.TimelineServiceClient, context.Context, Q, ...grpc.CallOption) (R, error)

// positioned is a reply that carries the position of its state.
type positioned interface{ GetPosition() []byte }

// ask calls a method with do, and observes the position of the reply. After an error the reply is
// nil, from which the generated getters return zero values.
func ask[Q any, R positioned](
	ctx context.Context, c *Client, call call, method timelineMethod[Q, R], request Q,
) (R, error) {
	call.request = request
	return do(ctx, c, call, func(ctx context.Context, node *endpoint) (reply R, err error) {
		if reply, err = method(node.timelines, ctx, request); err != nil {
			return reply, err
		}
		if _, err := c.observeToken(reply.GetPosition()); err != nil {
			var none R
			return none, err
		}
		return reply, nil
	})
}

// positionOf returns the position of a reply from ask, which has checked it.
func positionOf(reply positioned) tidemark.Position {
	position, _ := tidemark.ParsePosition("position", reply.GetPosition())
	return position
}

// retrier is the state of one call across its attempts.
type retrier struct {
	c    *Client
	call call
	wait backoff
	// place is nil until the call has met a line or a refusal.
	place *place
	// toLeader says that the attempt is meant for the leader, and superseded that a new leader has ended the last one.
	toLeader, superseded bool
	// timeouts counts the attempts that took too long.
	timeouts int
	// maybe reports whether an earlier attempt may have been applied.
	maybe bool
	last  error
	// shutOut reports whether a node could take no writes.
	shutOut bool
	// corrupt holds the nodes that reported damaged data.
	corrupt map[*endpoint]bool
}

// awaitsArchive reports whether the last node that answered could not reach the archive, which all nodes share.
func (r *retrier) awaitsArchive() bool { return errors.Is(r.last, tidemark.ErrArchiveUnavailable) }

// shutsOut reports whether a node has refused a write because of a state that tends to last. f may be nil.
func (f *failure) shutsOut() bool {
	return f != nil && (errors.Is(f.err, tidemark.ErrNoLeader) || errors.Is(f.err, tidemark.ErrDiskFull))
}

// skipLastMoment waits for the deadline of a write that was shut out, if it is near. Another attempt would most likely
// be refused too, but the refusal could come too late, and the outcome would then be unknown.
func (r *retrier) skipLastMoment(ctx context.Context) {
	if !r.shutOut || !r.call.write || r.maybe {
		return
	}
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < lastChance {
		select {
		case <-ctx.Done():
		case <-r.c.ctx.Done():
		}
	}
}

func (r *retrier) choose(ctx context.Context) *endpoint {
	if r.call.node != nil {
		return r.call.node
	}
	if r.toLeader = (r.call.write && !r.call.named) || r.superseded; r.toLeader {
		r.c.nodes.watchLeader()
		return r.c.nodes.writer()
	}
	if r.wait.failures > 0 {
		return r.c.nodes.any()
	}
	if multiplex.SharesReadIndex(r.call.request) { // WhoAmI too, so that one node verifies a token
		if leader := r.c.nodes.reader(r.call.request); leader != nil {
			r.toLeader = true
			return leader
		}
	}
	return r.c.nodes.preferred(ctx)
}

// once makes one attempt.
func once[T any](
	ctx context.Context, r *retrier, node *endpoint, attempt func(context.Context, *endpoint) (T, error),
) (result T, f *failure) {
	begin := time.Now()
	defer func() {
		if r.c.options.observer != nil {
			r.c.options.observer(Attempt{
				Operation: r.call.name, Endpoint: node.address, Duration: time.Since(begin),
				Err: f.observed(r.call.write),
			})
		}
	}()
	link := node.conn.link()
	attemptCtx := r.watch(ctx, node, link, begin)
	defer r.c.nodes.silence.end(attemptCtx)
	if err := r.c.connect(attemptCtx, node); err != nil {
		f = unreachable(node.address, err)
	} else if result, err = attempt(attemptCtx, node); err == nil {
		return result, nil
	} else if f = understand(node.address, err); f.code == codes.Canceled && attemptCtx.Err() != nil {
		f = understand(node.address, status.FromContextError(attemptCtx.Err()).Err()) // gRPC sees no deadline pass
	}
	if r.superseded = errors.Is(context.Cause(attemptCtx), errSuperseded); r.superseded {
		r.c.nodes.doubt(node)
		return result, f
	}
	if link.isRetired() {
		return result, f
	}
	timeout := attemptCtx.Err() != nil || f.code == codes.DeadlineExceeded
	if timeout {
		r.timeouts++
		// The node probably waits for the archive again.
		if r.awaitsArchive() && f.verdict == unknown {
			f.err = r.last
			return result, f
		}
	}
	if f.isWithheld() {
		return result, f
	}
	// Neither a short deadline nor a caller that gives up is the fault of the node.
	if !givenUp(ctx) && r.call.node == nil && !r.call.blameless && (!timeout || time.Since(begin) >= minBlame) {
		r.c.nodes.failed(node, f)
	}
	return result, f
}

// watch returns the context of an attempt. silenceWatch.end must follow.
func (r *retrier) watch(ctx context.Context, node *endpoint, link *link, began time.Time) *attemptContext {
	a := &attemptContext{node: node, began: began, deadline: began.Add(r.patience(ctx, node))}
	if r.call.node == nil {
		a.suspectAt = began.Add(r.c.options.suspicion())
		if !r.call.write || r.call.repeatable { // otherwise the outcome would be unknown
			a.link, a.follows = link, r.toLeader
		}
	}
	r.c.nodes.silence.begin(ctx, a)
	return a
}

// givenUp reports whether the caller waits no longer. gRPC goes by the clock, and may fail an attempt before the
// timer of the context has fired.
func givenUp(ctx context.Context) bool {
	deadline, ok := ctx.Deadline()
	return ctx.Err() != nil || ok && !time.Now().Before(deadline)
}

// patience returns how long the next attempt may take. It doubles with each attempt that took too
// long, so that a call that is merely slow succeeds in the end. If there is another node to ask,
// half of the caller's time is reserved for it.
func (r *retrier) patience(ctx context.Context, node *endpoint) time.Duration {
	if r.call.slow {
		return slowFactor * r.c.options.stallTimeout
	}
	patience := r.c.options.stallTimeout << min(r.timeouts, 10)
	if deadline, ok := ctx.Deadline(); ok && r.call.node == nil && !r.call.named && r.c.nodes.hasOther(node) {
		patience = min(patience, time.Until(deadline)/2)
	}
	return patience
}

// observed returns the failure as the error that an observer gets.
func (f *failure) observed(write bool) error {
	switch {
	case f == nil:
		return nil
	case write && f.verdict == unknown && !errors.Is(f.err, tidemark.ErrOutcomeUnknown):
		return fmt.Errorf("%w: %w", tidemark.ErrOutcomeUnknown, f.err)
	default:
		return f.err
	}
}

// cause returns why the call must end now, or nil.
func (r *retrier) cause(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if r.c.ctx.Err() != nil {
		return ErrClosed
	}
	return nil
}

// ended returns the error of a call that must end now, or nil.
func (r *retrier) ended(ctx context.Context) error { return r.endedBy(r.cause(ctx)) }

func (r *retrier) endedBy(cause error) error {
	switch {
	case cause == nil:
		return nil
	case r.maybe:
		return r.unknown(cause)
	case r.call.write:
		return &NotSentError{write: r.call.name, cause: cause, last: r.last}
	case r.last != nil:
		return fmt.Errorf("%s: %w; last attempt: %w", r.call.name, cause, r.last)
	default:
		return fmt.Errorf("%s: %w", r.call.name, cause)
	}
}

// unknown does not wrap the last failure, which may say that nothing was changed.
func (r *retrier) unknown(cause error) error {
	if cause == nil {
		return fmt.Errorf("%s: %w; last attempt: %v", r.call.name, tidemark.ErrOutcomeUnknown, r.last)
	}
	return fmt.Errorf("%s: %w: %w; last attempt: %v", r.call.name, tidemark.ErrOutcomeUnknown, cause, r.last)
}

// conclude returns the error of the call if this failure ends it, or nil. node is nil for a search server.
func (r *retrier) conclude(ctx context.Context, node *endpoint, f *failure) error {
	if !givenUp(ctx) || r.last == nil {
		// A failure because the caller gave up explains nothing, so the one before it stays.
		r.last = f.err
	}
	r.shutOut = r.shutOut || f.shutsOut()
	switch {
	case f.verdict == final && r.maybe && !settles(f.err):
		return r.unknown(nil)
	case f.verdict == final:
		if changed, ok := errors.AsType[*tidemark.HistoryError](f.err); ok {
			r.c.startAgain(changed)
		}
		return fmt.Errorf("%s: %w", r.call.name, f.err)
	case f.verdict == unknown && r.call.write:
		r.maybe = true
		if !r.call.repeatable {
			return r.unknown(r.cause(ctx))
		}
	case errors.Is(f.err, tidemark.ErrCorrupt) && node != nil && r.corruptEverywhere(node),
		(f.isOfArchive() || f.isWithheld()) && r.call.forwarded && !r.maybe:
		return fmt.Errorf("%s: %w", r.call.name, f.err)
	}
	r.c.options.logger.Debug("attempt failed", "operation", r.call.name, "error", f.err)
	return nil
}

// corruptEverywhere reports whether a read has found damaged data on as many nodes as the client
// was given.
func (r *retrier) corruptEverywhere(node *endpoint) bool {
	if r.corrupt == nil {
		r.corrupt = make(map[*endpoint]bool)
	}
	r.corrupt[node] = true
	return r.call.node != nil || len(r.corrupt) >= len(r.c.nodes.given)
}
