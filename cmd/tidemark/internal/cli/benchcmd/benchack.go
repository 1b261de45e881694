package benchcmd

import (
	"time"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/bench"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func benchAckCommand(a *kit.App) *cobra.Command {
	cfg := bench.AckConfig{Plan: defaultPlan(2*time.Second, 10*time.Second)}
	cmd := &cobra.Command{
		Use:   "ack",
		Short: "Measure acknowledgements: cursors a second, latency, what the nodes use",
		Long: `Append messages to timelines, and then acknowledge them: each call moves the cursors of a
random reader in random timelines by one message. "tidemark bench --help" explains closed and
open loops.`,
		Example: `  tidemark bench ack --local 3 --callers 256
  tidemark bench ack --local 3 --items 20 --rate 1000`,
		Args: cobra.NoArgs,
	}
	measures(a, cmd, &cfg, &cfg.Plan, bench.Ack, func(r *bench.AckReport) []bench.AckMeasure { return r.Runs })
	set := cmd.Flags()
	planFlags(set, &cfg.Plan)
	set.IntVar(&cfg.Timelines, "timelines", 1000, "timelines")
	set.IntVar(&cfg.Messages, "messages", 100, "messages of each timeline")
	set.IntVar(&cfg.Payload, "payload", 256, "bytes of each message")
	set.IntVar(&cfg.Readers, "readers", 1000, "readers")
	set.IntVar(&cfg.Items, "items", 1, "cursors that a call moves, each in another timeline")
	return cmd
}
