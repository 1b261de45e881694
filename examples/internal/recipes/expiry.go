package recipes

import (
	"context"
	"time"

	"tidemark"
	"tidemark/client"
)

// ExpireAfterAMinute makes each message of a conversation disappear a minute after it was appended.
func ExpireAfterAMinute(ctx context.Context, c *client.Client, conversation tidemark.TimelineID) error {
	_, err := c.SetLifetime(ctx, conversation, time.Minute)
	return err
}
