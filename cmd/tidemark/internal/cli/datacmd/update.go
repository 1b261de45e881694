package datacmd

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

func updateCommand(a *kit.App) *cobra.Command {
	var set, remove []string
	var timer, lifetime time.Duration
	var priority string
	var yes bool
	cmd := &cobra.Command{
		Use:   "update TIMELINE --set KEY=VALUE… | --remove KEY… | --timer DURATION | --lifetime DURATION",
		Short: "Change the attributes of a timeline, its timer or its retention",
		Long: `Set and remove attributes of a timeline. The others stay. A timeline that does not exist is created.

With --timer, each later message disappears that long after it was appended. Earlier messages stay as
they are, and a message keeps its expiry when the timer changes.

--lifetime sets the retention: every message is deleted for good at that age. If messages are older
already, the command counts them and asks. "tidemark timelines" shows both.`,
		Example: `  tidemark update conv/42 --set topic=tides --remove owner
  tidemark update conv/42 --timer 1d
  tidemark update conv/42 --lifetime 1y
  tidemark update conv/offers --priority low`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("priority") {
				if err := tidemark.Priority(priority).Validate("--priority"); err != nil {
					return exit.Usagef("%v", err)
				}
				set = append(set, tidemark.PriorityAttribute+"="+priority)
			}
			if len(set) == 0 && len(remove) == 0 && !cmd.Flags().Changed("timer") && !cmd.Flags().Changed("lifetime") {
				return exit.Usagef("--priority, --timer, --lifetime, --set or --remove must be given")
			}
			attributes, err := ParseAttributes("--set", set)
			if err == nil && cmd.Flags().Changed("lifetime") {
				remove, err = addSeconds(attributes, remove, "--lifetime", tidemark.LifetimeAttribute, lifetime)
			}
			if err == nil && cmd.Flags().Changed("timer") {
				remove, err = addSeconds(attributes, remove, "--timer", tidemark.TimerAttribute, timer)
			}
			if err == nil {
				err = confirmLifetime(cmd, a, tidemark.TimelineID(args[0]), tidemark.LifetimeOf(attributes), yes)
			}
			if err != nil {
				return err
			}
			return applyChange(cmd.Context(), a, func(ctx context.Context, c *client.Client) (client.Timeline, error) {
				return c.UpdateTimeline(ctx, tidemark.TimelineID(args[0]), attributes, remove...)
			})
		},
	}
	cmd.Flags().StringArrayVar(&set, "set", nil, "attribute to set, `KEY=VALUE`; may be repeated")
	cmd.Flags().StringArrayVar(&remove, "remove", nil, "`key` of an attribute to remove; may be repeated")
	cmd.Flags().DurationVar(&lifetime, "lifetime", 0, "retention: delete all messages at this age; 0 ends that")
	cmd.Flags().DurationVar(&timer, "timer", 0, "make later messages disappear after this time; 0 ends that")
	cmd.Flags().StringVar(&priority, "priority", "", "`priority` of the timeline for devices: high, normal or low")
	cmd.Flags().BoolVar(&yes, "yes", false, yesUsage)
	return cmd
}

// addSeconds adds the attribute of a flag to those to set, or for 0 to those to remove, which it returns.
func addSeconds(set map[string]string, remove []string, flag, key string, value time.Duration) ([]string, error) {
	seconds, err := wholeSeconds(flag, value)
	switch _, isSet := set[key]; {
	case isSet || slices.Contains(remove, key):
		return nil, exit.Usagef("%s excludes --set and --remove of %s", flag, key)
	case err != nil:
		return nil, err
	case seconds == 0:
		return append(remove, key), nil
	}
	set[key] = strconv.FormatUint(uint64(seconds), 10)
	return remove, nil
}

func wholeSeconds(flag string, value time.Duration) (uint32, error) {
	if value < 0 || value > tidemark.MaxLifetime || value%time.Second != 0 {
		return 0, exit.Usagef("%s must be whole seconds from 0 to 100y; it is %v", flag, value)
	}
	return uint32(value / time.Second), nil
}

func deleteCommand(a *kit.App) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:        "delete TIMELINE --yes",
		SuggestFor: []string{"remove", "rm", "drop"},
		Short:      "Delete a timeline",
		Long: `Delete all messages, cursors, participants, recipients and attributes of a timeline, for good, and
print its last state. Later appends to the timeline continue after its last SeqId.`,
		Example: "  tidemark delete conv/42 --yes",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !yes {
				return exit.Usagef("--yes must be given: what is deleted cannot be brought back")
			}
			return applyChange(cmd.Context(), a, func(ctx context.Context, c *client.Client) (client.Timeline, error) {
				return c.DeleteTimeline(ctx, tidemark.TimelineID(args[0]))
			})
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the deletion")
	return cmd
}

// applyChange changes a timeline, and prints the state that the call returns.
func applyChange(
	ctx context.Context, a *kit.App, change func(context.Context, *client.Client) (client.Timeline, error),
) error {
	return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		timeline, err := change(ctx, c)
		if err != nil {
			return err
		}
		return printTimelines(a, []client.Timeline{timeline})
	})
}
