package growth

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/testbed/localcluster"
)

// This file times operations on whole nodes.

const (
	metricApplied   = "tidemark_store_applied_index"
	metricInstalled = "tidemark_raft_snapshots_installed_total"
	// snapshots is the number of snapshots, and beforeSnapshot the number of messages before each.
	snapshots, beforeSnapshot = 5, 1000
)

// timed records how long an operation takes.
func (g *step) timed(ctx context.Context, figure string, operation func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, suite.Patience)
	defer cancel()
	begin := time.Now()
	if err := operation(ctx); err != nil {
		return fmt.Errorf("%s: %w", figure, err)
	}
	g.RecordTime(figure, time.Since(begin))
	return nil
}

// waitApplied waits until the node has reached the leader's applied index.
func (g *step) waitApplied(ctx context.Context, node *localcluster.Node) error {
	index, err := g.metric(ctx, g.leader.HTTP, metricApplied)
	if err != nil {
		return err
	}
	_, err = suite.Until(ctx, node.ID+" has caught up", func(ctx context.Context) (bool, error) {
		if !node.Running() {
			return false, errors.New("it has exited")
		}
		applied, err := g.metric(ctx, node.HTTPListen, metricApplied)
		return err == nil && applied >= index, nil // a node that starts has no metrics yet
	})
	return err
}

// snapshots has the leader make its state durable, after some more messages each time.
func (g *step) snapshots(ctx context.Context) error {
	var took []time.Duration
	for range snapshots {
		if err := g.addAny(ctx, beforeSnapshot); err != nil {
			return err
		}
		begin := time.Now()
		if _, _, err := g.SDK.Cluster().At(g.leader.Endpoint).TakeSnapshot(ctx); err != nil {
			return fmt.Errorf("snapshot: %w", err)
		}
		took = append(took, time.Since(begin))
	}
	slices.Sort(took)
	g.RecordTime("snapshot", took[snapshots/2])
	g.RecordTime("at worst", took[snapshots-1])
	return nil
}

func (g *step) backup(ctx context.Context) error {
	return g.timed(ctx, "backup", func(ctx context.Context) error {
		bytes, err := g.SDK.Cluster().At(g.follower.Listen).Backup(ctx, io.Discard)
		g.Record("of", suite.Bytes, float64(bytes))
		return err
	})
}

func (g *step) stopFollower(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, suite.Patience)
	defer cancel()
	return g.follower.Stop(ctx)
}

func (g *step) startFollower(ctx context.Context) error {
	if err := g.follower.Start(); err != nil {
		return err
	}
	return g.follower.WaitReady(ctx)
}

func (g *step) restart(ctx context.Context) error {
	if err := g.stopFollower(ctx); err != nil {
		return err
	}
	return g.timed(ctx, "start", g.startFollower)
}

// catchUp stops the follower during a burst.
func (g *step) catchUp(ctx context.Context) error {
	if err := errors.Join(g.stopFollower(ctx), g.addAny(ctx, g.burst)); err != nil {
		return err
	}
	g.Record("with", suite.Number, float64(g.burst))
	if err := g.timed(ctx, "catch-up", func(ctx context.Context) error {
		if err := g.follower.Start(); err != nil {
			return err
		}
		return g.waitApplied(ctx, g.follower)
	}); err != nil {
		return err
	}
	return g.follower.WaitReady(ctx)
}

// kill kills the follower right after a burst, before it may have applied the end of it.
func (g *step) kill(ctx context.Context) error {
	if err := errors.Join(g.addAny(ctx, g.burst), g.follower.Kill()); err != nil {
		return err
	}
	if err := g.timed(ctx, "after a kill", g.startFollower); err != nil {
		return err
	}
	return g.waitApplied(ctx, g.follower)
}

// join times a new node until it is ready and has applied everything.
func (g *step) join(ctx context.Context) (err error) {
	if g.follower, err = g.Join(); err != nil {
		return err
	}
	if err := g.timed(ctx, "join", func(ctx context.Context) error {
		if err := g.startFollower(ctx); err != nil {
			return err
		}
		return g.waitApplied(ctx, g.follower)
	}); err != nil {
		return err
	}
	installed, err := g.metric(ctx, g.follower.HTTPListen, metricInstalled)
	g.RecordChoice("by", "snapshot", "log", installed > 0)
	return err
}
