package age

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/client"
	"tidemark/testbed/load"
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

// warmLoad measures a full load after the same one has filled the caches.
func (c *cluster) warmLoad(ctx context.Context, call call) (load.Measured, error) {
	measured, _, err := c.Measure(ctx, load.Load{Callers: c.callers, Warmup: c.warmup, Duration: c.duration}, call)
	return measured, err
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

func (c *cluster) measureStore(ctx context.Context) error {
	stored, err := c.DiskUse("store")
	if err != nil {
		return err
	}
	c.Record(diskBytes, suite.Bytes, stored/float64(c.aged))
	pages, err := c.warmLoad(ctx, c.readNewest)
	if err != nil {
		return err
	}
	c.Record(pageRate, suite.Number, pages.PerSecond)
	c.RecordTime("p99", pages.Latency.P99)
	if c.quiet == 0 {
		return nil
	}
	_, used, err := c.Measure(ctx, load.Load{Callers: 1, Rate: 1, Duration: c.quiet}, c.appendTo(TimeOrdered))
	if err != nil {
		return err
	}
	c.Record("one message a second: bytes written ÷ those of the Raft log", suite.Number, used.Written/used.Logged)
	return nil
}

// measureSmall sets the flags itself, so that the store is never filled with them.
func (c *cluster) measureSmall(ctx context.Context) error {
	for _, node := range c.Nodes {
		node.Args = append(node.Args, smallFlags...)
	}
	if _, err := c.Restart(ctx); err != nil {
		return err
	}
	for _, ids := range idKinds {
		appends, err := c.warmLoad(ctx, c.appendTo(ids))
		if err != nil {
			return fmt.Errorf("append: %w", err)
		}
		c.Record(fmt.Sprintf("appends/s with %s ids", ids), suite.Number, appends.PerSecond)
	}
	pages, err := c.fullLoad(ctx, c.duration, c.readNewest)
	if err != nil {
		return fmt.Errorf("read: %w", err)
	}
	c.Record(pageRate, suite.Number, pages.PerSecond)
	return c.recordMemory(ctx)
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

func (c *cluster) measureStarts(ctx context.Context) error {
	warm, err := c.warmLoad(ctx, c.appendTo(Random))
	if err != nil {
		return err
	}
	c.Record("appends/s of warm nodes", suite.Number, warm.PerSecond)
	if err := c.measureKill(ctx); err != nil {
		return err
	}
	cold, err := c.fullLoad(ctx, c.duration, c.appendTo(Random))
	if err != nil {
		return fmt.Errorf("append after a kill: %w", err)
	}
	c.Record(coldOverWarm, suite.Number, cold.PerSecond/warm.PerSecond)
	took, err := c.Restart(ctx)
	if err != nil {
		return fmt.Errorf("start after a stop: %w", err)
	}
	c.RecordTime("start after a stop", took)
	return nil
}

func (c *cluster) measureKill(ctx context.Context) error {
	took, err := c.KillAndStart(ctx)
	if err != nil {
		return fmt.Errorf("start after a kill: %w", err)
	}
	c.RecordTime(startAfterKill, took)
	return nil
}
