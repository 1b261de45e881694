package messengercmd

import (
	"context"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

func recipientsCommand(a *kit.App) *cobra.Command {
	var consistency datacmd.ConsistencyFlags
	var add, remove []string
	var replace bool
	var expected int64
	cmd := &cobra.Command{
		Use:   "recipients TIMELINE",
		Short: "List or change the recipient set of a timeline",
		Long: `List the recipient set of a timeline: the inboxes that its appends are delivered to. With --add,
--remove or --replace, change the set instead, in one step of at most 1,000 inboxes.

The cluster refuses a change that drops the inbox of a participant. To take a user out of a
conversation, use "tidemark participants --remove".`,
		Example: `  tidemark recipients conv/42 --add inbox/alice --add inbox/bob
  tidemark recipients conv/42`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			timeline := tidemark.TimelineID(args[0])
			changes := replace || len(add) > 0 || len(remove) > 0
			if !changes {
				return listRecipients(cmd.Context(), a, timeline, consistency.Chosen)
			}
			change := tidemark.RecipientChange{
				Replace: replace,
				Add:     kit.Names[tidemark.TimelineID](add), Remove: kit.Names[tidemark.TimelineID](remove),
			}
			if cmd.Flags().Changed("expected-version") {
				if expected < 0 {
					return exit.Usagef("--expected-version must be at least 0; it is %d", expected)
				}
				version := uint64(expected)
				change.ExpectedVersion = &version
			}
			return setRecipients(cmd.Context(), a, timeline, change)
		},
	}
	consistency.Register(cmd)
	flags := cmd.Flags()
	flags.StringArrayVar(&add, "add", nil, "add this `inbox`; may be repeated")
	flags.StringArrayVar(&remove, "remove", nil, "remove this `inbox`; may be repeated")
	flags.BoolVar(&replace, "replace", false, "clear the set before --add")
	flags.Int64Var(&expected, "expected-version", 0,
		"change the set only if this is its version; 0 for a set that was never changed")
	return cmd
}

type recipientDocument struct {
	Timeline string `json:"timeline"`
	Inbox    string `json:"inbox"`
}

func listRecipients(
	ctx context.Context, a *kit.App, timeline tidemark.TimelineID, consistency client.Consistency,
) error {
	return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		inboxes, err := datacmd.Collect(c.Recipients(ctx, timeline, consistency))
		if err != nil {
			return err
		}
		documents := make([]recipientDocument, len(inboxes))
		for i, inbox := range inboxes {
			documents[i] = recipientDocument{string(timeline), string(inbox)}
		}
		return kit.PrintList(a, documents, documents, func(t *kit.Table) {
			t.Row("TIMELINE", "INBOX")
			for _, d := range documents {
				t.Row(d.Timeline, d.Inbox)
			}
		})
	})
}

func setRecipients(
	ctx context.Context, a *kit.App, timeline tidemark.TimelineID, change tidemark.RecipientChange,
) error {
	return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		set, err := c.SetRecipients(ctx, timeline, change)
		if err != nil {
			return err
		}
		return a.PrintOne(struct {
			Timeline string `json:"timeline"`
			Version  uint64 `json:"version,string"`
			Count    uint64 `json:"count,string"`
		}{string(timeline), set.Version, set.Count}, func(t *kit.Table) {
			t.Row("TIMELINE", "VERSION", "COUNT")
			t.Row(timeline, set.Version, set.Count)
		})
	})
}
