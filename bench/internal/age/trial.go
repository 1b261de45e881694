package age

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"tidemark/bench/process"
	"tidemark/client"
	"tidemark/internal/testbed/load"
)

// pageMessages is what a phone asks for when it opens a conversation.
const pageMessages = 20

// Trial is what was measured on one store with one kind of id.
type Trial struct {
	Store string
	IDs   IDs
	// Appends has no recalls, and Recalls one in 200.
	Appends, Recalls Writes
	// Pages is the rate of newest pages.
	Pages float64
	// Start is the time until all nodes were ready after a clean stop, and Killed that after SIGKILL.
	Start, Killed time.Duration
	// Restarted is the rate of appends right after that start.
	Restarted float64
	// Peak is the most resident memory that a node had.
	Peak int64
}

// Writes is the cost of a load of appends.
type Writes struct {
	load.Measured
	// Written is the bytes that a node wrote for each message, with the compactions that followed.
	Written float64
}

// trials gives each trial on the young store a new cluster, because its loads age it. The others share one, since to
// restore the aged store takes longer than a trial.
func (r *run) trials(ctx context.Context, s *stores, report *Report) error {
	for _, ids := range idKinds {
		err := r.onCluster(ctx, clusterNodes, s.young, func(c *cluster) error {
			if err := c.calls(ctx, Young, report, ids); err != nil {
				return err
			}
			return c.starts(ctx, Young, report, ids)
		})
		if err != nil {
			return err
		}
	}
	return r.onCluster(ctx, clusterNodes, s.aged, func(c *cluster) error {
		if err := c.agedTrials(ctx, report); err != nil {
			return err
		}
		return c.starvedTrials(ctx, report)
	})
}

func (c *cluster) agedTrials(ctx context.Context, report *Report) (err error) {
	if c.Quiet > 0 {
		if report.Quiet, err = c.quiet(ctx); err != nil {
			return fmt.Errorf("one message a second: %w", err)
		}
	}
	if err := c.calls(ctx, Aged, report, idKinds...); err != nil {
		return err
	}
	if c.Peers != nil {
		if report.Day, err = c.day(ctx); err != nil {
			return fmt.Errorf("a messenger's day: %w", err)
		}
	}
	if err := c.starts(ctx, Aged, report, idKinds...); err != nil {
		return err
	}
	if report.Join, err = c.join(ctx); err != nil {
		return fmt.Errorf("join: %w", err)
	}
	return nil
}

func (c *cluster) starvedTrials(ctx context.Context, report *Report) error {
	if err := c.starve(ctx); err != nil {
		return err
	}
	if c.cgroup != nil {
		report.PageCache = c.cgroup.limit / clusterNodes
	}
	if err := c.calls(ctx, Starved, report, idKinds...); err != nil {
		return err
	}
	return c.starts(ctx, Starved, report, idKinds...)
}

// calls adds a trial for each kind of id to the report.
func (c *cluster) calls(ctx context.Context, store string, report *Report, kinds ...IDs) error {
	for _, ids := range kinds {
		c.say("%s store, %s ids", store, ids)
		t := Trial{Store: store, IDs: ids}
		if err := c.measureCalls(ctx, &t); err != nil {
			return fmt.Errorf("%s store, %s ids: %w", store, ids, err)
		}
		report.Trials = append(report.Trials, t)
	}
	return nil
}

// starts completes those trials. The kills come last, because a killed node has no filters for minutes.
func (c *cluster) starts(ctx context.Context, store string, report *Report, kinds ...IDs) error {
	for _, measure := range []func(context.Context, *Trial) error{c.measureRestart, c.measureKill} {
		for _, ids := range kinds {
			if err := measure(ctx, report.Trial(store, ids)); err != nil {
				return fmt.Errorf("%s store, %s ids: %w", store, ids, err)
			}
		}
	}
	return nil
}

// warmUp has the nodes fill the filters that the loads will use. A restored node begins without them.
func (c *cluster) warmUp(ctx context.Context, ids IDs) error {
	if _, err := c.fullLoad(ctx, c.Warmup/3, c.readNewest); err != nil {
		return err
	}
	if _, err := c.fullLoad(ctx, c.Warmup, c.appendTo(ids)); err != nil {
		return err
	}
	return c.plan.AwaitCompactions(ctx, patience)
}

