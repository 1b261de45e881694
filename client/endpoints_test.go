package client_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/wait"
)

// eventually waits until the condition holds.
func eventually(t testing.TB, what string, condition func() bool) {
	t.Helper()
	wait.Until(t, 10*time.Second, what, condition)
}

func TestAppendsGoToTheLeader(t *testing.T) { bubble.Run(t, testAppendsGoToTheLeader) }
func testAppendsGoToTheLeader(t *testing.T) {
	c := newCluster(t, 3)
	c.lead(2)
	// One endpoint is enough: the leader is another member.
	cl := dial(t, c.endpoints()[:1])
	for i := range 20 {
		mustAppend(t, cl, draft(fmt.Sprint("m", i)))
	}
	if direct := c.nodes[2].count("AppendStream"); direct != 20 {
		t.Errorf("leader got %d of 20 appends", direct)
	}
}

func TestWithoutDiscoveryStaysAtTheEndpoints(t *testing.T) {
	bubble.Run(t, testWithoutDiscoveryStaysAtTheEndpoints)
}

func testWithoutDiscoveryStaysAtTheEndpoints(t *testing.T) {
	c := newCluster(t, 3)
	c.lead(2)
	cl := dial(t, c.endpoints()[:1], client.WithoutDiscovery(), client.WithLeaderRefresh(10*time.Millisecond))
	// The client does not follow a redirection either.
	c.nodes[0].script("AppendStream", fault{skip: true, err: reasoned(codes.Unavailable, "NOT_LEADER", 0, "leader_address", c.nodes[2].address)})
	for i := range 20 {
		mustAppend(t, cl, draft(fmt.Sprint("m", i)))
	}
	if direct := c.nodes[0].count("AppendStream"); direct != 21 {
		t.Errorf("endpoint got %d of 21 appends", direct)
	}
}

// NOT_LEADER tells the client where to go.
func TestFollowsARedirection(t *testing.T) { bubble.Run(t, testFollowsARedirection) }
func testFollowsARedirection(t *testing.T) {
	c := newCluster(t, 2)
	cl := dial(t, c.endpoints()[:1])
	mustAppend(t, cl, draft("m0"))
	c.lead(1)
	c.nodes[0].setDeny(reasoned(codes.Unavailable, "NOT_LEADER", 0, "leader_address", c.nodes[1].address))
	c.nodes[0].script("Status", fault{skip: true, err: errors.New("no status")})
	mustAppend(t, cl, draft("m1"))
	if c.nodes[1].count("AppendStream") != 1 || c.nodes[0].count("Status")+c.nodes[1].count("Status") > 2 {
		t.Errorf("leader got %d appends", c.nodes[1].count("AppendStream"))
	}
}

// Nothing fails, because the old leader keeps forwarding. Appends that are in flight to it are
// answered before the client sends any to the new leader.
func TestMovesToANewLeader(t *testing.T) { bubble.Run(t, testMovesToANewLeader) }
func testMovesToANewLeader(t *testing.T) {
	c := newCluster(t, 2)
	c.nodes[0].setRandom(func() *fault { return &fault{delay: time.Millisecond} })
	cl := dial(t, c.endpoints(), client.WithLeaderRefresh(time.Millisecond), client.WithMaxInFlight(20, 1<<20),
		client.WithDrainTimeout(30*time.Second))
	mustAppend(t, cl, draft("m"))
	c.lead(1)
	sent := 1
	eventually(t, "appends reach the new leader", func() bool {
		for range 10 {
			if _, err := cl.AppendAsync(testContext(t), draft(fmt.Sprint("m", sent))); err != nil {
				t.Fatal(err)
			}
			sent++
		}
		return c.nodes[1].count("AppendStream") > 0
	})
	if err := cl.Close(); err != nil {
		t.Fatal(err)
	}
	if carried := c.nodes[0].count("AppendStream") + c.nodes[1].count("AppendStream"); carried != sent || len(c.ids("conv/1")) != sent {
		t.Errorf("%d appends were sent as %d, and %d are there", sent, carried, len(c.ids("conv/1")))
	}
}

// The next leader gets every append, in order.
func TestLeaderDies(t *testing.T) { bubble.Run(t, testLeaderDies) }
func testLeaderDies(t *testing.T) {
	c := newCluster(t, 3)
	cl := dial(t, c.endpoints())
	mustAppend(t, cl, draft("first"))
	c.nodes[0].script("AppendStream", fault{mute: true}, fault{mute: true, skip: true})
	var pending []*client.Pending
	for i := range 10 {
		p, err := cl.AppendAsync(testContext(t), draft(fmt.Sprint("m", i)))
		if err != nil {
			t.Fatal(err)
		}
		pending = append(pending, p)
	}
	eventually(t, "appends have reached the leader", func() bool { return c.nodes[0].count("AppendStream") >= 3 })
	c.lead(1)
	c.nodes[0].server.Stop()
	for i, p := range pending {
		if result, err := p.Wait(testContext(t)); err != nil || result.SeqID != tidemark.SeqID(i+2) {
			t.Errorf("append %d: %+v, %v", i, result, err)
		}
	}
}

