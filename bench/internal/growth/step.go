package growth

import (
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"time"

	"tidemark"
	"tidemark/bench/internal/suite"
	"tidemark/bench/process"
	"tidemark/client"
	"tidemark/testbed/load"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/measure"
)

// step is a turn at one size.
type step struct {
	*suite.Turn
	size
	// page is the number of messages that a read asks for.
	page  int
	calls load.Load
	// burst is the number of messages that a node misses before it catches up, and that come just before it is killed.
	// If it is 0, no operation on whole nodes is measured.
	burst int

	leader   measure.Node
	follower *localcluster.Node
	// peak is the largest resident memory that a node has had.
	peak int64
}

func (g *step) measure(ctx context.Context) error {
	g.Plan.Prefix = "growth"
	if err := g.findLeader(ctx); err != nil {
		return err
	}
	g.Record("messages", suite.Number, float64(g.timelines*g.each+g.tails))
	parts := []func(context.Context) error{g.fill, g.findLeader, g.openTails, g.reads, g.appends, g.memory}
	if g.burst > 0 {
		parts = append(parts, g.findLeader, g.snapshots, g.backup, g.restart, g.catchUp, g.kill, g.join)
	}
	for _, part := range parts {
		if err := part(ctx); err != nil {
			return err
		}
		for _, node := range g.Nodes[:nodes] { // after each part, because a restart resets the kernel's count
			g.peak = max(g.peak, process.PeakMemory(node.PID()))
		}
	}
	g.Record("peak", suite.Bytes, float64(g.peak))
	return nil
}

func (g *step) findLeader(ctx context.Context) error {
	both, err := g.Plan.LeaderAndFollower(ctx, g.SDK)
	if err != nil {
		return err
	}
	g.leader = both[0]
	for _, node := range g.Nodes {
		if node.Listen == both[1].Endpoint {
			g.follower = node
		}
	}
	return nil
}

// fill measures appends in batches. Their rate excludes the compactions that follow, and their cost includes them.
func (g *step) fill(ctx context.Context) error {
	before, err := g.Plan.Sample(ctx)
	if err != nil {
		return err
	}
	begin, messages := time.Now(), float64(g.timelines*g.each)
	if err := g.add(ctx, measure.RoundRobin(g.timelines, g.each, g.Plan.Timeline)); err != nil {
		return err
	}
	g.Record(inBatch+": calls/s", suite.Number, messages/time.Since(begin).Seconds())
	if err := g.flush(ctx); err != nil {
		return err
	}
	after, err := g.Plan.Sample(ctx)
	if err != nil {
		return err
	}
	used := after.Since(before)
	g.RecordTime(inBatch+": CPU each", used.Per("message", messages).Processor)
	g.Record("log/message", suite.Bytes, used.Logged/messages/nodes)
	g.Record("written/message", suite.Bytes, used.Written/messages/nodes)
	g.Record("written/payload", suite.Number, used.Written/messages/nodes/float64(g.payload))
	stored, err := g.DiskUse("store")
	g.Record("store/message", suite.Bytes, stored/messages)
	return err
}

// flush has all nodes make everything durable, and waits until their compactions end.
func (g *step) flush(ctx context.Context) error {
	for _, node := range g.Nodes {
		if err := g.waitApplied(ctx, node); err != nil {
			return err
		}
		if _, _, err := g.SDK.Cluster().At(node.Listen).TakeSnapshot(ctx); err != nil {
			return err
		}
	}
	return g.Settle(ctx)
}

// add appends a message for each timeline that the sequence yields.
func (g *step) add(ctx context.Context, timelines iter.Seq[tidemark.TimelineID]) error {
	draft := func(timeline tidemark.TimelineID) client.Draft { return measure.Draft(timeline, g.payload) }
	batches := measure.InBatches(timelines, measure.BatchSize(g.payload), draft)
	return measure.InParallel(ctx, measure.Fillers, batches, func(ctx context.Context, batch []client.Draft) error {
		ctx, cancel := context.WithTimeout(ctx, suite.Patience)
		defer cancel()
		_, err := g.SDK.AppendBatch(ctx, batch)
		return err
	})
}

func (g *step) anyTimeline() tidemark.TimelineID { return g.Plan.Timeline(rand.IntN(g.timelines)) }

// addAny appends n messages to random timelines.
func (g *step) addAny(ctx context.Context, n int) error {
	return g.add(ctx, measure.RoundRobin(n, 1, func(int) tidemark.TimelineID { return g.anyTimeline() }))
}

func (g *step) recordCall(name string, m load.Measured, used measure.Usage, err error) error {
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	g.Record(name+": calls/s", suite.Number, m.PerSecond)
	g.RecordTime(name+": p50", m.Latency.P50)
	g.RecordTime(name+": p99", m.Latency.P99)
	g.RecordTime(name+": CPU each", used.Per(name, float64(m.Calls)).Processor)
	return nil
}

// appends follows the reads, because it adds messages.
func (g *step) appends(ctx context.Context) error {
	call := func(ctx context.Context) error {
		_, err := g.SDK.Append(ctx, measure.Draft(g.anyTimeline(), g.payload))
		return err
	}
	n := int(g.calls.Duration.Seconds() * float64(min(roundAppends, roundBytes/g.payload)))
	if _, _, err := g.MeasureCalls(ctx, n/6, callers, call); err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	m, used, err := g.MeasureCalls(ctx, n, callers, call)
	return g.recordCall(appendCall, m, used, err)
}

// reads measures linearizable pages on the leader.
func (g *step) reads(ctx context.Context) error {
	c, err := g.Plan.Reader(ctx, g.leader, g.timelines)
	if err != nil {
		return err
	}
	defer c.Close()
	read := func(ctx context.Context, start client.ReadOption) error {
		page, err := c.Read(ctx, g.anyTimeline(), start, client.Limit(g.page), client.Linearizable())
		if err == nil && len(page.Messages) == 0 {
			err = fmt.Errorf("a page of %s is empty", page.Timeline.ID)
		}
		return err
	}
	m, used, err := g.Measure(ctx, g.calls, func(ctx context.Context) error { return read(ctx, client.Newest(g.page)) })
	if err := g.recordCall(newestPage, m, used, err); err != nil {
		return err
	}
	m, used, err = g.Measure(ctx, g.calls, func(ctx context.Context) error {
		return read(ctx, client.From(tidemark.SeqID(1+rand.IntN(g.each-g.page+1))))
	})
	return g.recordCall(forwardPage, m, used, err)
}

// memory reads the memory of the largest node, before and after a garbage collection.
func (g *step) memory(ctx context.Context) error {
	var resident, live float64
	for _, address := range g.Plan.HTTP {
		before, err := g.metric(ctx, address, measure.MetricResident)
		if err != nil {
			return err
		}
		collected, err := g.Plan.ReadMemory(ctx, address)
		if err != nil {
			return err
		}
		resident, live = max(resident, before), max(live, float64(collected.Live))
	}
	g.Record("resident", suite.Bytes, resident)
	g.Record("live", suite.Bytes, live)
	return nil
}

// metric asks the node at the HTTP address.
func (g *step) metric(ctx context.Context, address, name string) (float64, error) {
	m, err := g.Plan.ReadMetrics(ctx, address)
	if err != nil {
		return 0, err
	}
	return m.Value(name)
}
