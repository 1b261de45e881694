package age

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/testbed/load"
)

// slowest notes the slowest call of each second. It is safe for concurrent use.
type slowest struct {
	begin   time.Time
	mu      sync.Mutex
	seconds []time.Duration
}

// note counts a call that ends now. One that outlasts the load belongs to its last second: it may be a stall.
func (s *slowest) note(begun time.Time) {
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	second := min(int(now.Sub(s.begin)/time.Second), len(s.seconds)-1)
	s.seconds[second] = max(s.seconds[second], now.Sub(begun))
}

// measureLong appends into all conversations, with recalls.
func (c *cluster) measureLong(ctx context.Context) error {
	// The caches fill first, so that the slowest call is not one of a cold start.
	warm, err := c.fullLoad(ctx, c.warmup, c.appendAny(func(time.Time) {}))
	if err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	c.Say("full load for %v", c.sustained)
	profiled := make(chan error, 1)
	go func() { profiled <- c.profile(ctx) }()
	calls := &slowest{begin: time.Now(), seconds: make([]time.Duration, c.sustained/time.Second)}
	full := load.Load{Callers: c.callers, Duration: c.sustained.Truncate(time.Second)}
	m, used, err := c.Measure(ctx, full, c.appendAny(calls.note))
	if err != nil {
		return err
	}
	c.recordSeconds(m, calls.seconds)
	messages := float64(m.Calls)
	c.RecordTime("CPU of all nodes for a message", used.Per("message", messages).Processor)
	c.Record("written by a node for a message, with the Raft log", suite.Bytes, used.Written/clusterNodes/messages)
	if err := errors.Join(c.recordTables(ctx, warm.Calls+m.Calls), c.recordMemory(ctx)); err != nil {
		return err
	}
	if err := <-profiled; err != nil {
		c.Say("there is no CPU profile: %v", err)
	}
	// Only here have the Raft logs had the time to fill.
	return c.measureKill(ctx)
}

// appendAny calls acknowledged before a recall.
func (c *cluster) appendAny(acknowledged func(begun time.Time)) call {
	return func(ctx context.Context) error {
		begun := time.Now()
		sent, err := c.append(ctx, c.traffic.chooseAny())
		if err != nil {
			return err
		}
		acknowledged(begun)
		return c.mayRecall(ctx, sent)
	}
}

func (c *cluster) recordSeconds(m load.Measured, slowest []time.Duration) {
	rates := suite.Curve{Title: "Appends in each second", X: suite.Nanoseconds, Y: suite.Number}
	waits := suite.Curve{Title: "Slowest append in each second", X: suite.Nanoseconds, Y: suite.Nanoseconds}
	sixth := max(len(slowest)/6, 1)
	var lastSixth float64
	for i, wait := range slowest {
		at := float64(time.Duration(i+1) * time.Second)
		rates.Add(at, float64(m.Seconds[i]))
		if wait > 0 {
			waits.Add(at, float64(wait))
		}
		if i >= len(slowest)-sixth {
			lastSixth += float64(m.Seconds[i]) / float64(sixth)
		}
	}
	c.Draw(rates, waits)
	c.Record(appendRate, suite.Number, m.PerSecond)
	c.Record("appends/s in the last sixth of the time", suite.Number, lastSixth)
	c.RecordTime("p99", m.Latency.P99)
	c.Record(slowestOverP99, suite.Number, float64(slices.Max(slowest))/float64(m.Latency.P99))
}

// recordTables needs the number of messages since the nodes' start. The flushes say how far the bytes can be trusted:
// after few of them, one compaction more or less changes much.
func (c *cluster) recordTables(ctx context.Context, messages int64) error {
	work, err := c.storeWork(ctx)
	if err != nil {
		return err
	}
	copies := float64(messages * clusterNodes)
	c.Record(tableBytes, suite.Bytes, (work.flushed+work.compacted)/copies)
	c.Record("of that by compactions", suite.Bytes, work.compacted/copies)
	c.Record("flushes of a node", suite.Number, work.flushes/clusterNodes)
	c.Record("write stalls of all nodes", suite.Number, work.stalls)
	c.Record("seconds that a node's writes rested for compactions", suite.Number, work.slowedSeconds/clusterNodes)
	return nil
}
