package client_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/planted"
	raftcluster "tidemark/internal/raftlog/cluster"
	"tidemark/raftnode"
	"tidemark/rpc"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

const unconfirmedReads, repeatedReads = "tidemark_rpc_reads_unconfirmed_total", "tidemark_rpc_reads_repeated_total"

// sharing is a cluster with one message in "t". Its leader stays for seconds after it was cut off.
type sharing struct {
	*rpctest.Cluster
	t          *testing.T
	registries map[string]*prometheus.Registry
}

func startSharing(t *testing.T, nodes int, o rpctest.Options) *sharing {
	s, change := &sharing{t: t, registries: map[string]*prometheus.Registry{}}, o.Server
	o.Raft = rpctest.SteadyLeader
	o.Server = func(id string, o *rpc.Options) {
		s.registries[id] = prometheus.NewRegistry()
		if o.Registerer = s.registries[id]; change != nil {
			change(id, o)
		}
	}
	s.Cluster = rpctest.Start(t, nodes, o)
	if !o.Secure {
		must.Get(dialReal(t, s.Addresses()).Append(testContext(t), client.Draft{Timeline: "t"}))
		s.WaitApplied()
	}
	return s
}

// count adds up a counter over all nodes and labels, or over the labels with a value.
func (s *sharing) count(name string, values ...string) (sum int) {
	for _, registry := range s.registries {
		for _, family := range must.Get(registry.Gather()) {
			for _, m := range family.GetMetric() {
				labels := m.GetLabel()
				if family.GetName() == name && (len(values) == 0 || labels[len(labels)-1].GetValue() == values[0]) {
					sum += int(m.GetCounter().GetValue())
				}
			}
		}
	}
	return sum
}

// warm has a client open its streams.
func (s *sharing) warm(c *client.Client, level client.Consistency) *client.Client {
	for range 10 {
		if _, err := c.Read(testContext(s.t), "t", level); err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
			s.t.Fatal(err)
		}
		time.Sleep(50 * time.Millisecond)
	}
	return c
}

// depose has the followers elect another leader, which appends to "t" and to "new".
func (s *sharing) depose(old *rpctest.Node, others []*rpctest.Node) {
	old.Refuse()
	c := dialReal(s.t, addressesOf(others...), client.WithoutDiscovery())
	for _, id := range []tidemark.TimelineID{"t", "new"} {
		must.Get(c.Append(testContext(s.t), client.Draft{Timeline: id}))
	}
	if !old.Raft.IsLeader() {
		s.t.Fatal("the former leader has noticed already")
	}
}

func addressesOf(nodes ...*rpctest.Node) (addresses []string) {
	for _, n := range nodes {
		addresses = append(addresses, n.Address)
	}
	return addresses
}

// Each case needs one rule of the proof. With that rule's planted bug, it must see the stale answer.
func TestADeposedLeaderIsNotBelieved(t *testing.T) {
	for _, bug := range planted.OfReads() {
		bubble.Subtest(t, string(bug), func(t *testing.T) {
			s := startSharing(t, 3, rpctest.Options{})
			old, others := s.Leader(), s.Followers()
			knowing := func(level client.Consistency, addresses ...string) *client.Client {
				return s.warm(dialReal(t, append([]string{old.Address}, addresses...), client.WithoutDiscovery()), level)
			}
			var reader *client.Client
			timeline, want := tidemark.TimelineID("t"), tidemark.SeqID(2)
			switch bug {
			case planted.EarlierQuestion:
				reader = knowing(client.Linearizable(), addressesOf(others...)...)
				s.depose(old, others)
			case planted.WitnessTwice:
				reader = knowing(client.Local(0), "passthrough:///"+old.Address)
				s.depose(old, others)
			case planted.BareTerm:
				rollBack := others[0].KeepImage()
				s.depose(old, others)
				rollBack()
				reader = knowing(client.Local(0), others[0].Address)
			case planted.ErrorUnconfirmed:
				reader, timeline, want = knowing(client.Local(0), addressesOf(others...)...), "new", 1
				s.depose(old, others)
			}
			before := s.count(unconfirmedReads)
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			page, err := reader.Read(ctx, timeline)
			stale := errors.Is(err, tidemark.ErrTimelineNotFound) || (err == nil && page.Timeline.Last < want)
			if stale != planted.Is(bug) || s.count(unconfirmedReads) == before {
				t.Errorf("got %+v and %v, with %d unconfirmed answers", page, err, s.count(unconfirmedReads)-before)
			}
		})
	}
}

