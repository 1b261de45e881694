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

// warmupShare is the number of measured messages for each message of the warm-up.
const warmupShare = 40

// seconds counts the appends of each second, and notes the slowest. It is safe for concurrent use.
type seconds struct {
	begin   time.Time
	mu      sync.Mutex
	appends []float64
	slowest []time.Duration
}

// note counts an append that ends now.
func (s *seconds) note(begun time.Time) {
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	second := int(now.Sub(s.begin) / time.Second)
	for len(s.appends) <= second {
		s.appends, s.slowest = append(s.appends, 0), append(s.slowest, 0)
	}
	s.appends[second]++
	s.slowest[second] = max(s.slowest[second], now.Sub(begun))
}

// measureLong appends into all conversations, with recalls. The number of messages is fixed, because the bytes that
// compactions write for a message rise in steps as the store grows.
func (c *cluster) measureLong(ctx context.Context) error {
	// The caches fill first, so that the slowest call is not one of a cold start.
	warm, _, err := c.MeasureCalls(ctx, c.sustained/warmupShare, c.callers, c.appendAny(func(time.Time) {}))
	if err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	c.Say("full load for %s messages", count(c.sustained))
	profiled := make(chan error, 1)
	// The profile covers about the first half of the load, so that it does not delay the kill.
	go func() { profiled <- c.profile(ctx, max(warm.Lasted*warmupShare/2, time.Second)) }()
	calls := &seconds{begin: time.Now()}
	m, used, err := c.MeasureCalls(ctx, c.sustained, c.callers, c.appendAny(calls.note))
	if err != nil {
		return err
	}
	c.recordSeconds(m, calls)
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

func (c *cluster) recordSeconds(m load.Measured, calls *seconds) {
	rates := suite.Curve{Title: "Appends in each second", X: suite.Nanoseconds, Y: suite.Number}
	waits := suite.Curve{Title: "Slowest append in each second", X: suite.Nanoseconds, Y: suite.Nanoseconds}
	whole := max(int(m.Lasted/time.Second), 1) // the rest of a second has no rate
	sixth := max(whole/6, 1)
	var lastSixth float64
	for i, wait := range calls.slowest {
		at := float64(time.Duration(i+1) * time.Second)
		if i < whole {
			rates.Add(at, calls.appends[i])
		}
		if wait > 0 {
			waits.Add(at, float64(wait))
		}
		if i < whole && i >= whole-sixth {
			lastSixth += calls.appends[i] / float64(sixth)
		}
	}
	c.Draw(rates, waits)
	c.Record(appendRate, suite.Number, m.PerSecond)
	c.Record("appends/s in the last sixth of the time", suite.Number, lastSixth)
	c.RecordTime("p99", m.Latency.P99)
	c.Record(slowestOverP99, suite.Number, float64(slices.Max(calls.slowest))/float64(m.Latency.P99))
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
