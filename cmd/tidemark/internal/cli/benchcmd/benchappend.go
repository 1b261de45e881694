package benchcmd

import (
	"time"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/bench"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func benchAppendCommand(a *kit.App) *cobra.Command {
	cfg := bench.AppendConfig{Plan: defaultPlan(2*time.Second, 10*time.Second)}
	cmd := &cobra.Command{
		Use:   "append",
		Short: "Measure appends: messages a second, latency, what the nodes use",
		Long: `Append messages with new ids to random timelines, with one mode after the other:

  sdk     one Append of the SDK by each caller, which all share one pipelined stream
  unary   one call of the generated API by each caller, to the leader
  stream  one append by each caller on a stream of its own to the leader, by the generated
          API; the next one follows the reply
  batch   one AppendBatch by each caller
  http    one POST of JSON by each caller, on a connection of its own to the leader

"tidemark bench --help" explains closed and open loops.`,
		Example: `  tidemark bench append --local 3
  tidemark bench append --local 3 --modes sdk --rate 5000 --callers 1024`,
		Args: cobra.NoArgs,
	}
	measures(a, cmd, &cfg, &cfg.Plan, bench.Append, func(r *bench.AppendReport) []bench.AppendMeasure { return r.Runs })
	set := cmd.Flags()
	planFlags(set, &cfg.Plan)
	set.StringSliceVar(&cfg.Modes, "modes", bench.AppendModes(), "`modes` to measure")
	set.IntVar(&cfg.Timelines, "timelines", 1000, "timelines; each message goes to a random one")
	set.IntVar(&cfg.Payload, "payload", 256, "bytes of each message")
	set.IntVar(&cfg.Batch, "batch", 64, "messages in a batch")
	return cmd
}
