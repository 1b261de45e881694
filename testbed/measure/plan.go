package measure

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"tidemark"
	"tidemark/testbed/load"
)

// Plan says what is measured, and how calls are made.
type Plan struct {
	Target
	load.Load
	// Repeats is how many times everything is measured.
	Repeats int
	// Timeout bounds a call with its retries. A call that takes longer has failed.
	Timeout time.Duration
	// Progress receives a line about each thing that is done. It may be nil.
	Progress func(string)
}

const maxRepeats = 100

// Validate returns an error that names the first field that is out of range. It does not check the Target, so
// a caller can refuse a plan before it starts a cluster.
func (p *Plan) Validate() error {
	if err := p.Load.Validate(); err != nil {
		return err
	}
	switch {
	case p.Repeats < 1 || p.Repeats > maxRepeats:
		return tidemark.Invalid("repeats", "must be 1 to %d; it is %d", maxRepeats, p.Repeats)
	case p.Timeout <= 0:
		return tidemark.Invalid("timeout", "must be more than 0; it is %v", p.Timeout)
	}
	return nil
}

// Say reports progress.
func (p *Plan) Say(format string, args ...any) {
	if p.Progress != nil {
		p.Progress(fmt.Sprintf(format, args...))
	}
}

// Measure makes calls, and measures them and what the nodes use meanwhile. If a call fails,
// warm-up included, it returns a load.FailedError and no figures.
func (p *Plan) Measure(
	ctx context.Context, call func(ctx context.Context, caller int) error,
) (m load.Measured, used Usage, err error) {
	m, _, used, err = p.MeasureKinds(ctx, 1, func(ctx context.Context, caller int) (int, error) {
		return 0, call(ctx, caller)
	})
	return m, used, err
}

// MeasureKinds is Measure for calls of several kinds, each of which is measured by itself too.
func (p *Plan) MeasureKinds(
	ctx context.Context, kinds int, call func(ctx context.Context, caller int) (kind int, err error),
) (all load.Measured, each []load.Measured, used Usage, err error) {
	var before, after Samples
	sample := func(s *Samples) func() error {
		return func() (err error) {
			*s, err = p.Sample(ctx)
			return err
		}
	}
	all, each, err = p.RunKinds(ctx, kinds, func(ctx context.Context, caller int) (int, error) {
		ctx, cancel := context.WithTimeout(ctx, p.Timeout)
		defer cancel()
		return call(ctx, caller)
	}, sample(&before), sample(&after))
	if err != nil {
		return all, each, used, err
	}
	return all, each, after.Since(before), nil
}

// Origin says what measured something, and when.
type Origin struct {
	Version string    `json:"version"`
	Command string    `json:"command"`
	Started time.Time `json:"started"`
}

// SetOrigin is for reports, which embed an Origin.
func (o *Origin) SetOrigin(origin Origin) { *o = origin }

// Conditions are what a report says of its Plan.
type Conditions struct {
	Callers  int           `json:"callers"`
	Rate     float64       `json:"rate,omitempty"`
	Warmup   time.Duration `json:"warmup_ns"`
	Duration time.Duration `json:"duration_ns"`
	Repeats  int           `json:"repeats"`
	// Machine is the one that makes the calls.
	Machine string `json:"machine"`
}

// Conditions returns those of the plan.
func (p *Plan) Conditions() Conditions {
	return Conditions{
		Callers: p.Callers, Rate: p.Rate, Warmup: p.Warmup, Duration: p.Duration, Repeats: p.Repeats,
		Machine: Machine(),
	}
}

// Machine describes this machine.
func Machine() string {
	return fmt.Sprintf("%s/%s, %d processors", runtime.GOOS, runtime.GOARCH, runtime.NumCPU())
}

// Run is what was measured in one run.
type Run struct {
	// Repeat counts from 1.
	Repeat int `json:"repeat"`
	load.Measured
	// Servers is what the nodes used meanwhile.
	Servers ServerUse `json:"servers"`
}

// Rounded keeps as many digits of a duration as a histogram tells apart.
func Rounded(d time.Duration) string {
	unit := time.Nanosecond
	for d/unit >= 10_000 {
		unit *= 10
	}
	return d.Round(unit).String()
}

// RunName tells the repeats of a run apart.
func (c Conditions) RunName(run string, repeat int) string {
	if c.Repeats < 2 {
		return run
	}
	return fmt.Sprintf("%s #%d", run, repeat)
}
