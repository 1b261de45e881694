package growth

import (
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/measure"
)

// Step is what was measured at one size.
type Step struct {
	// Messages is the number of messages before reads and appends are measured. Timelines is the
	// number of timelines that are read, and Payload the size of a message.
	Messages  int64 `json:"messages"`
	Timelines int   `json:"timelines"`
	Payload   int   `json:"payload_bytes"`
	Tails     int   `json:"tails"`
	// Fill is the cost of growing to this size from the step before.
	Fill Fill `json:"fill"`
	// Calls are measured one after the other, appends last because they add messages.
	Calls []Call `json:"calls"`
	Space Space  `json:"space"`
	// Times are nil if they were not measured.
	Times *Times `json:"times,omitempty"`
}

// Fill is the cost of appends in batches, and of the compactions that follow.
type Fill struct {
	Messages int           `json:"messages"`
	Took     time.Duration `json:"took_ns"`
	// PerSecond excludes the compactions, Servers includes them.
	PerSecond float64           `json:"messages_per_second"`
	Servers   measure.ServerUse `json:"servers"`
	// LogBytes is what each node's Raft log received per message, and Written all that a node
	// wrote. Amplification is Written per byte of payload.
	LogBytes      float64 `json:"log_bytes_per_message"`
	Written       float64 `json:"written_bytes_per_message"`
	Amplification float64 `json:"written_bytes_per_payload_byte"`
}

// Call is the measurement of one kind of call.
type Call struct {
	// Call is one of Calls.
	Call string `json:"call"`
	measure.Run
}

// The kinds of calls.
const (
	Append  = "append"
	Newest  = "newest page"
	Forward = "forward page"
)

// Calls returns all kinds, in the order in which reports show them.
func Calls() []string { return []string{Append, Newest, Forward} }

// step grows the cluster to a size, and measures it there.
func (g *growing) step(ctx context.Context, s size) (step Step, err error) {
	if step.Fill, err = g.grow(ctx, s); err != nil {
		return step, err
	}
	leader, follower, err := g.leader(ctx)
	if err != nil {
		return step, err
	}
	closeTails, err := g.openTails(ctx, follower, s)
	if err != nil {
		return step, err
	}
	defer closeTails()
	step.Messages, step.Timelines, step.Payload, step.Tails = g.messages.Load(), s.timelines, s.payload, s.tails
	if step.Space.Store, err = g.stored(); err != nil {
		return step, err
	}
	step.Space.StorePerMessage = step.Space.Store / float64(step.Messages)
	g.Say("%d messages of %d bytes in %d timelines, %d tails", step.Messages, s.payload, s.timelines, s.tails)
	for _, name := range []string{Newest, Forward, Append} {
		call, err := g.call(ctx, leader, s, name)
		if err != nil {
			return step, fmt.Errorf("%s: %w", name, err)
		}
		g.Say("  %s: %.0f/s, p50 %s, p99 %s, CPU %s", name, call.PerSecond, measure.Rounded(call.Latency.P50),
			measure.Rounded(call.Latency.P99), measure.Rounded(call.Servers.Processor))
		step.Calls = append(step.Calls, call)
	}
	if err := g.memory(ctx, &step.Space); err != nil {
		return step, err
	}
	if s.long {
		step.Times, err = g.times(ctx, s)
		step.Space.Peak = max(step.Space.Peak, g.peak())
	}
	return step, err
}

// grow fills the missing timelines, and measures that until the compactions have ended.
func (g *growing) grow(ctx context.Context, s size) (f Fill, err error) {
	f.Messages = (s.timelines - g.timelines) * s.each
	if f.Messages <= 0 {
		return f, nil
	}
	// The compactions of the step before do not count.
	if err := g.settle(ctx); err != nil {
		return f, err
	}
	before, err := g.Sample(ctx)
	if err != nil {
		return f, err
	}
	begin, first := time.Now(), g.timelines
	missing := measure.RoundRobin(s.timelines-first, s.each,
		func(i int) tidemark.TimelineID { return g.Timeline(first + i) })
	if err := g.add(ctx, g.told(missing, f.Messages), s.payload); err != nil {
		return f, err
	}
	f.Took = time.Since(begin)
	g.timelines = s.timelines
	if err := g.settle(ctx); err != nil {
		return f, err
	}
	after, err := g.Sample(ctx)
	if err != nil {
		return f, err
	}
	used, messages, nodes := after.Since(before), float64(f.Messages), float64(len(g.HTTP))
	f.PerSecond = messages / f.Took.Seconds()
	f.Servers = used.Per("message", messages)
	f.LogBytes, f.Written = used.Logged/messages/nodes, used.Written/messages/nodes
	f.Amplification = f.Written / float64(s.payload)
	g.Say("%d messages in %v, %.0f/s", f.Messages, f.Took.Round(time.Millisecond), f.PerSecond)
	return f, nil
}

