package growth

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"tidemark/client"
	"tidemark/internal/testbed/localcluster"
	"tidemark/internal/testbed/measure"
)

// growing is a cluster that grows.
type growing struct {
	Config
	cluster *localcluster.Cluster
	writer  *client.Client
	// messages is the number of all messages, and timelines the number of timelines that g.Timeline
	// names.
	messages  atomic.Int64
	timelines int
	// followed is the number of timelines that exist for tails, and joined the number of nodes that
	// have joined and left.
	followed, joined int
}

// onCluster starts a cluster, calls grow, and stops it. It removes the nodes' data unless something
// fails: then the error says where the data is.
func (c *Config) onCluster(ctx context.Context, grow func(*growing) error) error {
	dir, err := os.MkdirTemp(c.Dir, "tidemark-growth-")
	if err != nil {
		return err
	}
	if err := c.inDirectory(ctx, dir, grow); err != nil {
		return fmt.Errorf("%w\nthe nodes' logs and data are kept in %s", err, dir)
	}
	return os.RemoveAll(dir)
}

func (c *Config) inDirectory(ctx context.Context, dir string, grow func(*growing) error) (err error) {
	cluster, err := localcluster.New(c.Binary, dir, c.Nodes, 0)
	if err != nil {
		return err
	}
	g := &growing{Config: *c, cluster: cluster}
	g.Endpoints, g.HTTP, g.Prefix = cluster.Endpoints(), nil, "growth"
	for _, node := range cluster.Nodes {
		g.HTTP = append(g.HTTP, node.HTTPListen)
		g.configure(node)
	}
	defer func() {
		stopping, cancel := context.WithTimeout(context.Background(), stopTimeout)
		defer cancel()
		err = errors.Join(err, cluster.Stop(stopping))
	}()
	if err := cluster.Start(ctx); err != nil {
		return err
	}
	if g.writer, err = client.New(g.Endpoints); err != nil {
		return err
	}
	defer g.writer.Close()
	return grow(g)
}

// configure adds the flags that all nodes share.
func (g *growing) configure(node *localcluster.Node) {
	node.Args = append(node.Args, "--trailing-bytes", logBytes)
	node.Args = append(node.Args, g.ServeFlags...)
}

// leader returns the leader, and the process of a follower.
func (g *growing) leader(ctx context.Context) (leader measure.Node, follower *localcluster.Node, err error) {
	asked, err := g.LeaderAndFollower(ctx, g.writer)
	if err != nil {
		return leader, nil, err
	}
	for _, node := range g.cluster.Nodes {
		if node.HTTPListen == asked[1].HTTP {
			return asked[0], node, nil
		}
	}
	return leader, nil, fmt.Errorf("%s is not of the cluster", asked[1].HTTP)
}

const (
	// stopTimeout is more than a node takes to stop in order.
	stopTimeout = 30 * time.Second
	// longTimeout bounds operations whose time grows with the data: starting, catching up, copying.
	longTimeout = 10 * time.Minute
	// growthPoll is the time between two looks at a node's progress.
	growthPoll = 50 * time.Millisecond
	// settleLimit bounds the time that nodes get for compactions before their writes are counted.
	settleLimit = time.Minute
)

// until asks until the answer is yes. An error counts as no.
func until(ctx context.Context, every time.Duration, ask func(context.Context) (bool, error)) error {
	for {
		yes, err := ask(ctx)
		if err == nil && yes {
			return nil
		}
		select {
		case <-ctx.Done():
			return errors.Join(ctx.Err(), err)
		case <-time.After(every):
		}
	}
}

// number returns a metric of the node at the HTTP address.
func (g *growing) number(ctx context.Context, address, name string) (float64, error) {
	m, err := g.ReadMetrics(ctx, address)
	if err != nil {
		return 0, err
	}
	return m.Value(name)
}

const (
	metricApplied   = "tidemark_store_applied_index"
	metricInstalled = "tidemark_raft_snapshots_installed_total"
)

// waitApplied waits until the nodes have reached the leader's applied index.
func (g *growing) waitApplied(ctx context.Context, leader measure.Node, addresses ...string) error {
	ctx, cancel := context.WithTimeout(ctx, longTimeout)
	defer cancel()
	index, err := g.number(ctx, leader.HTTP, metricApplied)
	if err != nil {
		return err
	}
	for _, address := range addresses {
		if err := until(ctx, growthPoll, func(ctx context.Context) (bool, error) {
			applied, err := g.number(ctx, address, metricApplied)
			return applied >= index, err
		}); err != nil {
			return fmt.Errorf("%s has not caught up: %w", address, err)
		}
	}
	return nil
}

// settle has all nodes make everything durable, and waits until their compactions end, up to
// settleLimit.
func (g *growing) settle(ctx context.Context) error {
	leader, _, err := g.leader(ctx)
	if err != nil {
		return err
	}
	if err := g.waitApplied(ctx, leader, g.HTTP...); err != nil {
		return err
	}
	for _, endpoint := range g.Endpoints {
		if _, err := g.snapshot(ctx, endpoint); err != nil {
			return err
		}
	}
	return g.AwaitCompactions(ctx, settleLimit)
}
