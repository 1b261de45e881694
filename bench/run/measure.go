package run

import (
	"context"
	"errors"
	"runtime"
	"time"

	"tidemark/bench/process"
	"tidemark/bench/result"
	"tidemark/bench/system"
	"tidemark/internal/testbed/load"
)

const (
	// patience is how much longer than planned a run may take before its calls are cancelled.
	patience = 30 * time.Second
	// giveUp is how late the calls of an open loop may be before a system has fallen behind.
	giveUp = 10 * time.Second
)

// measurement fills in one run.
type measurement struct {
	*result.Run
	work    *system.Work
	load    load.Load
	cluster system.Cluster
	driver  *system.Driver
}

// measure does the work in the way of the run.
func (m *measurement) measure(ctx context.Context) (err error) {
	limit := m.load.Warmup + m.load.Duration + patience
	if m.work.Kind == system.Day {
		limit += startTimeout // for the history of its conversations
	}
	ctx, cancel := context.WithTimeoutCause(ctx, limit, errors.New("calls that were begun did not end"))
	defer cancel()
	if m.driver, err = m.cluster.Open(ctx, m.work, m.Way); err != nil {
		return err
	}
	defer m.driver.Close()
	runtime.GC() // of what filling the timelines and the run before have left
	m.Begun = time.Now()
	switch {
	case m.work.Kind == system.Tail:
		err = m.catchUp(ctx)
	case m.work.Kind == system.Day && m.driver.Simulate != nil:
		err = m.simulate(ctx)
	default:
		err = m.call(ctx)
	}
	if err != nil {
		return err
	}
	m.Memory, err = process.LargestMemory(m.cluster.PIDs())
	return err
}

// call makes calls.
func (m *measurement) call(ctx context.Context) error {
	var before, after process.Usage
	sample := func(u *process.Usage) func() error {
		return func() (err error) {
			*u, err = process.ReadUsage(m.cluster.PIDs())
			return err
		}
	}
	measured, err := m.load.Run(ctx, m.driver.Call, sample(&before), sample(&after))
	if err != nil {
		return err
	}
	m.fill(&measured)
	m.fillUsage(after.Since(before), measured.Calls*int64(m.work.Kind.Each()))
	return nil
}

// simulate simulates a day. The nodes say themselves what they used for it.
func (m *measurement) simulate(ctx context.Context) error {
	day, err := m.driver.Simulate(ctx, m.load)
	if err != nil {
		return err
	}
	m.fill(&day.Measured)
	m.Processor, m.Written = day.Servers.Processor, day.Servers.Written
	return nil
}

// catchUp catches up once to warm up, and then repeatedly until the duration is over.
func (m *measurement) catchUp(ctx context.Context) error {
	if err := m.driver.CatchUp(ctx); err != nil {
		return err
	}
	before, err := process.ReadUsage(m.cluster.PIDs())
	if err != nil {
		return err
	}
	messages, start := int64(0), time.Now()
	for time.Since(start) < m.load.Duration {
		if err := m.driver.CatchUp(ctx); err != nil {
			return err
		}
		messages += int64(m.work.Timelines * m.work.Backlog)
	}
	took := time.Since(start)
	after, err := process.ReadUsage(m.cluster.PIDs())
	if err != nil {
		return err
	}
	m.Rate = float64(messages) / took.Seconds()
	m.fillUsage(after.Since(before), messages)
	return nil
}

// fill fills in the rate, and the latencies unless the system fell behind.
func (m *measurement) fill(measured *load.Measured) {
	m.Rate, m.Behind = measured.PerSecond*float64(m.work.Kind.Each()), measured.GaveUp
	if !m.Behind {
		m.Latency = measured.Latency
	}
}

// fillUsage fills in what the servers used for each of so many units.
func (m *measurement) fillUsage(usage process.Usage, units int64) {
	m.Processor = usage.Processor / time.Duration(units)
	m.Written = float64(usage.Written) / float64(units)
}
