package client_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
)

// eventually waits until the condition holds.
func eventually(t testing.TB, what string, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Second); !condition(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("never: %s", what)
		}
	}
}

func TestAppendsGoToTheLeader(t *testing.T) {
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
func TestFollowsARedirection(t *testing.T) {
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
func TestMovesToANewLeader(t *testing.T) {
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
func TestLeaderDies(t *testing.T) {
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
	for _, connected := range []bool{true, false} {
		t.Run(fmt.Sprint("connected=", connected), func(t *testing.T) {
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
func TestDeadEndpointsCostLittle(t *testing.T) {
	c := newCluster(t, 1)
	// The timeouts are long, so that a wait for one is not mistaken for a busy machine.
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
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	return listener.Addr().String()
}

// The client notices a node that returns within the longest pause between connection attempts.
func TestNodeComesBack(t *testing.T) {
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
func TestUnreachableSaysWhy(t *testing.T) {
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
func TestRetryInfoIsHonoured(t *testing.T) {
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
func TestOverloadSlowsDown(t *testing.T) {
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
func TestFrozenNodeCostsOnce(t *testing.T) {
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
func TestOldLeaderIsNotBelieved(t *testing.T) {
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

// The client reaches the leader at the given endpoint, whatever address the leader advertises.
func TestEndpointIsKnownByItsID(t *testing.T) {
	c := newCluster(t, 2)
	c.lead(1)
	c.nodes[0].advertise(unused(t))
	c.nodes[1].advertise(unused(t))
	cl := dial(t, c.endpoints())
	mustAppend(t, cl, draft("m1"))
	if n := c.nodes[1].count("AppendStream"); n != 1 {
		t.Errorf("leader got %d appends", n)
	}
}

// A client that only reads learns about members that join while it runs. In the end it needs none
// of the endpoints that it was given.
func TestReaderOutlivesItsEndpoints(t *testing.T) {
	c := newCluster(t, 3)
	writer := dial(t, c.endpoints())
	mustAppend(t, writer, draft("m"))
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}
	cl := dial(t, c.endpoints()[:2])
	read := func() error {
		_, err := cl.Read(testContext(t), "conv/1", client.Local(time.Minute))
		return err
	}
	if err := read(); err != nil {
		t.Fatal(err)
	}
	asked := c.nodes[1].count("Status")
	c.nodes[0].server.Stop()
	eventually(t, "the client asks who the members are", func() bool { return read() == nil && c.nodes[1].count("Status") > asked })
	c.nodes[1].server.GracefulStop() // the node has answered
	if err := read(); err != nil {
		t.Errorf("with the third node alone: %v", err)
	}
	if c.nodes[2].count("Read") == 0 {
		t.Error("nobody read from the third node")
	}
}

// One endpoint is enough even for a client that only reads and whose endpoint fails later.
func TestReaderOutlivesItsOnlyEndpoint(t *testing.T) {
	c := newCluster(t, 3)
	writer := dial(t, c.endpoints())
	mustAppend(t, writer, draft("m"))
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}
	cl := dial(t, c.endpoints()[:1])
	if _, err := cl.Read(testContext(t), "conv/1"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the endpoint was asked who the members are", func() bool { return c.nodes[0].count("Status") > 0 })
	c.nodes[0].server.GracefulStop() // the node has answered
	if _, err := cl.Read(testContext(t), "conv/1"); err != nil {
		t.Errorf("with the other nodes: %v", err)
	}
}

// The same holds for a client whose first call is a write to the leader, if the leader reports its
// role at once and its members late.
func TestWriterOutlivesItsOnlyEndpoint(t *testing.T) {
	c := newCluster(t, 2)
	if _, err := c.append(&pb.AppendRequest{Timeline: "conv/1", MessageId: "m"}); err != nil {
		t.Fatal(err)
	}
	c.reportRoles()
	c.nodes[0].script("Status", fault{delay: 200 * time.Millisecond})
	cl := dial(t, c.endpoints()[:1])
	ack := func() error {
		_, err := cl.Ack(testContext(t), "bob", client.AckItem{Timeline: "conv/1"})
		return err
	}
	if err := ack(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the client listens to the other member", func() bool { return c.nodes[1].gate.connections() > 0 })
	c.lead(1)
	c.nodes[0].server.Stop()
	if err := ack(); err != nil {
		t.Errorf("with the other node: %v", err)
	}
}

// An operator's client learns the members from Status.
func TestStatusTeachesMembers(t *testing.T) {
	c := newCluster(t, 2)
	cl := dial(t, c.endpoints()[:1])
	if _, err := cl.Cluster().Status(testContext(t)); err != nil {
		t.Fatal(err)
	}
	c.nodes[0].server.Stop()
	if _, err := cl.Cluster().Status(testContext(t)); err != nil {
		t.Errorf("without the only endpoint that was given: %v", err)
	}
}

// A client outlives all members that it was given or has discovered: it forgets former members to
// make room for new ones.
func TestMembersComeAndGo(t *testing.T) {
	c := newCluster(t, 1)
	cl := dial(t, c.endpoints())
	report := func(members ...*pb.Member) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.absent = members
	}
	for i := range 200 {
		report(&pb.Member{NodeId: fmt.Sprint("gone", i), ClientAddress: fmt.Sprintf("127.0.0.1:%d", 1+i)})
		if _, err := cl.Cluster().Status(testContext(t)); err != nil {
			t.Fatal(err)
		}
	}
	last := c.newNode(t, 1, "127.0.0.1:0")
	report(&pb.Member{NodeId: nodeID(1), ClientAddress: last.address})
	if _, err := cl.Cluster().Status(testContext(t)); err != nil {
		t.Fatal(err)
	}
	c.nodes[0].server.Stop()
	if _, err := cl.Cluster().Status(testContext(t)); err != nil {
		t.Errorf("of 202 members the last is left: %v", err)
	}
}

// One append is never answered, although later ones are.
func TestLostReply(t *testing.T) {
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
	for endpoint, want := range map[string]string{
		"n1.example:7400": "passthrough:///n1.example:7400", "[fe80::1%eth0]:7400": "passthrough:///[fe80::1%25eth0]:7400",
		"dns:///n1.example:7400": "dns:///n1.example:7400", "unix:/run/tidemark": "unix:/run/tidemark", "n1.example": "n1.example",
	} {
		if got := client.Target(endpoint); got != want {
			t.Errorf("%s is dialed as %s, want %s", endpoint, got, want)
		}
	}
}
