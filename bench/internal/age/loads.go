package age

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/bench/process"
	"tidemark/client"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/measure"
)

const (
	// pageMessages is what a phone asks for when it opens a conversation.
	pageMessages = 20
	// joinStep is the length of the loads that follow each other until a new node votes.
	joinStep = 2 * time.Second
)

// call is one operation of a load.
type call = func(context.Context) error

// fullLoad has all callers make calls for a time.
func (c *cluster) fullLoad(ctx context.Context, d time.Duration, call call) (load.Measured, error) {
	measured, _, err := c.Measure(ctx, load.Load{Callers: c.callers, Duration: d}, call)
	return measured, err
}

// writes makes a full load, and returns what the nodes used until their compactions had ended. Otherwise a store that
// falls behind would look cheap.
func (c *cluster) writes(ctx context.Context, call call) (m load.Measured, u measure.Usage, err error) {
	before, err := c.Plan.Sample(ctx)
	if err != nil {
		return m, u, err
	}
	if m, err = c.fullLoad(ctx, c.duration, call); err != nil {
		return m, u, err
	}
	if err := c.Settle(ctx); err != nil {
		return m, u, err
	}
	after, err := c.Plan.Sample(ctx)
	if err != nil {
		return m, u, err
	}
	return m, after.Since(before), nil
}

// append adds a message to a conversation, and to the inboxes of its users if it has recipients.
func (c *cluster) append(ctx context.Context, conversation int) (*client.AppendResult, error) {
	return c.SDK.Append(ctx, c.traffic.draft(conversation), client.FanOut())
}

func (c *cluster) appendTo(ids IDs) call {
	return func(ctx context.Context) error {
		_, err := c.append(ctx, c.traffic.choose(ids))
		return err
	}
}

// readNewest gives all conversations the same chance, so that few pages come from a cache.
func (c *cluster) readNewest(ctx context.Context) error {
	timeline := timelineOf(rand.IntN(c.conversations))
	page, err := c.SDK.Read(ctx, timeline, client.Newest(pageMessages))
	if err == nil && len(page.Messages) == 0 {
		err = fmt.Errorf("the newest page of %s is empty", timeline)
	}
	return err
}

// warmUp has the nodes fill the filters that the loads will use. A restored node begins without them.
func (c *cluster) warmUp(ctx context.Context, ids IDs) error {
	if _, err := c.fullLoad(ctx, c.warmup/3, c.readNewest); err != nil {
		return err
	}
	if _, err := c.fullLoad(ctx, c.warmup, c.appendTo(ids)); err != nil {
		return err
	}
	return c.Settle(ctx)
}

func (c *cluster) measureYoung(ctx context.Context) error { return c.measureCalls(ctx, c.young) }

func (c *cluster) measureAged(ctx context.Context) error {
	if err := c.measureCalls(ctx, c.aged); err != nil {
		return err
	}
	if c.quiet > 0 {
		_, used, err := c.Measure(ctx, load.Load{Callers: 1, Rate: 1, Duration: c.quiet}, c.appendTo(TimeOrdered))
		if err != nil {
			return err
		}
		c.Record("one message a second: bytes written ÷ those of the Raft log", suite.Number, used.Written/used.Logged)
	}
	return c.measureJoin(ctx)
}

func (c *cluster) measureStarved(ctx context.Context) error {
	if err := c.starve(ctx); err != nil {
		return err
	}
	return c.measureCalls(ctx, c.aged)
}

// measureCalls begins on a store with so many messages.
func (c *cluster) measureCalls(ctx context.Context, messages int) error {
	stored, err := c.DiskUse("store")
	if err != nil {
		return err
	}
	c.Record("store of a node, for a message", suite.Bytes, stored/float64(messages))
	for _, ids := range idKinds {
		if err := c.warmUp(ctx, ids); err != nil {
			return fmt.Errorf("warm up: %w", err)
		}
		appends, used, err := c.writes(ctx, c.appendTo(ids))
		if err != nil {
			return fmt.Errorf("append: %w", err)
		}
		kind := ids.String() + " ids: "
		c.Record(kind+"appends/s", suite.Number, appends.PerSecond)
		c.RecordTime(kind+"p99", appends.Latency.P99)
		c.Record(kind+"written by a node for a message", suite.Bytes, used.Written/clusterNodes/float64(appends.Calls))
	}
	pages, err := c.fullLoad(ctx, c.duration, c.readNewest)
	if err != nil {
		return fmt.Errorf("read: %w", err)
	}
	c.Record("newest pages/s", suite.Number, pages.PerSecond)
	c.recordPeak()
	return nil
}

func (c *cluster) recordPeak() {
	var peak int64
	for _, node := range c.Nodes {
		peak = max(peak, process.PeakMemory(node.PID()))
	}
	c.Record("peak memory of a node", suite.Bytes, float64(peak))
}

func (c *cluster) measureJoin(ctx context.Context) error {
	var calls int64
	took, err := c.AddNode(ctx, func(ctx context.Context) error {
		step, err := c.fullLoad(ctx, joinStep, c.appendTo(TimeOrdered))
		calls += step.Calls
		return err
	})
	if err != nil {
		return err
	}
	c.RecordTime("a fourth node joins under full load", took)
	c.Record("appends/s meanwhile", suite.Number, float64(calls)/took.Seconds())
	return nil
}

// measureStarts has the kill last, because a killed node may lack its filters for minutes.
func (c *cluster) measureStarts(ctx context.Context, ids IDs) error {
	if err := c.warmUp(ctx, ids); err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	warm, err := c.fullLoad(ctx, c.duration, c.appendTo(ids))
	if err != nil {
		return err
	}
	c.Record("appends/s of warm nodes", suite.Number, warm.PerSecond)
	for _, after := range []struct {
		what  string
		start func(context.Context) (time.Duration, error)
	}{{"a stop", c.Restart}, {"a kill", c.KillAndStart}} {
		took, err := after.start(ctx)
		if err != nil {
			return fmt.Errorf("start after %s: %w", after.what, err)
		}
		cold, err := c.fullLoad(ctx, c.warmup, c.appendTo(ids))
		if err != nil {
			return fmt.Errorf("append after %s: %w", after.what, err)
		}
		c.RecordTime("start after "+after.what, took)
		c.Record("appends/s after "+after.what+" ÷ warm", suite.Number, cold.PerSecond/warm.PerSecond)
	}
	return nil
}
