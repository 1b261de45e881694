package client_test

import (
	"context"
	"testing"
	"time"

	"tidemark/client"
	"tidemark/testbed/balancer"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// stall is the default stall timeout.
const stall = 3 * time.Second

// dialBalancer returns a client with the default timeouts that reaches only the balancer.
func dialBalancer(t *testing.T, b *balancer.Balancer, opts ...client.Option) *client.Client {
	t.Helper()
	return dial(t, []string{balancer.Address}, append([]client.Option{
		client.WithDialOptions(b.DialOption()), client.WithStallTimeout(stall),
		client.WithConnectTimeout(2 * time.Second), client.WithRetryBackoff(20*time.Millisecond, time.Second),
	}, opts...)...)
}

// awaitUnready returns when the node says that it is not ready, as a health check would see it.
func awaitUnready(t *testing.T, node *rpctest.Node) {
	t.Helper()
	wait.Until(t, time.Minute, node.ID+" is unready", func() bool {
		return node.Raft.Ready() != nil || node.Server.Service().Draining()
	})
}

// uses are the ways to use a client. Each begins, and returns a step that ends when the client has got the next
// message of conv/1, or has made its call.
var uses = map[string]func(*testing.T, *client.Client) func(context.Context) error{
	"append": func(_ *testing.T, c *client.Client) func(context.Context) error {
		return func(ctx context.Context) error {
			_, err := c.Append(ctx, client.Draft{Timeline: "conv/2"})
			return err
		}
	},
	"ack": func(_ *testing.T, c *client.Client) func(context.Context) error {
		return func(ctx context.Context) error {
			_, err := c.Ack(ctx, "bob", client.AckItem{Timeline: "conv/1", Read: 1})
			return err
		}
	},
	"read": func(_ *testing.T, c *client.Client) func(context.Context) error {
		return func(ctx context.Context) error {
			_, err := c.Read(ctx, "conv/1")
			return err
		}
	},
	"tail": func(t *testing.T, c *client.Client) func(context.Context) error {
		tail, err := c.Tail()
		if err == nil {
			_, err = tail.Follow("conv/1")
		}
		if err != nil {
			t.Fatal(err)
		}
		return func(ctx context.Context) error {
			for {
				if event, err := tail.Next(ctx); err != nil || len(event.Messages) > 0 {
					return err
				}
			}
		}
	},
	"changes": func(t *testing.T, c *client.Client) func(context.Context) error {
		feed, err := c.Changes()
		if err != nil {
			t.Fatal(err)
		}
		return func(ctx context.Context) error {
			for {
				if batch, err := feed.Next(ctx); err != nil || len(batch.Changes) > 0 {
					return err
				}
			}
		}
	},
}

func TestClientOfABalancerLeavesABadNode(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"follower cut off", "leader cut off", "drained"} {
		bubble.Subtest(t, fault, func(t *testing.T) { testClientOfABalancerLeavesABadNode(t, fault) })
	}
}

func testClientOfABalancerLeavesABadNode(t *testing.T, fault string) {
	cluster, ctx := rpctest.Start(t, 3, rpctest.Options{}), testContext(t)
	bad, good := cluster.Followers()[0], cluster.Followers()[1]
	if fault == "leader cut off" {
		bad = cluster.Leader()
	}
	direct, b := dialReal(t, []string{good.Address}, client.WithoutDiscovery()), balancer.New(t, bad.Address)
	mustAppend(t, direct, draft("first"))
	steps := map[string]func(context.Context) error{}
	for name, use := range uses {
		steps[name] = use(t, dialBalancer(t, b))
		steps[name+" without discovery"] = use(t, dialBalancer(t, b, client.WithoutDiscovery()))
	}
	all := func(limit time.Duration) {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		done := make(chan struct{})
		for name, step := range steps {
			go func() {
				defer func() { done <- struct{}{} }()
				if err := step(ctx); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			}()
		}
		for range steps {
			<-done
		}
	}
	all(time.Second) // the advertised addresses, which do not answer, cost less than a connect timeout

	if fault != "drained" {
		bad.Isolate()
	} else if _, err := direct.Cluster().Drain(ctx, bad.ID); err != nil {
		t.Fatal(err)
	}
	awaitUnready(t, bad)
	b.Choose(good.Address)
	cluster.WaitReady()
	mustAppend(t, direct, draft("second"))
	all(stall)
}

// While no node is ready, a balancer accepts no connection. The one that the client has still serves local reads.
func TestClientKeepsItsConnectionWithoutABetterOne(t *testing.T) {
	bubble.Run(t, testClientKeepsItsConnectionWithoutABetterOne)
}

func testClientKeepsItsConnectionWithoutABetterOne(t *testing.T) {
	cluster := rpctest.Start(t, 3, rpctest.Options{})
	last := cluster.Followers()[0]
	b := balancer.New(t, last.Address)
	c := dialBalancer(t, b, client.WithoutDiscovery())
	mustAppend(t, c, draft("first"))
	cluster.WaitApplied()
	uses["tail"](t, c)
	last.Isolate()
	awaitUnready(t, last)
	b.Choose()
	ctx, cancel := context.WithTimeout(testContext(t), 10*time.Second)
	defer cancel()
	if _, err := c.Read(ctx, "conv/1"); err == nil {
		t.Fatal("a node that is cut off has served a linearizable read")
	}
	if page, err := c.Read(testContext(t), "conv/1", client.Local(0)); err != nil || len(page.Messages) != 1 {
		t.Errorf("a local read: %v, %v", page, err)
	}
}
