package client_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

var ofConversation = []string{"scope", "conversation"}

func overloaded(metadata ...string) error {
	delay := 100*time.Millisecond + rand.N(50*time.Millisecond)
	return reasoned(codes.ResourceExhausted, "OVERLOADED", delay, metadata...)
}

// dialModel returns a client whose calls of three methods reach serve in place of a node, with their timeline or user.
func dialModel(t *testing.T, serve func(ctx context.Context, timeline string) error) *client.Client {
	model := func(
		ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
		options ...grpc.CallOption,
	) error {
		switch request := request.(type) {
		case *pb.UpdateTimelineRequest:
			return serve(ctx, request.GetTimeline())
		case *pb.GetTimelineRequest:
			return serve(ctx, request.GetTimeline())
		case *pb.UpdateDialogsRequest:
			return serve(ctx, request.GetUser())
		}
		return invoke(ctx, method, request, reply, conn, options...)
	}
	return dial(t, newCluster(t, 1).endpoints(), client.WithDialOptions(grpc.WithChainUnaryInterceptor(model)),
		client.WithRetryBackoff(20*time.Millisecond, time.Second), client.WithStallTimeout(3*time.Second))
}

func update(ctx context.Context, c *client.Client, timeline string) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	_, err := c.UpdateTimeline(ctx, tidemark.TimelineID(timeline), map[string]string{"k": "v"})
	return err
}

// modelNode works on a number of calls at once, each for the same time. Further calls queue as in a node.
type modelNode struct {
	places int64
	work   time.Duration
	// full refuses further calls at once.
	full bool
	// foreign is the part of all attempts that the load of others has refused.
	foreign float64
	// spread is the width of the range around work that the times of calls have.
	spread time.Duration
	scope  []string
}

func (m modelNode) server() func(context.Context, string) error {
	pool := overload.NewPool(m.places, overload.Caps{})
	return func(ctx context.Context, _ string) error {
		time.Sleep(time.Millisecond)
		if (m.full && pool.Used() >= m.places) || rand.Float64() < m.foreign {
			return overloaded(m.scope...)
		}
		switch err := pool.Take(ctx, overload.Client{}, 1); {
		case errors.Is(err, overload.ErrLate):
			return overloaded(m.scope...)
		case err != nil:
			return status.FromContextError(err).Err()
		}
		defer pool.Release(overload.Client{}, 1)
		pause.For(ctx, m.work-m.spread/2+rand.N(m.spread+1))
		return status.FromContextError(ctx.Err()).Err()
	}
}

// used returns which part of the node's time since began some calls have taken.
func (m modelNode) used(calls int, began time.Time) float64 {
	return float64(calls) * m.work.Seconds() / float64(m.places) / time.Since(began).Seconds()
}

// load has callers repeat a call for a time. It returns the times of the successes, and the errors.
func load(callers int, d time.Duration, call func() error) (took []time.Duration, failed []error) {
	var mu sync.Mutex
	var all sync.WaitGroup
	end := time.Now().Add(d)
	for range callers {
		all.Go(func() {
			for began := time.Now(); began.Before(end); began = time.Now() {
				err := call()
				mu.Lock()
				if err == nil {
					took = append(took, time.Since(began))
				} else {
					failed = append(failed, err)
				}
				mu.Unlock()
			}
		})
	}
	all.Wait()
	return took, failed
}

func TestAnOverloadedClientServesItsCallsInOrder(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		node    modelNode
		callers int
		// least is the part of the node's rate that the client must reach.
		least float64
	}{
		"many small calls":    {modelNode{places: 16, work: 50 * ms}, 1024, 0.85},
		"a few large calls":   {modelNode{places: 1, work: 100 * ms}, 32, 0.85},
		"no queue":            {modelNode{places: 20, work: 100 * ms, full: true}, 256, 0.75},
		"room for two":        {modelNode{places: 2, work: 50 * ms, full: true}, 64, 0.55},
		"a busy conversation": {modelNode{places: 4, work: 50 * ms, scope: ofConversation}, 256, 0.85},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			cl, began := dialModel(t, c.node.server()), time.Now()
			took, failed := load(c.callers, 12*time.Second, func() error { return update(t.Context(), cl, "a") })
			if len(failed) > 0 {
				t.Fatalf("%d calls have failed, the first with %v", len(failed), failed[0])
			}
			if used := c.node.used(len(took), began); used < c.least {
				t.Errorf("the client reaches %.2f of the node's rate", used)
			}
			inOrder := c.node.work * time.Duration(c.callers) / time.Duration(c.node.places)
			if longest := slices.Max(took); longest > 3*inOrder {
				t.Errorf("a call took %v, and would take %v in a queue", longest, inOrder)
			}
		})
	}
}

