package age

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark/internal/testbed/load"
)

const (
	metricStalls = "tidemark_store_write_stalls_total"
	// The end of a sustained load is the last of endParts parts: five of thirty minutes.
	endParts = 6
)

// Sustained is a long full load of appends into all conversations, with recalls.
type Sustained struct {
	load.Measured
	// Slowest has, for each second, the time of the slowest call that ended in it. It is 0 if none did.
	Slowest []time.Duration
	// Written has the bytes that a node wrote in each sixth of the time.
	Written []float64
	// Stalls is how often the store stopped all writes, on all nodes together.
	Stalls int
	// Killed is the time of a start after SIGKILL at the end of the load, and Start that after a clean stop. Only here
	// have the Raft logs had the time to fill.
	Killed, Start time.Duration
}

// partOf returns the seconds of a sixth of the time.
func partOf(seconds int) int { return max(seconds/endParts, 1) }

func sum(seconds []int64) (calls float64) {
	for _, n := range seconds {
		calls += float64(n)
	}
	return calls
}

// EndRate is the rate in the last sixth of the time.
func (s *Sustained) EndRate() float64 {
	part := partOf(len(s.Seconds))
	return sum(s.Seconds[len(s.Seconds)-part:]) / float64(part)
}

// WrittenEach returns the bytes for a message in each sixth. It shows how that cost follows the size of the store.
func (s *Sustained) WrittenEach() (bytes []float64) {
	part := partOf(len(s.Seconds))
	for i, written := range s.Written {
		bytes = append(bytes, written/sum(s.Seconds[i*part:(i+1)*part]))
	}
	return bytes
}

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

func (r *run) sustained(ctx context.Context, from store) (*Sustained, error) {
	r.say("%s store, full load for %v", Young, r.Sustained)
	s := &Sustained{}
	err := r.onCluster(ctx, clusterNodes, from, func(c *cluster) (err error) {
		// The caches fill first, so that the slowest call is not one of a cold start.
		if _, err := c.fullLoad(ctx, r.Warmup, c.appendTo(TimeOrdered)); err != nil {
			return fmt.Errorf("warm up: %w", err)
		}
		both, bothCtx := errgroup.WithContext(ctx)
		both.Go(func() (err error) {
			s.Measured, s.Slowest, err = c.longLoad(bothCtx)
			return err
		})
		both.Go(func() (err error) {
			s.Written, err = c.writtenInParts(bothCtx)
			return err
		})
		if err := both.Wait(); err != nil {
			return err
		}
		if s.Stalls, err = c.stalls(ctx); err != nil {
			return err
		}
		if s.Killed, err = c.killAndStart(ctx); err != nil {
			return fmt.Errorf("start after a kill: %w", err)
		}
		s.Start, err = c.restart(ctx)
		return err
	})
	return s, err
}

// longLoad also returns the slowest append of each second.
func (c *cluster) longLoad(ctx context.Context) (load.Measured, []time.Duration, error) {
	calls := &slowest{begin: time.Now(), seconds: make([]time.Duration, c.Sustained/time.Second)}
	measured, err := c.fullLoad(ctx, c.Sustained.Truncate(time.Second), func(ctx context.Context) error {
		begun := time.Now()
		sent, err := c.append(ctx, c.traffic.chooseAny())
		if err != nil {
			return err
		}
		calls.note(begun)
		return c.mayRecall(ctx, sent)
	})
	return measured, calls.seconds, err
}

// writtenInParts returns the bytes that a node writes in each sixth of a long load that begins now.
func (c *cluster) writtenInParts(ctx context.Context) (written []float64, err error) {
	seconds := int(c.Sustained / time.Second)
	at := time.Now()
	before, err := c.plan.Sample(ctx)
	if err != nil {
		return nil, err
	}
	for range min(seconds, endParts) {
		at = at.Add(time.Duration(partOf(seconds)) * time.Second)
		if err := load.SleepUntil(ctx, at); err != nil {
			return nil, err
		}
		after, err := c.plan.Sample(ctx)
		if err != nil {
			return nil, err
		}
		written = append(written, after.Since(before).Written/clusterNodes)
		before = after
	}
	return written, nil
}

func (c *cluster) stalls(ctx context.Context) (stalls int, err error) {
	for _, address := range c.plan.HTTP {
		metrics, err := c.plan.ReadMetrics(ctx, address)
		if err != nil {
			return 0, err
		}
		n, err := metrics.Value(metricStalls)
		if err != nil {
			return 0, err
		}
		stalls += int(n)
	}
	return stalls, nil
}