// A leader that reaches nobody can run no round, so each of these answers has taken one round trip.
func TestReadsNeedNoRoundOfTheLeader(t *testing.T) {
	for _, nodes := range []int{3, 5} {
		bubble.Subtest(t, fmt.Sprint(nodes), func(t *testing.T) {
			s, ctx := startSharing(t, nodes, rpctest.Options{}), testContext(t)
			c := s.warm(dialReal(t, addressesOf(s.Followers()[0])), client.Linearizable())
			s.Leader().Isolate()
			before, repeated := s.count(unconfirmedReads), s.count(repeatedReads)
			must.Get(c.Read(ctx, "t"))
			must.Get(c.Get(ctx, "t", 1))
			must.Get(c.Timeline(ctx, "t"))
			must.Get(c.Sync(ctx, client.SyncRequest{Have: []client.Have{{Timeline: "t"}}}))
			must.Get(c.Access().Can(ctx, "", "t"))
			if _, err := c.Read(ctx, "none"); !errors.Is(err, tidemark.ErrTimelineNotFound) {
				t.Errorf("got %v", err)
			}
			if got := s.count(unconfirmedReads) - before; got != 6 || s.count(repeatedReads) > repeated {
				t.Errorf("%d answers were unconfirmed, and %d reads repeated", got, s.count(repeatedReads)-repeated)
			}
		})
	}
}

func TestReadsThatWriteKeepTheRoundOfTheLeader(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := startSharing(t, 3, rpctest.Options{})
		c := s.warm(dialReal(t, s.Addresses()), client.Linearizable())
		before := s.count(unconfirmedReads)
		must.Get(c.Sync(testContext(t), client.SyncRequest{
			Reader: "bob", Have: []client.Have{{Timeline: "t"}}, Acks: []client.AckItem{{Timeline: "t", Read: 1}},
		}))
		if before == 0 || s.count(unconfirmedReads) != before {
			t.Errorf("%d unconfirmed answers before, and %d after", before, s.count(unconfirmedReads))
		}
	})
}

func TestAClientWithoutAMajorityRepeatsFewReads(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := startSharing(t, 5, rpctest.Options{})
		c := dialReal(t, addressesOf(s.Leader(), s.Followers()[0]), client.WithoutDiscovery())
		for range 500 {
			must.Get(c.Read(testContext(t), "t"))
			time.Sleep(20 * time.Millisecond)
		}
		if got := s.count(repeatedReads); got == 0 || got > 10 {
			t.Errorf("%d reads were repeated", got)
		}
	})
}

// slowNode takes time for each unconfirmed read.
type slowNode struct {
	*raftnode.Node
	delay func() time.Duration
}

func (n slowNode) UnconfirmedIndex() (uint64, *raftcluster.View) {
	time.Sleep(n.delay())
	return n.Node.UnconfirmedIndex()
}

func slowBy(delay func() time.Duration) rpctest.Options {
	return rpctest.Options{Server: func(_ string, o *rpc.Options) { o.Node = slowNode{o.Node.(*raftnode.Node), delay} }}
}

