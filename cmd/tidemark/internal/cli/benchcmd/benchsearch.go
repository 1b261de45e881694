package benchcmd

import (
	"time"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/bench"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func benchSearchCommand(a *kit.App) *cobra.Command {
	cfg := bench.SearchConfig{Plan: defaultPlan(time.Second, 30*time.Second)}
	cmd := &cobra.Command{
		Use:   "search FILE",
		Short: "Measure search: building the index, queries, and lag",
		Long: `Append the messages of an export again and again, and run a search server on them in this
process. Measure how fast it builds its index, how large that is, and how long queries take.
Then append at --rate, and measure the time from an append until a query finds it.

The words of the queries come from random places of the export, so many are frequent ones.`,
		Example: "  tidemark bench search --local 3 testdata/irc-sample.jsonl.gz",
		Args:    cobra.ExactArgs(1),
		PreRunE: func(_ *cobra.Command, args []string) (err error) {
			cfg.Chat, err = bench.ReadChatSample(args[0])
			return err
		},
	}
	measures(a, cmd, &cfg, &cfg.Plan, bench.Search, func(r *bench.SearchReport) []bench.SearchRun { return r.Runs })
	set := cmd.Flags()
	set.IntVar(&cfg.Messages, "messages", 1_000_000, "messages in the index")
	set.IntVar(&cfg.Timelines, "timelines", 1000, "timelines")
	set.IntVar(&cfg.Callers, "callers", 1, "queries in flight")
	set.Float64Var(&cfg.Rate, "rate", 1000, "appends per second while the lag is measured")
	set.DurationVar(&cfg.Warmup, "warmup", cfg.Warmup, "how long calls run before the measurement")
	set.DurationVar(&cfg.Duration, "duration", cfg.Duration, "how long each run is measured")
	return cmd
}