func TestClientsShareAnOverloadedNode(t *testing.T) { bubble.Run(t, testClientsShareANode) }
func testClientsShareANode(t *testing.T) {
	node := modelNode{places: 20, work: 100 * time.Millisecond, spread: 20 * time.Millisecond, full: true}
	serve, began := node.server(), time.Now()
	var clients sync.WaitGroup
	var served atomic.Int64
	for range 8 {
		cl := dialModel(t, serve)
		clients.Go(func() {
			took, failed := load(48, 12*time.Second, func() error { return update(t.Context(), cl, "a") })
			if served.Add(int64(len(took))); len(failed) > 0 {
				t.Errorf("%d calls have failed, the first with %v", len(failed), failed[0])
			}
		})
	}
	clients.Wait()
	if used := node.used(int(served.Load()), began); used < 0.85 {
		t.Errorf("the clients reach %.2f of the node's rate", used)
	}
}

// The pauses of the refused calls alone leave 0.75 of the rate.
func TestRareRefusalsCostOnlyTheirPauses(t *testing.T) { bubble.Run(t, testRareRefusals) }
func testRareRefusals(t *testing.T) {
	node := modelNode{places: 64, work: 50 * time.Millisecond, foreign: 0.1}
	cl, began := dialModel(t, node.server()), time.Now()
	took, failed := load(64, 8*time.Second, func() error { return update(t.Context(), cl, "a") })
	if used := node.used(len(took), began); used < 0.55 || len(failed) > 0 {
		t.Errorf("the client reaches %.2f of the node's rate, and %d calls have failed", used, len(failed))
	}
}

func TestALineLongerThanTheDeadlinesStillServes(t *testing.T) { bubble.Run(t, testALongLineServes) }
func testALongLineServes(t *testing.T) {
	node := modelNode{places: 2, work: 50 * time.Millisecond}
	cl, began := dialModel(t, node.server()), time.Now()
	took, failed := load(1000, 20*time.Second, func() error { return update(t.Context(), cl, "a") })
	if used := node.used(len(took), began); used < 0.85 || len(failed) == 0 {
		t.Errorf("the client reaches %.2f of the node's rate, and %d calls have failed", used, len(failed))
	}
	indefinite := slices.DeleteFunc(slices.Clone(failed), func(err error) bool {
		return errors.Is(err, tidemark.ErrOverloaded) && errors.Is(err, context.DeadlineExceeded)
	})
	if len(indefinite) > len(failed)/20 {
		t.Errorf("%d of %d errors are no refusals, such as %v", len(indefinite), len(failed), indefinite[0])
	}
}

func TestACallThatFitsOnlyAloneIsServed(t *testing.T) {
	for _, timeout := range []time.Duration{10 * time.Second, 600 * time.Millisecond} {
		bubble.Subtest(t, timeout.String(), func(t *testing.T) { testACallThatFitsOnlyAlone(t, timeout) })
	}
}

func testACallThatFitsOnlyAlone(t *testing.T, timeout time.Duration) {
	var small atomic.Int32
	cl := dialModel(t, func(_ context.Context, timeline string) error {
		if timeline == "small" {
			small.Add(1)
			defer small.Add(-1)
		}
		if time.Sleep(20 * time.Millisecond); timeline == "large" && small.Load() > 0 {
			return overloaded()
		}
		return nil
	})
	var others sync.WaitGroup
	defer others.Wait()
	others.Go(func() { load(4, 11*time.Second, func() error { return update(t.Context(), cl, "small") }) })
	time.Sleep(time.Second + time.Millisecond)
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	if err := update(ctx, cl, "large"); err != nil {
		t.Error(err)
	}
}

