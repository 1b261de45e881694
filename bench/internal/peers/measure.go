package peers

import (
	"context"
	"errors"
	"runtime"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/bench/process"
	"tidemark/bench/system"
	"tidemark/testbed/load"
)

// giveUp is how late the calls of an open loop may be before a system has fallen behind.
const giveUp = 10 * time.Second

// Measured is the result of a workload. PerSecond counts its units, such as the messages of a page.
type Measured struct {
	load.Measured
	// CPU and Written are what all servers together used for a unit.
	CPU     time.Duration
	Written float64
	// Memory is the resident memory of the largest node at the end.
	Memory int64
}

// measure fills the servers, and does the workload in one way.
func measure(ctx context.Context, servers system.Servers, work *system.Work, way string) (m Measured, err error) {
	l := load.Load{
		Callers: work.Callers, Rate: work.Rate, GiveUp: giveUp, Warmup: work.Warmup(), Duration: work.Duration,
	}
	ctx, cancel := context.WithTimeoutCause(ctx, l.Warmup+l.Duration+suite.Patience, errors.New("calls did not end"))
	defer cancel()
	if work.Backlog > 0 {
		if err := servers.Fill(ctx, work); err != nil {
			return m, err
		}
		if err := rest(ctx, servers); err != nil {
			return m, err
		}
	}
	driver, err := servers.Open(ctx, work, way)
	if err != nil {
		return m, err
	}
	defer driver.Close()
	runtime.GC() // of what the fill and the turn before have left
	if work.Kind == system.Day && driver.Simulate != nil {
		day, failed := driver.Simulate(ctx, l) // the nodes report what they used
		m, err = Measured{Measured: day.Measured, CPU: day.Servers.Processor, Written: day.Servers.Written}, failed
	} else {
		m, err = drive(ctx, servers, work, driver, l)
	}
	if err == nil {
		m.Memory, err = process.LargestMemory(servers.PIDs())
	}
	return m, err
}

// drive makes the calls from this process, and has the kernel count what the servers use.
func drive(
	ctx context.Context, servers system.Servers, work *system.Work, driver *system.Driver, l load.Load,
) (m Measured, err error) {
	var before, after process.Usage
	sample := func(u *process.Usage) func() error {
		return func() (err error) {
			*u, err = process.ReadUsage(servers.PIDs())
			return err
		}
	}
	each := work.Kind.Each()
	if work.Kind == system.Tail {
		each = work.Timelines * work.Backlog
		m.Measured, err = catchUp(ctx, driver, l.Duration, sample(&before), sample(&after))
	} else {
		m.Measured, err = l.Run(ctx, driver.Call, sample(&before), sample(&after))
	}
	if err != nil {
		return m, err
	}
	used, units := after.Since(before), m.Calls*int64(each)
	m.PerSecond *= float64(each)
	m.CPU, m.Written = used.Processor/time.Duration(units), float64(used.Written)/float64(units)
	return m, nil
}

// catchUp catches up once to warm up, and then repeatedly until the duration is over. The last time counts too, so a
// catch-up may take longer than the duration.
func catchUp(
	ctx context.Context, driver *system.Driver, d time.Duration, begun, ended func() error,
) (m load.Measured, err error) {
	if err := errors.Join(driver.CatchUp(ctx), begun()); err != nil {
		return m, err
	}
	start := time.Now()
	for ; time.Since(start) < d; m.Calls++ {
		if err := driver.CatchUp(ctx); err != nil {
			return m, err
		}
	}
	m.PerSecond = float64(m.Calls) / time.Since(start).Seconds()
	return m, ended()
}

const (
	// restInterval is the time between two looks at the servers. They are idle when they use less
	// than restShare of a processor. restTimeout bounds the wait.
	restInterval = 500 * time.Millisecond
	restShare    = 0.1
	restTimeout  = 15 * time.Second
)

// rest waits until the servers are idle: a fill leaves them work such as compactions.
func rest(ctx context.Context, servers system.Servers) error {
	before, err := process.ReadUsage(servers.PIDs())
	for deadline := time.Now().Add(restTimeout); err == nil && time.Now().Before(deadline); {
		if err = load.SleepUntil(ctx, time.Now().Add(restInterval)); err != nil {
			return err
		}
		var now process.Usage
		now, err = process.ReadUsage(servers.PIDs())
		if now.Since(before).Processor.Seconds() < restShare*restInterval.Seconds() {
			break
		}
		before = now
	}
	return err
}
