package age

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"tidemark/client"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/localcluster"
	"tidemark/internal/testbed/measure"
)

const (
	clusterNodes = 3
	// settleLimit bounds the wait for compactions. With recalls they may never end.
	settleLimit = 2 * time.Minute
)

// cluster is nodes that run, and a client of them.
type cluster struct {
	*run
	nodes  *localcluster.Cluster
	client *client.Client
	plan   measure.Plan
	// cgroup is nil unless the nodes are starved.
	cgroup *cgroup
}

// onCluster starts nodes on a store, calls use, and stops them. It removes their data, which can fill a disk, also
// after a failure. Their logs then stay.
func (r *run) onCluster(ctx context.Context, nodes int, s store, use func(*cluster) error) error {
	dir, err := os.MkdirTemp(r.Dir, "cluster-")
	if err != nil {
		return err
	}
	local, err := localcluster.New(r.Binary, dir, nodes, 0)
	if err != nil {
		return errors.Join(err, os.Remove(dir))
	}
	c := &cluster{run: r, nodes: local}
	if err = errors.Join(c.startAndUse(ctx, s, use), local.KillAll(), c.cgroup.remove()); err == nil {
		return os.RemoveAll(dir)
	}
	for _, node := range local.Nodes {
		err = errors.Join(err, os.RemoveAll(node.DataDir))
	}
	return fmt.Errorf("%w\nthe nodes' logs are kept in %s", err, dir)
}

func (c *cluster) startAndUse(ctx context.Context, s store, use func(*cluster) error) (err error) {
	if s.backup != "" {
		if err := c.restore(ctx, s.backup); err != nil {
			return err
		}
	}
	c.plan = measure.Plan{Timeout: patience, Progress: c.Progress}
	c.plan.Endpoints = c.nodes.Endpoints()
	for _, node := range c.nodes.Nodes {
		node.Args = slices.Concat(node.Args, c.ServeFlags)
		c.plan.HTTP = append(c.plan.HTTP, node.HTTPListen)
	}
	if _, err := c.start(ctx); err != nil {
		return err
	}
	if c.client, err = client.New(c.plan.Endpoints); err != nil {
		return err
	}
	defer c.client.Close()
	if err := c.catchUp(ctx); err != nil {
		return err
	}
	return use(c)
}

// catchUp waits for the work that a build or a restore has left, which no load should pay for.
func (c *cluster) catchUp(ctx context.Context) error {
	return errors.Join(c.awaitErasure(ctx), c.plan.AwaitCompactions(ctx, patience))
}

// awaitErasure has the nodes erase now, if their release can. A restored store begins with a search for removed text,
// which is a cost of the restore, and not of the store's age.
func (c *cluster) awaitErasure(ctx context.Context) error {
	metrics, err := c.plan.ReadMetrics(ctx, c.plan.HTTP[0])
	if err != nil {
		return err
	}
	if _, err := metrics.Value("tidemark_erasure_pending_seconds"); err != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 6*patience)
	defer cancel()
	_, err = c.client.Cluster().Erase(ctx, nil)
	return err
}

// start starts all nodes, and returns the time until all were ready.
func (c *cluster) start(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	begin := time.Now()
	err := c.nodes.Start(ctx)
	took := time.Since(begin)
	if err == nil && c.cgroup != nil {
		err = c.cgroup.take(c.nodes.Nodes)
	}
	return took, err
}

// restart stops all nodes in order, and returns the time of their start.
func (c *cluster) restart(ctx context.Context) (time.Duration, error) {
	stopping, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := c.nodes.Stop(stopping); err != nil {
		return 0, err
	}
	return c.start(ctx)
}

// killAndStart is restart with SIGKILL.
func (c *cluster) killAndStart(ctx context.Context) (time.Duration, error) {
	if err := c.nodes.KillAll(); err != nil {
		return 0, err
	}
	return c.start(ctx)
}

func (c *cluster) settle(ctx context.Context) error { return c.plan.AwaitCompactions(ctx, settleLimit) }

// call is one operation of a load.
type call func(context.Context) error

// fullLoad has all callers make calls for a time.
func (c *cluster) fullLoad(ctx context.Context, d time.Duration, call call) (load.Measured, error) {
	measured, _, err := c.measure(ctx, load.Load{Callers: c.Callers, Duration: d}, call)
	return measured, err
}

func (c *cluster) measure(ctx context.Context, l load.Load, call call) (load.Measured, measure.Usage, error) {
	plan := c.plan
	plan.Load = l
	return plan.Measure(ctx, func(ctx context.Context, _ int) error { return call(ctx) })
}

// append adds a message to a conversation, and to the inboxes of its users if it has recipients.
func (c *cluster) append(ctx context.Context, conversation int) (*client.AppendResult, error) {
	return c.client.Append(ctx, c.traffic.draft(conversation), client.FanOut())
}
