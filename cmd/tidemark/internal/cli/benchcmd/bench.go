// Package benchcmd has the command bench, with a sub-command for each workload. Package bench measures.
package benchcmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/cmd/tidemark/internal/bench"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// maxLocalNodes is the limit of "tidemark dev" too.
const maxLocalNodes = 99

// Command returns `tidemark bench`.
func Command(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Generate load on a cluster, and measure it",
		Long: `Generate load on a running cluster, and measure it. The load writes timelines with a prefix
of their own, which stay in the cluster. If a call fails, there are no figures.

Without --rate each caller waits for the reply before its next call (a closed loop). With
--rate calls start at that rate whatever the cluster does (an open loop), and latencies
count from the time at which a call was due.

The second table shows what all nodes together used: CPU time, bytes written to their
disks, fsyncs of their logs, and the memory of the largest. -o json has more percentiles, and
the number of calls in each second.`,
	}
	cmd.AddCommand(
		benchAppendCommand(a), benchReadCommand(a), benchSyncCommand(a), benchTailCommand(a),
		benchFanOutCommand(a), benchAckCommand(a), benchMixedCommand(a), benchDevicesCommand(a),
		benchSearchCommand(a), benchRushCommand(a),
	)
	return cmd
}

// benchFlags say which cluster is measured.
type benchFlags struct {
	local  int
	secure string
	http   []string
	prefix string
}

func (b *benchFlags) register(flags *pflag.FlagSet) {
	flags.IntVar(&b.local, "local", 0,
		"start this many `nodes` on loopback in place of --endpoints, and stop them at the end")
	flags.StringVar(&b.secure, "secure", bench.SecureNone,
		"`how` the nodes of --local are secured: none, tls, or keys for TLS and an API key")
	flags.StringSliceVar(&b.http, "http", nil, kit.HTTPUsage)
	flags.StringVar(&b.prefix, "prefix", "", "`prefix` of the timelines; a new one by default")
}

// check returns an error for a bad flag, or for flags that exclude each other.
func (b *benchFlags) check(cmd *cobra.Command) error {
	switch {
	case b.local < 0 || b.local > maxLocalNodes:
		return exit.Usagef("--local must be 0 to %d; it is %d", maxLocalNodes, b.local)
	case !slices.Contains([]string{bench.SecureNone, bench.SecureTLS, bench.SecureKeys}, b.secure):
		return exit.Usagef("--secure must be none, tls or keys; it is %q", b.secure)
	case b.local > 0 && (len(b.http) > 0 || cmd.Flags().Changed("endpoints")):
		return exit.Usagef("--local goes without --endpoints and --http")
	case b.local == 0 && b.secure != bench.SecureNone:
		return exit.Usagef("--secure goes with --local")
	}
	return tidemark.TimelineID(b.prefix + "/0").Validate("prefix")
}

// planFlags adds the flags of how calls are made, with the plan's defaults.
func planFlags(flags *pflag.FlagSet, plan *measure.Plan) {
	flags.IntVar(&plan.Callers, "callers", plan.Callers, "calls in flight, at most")
	flags.Float64Var(&plan.Rate, "rate", 0, "calls that start per second; 0 for a closed loop")
	flags.DurationVar(&plan.Warmup, "warmup", plan.Warmup, "how long calls run before the measurement")
	flags.DurationVar(&plan.Duration, "duration", plan.Duration, "how long each run is measured")
	flags.IntVar(&plan.Repeats, "repeats", 1, "how many times to measure everything")
}

// defaultPlan has the defaults of most benchmarks.
func defaultPlan(warmup, duration time.Duration) measure.Plan {
	return measure.Plan{Load: load.Load{Callers: 64, Warmup: warmup, Duration: duration}}
}

func benchProgress(a *kit.App) func(string) {
	return func(text string) { fmt.Fprintln(a.Err, text) }
}

// benchConfig points to the settings of a benchmark.
type benchConfig[C any] interface {
	*C
	Validate() error
}

// measures has a command run a benchmark, and adds the flags that choose the cluster. plan is that of cfg. The command
// checks all flags, then runs its own PreRunE, and only then starts a node. It prints the report: its tables, all of it
// as JSON, or a line for each of runs.
func measures[C any, P benchConfig[C], R bench.Report, T any](
	a *kit.App, cmd *cobra.Command, cfg P, plan *measure.Plan,
	benchmark func(context.Context, C) (R, error), runs func(R) []T,
) {
	var flags benchFlags
	flags.register(cmd.Flags())
	prepare := cmd.PreRunE
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		plan.Timeout, plan.Progress = a.Global.Timeout, benchProgress(a)
		if err := cmp.Or(flags.check(cmd), cfg.Validate()); err != nil || prepare == nil {
			return err
		}
		return prepare(cmd, args)
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		origin := measure.Origin{Version: a.Version, Command: commandLine(cmd), Started: time.Now()}
		return withTarget(cmd.Context(), a, &flags, func(target measure.Target) error {
			plan.Target = target
			report, err := benchmark(cmd.Context(), *cfg)
			if err != nil {
				return err
			}
			report.SetOrigin(origin)
			return kit.PrintList(a, report, runs(report), func(t *kit.Table) { benchRows(t, report.Tables()) })
		})
	}
}

// benchRows prints the tables one below the other.
func benchRows(t *kit.Table, tables []bench.Table) {
	for i, one := range tables {
		if i > 0 {
			t.Row()
		}
		for _, row := range append([][]string{one.Head}, one.Rows...) {
			cells := make([]any, len(row))
			for j, cell := range row {
				cells[j] = cell
			}
			t.Row(cells...)
		}
	}
}

// commandLine returns the command that measures the same again.
func commandLine(cmd *cobra.Command) string {
	words := []string{cmd.CommandPath()}
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		// Lists are in brackets.
		words = append(words, "--"+flag.Name+"="+strings.TrimSuffix(strings.TrimPrefix(flag.Value.String(), "["), "]"))
	})
	return strings.Join(words, " ")
}

// withTarget calls run with the cluster at --endpoints, or with a local one that it starts and stops.
func withTarget(ctx context.Context, a *kit.App, of *benchFlags, run func(measure.Target) error) error {
	prefix := cmp.Or(of.prefix, "bench/"+uuid.NewString())
	if of.local > 0 {
		binary, err := os.Executable()
		if err != nil {
			return err
		}
		return bench.Local(ctx, binary, of.local, of.secure, func(target measure.Target) error {
			target.Prefix = prefix
			return run(target)
		})
	}
	target := measure.Target{Endpoints: a.Global.Endpoints, Prefix: prefix}
	var err error
	if target.HTTP, err = a.HTTPAddresses(of.http); err != nil {
		return err
	}
	if target.Credentials, err = a.Global.Credentials.Read(); err != nil {
		return err
	}
	return run(target)
}
