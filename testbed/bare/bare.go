// Package bare makes conversations for tests that turn on each setting by itself.
package bare

import (
	"cmp"
	"context"

	"tidemark"
	"tidemark/client"
)

// Change returns a change that also turns off the settings of a new conversation that it does not name. Fan-out stays.
func Change(c tidemark.ParticipantChange) tidemark.ParticipantChange {
	for _, setting := range []**bool{
		&c.AlwaysFanOut, &c.ReadersReact, &c.CollapsedThreads, &c.PrivateDeletions, &c.QuietReactions,
	} {
		*setting = cmp.Or(*setting, new(false))
	}
	c.ReactionLimits = cmp.Or(c.ReactionLimits, new(tidemark.ReactionLimits))
	c.ChannelAbove = cmp.Or(c.ChannelAbove, new(uint64))
	return c
}

// IfNew is Change for a timeline that is no conversation yet. For any other it returns the change as it is.
func IfNew(
	ctx context.Context, c *client.Client, id tidemark.TimelineID, change tidemark.ParticipantChange,
) tidemark.ParticipantChange {
	if conversation, _ := c.Conversation(ctx, id); conversation.Version != 0 { // the caller's change reports an error
		return change
	}
	return Change(change)
}
