package experiments

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/bench/internal/zones"
	"tidemark/bench/postgres"
	"tidemark/bench/system"
	"tidemark/testbed/imday"
	"tidemark/testbed/load"
)

// mixParts begin at 1 caller, because full load hides every wait for a timer and every fixed cost. The last part is a
// lone read.
var mixParts = []system.Work{
	{Callers: 1}, {Callers: 4}, {Callers: 16}, {Callers: 64}, {Callers: 1, Mix: imday.Mix{imday.Read.String(): 100}},
}

type mix struct {
	users int
	round time.Duration
}

// Mix measures a messenger's mix of calls with few callers beside PostgreSQL, on loopback and across zones.
func Mix(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	m := &mix{}
	set.IntVar(&m.users, "mix-users", 1000, "users of the mix")
	set.DurationVar(&m.round, "mix-round", time.Second, "how long the mix is measured with each number of callers")
	return func() ([]suite.Experiment, error) {
		near := m.experiment("mix-loopback", 0.64, 0.77, 1, 1.4)
		near.Method = fmt.Sprintf("`tidemark bench mixed` has %s users. A turn lasts %v, after a warm-up of %v.",
			count(m.users), m.round, m.round/2)
		far := m.experiment("mix-zones", 1, 1, 1, 1)
		far.Zones, far.Method = true, fmt.Sprintf("Across zones, each packet arrives %g ms later, and each sync takes "+
			"%g ms longer.", zones.PacketDelay.Seconds()*1000, zones.SyncDelay.Seconds()*1000)
		return []suite.Experiment{near, far}, cmp.Or(
			suite.Within("mix-users", m.users, 100, 1_000_000),
			suite.Within("mix-round", m.round, 100*time.Millisecond, time.Hour))
	}
}

// experiment takes the least ratio to PostgreSQL that each number of callers should reach.
func (m *mix) experiment(name string, goals ...float64) suite.Experiment {
	const ours, theirs = "Tidemark", "PostgreSQL"
	e := suite.Experiment{
		Name: name, Cluster: suite.Cluster{Nodes: 3}, Parts: len(mixParts),
		Variants: []suite.Variant{
			{Name: ours, Load: m.turn(mixOnTidemark)}, {Name: theirs, Load: m.turn(mixOnPostgres), Standalone: true},
		},
		Reference: theirs, Rounds: 5, UnpublishedBaseline: true,
	}
	for i, goal := range goals {
		e.Goals = append(e.Goals, suite.Goal{Figure: mixRate(&mixParts[i]), Variant: ours, Over: theirs, AtLeast: goal})
	}
	return e
}

func mixRate(work *system.Work) string {
	return fmt.Sprintf("operations/s, %d in flight", work.Callers)
}

func (m *mix) turn(run func(context.Context, *suite.Turn, *system.Work, load.Load) (load.Measured, error)) suite.Work {
	return func(ctx context.Context, t *suite.Turn) error {
		work := mixParts[t.Part]
		work.Kind, work.Users = system.Day, m.users
		measured, err := run(ctx, t, &work, load.Load{Callers: work.Callers, Warmup: m.round / 2, Duration: m.round})
		switch {
		case err != nil:
			return err
		case work.Mix == nil:
			t.Record(mixRate(&work), suite.Number, measured.PerSecond)
		default:
			t.RecordTime("time of a lone read, p50", measured.Latency.P50)
		}
		return nil
	}
}

// mixOnTidemark has each build make its own load, because the SDK decides how calls travel.
func mixOnTidemark(ctx context.Context, t *suite.Turn, work *system.Work, l load.Load) (load.Measured, error) {
	args := []string{
		"mixed", fmt.Sprint("--users=", work.Users), fmt.Sprint("--callers=", l.Callers),
		"--warmup", l.Warmup.String(), "--duration", l.Duration.String(),
	}
	for kind, percent := range work.Mix {
		args = append(args, fmt.Sprint("--mix=", kind, "=", percent))
	}
	var report struct{ Runs [1]load.Measured }
	err := t.Bench(ctx, t.Build.Path, &report, args...)
	return report.Runs[0], err
}

func mixOnPostgres(ctx context.Context, t *suite.Turn, work *system.Work, l load.Load) (m load.Measured, err error) {
	s := &postgres.System{Standbys: true}
	cluster, err := t.StartOther(ctx, s)
	if err != nil {
		return m, err
	}
	driver, err := cluster.Open(ctx, work, s.Describe().Ways[system.Day][0])
	if err != nil {
		return m, err
	}
	defer driver.Close()
	return l.Run(ctx, driver.Call, nil, nil)
}
