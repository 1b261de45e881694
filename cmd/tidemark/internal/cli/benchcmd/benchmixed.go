package benchcmd

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/bench"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/testbed/imday"
)

func benchMixedCommand(a *kit.App) *cobra.Command {
	cfg := bench.MixedConfig{Plan: defaultPlan(2*time.Second, 10*time.Second)}
	cmd := &cobra.Command{
		Use:   "mixed",
		Short: "Measure a day of an instant messenger: all kinds of calls at once",
		Long: `Simulate who talks to whom among 1,000,000 users, scaled down: each user has five direct
conversations, and there is a group for every five users. Group sizes have a long tail of up
to 5,000 members, and some conversations are much more active than others. Then, mixed,

  direct  append to a direct conversation
  group   append to a group, with a fan-out to the inboxes of its members
  read    read a page of a conversation: nine of ten start among the last 50 messages, and
          the others anywhere
  ack     acknowledge the last message of a conversation as a member
  sync    ask for the news in all direct conversations and the inbox of a user

and measure each kind. The same seed gives the same day. "tidemark bench --help" explains
closed and open loops.`,
		Example: `  tidemark bench mixed --local 3
  tidemark bench mixed --local 3 --users 100000 --rate 3000 --callers 512 --duration 60s
  tidemark bench mixed --local 3 --mix direct=10,group=0,read=80,ack=10,sync=0`,
		Args: cobra.NoArgs,
	}
	measures(a, cmd, &cfg, &cfg.Plan, bench.Mixed, func(r *bench.MixedReport) []bench.MixedMeasure { return r.Runs })
	set := cmd.Flags()
	planFlags(set, &cfg.Plan)
	set.IntVar(&cfg.Users, "users", 10_000, "users, at most 1000000")
	set.Uint64Var(&cfg.Seed, "seed", 1, "seed of the day")
	set.StringToIntVar((*map[string]int)(&cfg.Mix), "mix", imday.DefaultMix(), "percentage of each `kind` of operation")
	// The library writes the map in a random order, which would make the man page differ from build to build.
	defaults := set.Lookup("mix")
	shares := strings.Split(strings.Trim(defaults.DefValue, "[]"), ",")
	slices.Sort(shares)
	defaults.DefValue = "[" + strings.Join(shares, ",") + "]"
	set.IntVar(&cfg.History, "history", 4, "mean number of messages in a conversation before the measurement")
	set.IntVar(&cfg.Payload, "payload", 256, "bytes of each message")
	set.StringVar(&cfg.Level, "consistency", "linearizable", "of reads and syncs: linearizable, session or local")
	return cmd
}
