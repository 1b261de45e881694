package benchcmd

import (
	"time"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/bench"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func benchTailCommand(a *kit.App) *cobra.Command {
	var cfg bench.TailConfig
	cmd := &cobra.Command{
		Use:   "tail",
		Short: "Measure tails: memory of a subscription, latency of delivery, speed of catching up",
		Long: `Open many subscriptions on one stream, on the leader and then on a follower, and measure

  - the messages per second that a tail receives while it catches up with a backlog;
  - the live memory that idle subscriptions add to the node, after a garbage collection;
  - the time from the reply to an append until its delivery, and from when the append was
    due, while appends to random timelines start at a fixed rate (an open loop).`,
		Example: `  tidemark bench tail --endpoints 127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420 --subscriptions 100000
  tidemark bench tail --local 3 --rate 1000 --duration 30s`,
		Args: cobra.NoArgs,
	}
	measures(a, cmd, &cfg, &cfg.Plan, bench.Tail, func(r *bench.TailReport) []bench.TailOnNode { return r.Nodes })
	set := cmd.Flags()
	set.IntVar(&cfg.Subscriptions, "subscriptions", 10_000, "subscriptions on the stream, at most 100000")
	set.Float64Var(&cfg.Rate, "rate", 1000, "appends that start per second")
	set.DurationVar(&cfg.Duration, "duration", 10*time.Second, "how long appends start")
	set.IntVar(&cfg.Backlog, "backlog", 100_000, "messages to catch up with")
	set.IntVar(&cfg.Payload, "payload", 256, "bytes of each message")
	return cmd
}
