package client

import (
	"context"

	"tidemark"
)

// SetPriority says how urgent a timeline is for devices; see docs/build/priorities.md. Connected devices follow the
// change. Its error wraps [tidemark.ErrInvalid] for an unknown priority. In all else the call is an
// [Client.UpdateTimeline].
func (c *Client) SetPriority(
	ctx context.Context, timeline tidemark.TimelineID, priority tidemark.Priority,
) (Timeline, error) {
	if err := priority.Validate("priority"); err != nil {
		return Timeline{}, err
	}
	return c.UpdateTimeline(ctx, timeline, map[string]string{tidemark.PriorityAttribute: string(priority)})
}
