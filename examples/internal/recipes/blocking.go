package recipes

import (
	"context"

	"tidemark"
	"tidemark/client"
)

// StartDirect creates the conversation of two users. It fails if the second has blocked the first.
func StartDirect(ctx context.Context, c *client.Client, id tidemark.TimelineID, from, to tidemark.Principal) error {
	_, err := c.SetParticipants(ctx, id, tidemark.ParticipantChange{
		Add:     []tidemark.Join{{User: from}, {User: to}},
		AddedBy: from,
		Direct:  new(true),
	})
	return err
}

// TakeDown removes the content of any user's message.
func TakeDown(ctx context.Context, c *client.Client, conversation tidemark.TimelineID, seq tidemark.SeqID) error {
	_, err := c.Redact(ctx, conversation, seq, client.RevisedBy("service:chat"))
	return err
}
