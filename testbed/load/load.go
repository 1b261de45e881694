package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
)

// Load says how calls are made.
type Load struct {
	// Callers is the maximum number of concurrent calls.
	Callers int
	// Rate is the number of calls started per second, however slow the cluster is (an open loop).
	// If it is 0, each caller starts the next call when its last one has ended (a closed loop).
	Rate float64
	// GiveUp ends an open loop early, with what was measured so far, once a call starts this much
	// later than it was due: the cluster cannot keep the rate. If it is 0, all calls are made,
	// however late.
	GiveUp time.Duration
	// Warmup is how long calls are made before the measurement, which takes Duration.
	Warmup, Duration time.Duration
}

const (
	maxCallers = 65_536
	maxRate    = 10_000_000
)

// Validate returns an error for the first field that is out of range.
func (l *Load) Validate() error {
	switch {
	case l.Callers < 1 || l.Callers > maxCallers:
		return tidemark.Invalid("callers", "must be 1 to %d; it is %d", maxCallers, l.Callers)
	case !(l.Rate >= 0 && l.Rate <= maxRate): // also not a number
		return tidemark.Invalid("rate", "must be 0 to %d; it is %v", maxRate, l.Rate)
	case l.Warmup < 0 || l.Warmup > time.Hour:
		return tidemark.Invalid("warmup", "must be 0 to 1h; it is %v", l.Warmup)
	case l.Duration < 100*time.Millisecond || l.Duration > time.Hour:
		return tidemark.Invalid("duration", "must be 100ms to 1h; it is %v", l.Duration)
	}
	return nil
}

// FailedError reports that calls failed, which would make a rate meaningless.
type FailedError struct {
	Failed, Calls int64
	// Reasons counts the failures by their text.
	Reasons map[string]int64
}

// Error returns the share of failed calls and the most frequent reason.
func (e *FailedError) Error() string {
	reasons := slices.SortedFunc(maps.Keys(e.Reasons), func(a, b string) int {
		return cmp.Or(cmp.Compare(e.Reasons[b], e.Reasons[a]), cmp.Compare(a, b))
	})
	return fmt.Sprintf("%d of %d calls failed (%.3g %%), so there is no rate: %s",
		e.Failed, e.Calls, 100*float64(e.Failed)/float64(e.Calls), reasons[0])
}

// Measured is the result of a load.
type Measured struct {
	// Calls counts the calls that ended within the measured time, and PerSecond is their rate.
	Calls     int64   `json:"calls"`
	PerSecond float64 `json:"calls_per_second"`
	// Lasted is the measured time: Load.Duration or, in an open loop, until the last call ended if
	// that was later, or if the loop gave up.
	Lasted time.Duration `json:"lasted_ns"`
	// GaveUp says that the load ended early; see Load.GiveUp. Its latencies say little about the
	// cluster: they would have grown with the measured time.
	GaveUp bool `json:"gave_up,omitempty"`
	// Latency counts from when each call should have started. In an open loop it includes the time
	// that a call waited for a free caller.
	Latency Latency `json:"latency"`
	// Seconds counts the calls that ended in each second of the measured time. The last second may
	// be shorter.
	Seconds []int64 `json:"calls_by_second"`
}

// Run makes calls and measures them. It calls begun when the warm-up ends and ended when the
// measured time ends; both may be nil.
func (l *Load) Run(ctx context.Context, call func(ctx context.Context, caller int) error,
	begun, ended func() error) (Measured, error) {
	all, _, err := l.RunKinds(ctx, 1, func(ctx context.Context, caller int) (int, error) {
		return 0, call(ctx, caller)
	}, begun, ended)
	return all, err
}

// RunKinds is Run for calls of several kinds. It measures all calls together and each kind
// separately. Each call returns its kind, counted from 0.
func (l *Load) RunKinds(ctx context.Context, kinds int,
	call func(ctx context.Context, caller int) (kind int, err error),
	begun, ended func() error) (all Measured, each []Measured, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r := running{Load: *l, call: call, start: time.Now(), gathered: newGathered(kinds)}
	r.from = r.start.Add(l.Warmup)
	r.until = r.from.Add(l.Duration)
	var callers sync.WaitGroup
	for caller := range l.Callers {
		callers.Go(func() { r.caller(ctx, caller) })
	}
	err = at(ctx, r.from, begun)
	if l.Rate == 0 {
		err = errors.Join(err, at(ctx, r.until, ended))
	}
	if err != nil {
		cancel()
	}
	callers.Wait()
	if r.gaveUp.Load() {
		r.until = time.Now()
	}
	if l.Rate > 0 && err == nil {
		err = at(ctx, r.until, ended)
	}
	if err = errors.Join(err, context.Cause(ctx)); err != nil {
		return all, nil, err
	}
	return r.measured()
}