// dialRefused returns a client whose calls for the timeline "busy" are refused for good, and wait in line by now. Calls
// for the timeline "slow" take two seconds.
func dialRefused(ctx context.Context, t *testing.T, scope ...string) (cl *client.Client, attempts *atomic.Int32) {
	attempts = new(atomic.Int32)
	cl = dialModel(t, func(ctx context.Context, timeline string) error {
		switch timeline {
		case "busy", "user:busy":
			attempts.Add(1)
			return overloaded(scope...)
		case "slow":
			pause.For(ctx, 2*time.Second)
		}
		return nil
	})
	for range 50 {
		go func() { _ = update(ctx, cl, "busy") }()
	}
	time.Sleep(3 * time.Second)
	return cl, attempts
}

func TestARefusalHoldsUpOnlyTheCallsThatItConcerns(t *testing.T) {
	for name, c := range map[string]struct {
		scope []string
		call  func(context.Context, *client.Client) error
	}{
		"another conversation": {ofConversation, func(ctx context.Context, c *client.Client) error {
			return update(ctx, c, "calm")
		}},
		"another class": {nil, func(ctx context.Context, c *client.Client) error {
			_, err := c.Timeline(ctx, "calm")
			return err
		}},
		"a gateway's call": {nil, func(ctx context.Context, c *client.Client) error {
			request := &pb.AppendBatchRequest{Items: []*pb.AppendRequest{{Timeline: "calm", MessageId: "m"}}}
			return c.Forward(ctx, pb.TimelineService_AppendBatch_FullMethodName, request, &pb.AppendBatchResponse{})
		}},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			cl, attempts := dialRefused(t.Context(), t, c.scope...)
			began := time.Now()
			if err := c.call(t.Context(), cl); err != nil || time.Since(began) > 50*time.Millisecond {
				t.Errorf("got %v after %v", err, time.Since(began))
			}
			if n := attempts.Load(); n > 150 {
				t.Errorf("50 calls have made %d attempts", n)
			}
		})
	}
}

func TestARefusedUserHoldsUpNoOther(t *testing.T) { bubble.Run(t, testARefusedUser) }
func testARefusedUser(t *testing.T) {
	cl, _ := dialRefused(t.Context(), t, ofConversation...)
	change := tidemark.DialogUpdate{Timeline: "a", Pinned: new(true)}
	go func() { _, _ = cl.UpdateDialogs(t.Context(), "user:busy", change) }()
	time.Sleep(3 * time.Second)
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if _, err := cl.UpdateDialogs(ctx, "user:calm", change); err != nil {
		t.Error(err)
	}
}

func TestCallsLeaveTheLine(t *testing.T) { bubble.Run(t, testCallsLeaveTheLine) }
func testCallsLeaveTheLine(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cl, _ := dialRefused(ctx, t)
	short, stop := context.WithTimeout(t.Context(), time.Second)
	defer stop()
	err := update(short, cl, "calm")
	if _, ok := errors.AsType[*client.NotSentError](err); !ok || !errors.Is(err, tidemark.ErrOverloaded) {
		t.Errorf("a call behind refused ones got %v", err)
	}
	go func() { _ = update(t.Context(), cl, "slow") }()
	time.AfterFunc(time.Millisecond, cancel)
	time.Sleep(2 * time.Millisecond)
	began := time.Now()
	if err := update(t.Context(), cl, "calm"); err != nil || time.Since(began) > time.Second {
		t.Errorf("a call behind cancelled ones and a slow one got %v after %v", err, time.Since(began))
	}

	cl, _ = dialRefused(t.Context(), t)
	time.AfterFunc(time.Millisecond, func() { _ = cl.Close() })
	if err := update(t.Context(), cl, "calm"); !errors.Is(err, client.ErrClosed) {
		t.Errorf("a call that waited during Close got %v", err)
	}
}
