package benchcmd

import (
	"time"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/bench"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func benchFanOutCommand(a *kit.App) *cobra.Command {
	cfg := bench.FanOutConfig{Plan: defaultPlan(time.Second, 10*time.Second)}
	cfg.Callers = 16
	cmd := &cobra.Command{
		Use:   "fanout",
		Short: "Measure fan-outs: entries of inboxes a second, and bytes of the Raft log",
		Long: `Append messages with a fan-out to recipient sets of several sizes, and measure the number of
inbox entries per second and the growth of the Raft log per message. For comparison, write
the same entries by single appends to the inboxes. "tidemark bench --help" explains closed
and open loops.`,
		Example: "  tidemark bench fanout --local 3 --sets 10,100,500,5000",
		Args:    cobra.NoArgs,
	}
	measures(a, cmd, &cfg, &cfg.Plan, bench.FanOut, func(r *bench.FanOutReport) []bench.FanOutOfSet { return r.Sets })
	set := cmd.Flags()
	planFlags(set, &cfg.Plan)
	set.IntSliceVar(&cfg.Sets, "sets", []int{10, 100, 500, 5000}, "`sizes` of the recipient sets, each at most 10000")
	set.IntVar(&cfg.Groups, "groups", 1, "recipient sets of each size; each message goes to a random one")
	set.IntVar(&cfg.Payload, "payload", 256, "bytes of each message")
	return cmd
}
