package benchcmd

import (
	"time"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/bench"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func benchReadCommand(a *kit.App) *cobra.Command {
	cfg := bench.ReadConfig{Plan: defaultPlan(time.Second, 5*time.Second)}
	cmd := &cobra.Command{
		Use:   "read",
		Short: "Measure reads of pages: at each level, on the leader and on a follower",
		Long: `Append messages to timelines, and then read pages of random ones: in every combination of
modes (forward from a random SeqId, the newest page, from a random time) and consistencies,
on the leader and on a follower. "tidemark bench --help" explains closed and open loops.`,
		Example: `  tidemark bench read --local 3 --callers 64
  tidemark bench read --local 3 --modes newest --levels local,linearizable --rate 2000`,
		Args: cobra.NoArgs,
	}
	measures(a, cmd, &cfg, &cfg.Plan, bench.Read, func(r *bench.ReadReport) []bench.ReadMeasure { return r.Runs })
	set := cmd.Flags()
	planFlags(set, &cfg.Plan)
	set.StringSliceVar(&cfg.Modes, "modes", bench.ReadModes(), "`modes` to measure")
	set.StringSliceVar(&cfg.Levels, "levels", bench.Levels(), "`consistencies` to measure")
	set.IntVar(&cfg.Timelines, "timelines", 1000, "timelines; each read is of a random one")
	set.IntVar(&cfg.Messages, "messages", 200, "messages of each timeline")
	set.IntVar(&cfg.Payload, "payload", 256, "bytes of each message")
	set.IntVar(&cfg.Page, "page", 100, "messages of a page")
	return cmd
}
