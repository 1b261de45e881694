package messengercmd

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/internal/api/wire"
)

// allowedKeys returns those of --reaction-key. An empty key that stands alone allows all.
func (f *participantFlags) allowedKeys() []string {
	if len(f.reactionKeys) == 1 && f.reactionKeys[0] == "" {
		return nil
	}
	return f.reactionKeys
}

// keepOtherLimit serves a command that removes a limit. Its request must replace both, so it gets the other limit as
// that is now. A command that only sets limits leaves it to the cluster to keep the other.
func keepOtherLimit(cmd *cobra.Command, a *kit.App, id tidemark.TimelineID, limits *tidemark.ReactionLimits) error {
	keys, perUser := cmd.Flags().Changed("reaction-key"), cmd.Flags().Changed("reactions-per-user")
	if removes := (keys && limits.Keys == "") || (perUser && limits.PerUser == 0); !removes {
		return nil
	}
	cmd.SetContext(wire.WithWholeEdit(cmd.Context()))
	if keys && perUser {
		return nil
	}
	return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		present, err := c.Conversation(ctx, id)
		switch {
		case errors.Is(err, tidemark.ErrTimelineNotFound):
			return nil
		case keys:
			limits.PerUser = present.ReactionLimits.PerUser
		default:
			limits.Keys = present.ReactionLimits.Keys
		}
		return err
	})
}