func TestReadsGoToTheLeaderWhileItHasRoom(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := startSharing(t, 3, slowBy(func() time.Duration { return 50 * time.Millisecond }))
		c, leader := s.warm(dialReal(t, s.Addresses()), client.Linearizable()), s.Leader().Address
		elsewhere := func(callers int, level client.Consistency) (n int) {
			var mu sync.Mutex
			var all sync.WaitGroup
			for range callers {
				all.Go(func() {
					for range 10 {
						page := must.Get(c.Read(testContext(t), "t", level))
						mu.Lock()
						if page.Endpoint != leader {
							n++
						}
						mu.Unlock()
					}
				})
			}
			all.Wait()
			return n
		}
		calm, session := elsewhere(1, client.Linearizable()), elsewhere(1, client.Session())
		busy := elsewhere(32*runtime.GOMAXPROCS(0), client.Linearizable())
		time.Sleep(2 * time.Second)
		if after := elsewhere(1, client.Linearizable()); calm > 0 || session == 0 || busy == 0 || after > 0 {
			t.Errorf("followers answered %d reads, %d of a session, %d under load and %d after it", calm, session, busy, after)
		}
	})
}

func TestAReadLeavesAReplacedLeaderEarly(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		hangs := make(chan time.Duration, 1)
		s := startSharing(t, 3, slowBy(func() (d time.Duration) {
			select {
			case d = <-hangs:
			default:
			}
			return d
		}))
		c, old, others := s.warm(dialReal(t, s.Addresses()), client.Linearizable()), s.Leader(), s.Followers()
		hangs <- 5 * time.Second
		began, took := time.Now(), make(chan time.Duration)
		go func() {
			must.Get(c.Read(testContext(t), "t"))
			took <- time.Since(began)
		}()
		wait.Until(t, time.Second, "the read hangs", func() bool { return len(hangs) == 0 })
		s.depose(old, others)
		if got := <-took; got > time.Second {
			t.Errorf("the read took %v", got)
		}
	})
}

func TestALargeAnswerIsReadAloneAndRarelyTwice(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, ctx := startSharing(t, 1, rpctest.Options{}), testContext(t)
		c := s.warm(dialReal(t, s.Addresses()), client.Linearizable())
		for range 5 {
			must.Get(c.Append(ctx, client.Draft{Timeline: "large", Payload: make([]byte, 60<<10)}))
		}
		before := s.count("tidemark_rpc_calls_total", "Read")
		for range 10 {
			if page := must.Get(c.Read(ctx, "large")); len(page.Messages) != 5 {
				t.Fatalf("the page has %d messages", len(page.Messages))
			}
		}
		if got := s.count("tidemark_rpc_calls_total", "Read") - before; got != 11 {
			t.Errorf("the node did %d reads", got)
		}
	})
}

func TestACallOnTheStreamEndsAtTheNodeWithItsCaller(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := startSharing(t, 1, rpctest.Options{})
		c := s.warm(dialReal(t, s.Addresses()), client.Linearizable())
		ahead := c.Position()
		ahead.Index += 1000
		inFlight := func(want int64) func() bool {
			return func() bool { calls, _, _ := s.Leader().Server.Service().InFlight(); return calls == want }
		}
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { _, err := c.Read(ctx, "t", client.SessionAt(ahead)); ended <- err }()
		wait.Until(t, time.Second, "the read waits", inFlight(1))
		must.Get(c.Read(testContext(t), "t"))
		if cancel(); !errors.Is(<-ended, context.Canceled) {
			t.Error("the read has not ended with its context")
		}
		wait.Until(t, time.Second, "the node has ended it", inFlight(0))

		// The node answers just before a deadline that it knows.
		ctx, cancel = context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		if _, err := c.Read(ctx, "t", client.SessionAt(ahead)); !errors.Is(err, tidemark.ErrNotCaughtUp) {
			t.Errorf("got %v", err)
		}
	})
}

// parents receives the trace of each span of a read.
type parents struct {
	noop.Tracer
	last chan trace.TraceID
}

func (p parents) Start(ctx context.Context, name string, o ...trace.SpanStartOption) (context.Context, trace.Span) {
	if parent := trace.SpanContextFromContext(ctx); parent.IsRemote() && name == "tidemark.v1.TimelineService/Read" {
		p.last <- parent.TraceID()
	}
	return p.Tracer.Start(ctx, name, o...)
}

