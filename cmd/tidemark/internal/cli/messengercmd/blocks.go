package messengercmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

func blocksCommand(a *kit.App) *cobra.Command {
	var consistency datacmd.ConsistencyFlags
	var block, unblock []string
	cmd := &cobra.Command{
		Use:        "blocks USER",
		SuggestFor: []string{"unblock", "ignore"},
		Short:      "List or change whom a user has blocked",
		Long: `List the users that a user has blocked. Another caller than that user needs the verb backup.

With --block or --unblock, change up to 100 of them instead, all or none. A user can block 1,000. Another
caller needs the verb append-as on settings/USER for that. It is safe to repeat a change.`,
		Example: `  tidemark blocks alice --block mallory
  tidemark blocks alice`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			user := tidemark.Principal(args[0])
			if len(block)+len(unblock) > 0 {
				change := tidemark.BlockChange{
					Block: kit.Names[tidemark.Principal](block), Unblock: kit.Names[tidemark.Principal](unblock),
				}
				return updateBlocks(cmd.Context(), a, user, change)
			}
			return listBlocks(cmd.Context(), a, user, consistency.Chosen)
		},
	}
	consistency.Register(cmd)
	cmd.Flags().StringArrayVar(&block, "block", nil, "block this `user`; may be repeated")
	cmd.Flags().StringArrayVar(&unblock, "unblock", nil, "unblock this `user`; may be repeated")
	return kit.TakesPrincipal(cmd)
}

// updateBlocks prints no list, because the caller may not be the user.
func updateBlocks(ctx context.Context, a *kit.App, user tidemark.Principal, change tidemark.BlockChange) error {
	if err := change.Validate(user); err != nil {
		return &exit.UsageError{Err: err}
	}
	return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		position, err := c.UpdateBlocks(ctx, user, change)
		if err != nil {
			return err
		}
		return a.PrintOne(map[string]any{"user": user, "position": position.Token()}, func(t *kit.Table) {
			for _, other := range change.Block {
				t.Row(fmt.Sprintf("%s blocks %s", user, other))
			}
			for _, other := range change.Unblock {
				t.Row(fmt.Sprintf("%s does not block %s", user, other))
			}
		})
	})
}

func listBlocks(ctx context.Context, a *kit.App, user tidemark.Principal, consistency client.Consistency) error {
	return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		blocks, err := c.ListBlocks(ctx, user, consistency)
		if err != nil {
			return err
		}
		document := struct {
			Users   []tidemark.Principal `json:"users"`
			Version uint64               `json:"version,string"`
		}{append([]tidemark.Principal{}, blocks.Users...), blocks.Version}
		return a.PrintOne(document, func(t *kit.Table) {
			t.Row("BLOCKED")
			for _, other := range blocks.Users {
				t.Row(other)
			}
		})
	})
}
