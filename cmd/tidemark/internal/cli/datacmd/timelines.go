package datacmd

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/rpc/tidemarkv1"
)

func timelinesCommand(a *kit.App) *cobra.Command {
	var consistency ConsistencyFlags
	var prefix string
	var count bool
	var sorting sortFlags
	cmd := &cobra.Command{
		Use:        "timelines [TIMELINE…]",
		SuggestFor: []string{"list", "ls"},
		Short:      "List timelines",
		Long: `List the named timelines or, without names, all timelines. LAST TIME is that of the last entry,
which may be an edit or a redaction. Activity is the time of the last message that is not silent.`,
		Example: `  tidemark timelines --prefix conv/
  tidemark timelines --sort bytes --top 10
  tidemark timelines conv/7 conv/42`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && prefix != "" {
				return exit.Usagef("--prefix excludes timeline ids")
			}
			if len(args) > 0 && count {
				return exit.Usagef("--count excludes timeline ids")
			}
			order, err := sorting.order(cmd, count || len(args) > 0)
			if err != nil {
				return err
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				if count {
					n, err := c.CountTimelines(ctx, prefix, consistency.Chosen)
					return printCount(a, n, err)
				}
				if len(args) > 0 {
					return namedTimelines(ctx, a, c, args, consistency.Chosen)
				}
				var timelines []client.Timeline
				if order == tidemarkv1.TimelineOrder_TIMELINE_ORDER_UNSPECIFIED {
					timelines, err = Collect(c.Timelines(ctx, prefix, consistency.Chosen))
				} else {
					timelines, err = c.TopTimelines(ctx, prefix, order, sorting.top, consistency.Chosen)
				}
				if err != nil {
					return err
				}
				if order == tidemarkv1.TimelineOrder_TIMELINE_ORDER_ACTIVITY {
					return printTimelinesWith(a, timelines, "LAST MESSAGE", activeTime)
				}
				return printTimelines(a, timelines)
			})
		},
	}
	consistency.Register(cmd)
	sorting.register(cmd)
	cmd.Flags().StringVar(&prefix, "prefix", "", kit.PrefixUsage)
	cmd.Flags().BoolVar(&count, "count", false, "print only the number of timelines")
	return cmd
}

// sortFlags ask for the largest or newest timelines.
type sortFlags struct {
	by  string
	top uint32
}

func (f *sortFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.by, "sort", "",
		"list the highest by this `value`: messages, bytes or activity; it looks at every timeline")
	cmd.Flags().Uint32Var(&f.top, "top", 20, "`number` of timelines that --sort lists, at most 1000")
	kit.Complete(cmd, "sort", "messages", "bytes", "activity")
}

// order returns the order of --sort. excluded says that the command does something else than list by prefix.
func (f *sortFlags) order(cmd *cobra.Command, excluded bool) (tidemarkv1.TimelineOrder, error) {
	order := tidemarkv1.TimelineOrder(tidemarkv1.TimelineOrder_value["TIMELINE_ORDER_"+strings.ToUpper(f.by)])
	switch {
	case f.by == "" && cmd.Flags().Changed("top"):
		return 0, exit.Usagef("--top needs --sort")
	case f.by == "":
	case order == 0:
		return 0, exit.Usagef("--sort must be messages, bytes or activity; it is %q", f.by)
	case excluded:
		return 0, exit.Usagef("--sort excludes --count and timeline ids")
	case f.top < 1 || f.top > tidemark.MaxListItems:
		return 0, exit.Usagef("--top must be 1 to %d; it is %d", tidemark.MaxListItems, f.top)
	}
	return order, nil
}

// namedTimelines prints the timelines that exist, and returns the errors of the others.
func namedTimelines(
	ctx context.Context, a *kit.App, c *client.Client, names []string, consistency client.Consistency,
) error {
	var timelines []client.Timeline
	var failed []error
	for _, name := range names {
		timeline, err := c.Timeline(ctx, tidemark.TimelineID(name), consistency)
		if err != nil {
			failed = append(failed, err)
			continue
		}
		timelines = append(timelines, timeline)
	}
	if len(timelines) > 0 {
		failed = append(failed, printTimelines(a, timelines))
	}
	return errors.Join(failed...)
}

// printCount prints the result of --count, or returns its error.
func printCount(a *kit.App, n uint64, err error) error {
	if err != nil {
		return err
	}
	return a.PrintOne(struct {
		Count uint64 `json:"count,string"`
	}{n}, func(t *kit.Table) { t.Row(n) })
}

func printTimelines(a *kit.App, timelines []client.Timeline) error {
	return printTimelinesWith(a, timelines, "LAST TIME", func(t *client.Timeline) time.Time { return t.LastTime })
}

func activeTime(t *client.Timeline) time.Time { return t.ActiveTime }

// printTimelinesWith takes the title and the values of the column that shows a time.
func printTimelinesWith(
	a *kit.App, timelines []client.Timeline, title string, timeOf func(*client.Timeline) time.Time,
) error {
	documents := make([]timelineDocument, len(timelines))
	for i, timeline := range timelines {
		documents[i] = timelineDocumentOf(timeline)
	}
	return kit.PrintList(a, documents, documents, func(t *kit.Table) {
		optional := 2
		if slices.ContainsFunc(timelines, func(t client.Timeline) bool { return t.Lifetime() > 0 }) {
			optional = 1
		}
		timed := slices.ContainsFunc(timelines, func(t client.Timeline) bool { return t.Timer() > 0 })
		row := t.RowsWith(optional, timed)
		row("TIMELINE", "FIRST", "LAST", "COUNT", "BYTES", title, "DIGEST", "LIFETIME", "TIMER")
		for _, timeline := range timelines {
			row(timeline.ID, timeline.First, timeline.Last, timeline.Count, kit.ByteText(timeline.Bytes),
				timeOf(&timeline), timeline.Digest, cmp.Or(ageText(timeline.Lifetime()), "-"),
				cmp.Or(ageText(timeline.Timer()), "-"))
		}
	})
}