// at waits until the time and then calls do.
func at(ctx context.Context, at time.Time, do func() error) error {
	if err := SleepUntil(ctx, at); err != nil || do == nil {
		return err
	}
	return do()
}

// running is the state of one Run.
type running struct {
	Load
	call func(ctx context.Context, caller int) (kind int, err error)
	// next numbers the calls of an open loop, and gaveUp ends it.
	next               atomic.Int64
	gaveUp             atomic.Bool
	start, from, until time.Time
	gathered           *gathered
}

// caller makes calls one after another.
func (r *running) caller(ctx context.Context, caller int) {
	for ctx.Err() == nil && !r.gaveUp.Load() {
		intended := time.Now()
		if r.Rate > 0 {
			intended = r.start.Add(time.Duration(float64(r.next.Add(1)-1) / r.Rate * float64(time.Second)))
		}
		if !intended.Before(r.until) || SleepUntil(ctx, intended) != nil {
			return
		}
		if r.tooLate(intended) {
			r.gaveUp.Store(true)
			return
		}
		kind, err := r.call(ctx, caller)
		now := time.Now()
		measured := !now.Before(r.from) && (r.Rate > 0 || now.Before(r.until))
		r.gathered.add(kind, measured, now.Sub(r.from), now.Sub(intended), err)
	}
}

// tooLate reports whether it is time to give up, which is never during the warm-up.
func (r *running) tooLate(intended time.Time) bool {
	return r.GiveUp > 0 && r.Rate > 0 && time.Since(intended) > r.GiveUp && !time.Now().Before(r.from)
}

// measured sums up what the callers have measured.
func (r *running) measured() (all Measured, each []Measured, err error) {
	if !r.gaveUp.Load() {
		return r.gathered.measured(r.Duration)
	}
	all, each, err = r.gathered.measured(0)
	all.GaveUp = true
	for i := range each {
		each[i].GaveUp = true
	}
	return all, each, err
}

// gathered collects the measurements of all callers.
type gathered struct {
	mu   sync.Mutex
	all  tally
	each []tally
	// last is when the last measured call ended, counted from the start of the measured time.
	last time.Duration
	// made counts all calls, including those outside the measured time.
	made, failed int64
	reasons      map[string]int64
}

// tally is the measurement of one set of calls.
type tally struct {
	latency Histogram
	calls   int64
	seconds []int64
}

func newGathered(kinds int) *gathered {
	g := &gathered{all: tally{latency: NewHistogram()}, each: make([]tally, kinds), reasons: make(map[string]int64)}
	for i := range g.each {
		g.each[i].latency = NewHistogram()
	}
	return g
}

// add counts a call that ended at the given time after the start of the measured time.
func (g *gathered) add(kind int, measured bool, at, took time.Duration, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.made++
	switch {
	case err != nil:
		g.failed++
		g.reasons[err.Error()]++
	case measured:
		g.last = max(g.last, at)
		g.all.add(at, took)
		g.each[kind].add(at, took)
	}
}

func (t *tally) add(at, took time.Duration) {
	t.calls++
	t.latency.Record(took)
	second := int(at / time.Second)
	t.lengthen(second + 1)
	t.seconds[second]++
}

func (t *tally) lengthen(seconds int) {
	for len(t.seconds) < seconds {
		t.seconds = append(t.seconds, 0)
	}
}

func (t *tally) measured(lasted time.Duration) Measured {
	t.lengthen(int((lasted + time.Second - 1) / time.Second))
	return Measured{Calls: t.calls, PerSecond: float64(t.calls) / lasted.Seconds(),
		Lasted: lasted, Latency: t.latency.Latency(), Seconds: t.seconds}
}

// measured sums up what was measured in the time d, or until the last call ended if that was later.
func (g *gathered) measured(d time.Duration) (all Measured, each []Measured, err error) {
	switch {
	case g.failed > 0:
		return all, nil, &FailedError{Failed: g.failed, Calls: g.made, Reasons: g.reasons}
	case g.all.calls == 0:
		return all, nil, errors.New("no call ended within the measured time: measure longer")
	}
	lasted := max(d, g.last)
	for i := range g.each {
		each = append(each, g.each[i].measured(lasted))
	}
	return g.all.measured(lasted), each, nil
}

// SleepUntil returns at the given time, or earlier with an error when ctx is done.
func SleepUntil(ctx context.Context, at time.Time) error {
	wait := time.Until(at)
	if wait <= 0 {
		return ctx.Err()
	}
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