// The client leaves a node that accepts connections but never answers. That takes a bounded time,
// for appends and for reads, before and after connecting.
func TestFrozenNode(t *testing.T) {
	t.Parallel()
	for _, connected := range []bool{true, false} {
		bubble.Subtest(t, fmt.Sprint("connected=", connected), func(t *testing.T) {
			c := newCluster(t, 3)
			// This is less than the time after which a single answer counts as lost.
			cl := dial(t, c.endpoints(), client.WithStallTimeout(time.Second))
			if connected {
				mustAppend(t, cl, draft("first"))
				for range c.nodes {
					if _, err := cl.Read(testContext(t), "conv/1"); err != nil {
						t.Fatal(err)
					}
				}
			}
			c.nodes[0].gate.freeze()
			begin := time.Now()
			var callers sync.WaitGroup
			callers.Go(func() { mustAppend(t, cl, draft("second")) })
			callers.Go(func() {
				for range c.nodes {
					if _, err := cl.Timeline(testContext(t), "conv/1"); err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
						t.Error(err)
					}
				}
			})
			eventually(t, "the append is applied elsewhere", func() bool {
				c.lead(1)
				ids := c.ids("conv/1")
				return len(ids) > 0 && ids[len(ids)-1] == "second"
			})
			callers.Wait()
			if took := time.Since(begin); took > 3*time.Second {
				t.Errorf("took %v", took)
			}
		})
	}
}

// Nothing listens at two of three endpoints.
func TestDeadEndpointsCostLittle(t *testing.T) { bubble.Run(t, testDeadEndpointsCostLittle) }
func testDeadEndpointsCostLittle(t *testing.T) {
	c := newCluster(t, 1)
	// The timeouts are long, so that a wait for one shows.
	cl := dial(t, []string{unused(t), unused(t), c.endpoints()[0]}, client.WithoutDiscovery(),
		noStalls, client.WithConnectTimeout(30*time.Second))
	begin := time.Now()
	for i := range 20 {
		mustAppend(t, cl, draft(fmt.Sprint("m", i)))
		if _, err := cl.Read(testContext(t), "conv/1"); err != nil {
			t.Fatal(err)
		}
	}
	if took := time.Since(begin); took > 15*time.Second {
		t.Errorf("took %v", took)
	}
}

func unused(t *testing.T) string {
	t.Helper()
	listener := bubble.Listen(t)
	defer listener.Close()
	return listener.Addr().String()
}

// The client notices a node that returns within the longest pause between connection attempts.
func TestNodeComesBack(t *testing.T) { bubble.Run(t, testNodeComesBack) }
func testNodeComesBack(t *testing.T) {
	c := newCluster(t, 1)
	cl := dial(t, c.endpoints())
	mustAppend(t, cl, draft("m1"))
	c.nodes[0].server.Stop()
	done := make(chan error, 1)
	go func() {
		_, err := cl.Append(testContext(t), draft("m2"))
		done <- err
	}()
	time.Sleep(300 * time.Millisecond)
	back := c.newNode(t, 0, c.nodes[0].address)
	begin := time.Now()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if took := time.Since(begin); took > 3*time.Second || back.count("AppendStream") != 1 {
		t.Errorf("took %v, %d appends", took, back.count("AppendStream"))
	}
}

// The error names the endpoint and the cause.
func TestUnreachableSaysWhy(t *testing.T) { bubble.Run(t, testUnreachableSaysWhy) }
func testUnreachableSaysWhy(t *testing.T) {
	address := unused(t)
	var refused atomic.Int64
	cl := dial(t, []string{address}, client.WithObserver(func(a client.Attempt) {
		if a.Operation == "Read" && a.Err != nil && contains(a.Err.Error(), "refused") {
			refused.Add(1)
		}
	}))
	// By the second refusal, the call has noted the first.
	ctx := expireWhen(func() bool { return refused.Load() >= 2 })
	_, err := cl.Read(ctx, "conv/1")
	for _, part := range []string{address, "refused", "Read", "deadline"} {
		if err == nil || !contains(err.Error(), part) {
			t.Errorf("%v does not say %q", err, part)
		}
	}
}

// A node that asks for a pause gets it.
func TestRetryInfoIsHonoured(t *testing.T) { bubble.Run(t, testRetryInfoIsHonoured) }
func testRetryInfoIsHonoured(t *testing.T) {
	c := newCluster(t, 1)
	overloaded := fault{skip: true, err: reasoned(codes.ResourceExhausted, "OVERLOADED", 300*time.Millisecond)}
	c.nodes[0].script("AppendStream", overloaded)
	c.nodes[0].script("Ack", overloaded)
	cl := dial(t, c.endpoints())
	begin := time.Now()
	mustAppend(t, cl, draft("m1"))
	middle := time.Now()
	if _, err := cl.Ack(testContext(t), "bob", client.AckItem{Timeline: "conv/1", Read: 1}); err != nil {
		t.Fatal(err)
	}
	if a, b := middle.Sub(begin), time.Since(middle); a < 300*time.Millisecond || b < 300*time.Millisecond {
		t.Errorf("came back after %v and %v", a, b)
	}
}