// add appends a message to each of the timelines, each time that it comes.
func (g *growing) add(ctx context.Context, timelines iter.Seq[tidemark.TimelineID], payload int) error {
	draft := func(timeline tidemark.TimelineID) client.Draft { return measure.Draft(timeline, payload) }
	batches := measure.InBatches(timelines, measure.BatchSize(payload), draft)
	return measure.InParallel(ctx, measure.Fillers, batches, func(ctx context.Context, batch []client.Draft) error {
		// Took and PerSecond show a stall.
		ctx, cancel := context.WithTimeout(ctx, longTimeout)
		defer cancel()
		_, err := g.writer.AppendBatch(ctx, batch)
		if err == nil {
			g.messages.Add(int64(len(batch)))
		}
		return err
	})
}

// toldEvery is the time between two reports of progress.
const toldEvery = 10 * time.Second

// told passes the timelines on, and reports progress.
func (g *growing) told(timelines iter.Seq[tidemark.TimelineID], n int) iter.Seq[tidemark.TimelineID] {
	return func(yield func(tidemark.TimelineID) bool) {
		passed, last := 0, time.Now()
		for timeline := range timelines {
			if passed++; passed%1024 == 0 && time.Since(last) >= toldEvery {
				last = time.Now()
				g.Say("  %d of %d messages", passed, n)
			}
			if !yield(timeline) {
				return
			}
		}
	}
}

// anyTimelines yields n random timelines.
func (g *growing) anyTimelines(n int) iter.Seq[tidemark.TimelineID] {
	return func(yield func(tidemark.TimelineID) bool) {
		for range n {
			if !yield(g.Timeline(rand.IntN(g.timelines))) {
				return
			}
		}
	}
}

// call measures one kind of call.
func (g *growing) call(ctx context.Context, leader measure.Node, s size, name string) (c Call, err error) {
	c.Call = name
	switch name {
	case Append:
		c.Run, err = g.appends(ctx, s)
	case Newest:
		c.Run, err = g.reads(ctx, leader, s, func() client.ReadOption { return client.Newest(s.page) })
	case Forward:
		c.Run, err = g.reads(ctx, leader, s, func() client.ReadOption {
			return client.From(tidemark.SeqID(1 + rand.IntN(max(s.each-s.page, 0)+1)))
		})
	}
	c.Repeat = 1
	return c, err
}

// appends measures single appends by the SDK to random timelines.
func (g *growing) appends(ctx context.Context, s size) (r measure.Run, err error) {
	c, err := client.New(g.Endpoints)
	if err != nil {
		return r, err
	}
	defer c.Close()
	var used measure.Usage
	r.Measured, used, err = g.Measure(ctx, func(ctx context.Context, _ int) error {
		_, err := c.Append(ctx, measure.Draft(g.Timeline(rand.IntN(s.timelines)), s.payload))
		if err == nil {
			g.messages.Add(1)
		}
		return err
	})
	r.Servers = used.Per("message", float64(r.Calls))
	return r, err
}

// reads measures linearizable reads of pages of random timelines, on the leader. start is where the
// next page begins.
func (g *growing) reads(
	ctx context.Context, leader measure.Node, s size, start func() client.ReadOption,
) (r measure.Run, err error) {
	c, err := g.Reader(ctx, leader, s.timelines)
	if err != nil {
		return r, err
	}
	defer c.Close()
	var used measure.Usage
	r.Measured, used, err = g.Measure(ctx, func(ctx context.Context, _ int) error {
		page, err := c.Read(ctx, g.Timeline(rand.IntN(s.timelines)), start(), client.Limit(s.page),
			client.Linearizable())
		if err == nil && len(page.Messages) == 0 {
			err = fmt.Errorf("a page of %s is empty", page.Timeline.ID)
		}
		return err
	})
	r.Servers = used.Per("page", float64(r.Calls))
	return r, err
}
