package benchcmd

import (
	"time"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/bench"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func benchSyncCommand(a *kit.App) *cobra.Command {
	cfg := bench.SyncConfig{Plan: defaultPlan(time.Second, 5*time.Second)}
	cfg.Callers = 16
	cmd := &cobra.Command{
		Use:   "sync",
		Short: "Measure syncs: devices that come back and ask what is new",
		Long: `Append messages to timelines, and then sync like devices that were offline: each call has
other positions in many of the timelines, some of which have news. Each consistency is
measured on the leader and on a follower. An answer without all news is a failure.
"tidemark bench --help" explains closed and open loops.`,
		Example: `  tidemark bench sync --local 3
  tidemark bench sync --local 3 --timelines 10000 --messages 20 --positions 10000 --changed 50 --levels session`,
		Args: cobra.NoArgs,
	}
	measures(a, cmd, &cfg, &cfg.Plan, bench.Sync, func(r *bench.SyncReport) []bench.SyncMeasure { return r.Runs })
	set := cmd.Flags()
	planFlags(set, &cfg.Plan)
	set.StringSliceVar(&cfg.Levels, "levels", bench.Levels(), "`consistencies` to measure")
	set.IntVar(&cfg.Timelines, "timelines", 5000, "timelines")
	set.IntVar(&cfg.Messages, "messages", 20, "messages of each timeline")
	set.IntVar(&cfg.Payload, "payload", 256, "bytes of each message")
	set.IntVar(&cfg.Positions, "positions", 500, "timelines that a device has")
	set.IntVar(&cfg.Changed, "changed", 20, "timelines of these that have news")
	set.IntVar(&cfg.News, "news", 5, "new messages in each of those")
	return cmd
}