// measureCalls has the recalls last, because some releases purge them long after. It counts no erasure that comes
// later than that.
func (c *cluster) measureCalls(ctx context.Context, t *Trial) (err error) {
	if err := c.warmUp(ctx, t.IDs); err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	if t.Appends, err = c.writes(ctx, c.Duration, c.appendTo(t.IDs)); err != nil {
		return fmt.Errorf("append: %w", err)
	}
	c.say("  %.0f appends/s, %.0f bytes written for each", t.Appends.PerSecond, t.Appends.Written)
	pages, err := c.fullLoad(ctx, c.Duration, c.readNewest)
	if err != nil {
		return fmt.Errorf("read: %w", err)
	}
	t.Pages = pages.PerSecond
	c.say("  %.0f pages/s", t.Pages)
	if t.Recalls, err = c.writes(ctx, c.Duration, c.appendAndRecall(t.IDs)); err != nil {
		return fmt.Errorf("recall: %w", err)
	}
	c.say("  with recalls: %.0f appends/s, %.0f bytes written for each", t.Recalls.PerSecond, t.Recalls.Written)
	for _, node := range c.nodes.Nodes {
		t.Peak = max(t.Peak, process.PeakMemory(node.PID()))
	}
	c.say("  p99 of an append %v, peak memory %d MiB", t.Appends.Latency.P99, t.Peak>>20)
	return nil
}

func (c *cluster) measureRestart(ctx context.Context, t *Trial) (err error) {
	if t.Start, err = c.restart(ctx); err != nil {
		return fmt.Errorf("restart: %w", err)
	}
	restarted, err := c.fullLoad(ctx, c.Warmup, c.appendTo(t.IDs))
	if err != nil {
		return fmt.Errorf("append after a restart: %w", err)
	}
	t.Restarted = restarted.PerSecond
	c.say("  %s ids: start %v, then %.0f appends/s", t.IDs, t.Start.Round(time.Millisecond), t.Restarted)
	return nil
}

func (c *cluster) measureKill(ctx context.Context, t *Trial) (err error) {
	if _, err := c.fullLoad(ctx, c.Warmup/3, c.appendTo(t.IDs)); err != nil {
		return fmt.Errorf("append before a kill: %w", err)
	}
	if t.Killed, err = c.killAndStart(ctx); err != nil {
		return fmt.Errorf("start after a kill: %w", err)
	}
	c.say("  %s ids: start after a kill %v", t.IDs, t.Killed.Round(time.Millisecond))
	return nil
}

func (r *run) emptyStart(ctx context.Context) (took time.Duration, err error) {
	err = r.onCluster(ctx, clusterNodes, store{}, func(c *cluster) (err error) {
		took, err = c.restart(ctx)
		return err
	})
	return took, err
}

// writes counts bytes until the compactions have ended. Otherwise a store that falls behind would look cheap.
func (c *cluster) writes(ctx context.Context, d time.Duration, call call) (w Writes, err error) {
	before, err := c.plan.Sample(ctx)
	if err != nil {
		return w, err
	}
	if w.Measured, err = c.fullLoad(ctx, d, call); err != nil {
		return w, err
	}
	if err := c.settle(ctx); err != nil {
		return w, err
	}
	after, err := c.plan.Sample(ctx)
	if err != nil {
		return w, err
	}
	w.Written = after.Since(before).Written / clusterNodes / float64(w.Calls)
	return w, nil
}

func (c *cluster) appendTo(ids IDs) call {
	return func(ctx context.Context) error {
		_, err := c.append(ctx, c.traffic.choose(ids))
		return err
	}
}

func (c *cluster) appendAndRecall(ids IDs) call {
	return func(ctx context.Context) error {
		sent, err := c.append(ctx, c.traffic.choose(ids))
		if err != nil {
			return err
		}
		return c.mayRecall(ctx, sent)
	}
}

// readNewest gives all conversations the same chance, so that few pages come from a cache.
func (c *cluster) readNewest(ctx context.Context) error {
	timeline := timelineOf(rand.IntN(c.Conversations))
	page, err := c.client.Read(ctx, timeline, client.Newest(pageMessages))
	if err == nil && len(page.Messages) == 0 {
		err = fmt.Errorf("the newest page of %s is empty", timeline)
	}
	return err
}

// quiet returns the bytes that nodes write for each byte of their Raft logs, at one message a second.
func (c *cluster) quiet(ctx context.Context) (ratio float64, err error) {
	c.say("%s store, one message a second for %v", Aged, c.Quiet)
	_, used, err := c.measure(ctx, load.Load{Callers: 1, Rate: 1, Duration: c.Quiet}, c.appendTo(TimeOrdered))
	return used.Written / used.Logged, err
}
