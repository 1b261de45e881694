package experiments

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/bench/postgres"
	"tidemark/bench/system"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/measure"
)

// mixCallers begin at 1, because full load hides every wait for a timer and every fixed cost.
var mixCallers = []int{1, 4, 16, 64}

type mix struct {
	users int
	round time.Duration
}

// Mix measures a messenger's mix of calls with few callers, beside PostgreSQL.
func Mix(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	m := &mix{}
	set.IntVar(&m.users, "mix-users", 1000, "users of the mix")
	set.DurationVar(&m.round, "mix-round", 2*time.Second, "how long the mix is measured with each number of callers")
	return func() ([]suite.Experiment, error) {
		return []suite.Experiment{m.experiment()}, cmp.Or(
			suite.Within("mix-users", m.users, 100, 1_000_000),
			suite.Within("mix-round", m.round, 100*time.Millisecond, time.Hour))
	}
}

func (m *mix) experiment() suite.Experiment {
	const ours, theirs = "Tidemark", "PostgreSQL"
	return suite.Experiment{
		Name: "mix",
		Method: fmt.Sprintf("`tidemark bench mixed` with %s users runs for %v with each number of callers, on three "+
			"new nodes. Reads are linearizable, unless the column says otherwise. PostgreSQL has two standbys, waits "+
			"for one of them, and answers all reads on its primary.", count(m.users), m.round),
		Cluster: suite.Cluster{Nodes: 3},
		Variants: []suite.Variant{
			{Name: ours, Load: m.onTidemark("linearizable")},
			{Name: "session reads", Load: m.onTidemark("session")},
			{Name: theirs, Load: m.onPostgres, Standalone: true},
		},
		Reference: theirs, Rounds: 5, UnpublishedBaseline: true,
		Goals: []suite.Goal{
			{Figure: mixRate(1), Variant: ours, Over: theirs, AtLeast: 0.5},
			{Figure: mixRate(4), Variant: ours, Over: theirs, AtLeast: 0.55},
			{Figure: mixRate(16), Variant: ours, Over: theirs, AtLeast: 0.65},
		},
	}
}

func mixRate(callers int) string { return fmt.Sprintf("operations/s, %d in flight", callers) }

func (m *mix) load(callers int) load.Load {
	return load.Load{Callers: callers, Warmup: m.round / 4, Duration: m.round}
}

func (m *mix) onTidemark(consistency string) suite.Work {
	return func(ctx context.Context, t *suite.Turn) error {
		for _, callers := range mixCallers {
			var report struct{ Runs []measure.Run }
			l := m.load(callers)
			err := t.Bench(ctx, t.Driver, &report, "mixed", "--consistency", consistency,
				fmt.Sprint("--users=", m.users), fmt.Sprint("--callers=", callers),
				"--warmup", l.Warmup.String(), "--duration", l.Duration.String())
			if err != nil {
				return err
			}
			for _, run := range report.Runs {
				t.Record(mixRate(callers), suite.Number, run.PerSecond)
			}
		}
		return nil
	}
}

func (m *mix) onPostgres(ctx context.Context, t *suite.Turn) error {
	s := &postgres.System{Standbys: true}
	cluster, err := t.StartOther(ctx, s)
	if err != nil {
		return err
	}
	for _, callers := range mixCallers {
		work := &system.Work{Kind: system.Day, Users: m.users, Callers: callers}
		driver, err := cluster.Open(ctx, work, s.Describe().Ways[system.Day][0])
		if err != nil {
			return err
		}
		l := m.load(callers)
		measured, err := l.Run(ctx, driver.Call, nil, nil)
		driver.Close()
		if err != nil {
			return err
		}
		t.Record(mixRate(callers), suite.Number, measured.PerSecond)
	}
	return nil
}
