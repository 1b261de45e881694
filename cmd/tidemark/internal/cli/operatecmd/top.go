package operatecmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// measures are the values of --sort.
var measures = map[string]func(*tidemarkv1.Load) uint64{
	"reads":  (*tidemarkv1.Load).GetReads,
	"writes": (*tidemarkv1.Load).GetWrites,
	"time":   func(l *tidemarkv1.Load) uint64 { return uint64(l.GetTime().AsDuration()) },
}

func topCommand(a *kit.App) *cobra.Command {
	var by string
	var limit uint32
	cmd := &cobra.Command{
		Use:        "top",
		SuggestFor: []string{"busiest", "load", "hot"},
		Short:      "List the busiest timelines and callers",
		Long: `List the timelines and callers that have made the most load on the whole cluster in the last minute.
Each item of a call is one read or one write, also if it fails. TIME adds up how long the calls
took, including their waits. A caller is a principal, or a network if nobody signs in. The command
needs the verb audit. It names the members whose calls are missing, and succeeds without them.`,
		Example: `  tidemark top
  tidemark top --sort writes --limit 5`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			measure := measures[by]
			if measure == nil {
				return exit.Usagef("--sort must be reads, writes or time; it is %q", by)
			}
			if limit < 1 || limit > service.MaxBusiest {
				return exit.Usagef("--limit must be 1 to %d; it is %d", service.MaxBusiest, limit)
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				busiest, err := c.Cluster().Busiest(ctx, limit)
				if err != nil {
					return err
				}
				busiest.Timelines = firstBy(measure, int(limit), busiest.Timelines)
				busiest.Callers = firstBy(measure, int(limit), busiest.Callers)
				return kit.PrintMessage(a, busiest, func(t *kit.Table) { busiestRows(t, busiest) })
			})
		},
	}
	cmd.Flags().StringVar(&by, "sort", "time", "list the highest by this `value`: reads, writes or time")
	cmd.Flags().Uint32Var(&limit, "limit", 10,
		fmt.Sprintf("`number` of timelines, and of callers, to list; at most %d", service.MaxBusiest))
	kit.Complete(cmd, "sort", "reads", "writes", "time")
	return cmd
}

// firstBy returns the n highest loads that have anything of a measure.
func firstBy(measure func(*tidemarkv1.Load) uint64, n int, loads []*tidemarkv1.Load) []*tidemarkv1.Load {
	loads = slices.DeleteFunc(loads, func(l *tidemarkv1.Load) bool { return measure(l) == 0 })
	slices.SortStableFunc(loads, func(a, b *tidemarkv1.Load) int { return cmp.Compare(measure(b), measure(a)) })
	return loads[:min(n, len(loads))]
}

func busiestRows(t *kit.Table, busiest *tidemarkv1.Busiest) {
	row := func(name string, l *tidemarkv1.Load) {
		t.Row(name, l.GetReads(), l.GetWrites(), fmt.Sprintf("%.3fs", l.GetTime().AsDuration().Seconds()))
	}
	list := func(title string, loads []*tidemarkv1.Load) {
		t.Row(title, "READS", "WRITES", "TIME")
		for _, l := range loads {
			row(l.GetName(), l)
		}
		t.Row("")
	}
	list("TIMELINE", busiest.GetTimelines())
	list("CALLER", busiest.GetCallers())
	total := busiest.GetTotal()
	t.Row(fmt.Sprintf("All calls of the last minute: %s, %s, %.3fs.", kit.Counted(total.GetReads(), "read"),
		kit.Counted(total.GetWrites(), "write"), total.GetTime().AsDuration().Seconds()))
	for _, m := range busiest.GetMissing() {
		t.Row(fmt.Sprintf("PARTIAL: the calls that %s has served are missing: %s.", m.GetNodeId(), m.GetReason()))
	}
}
