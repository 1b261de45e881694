package recipes

import (
	"context"
	"time"

	"tidemark"
	"tidemark/client"
)

// ExpireAfterAMinute makes each later message of a conversation disappear a minute after it is sent.
func ExpireAfterAMinute(ctx context.Context, c *client.Client, conversation tidemark.TimelineID) error {
	_, err := c.SetTimer(ctx, conversation, time.Minute)
	return err
}