func TestTheStreamCarriesATraceAndNoOtherHeader(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const id = "4bf92f3577b34da6a3ce929d0e0e4736"
		tracer := parents{last: make(chan trace.TraceID, 2)}
		s := startSharing(t, 3, rpctest.Options{Server: func(_ string, o *rpc.Options) { o.Tracer = tracer }})
		c := s.warm(dialReal(t, s.Addresses()), client.Linearizable())
		before := s.count(unconfirmedReads)
		traced := metadata.AppendToOutgoingContext(testContext(t), "traceparent", "00-"+id+"-00f067aa0ba902b7-01")
		for _, ctx := range []context.Context{traced, metadata.AppendToOutgoingContext(traced, "x-tenant", "a")} {
			must.Get(c.Read(ctx, "t"))
			if len(tracer.last) != 1 || (<-tracer.last).String() != id || s.count(unconfirmedReads) != before+1 {
				t.Errorf("the trace is lost, or %d reads were on the stream", s.count(unconfirmedReads)-before)
			}
		}
	})
}

// tokenOfContext is credentials that the SDK does not know, and the key of their token.
type tokenOfContext struct{}

func (tokenOfContext) RequireTransportSecurity() bool { return true }

func (tokenOfContext) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	if token, ok := ctx.Value(tokenOfContext{}).(string); ok {
		return map[string]string{"authorization": "Bearer " + token}, nil
	}
	return nil, nil
}

func TestEachCallOnTheStreamHasItsOwnRights(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, ctx := startSharing(t, 3, rpctest.Options{Secure: true}), testContext(t)
		secure := client.WithTLS(s.Certificates.AsAdmin.TLS)
		admin := dialReal(t, s.Addresses(), secure)
		must.Get(admin.Append(ctx, client.Draft{Timeline: "t"}))
		token := must.Get(admin.Access().CreateKey(ctx, "bob", "bob", 0)).Key
		s.warm(admin, client.Linearizable())
		before, foreign := s.count(unconfirmedReads), client.WithDialOptions(grpc.WithPerRPCCredentials(tokenOfContext{}))
		own := s.warm(dialReal(t, s.Addresses(), secure, foreign), client.Linearizable())
		if before == 0 || s.count(unconfirmedReads) != before {
			t.Errorf("%d reads were on the stream, and then %d", before, s.count(unconfirmedReads))
		}
		if _, err := own.Read(context.WithValue(ctx, tokenOfContext{}, token), "t"); !errors.Is(err, tidemark.ErrPermissionDenied) {
			t.Errorf("with credentials of gRPC: %v", err)
		}
		if who := must.Get(admin.As(token).WhoAmI(ctx)); who.GetPrincipal() != "bob" {
			t.Errorf("with a user's token, the caller is %v", who)
		}
		for _, wrong := range []string{"", token + "x"} {
			if who, err := admin.As(wrong).WhoAmI(ctx); !errors.Is(err, tidemark.ErrUnauthenticated) {
				t.Errorf("with the token %.5q, the caller is %v: %v", wrong, who, err)
			}
		}

		bob := dialReal(t, s.Addresses(), secure, client.WithToken(token))
		for range 10 {
			must.Get(bob.Access().Can(ctx, "", "t"))
			time.Sleep(50 * time.Millisecond)
		}
		if _, err := bob.Read(ctx, "t"); !errors.Is(err, tidemark.ErrPermissionDenied) || s.count(unconfirmedReads) == before {
			t.Errorf("a token does not override the certificate on the stream: %v", err)
		}
		must.Get(admin.Access().RevokeKey(ctx, "bob"))
		s.WaitApplied()
		if _, err := bob.Access().Can(ctx, "", "t"); !errors.Is(err, tidemark.ErrUnauthenticated) {
			t.Errorf("with a revoked key: %v", err)
		}
	})
}
