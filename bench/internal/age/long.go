package age

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/internal/testbed/load"
)

const slowestOverP99 = "slowest append ÷ p99"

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
	if _, err := c.fullLoad(ctx, c.warmup, c.appendTo(TimeOrdered)); err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	c.Say("full load for %v", c.sustained)
	calls := &slowest{begin: time.Now(), seconds: make([]time.Duration, c.sustained/time.Second)}
	before, err := c.Plan.Sample(ctx)
	if err != nil {
		return err
	}
	m, err := c.fullLoad(ctx, c.sustained.Truncate(time.Second), func(ctx context.Context) error {
		begun := time.Now()
		sent, err := c.append(ctx, c.traffic.chooseAny())
		if err != nil {
			return err
		}
		calls.note(begun)
		return c.mayRecall(ctx, sent)
	})
	if err != nil {
		return err
	}
	after, err := c.Plan.Sample(ctx)
	if err != nil {
		return err
	}
	c.recordSeconds(m, calls.seconds)
	used := after.Since(before)
	messages := float64(m.Calls)
	c.RecordTime("CPU of all nodes for a message", used.Per("message", messages).Processor)
	c.Record("written by a node for a message", suite.Bytes, used.Written/clusterNodes/messages)
	c.Record("the same without the Raft log", suite.Bytes, (used.Written-used.Logged)/clusterNodes/messages)
	c.recordPeak()
	if err := c.recordStalls(ctx); err != nil {
		return err
	}
	// Only here have the Raft logs had the time to fill.
	took, err := c.KillAndStart(ctx)
	if err != nil {
		return fmt.Errorf("start after a kill: %w", err)
	}
	c.RecordTime("then a start after a kill", took)
	return nil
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
	c.Record("appends/s", suite.Number, m.PerSecond)
	c.Record("appends/s in the last sixth of the time", suite.Number, lastSixth)
	c.RecordTime("p99", m.Latency.P99)
	c.Record(slowestOverP99, suite.Number, float64(slices.Max(slowest))/float64(m.Latency.P99))
}

func (c *cluster) recordStalls(ctx context.Context) error {
	var stalls float64
	for _, address := range c.Plan.HTTP {
		metrics, err := c.Plan.ReadMetrics(ctx, address)
		if err != nil {
			return err
		}
		n, err := metrics.Value("tidemark_store_write_stalls_total")
		if err != nil {
			return err
		}
		stalls += n
	}
	c.Record("write stalls of all nodes", suite.Number, stalls)
	return nil
}
