package rush

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime/debug"
	"slices"

	"github.com/google/uuid"

	"tidemark/testbed/measure"
)

// The names of the results.
const (
	baseline = "baseline"
	measured = "measured"
)

// Run measures what a valid Config says. It returns no figures if a message is lost, doubled or out of order, or if
// a request is refused for good.
func Run(ctx context.Context, c Config) (*Report, error) {
	texts, err := readTexts(c.Text)
	if err != nil {
		return nil, fmt.Errorf("--text must be an export with the messages that users write: %w", err)
	}
	if err := c.prepareFiles(); err != nil {
		return nil, err
	}
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // a collection delays all devices at once
	id := uuid.NewString()[:8]
	c.Prefix = cmp.Or(c.Prefix, "bench/"+id)
	report := &Report{Shape: c.Shape, Pace: c.Pace, Machine: measure.Machine()}
	newRun := func(name, binary string) *run {
		report.Results = append(report.Results, &Result{Name: name, Binary: binary})
		return &run{Config: c, id: id, texts: texts, report: report, result: report.Results[len(report.Results)-1]}
	}
	if c.Nodes == 0 {
		r := newRun(measured, "")
		return report, r.measure(ctx, &c.Deployment, func() error { return r.measureWithLarge(Deployed) })
	}
	for _, servers := range [][2]string{{baseline, c.Against}, {measured, c.Binary}} {
		if name, binary := servers[0], servers[1]; binary != "" {
			r := newRun(name, binary)
			r.say("starting %d nodes and a gateway of %s", c.Nodes, binary)
			err := withLocal(ctx, &c, binary, func(l *local) error {
				return r.measure(ctx, &l.Deployment, func() error { return r.measureModes(l) })
			})
			if err != nil {
				return nil, err
			}
		}
	}
	report.compare()
	return report, nil
}

// prepareFiles finds mistakes before the first of many minutes.
func (c *Config) prepareFiles() error {
	for flag, binary := range map[string]string{"binary": c.Binary, "against": c.Against} {
		if _, err := exec.LookPath(binary); binary != "" && err != nil {
			return fmt.Errorf("--%s: %w", flag, err)
		}
	}
	if c.Profiles != "" {
		if err := os.MkdirAll(c.Profiles, 0o755); err != nil {
			return fmt.Errorf("--profiles: %w", err)
		}
	}
	return nil
}

// measureModes begins with Full. Its search server then indexes the same messages first, whichever binary runs.
func (r *run) measureModes(l *local) error {
	if slices.Contains(r.Modes, Full) {
		r.say("starting a hook and a search server")
		if err := l.startFull(r.fleet.ctx, &r.fleet.receiver); err != nil {
			return err
		}
		if err := cmp.Or(r.measureMode(Full), l.stopFull()); err != nil {
			return err
		}
	}
	released := slices.Contains(r.Modes, Released)
	if slices.Contains(r.Modes, Plain) || released && r.result.Name == baseline {
		if err := r.measureWithLarge(Plain); err != nil {
			return err
		}
	}
	if slices.Contains(r.Modes, Blocks) {
		return r.measureBlocks()
	}
	if !released || r.result.Name == baseline {
		return nil
	}
	if err := r.fleet.downgrade(); err != nil {
		return err
	}
	r.Seed++ // otherwise the users would choose the conversations that they have open from the same rate before
	return r.measureMode(Released)
}

// measureMode measures the fixed rates, or searches. A search also measures the first rate, and the one that the
// baseline has sustained.
func (r *run) measureMode(name string) (err error) {
	mode := &Mode{Name: name}
	r.result.Modes = append(r.result.Modes, mode)
	try := func(rate int, mayGiveUp bool) (bool, error) {
		step, err := r.measureRate(name, rate, mayGiveUp)
		if mode.Steps = append(mode.Steps, step); step.Sustained {
			mode.Sustained = max(mode.Sustained, rate)
		}
		return step.Sustained, err
	}
	for _, rate := range r.Rates {
		if _, err := try(rate, false); err != nil {
			return err
		}
	}
	if len(r.Rates) == 0 {
		first, compared := r.firstRate(), r.report.baseline(name).Sustained
		if compared > 0 && compared != first {
			if _, err := try(first, true); err != nil {
				return err
			}
			first = compared
		}
		err = searchRate(first, r.MaxRate, func(rate int) (bool, error) { return try(rate, rate != compared) })
	}
	if rate := r.Overload * mode.Sustained; rate > 0 && rate <= r.MaxRate && err == nil {
		_, err = try(rate, false)
		mode.Overloaded = mode.Steps[len(mode.Steps)-1].Carried / max(mode.busiest().Carried, 1)
	}
	slices.SortStableFunc(mode.Steps, func(a, b Step) int { return cmp.Compare(a.Rate, b.Rate) })
	return err
}