// After a refusal for overload, the client has fewer appends in flight.
func TestOverloadSlowsDown(t *testing.T) { bubble.Run(t, testOverloadSlowsDown) }
func testOverloadSlowsDown(t *testing.T) {
	c := newCluster(t, 1)
	n := c.nodes[0]
	n.script("AppendStream", fault{delay: 50 * time.Millisecond, skip: true, err: reasoned(codes.ResourceExhausted, "OVERLOADED", time.Millisecond)})
	n.script("AppendStream", fault{mute: true})
	cl := dial(t, c.endpoints())
	var pending []*client.Pending
	for i := range 100 {
		p, err := cl.AppendAsync(testContext(t), draft(fmt.Sprint("m", i)))
		if err != nil {
			t.Fatal(err)
		}
		pending = append(pending, p)
	}
	// The first append of the second stream is never answered. The others on it are as many as the
	// allowance permits. The third stream answers all.
	for _, p := range pending {
		if _, err := p.Wait(testContext(t)); err != nil {
			t.Fatal(err)
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.carried) < 3 {
		t.Errorf("streams carried %v", n.carried)
	}
}

// After one read has found a frozen node, other reads avoid it. A short deadline is then enough to
// turn to another node.
func TestFrozenNodeCostsOnce(t *testing.T) { bubble.Run(t, testFrozenNodeCostsOnce) }
func testFrozenNodeCostsOnce(t *testing.T) {
	c := newCluster(t, 3)
	cl := dial(t, c.endpoints(), client.WithStallTimeout(2*time.Second))
	mustAppend(t, cl, draft("m1"))
	read := func() time.Duration {
		t.Helper()
		ctx, cancel := context.WithTimeout(context.Background(), 800*time.Millisecond)
		defer cancel()
		begin := time.Now()
		if _, err := cl.Read(ctx, "conv/1"); err != nil {
			t.Fatal(err)
		}
		return time.Since(begin)
	}
	for range c.nodes {
		read()
	}
	c.nodes[1].gate.freeze()
	slow := 0
	for range 30 {
		if read() > 300*time.Millisecond {
			slow++
		}
	}
	if slow != 1 {
		t.Errorf("%d reads had to wait for the frozen node", slow)
	}
	c.nodes[1].gate.thaw()
	before := c.nodes[1].count("Read")
	eventually(t, "the node is used again", func() bool { read(); return c.nodes[1].count("Read") > before+1 })
}

// A node that still believes that it leads names an older term.
func TestOldLeaderIsNotBelieved(t *testing.T) { bubble.Run(t, testOldLeaderIsNotBelieved) }
func testOldLeaderIsNotBelieved(t *testing.T) {
	c := newCluster(t, 2)
	cl := dial(t, c.endpoints(), client.WithLeaderRefresh(time.Millisecond), client.WithStallTimeout(40*time.Millisecond))
	c.lead(1)
	mustAppend(t, cl, draft("m"))
	c.nodes[0].setBelief(0, 0)
	for i := range 50 {
		mustAppend(t, cl, draft(fmt.Sprint("m", i)))
		time.Sleep(5 * time.Millisecond)
	}
	if n := c.nodes[0].count("AppendStream"); n > 0 {
		t.Errorf("%d appends went to the old leader", n)
	}
}

// One append is never answered, although later ones are.
func TestLostReply(t *testing.T) { bubble.Run(t, testLostReply) }
func testLostReply(t *testing.T) {
	c := newCluster(t, 1)
	c.nodes[0].script("AppendStream", fault{mute: true})
	cl := dial(t, c.endpoints(), client.WithStallTimeout(100*time.Millisecond))
	pending, err := cl.AppendAsync(testContext(t), draft("lost"))
	if err != nil {
		t.Fatal(err)
	}
	for n := 0; ; n++ {
		select {
		case <-pending.Done():
			if result, err := pending.Wait(testContext(t)); err != nil || result.SeqID != 1 || !result.Duplicate {
				t.Errorf("got %+v, %v", result, err)
			}
			return
		case <-time.After(5 * time.Millisecond):
			mustAppend(t, cl, draft(fmt.Sprint("m", n)))
		}
		if n > 1000 {
			t.Fatal("the lost reply was not noticed")
		}
	}
}

// The client resolves a host name at each dial, not when gRPC's resolver allows it.
func TestNamesAreLookedUpAtEachDial(t *testing.T) {
	t.Parallel()
	for endpoint, want := range map[string]string{
		"n1.example:7400": "passthrough:///n1.example:7400", "[fe80::1%eth0]:7400": "passthrough:///[fe80::1%25eth0]:7400",
		"dns:///n1.example:7400": "dns:///n1.example:7400", "unix:/run/tidemark": "unix:/run/tidemark", "n1.example": "n1.example",
	} {
		if got := client.Target(endpoint); got != want {
			t.Errorf("%s is dialed as %s, want %s", endpoint, got, want)
		}
	}
}
