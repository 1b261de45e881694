package cli

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/exit"
)

func updateCommand(a *app) *cobra.Command {
	var set, remove []string
	var lifetime time.Duration
	cmd := &cobra.Command{
		Use:   "update TIMELINE --set KEY=VALUE… | --remove KEY… | --lifetime DURATION",
		Short: "Change the attributes of a timeline, or the lifetime of its messages",
		Long: `Set and remove attributes of a timeline. The others stay. A timeline that does not exist is created.

With --lifetime, each message is deleted for good that long after it was appended. Messages that are
older already are deleted at once. "tidemark timelines" shows the lifetime.`,
		Example: `  tidemark update conv/42 --set topic=tides --remove owner
  tidemark update conv/42 --lifetime 7d`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(set) == 0 && len(remove) == 0 && !cmd.Flags().Changed("lifetime") {
				return exit.Usagef("--lifetime, --set or --remove must be given")
			}
			attributes, err := parseAttributes("--set", set)
			if err == nil && cmd.Flags().Changed("lifetime") {
				remove, err = addLifetime(attributes, remove, lifetime)
			}
			if err != nil {
				return err
			}
			return a.change(cmd.Context(), func(ctx context.Context, c *client.Client) (client.Timeline, error) {
				return c.UpdateTimeline(ctx, tidemark.TimelineID(args[0]), attributes, remove...)
			})
		},
	}
	cmd.Flags().StringArrayVar(&set, "set", nil, "attribute to set, `KEY=VALUE`; may be repeated")
	cmd.Flags().StringArrayVar(&remove, "remove", nil, "`key` of an attribute to remove; may be repeated")
	cmd.Flags().DurationVar(&lifetime, "lifetime", 0, "make the messages disappear after this time; 0 ends that")
	return cmd
}

// addLifetime adds the attribute to those to set, or for 0 to those to remove, which it returns.
func addLifetime(set map[string]string, remove []string, lifetime time.Duration) ([]string, error) {
	const key = tidemark.LifetimeAttribute
	switch _, isSet := set[key]; {
	case isSet || slices.Contains(remove, key):
		return nil, exit.Usagef("--lifetime excludes --set and --remove of %s", key)
	case lifetime < 0 || lifetime > tidemark.MaxLifetime || lifetime%time.Second != 0:
		return nil, exit.Usagef("--lifetime must be whole seconds from 0 to 100y; it is %v", lifetime)
	case lifetime == 0:
		return append(remove, key), nil
	}
	set[key] = strconv.FormatInt(int64(lifetime/time.Second), 10)
	return remove, nil
}

func deleteCommand(a *app) *cobra.Command {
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
			return a.change(cmd.Context(), func(ctx context.Context, c *client.Client) (client.Timeline, error) {
				return c.DeleteTimeline(ctx, tidemark.TimelineID(args[0]))
			})
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the deletion")
	return cmd
}

// change changes a timeline, and prints the state that the call returns.
func (a *app) change(ctx context.Context, change func(context.Context, *client.Client) (client.Timeline, error)) error {
	return a.call(ctx, func(ctx context.Context, c *client.Client) error {
		timeline, err := change(ctx, c)
		if err != nil {
			return err
		}
		return printTimelines(a, []client.Timeline{timeline})
	})
}
