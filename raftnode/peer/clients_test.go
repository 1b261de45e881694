package peer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/testbed/bubble"
)

// fakeService answers with the values of its fields.
type fakeService struct {
	term atomic.Uint64
	err  error
	info Info
	hang chan struct{}
	// clocks is the answer to Clock.
	clocks Clocks
	// resigned is the last leader that called Resign.
	resigned atomic.Pointer[Candidate]
}

func (f *fakeService) Term(ctx context.Context) (uint64, error) {
	if f.hang != nil {
		select {
		case <-f.hang:
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	return f.term.Load(), f.err
}

func (f *fakeService) ReadIndex(context.Context, string, uint64) (uint64, uint64, error) {
	return 42, f.term.Load(), f.err
}

func (f *fakeService) Info(context.Context) (Info, error) { return f.info, f.err }

func (f *fakeService) Canvass(_ context.Context, c Candidate) (bool, string, error) {
	return c.LastIndex > 0, fmt.Sprintf("%+v", c), f.err
}

func (f *fakeService) Resign(_ context.Context, leader string, term uint64) error {
	f.resigned.Store(&Candidate{Leader: leader, LastTerm: term})
	return f.err
}

func (f *fakeService) Introduce(_ context.Context, i Introduction) (Introduction, error) {
	i.NodeID = "the answer to " + i.NodeID
	return i, f.err
}

func (f *fakeService) Clock(context.Context) (Clocks, error) { return f.clocks, f.err }

func serve(t *testing.T, m *testMux, svc Service) *grpc.Server {
	t.Helper()
	s := NewServer(m.Mux, svc)
	t.Cleanup(s.Stop)
	return s
}

func openClients(t *testing.T, m *testMux) *Clients {
	t.Helper()
	c := NewClients(m.Mux)
	t.Cleanup(func() { c.Close() })
	return c
}

func get(t *testing.T, c *Clients, id, address string) *Client {
	t.Helper()
	client, err := c.Get(id, address)
	if err != nil {
		t.Fatal(err)
	}
	return client
}

func TestPeerServiceRoundTrip(t *testing.T) {
	t.Parallel()
	n1, n2 := openMux(t, "n1", nil), openMux(t, "n2", nil)
	svc := &fakeService{info: Info{
		NodeID: "n2", ClientAddress: "c:1", HTTPAddress: "h:1", Version: "v1", Term: 7, AppliedIndex: 1, CommitIndex: 2, LastIndex: 3,
		Role: "follower", LeaderID: "n1", NotServingReason: "no leader",
		Members: []Member{{ID: "n1", RaftAddress: "a:1", Voter: true}, {ID: "n2", RaftAddress: "b:1"}},
	}}
	svc.term.Store(7)
	serve(t, n2, svc)
	client := get(t, openClients(t, n1), "n2", n2.Advertise())
	ctx := testContext(t)
	if term, err := client.Term(ctx); err != nil || term != 7 {
		t.Errorf("term is %d, %v", term, err)
	}
	if index, term, err := client.ReadIndex(ctx, "n2", 7); err != nil || index != 42 || term != 7 {
		t.Errorf("read index is %d in term %d, %v", index, term, err)
	}
	if info, err := client.Info(ctx); err != nil || !reflect.DeepEqual(info, svc.info) {
		t.Errorf("info is %+v, %v", info, err)
	}
	i := Introduction{NodeID: "n1", Incarnation: "a", Members: []FirstMember{{"n1", "a:1", ""}, {"n2", "b:1", "b"}}, Cluster: tidemark.ClusterID{1, 15: 2}, Formed: true}
	want := i
	want.NodeID = "the answer to n1"
	if got, err := client.Introduce(ctx, i); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("the introduction %+v is answered by %+v, %v", i, got, err)
	}
	for _, want := range []Clocks{{Wall: 1e18, Cluster: 1e18 - 1}, {Wall: -1, Cluster: tidemark.NoTime}, {}} {
		svc.clocks = want
		if got, err := client.Clock(ctx); err != nil || got != want {
			t.Errorf("the clocks show %+v, want %+v: %v", got, want, err)
		}
	}
	if n := n2.Conns()[KindGRPC]; n != 1 {
		t.Errorf("nine calls made %d connections", n)
	}
}

func TestErrorsKeepTheirIdentity(t *testing.T) {
	t.Parallel()
	n1, n2 := openMux(t, "n1", nil), openMux(t, "n2", nil)
	svc := &fakeService{}
	serve(t, n2, svc)
	client := get(t, openClients(t, n1), "n2", n2.Advertise())
	for _, w := range wireErrors {
		svc.err = fmt.Errorf("in words: %w", w.err)
		for name, call := range map[string]func() error{
			"term":       func() error { _, err := client.Term(testContext(t)); return err },
			"read index": func() error { _, _, err := client.ReadIndex(testContext(t), "", 0); return err },
			"info":       func() error { _, err := client.Info(testContext(t)); return err },
		} {
			err := call()
			if !errors.Is(err, w.err) || !strings.Contains(err.Error(), `node "n2": in words: `) {
				t.Errorf("%s: %v arrives as %v", name, svc.err, err)
			}
			for _, other := range wireErrors {
				if other.err != w.err && errors.Is(err, other.err) {
					t.Errorf("%s: %v arrives as %v too", name, w.err, other.err)
				}
			}
		}
	}
	svc.err = io.ErrShortWrite
	if _, err := client.Term(testContext(t)); err == nil || errors.Is(err, tidemark.ErrNotLeader) || !strings.Contains(err.Error(), "short write") {
		t.Errorf("an unknown error arrives as %v", err)
	}
}

func TestCallsEndWithTheirContext(t *testing.T) {
	t.Parallel()
	n1, n2 := openMux(t, "n1", nil), openMux(t, "n2", nil)
	svc := &fakeService{hang: make(chan struct{})}
	serve(t, n2, svc)
	client := get(t, openClients(t, n1), "n2", n2.Advertise())
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := client.Term(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("error is %v, want a deadline", err)
	}
	ctx, cancel = context.WithCancel(t.Context())
	cancel()
	if _, err := client.Term(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("error is %v, want a cancellation", err)
	}
}

// TestClientFindsARestartedPeerSoon: with gRPC's own backoff, linearizable reads would wait for
// seconds after a restart of the peer.
func TestClientFindsARestartedPeerSoon(t *testing.T) {
	bubble.Run(t, testClientFindsARestartedPeerSoon)
}

func testClientFindsARestartedPeerSoon(t *testing.T) {
	n1 := openMux(t, "n1", nil)
	registry := newMemRegistry(nil)
	n2 := openMux(t, "n2", func(c *Config) { c.Registry = registry })
	address := n2.Advertise()
	server := serve(t, n2, &fakeService{})
	client := get(t, openClients(t, n1), "n2", address)
	if _, err := client.Term(testContext(t)); err != nil {
		t.Fatal(err)
	}
	server.Stop()
	n2.Close()
	// The peer is down until the backoff has reached its limit.
	for range 20 {
		start := time.Now()
		if _, err := client.Term(testContext(t)); err == nil {
			t.Fatal("a stopped peer answered")
		} else if took := time.Since(start); took > 2*time.Second {
			t.Fatalf("it took %v to learn that the peer is away: %v", took, err)
		}
		time.Sleep(50 * time.Millisecond)
	}
	n2 = openMux(t, "n2", func(c *Config) { c.Registry, c.Listen = registry, address })
	serve(t, n2, &fakeService{})
	back := time.Now()
	for {
		_, err := client.Term(testContext(t))
		if err == nil {
			break
		}
		if time.Since(back) >= time.Second {
			t.Fatalf("the restarted peer was not found in %v: %v", time.Since(back), err)
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Logf("found again after %v", time.Since(back))
}

func TestRefusedPeerSaysWhy(t *testing.T) {
	t.Parallel()
	n1 := openMux(t, "n1", nil)
	n2 := openMux(t, "n2", func(c *Config) { c.Registry = newMemRegistry(map[string]string{"n1": "before"}) })
	serve(t, n2, &fakeService{})
	client := get(t, openClients(t, n1), "n2", n2.Advertise())
	if _, err := client.Term(testContext(t)); err == nil || !strings.Contains(err.Error(), "another data directory") {
		t.Errorf("error is %v", err)
	}
	if r := n1.waitRefusal(t, false, ReasonDialerChanged); !r.OwnDataReplaced() {
		t.Errorf("refusal is %+v", r)
	}
}

func TestClientsAreCachedAndRemoved(t *testing.T) {
	t.Parallel()
	n1, n2 := openMux(t, "n1", nil), openMux(t, "n2", nil)
	serve(t, n2, &fakeService{})
	clients := openClients(t, n1)
	client := get(t, clients, "n2", n2.Advertise())
	if again := get(t, clients, "n2", n2.Advertise()); again != client {
		t.Error("the same peer got a second connection")
	}
	if _, err := client.Term(testContext(t)); err != nil {
		t.Fatal(err)
	}
	if other := get(t, clients, "n2", "127.0.0.1:1"); other == client {
		t.Error("another address got the connection to the old one")
	}
	eventually(t, "the old connection to close", func() bool { return n1.Conns()[KindGRPC] == 0 && n2.Conns()[KindGRPC] == 0 })
	client = get(t, clients, "n2", n2.Advertise())
	if _, err := client.Term(testContext(t)); err != nil {
		t.Fatal(err)
	}
	clients.Remove("n2")
	clients.Remove("n3")
	if _, err := client.Term(testContext(t)); err == nil {
		t.Error("a removed client answered")
	}
	eventually(t, "the removed connection to close", func() bool { return n2.Conns()[KindGRPC] == 0 })
	if err := clients.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := clients.Get("n2", n2.Advertise()); !errors.Is(err, tidemark.ErrStopping) {
		t.Errorf("get after close: %v", err)
	}
}

func TestCanvassAndResignCarryEveryField(t *testing.T) {
	t.Parallel()
	n1, n2 := openMux(t, "n1", nil), openMux(t, "n2", nil)
	svc := &fakeService{}
	serve(t, n2, svc)
	client := get(t, openClients(t, n1), "n2", n2.Advertise())
	candidate := Candidate{ID: "n1", LastTerm: 7, LastIndex: 8, Leader: "n3", Cause: "dead", Stands: true, Poll: true}
	granted, reason, err := client.Canvass(testContext(t), candidate)
	if want := fmt.Sprintf("%+v", candidate); err != nil || !granted || reason != want {
		t.Errorf("answer is %v, %q, %v; want %q", granted, reason, err, want)
	}
	if err := client.Resign(testContext(t), "n3", 9); err != nil {
		t.Fatal(err)
	}
	if got := svc.resigned.Load(); got.Leader != "n3" || got.LastTerm != 9 {
		t.Errorf("resignation is %+v", got)
	}
}
