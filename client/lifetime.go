package client

import (
	"context"
	"strconv"
	"time"

	"tidemark"
)

// SetLifetime makes each message of a conversation disappear that long after its server time, also those that are
// there already; see docs/reference/tags.md. The lifetime is a whole number of seconds, and 0 removes it. The caller
// needs the verbs recipients and trim. In all else the call is an [Client.UpdateTimeline].
func (c *Client) SetLifetime(
	ctx context.Context, timeline tidemark.TimelineID, lifetime time.Duration,
) (Timeline, error) {
	if lifetime == 0 {
		return c.UpdateTimeline(ctx, timeline, nil, tidemark.LifetimeAttribute)
	}
	if lifetime < 0 || lifetime > tidemark.MaxLifetime || lifetime%time.Second != 0 {
		return Timeline{}, tidemark.Invalid("lifetime", "is %v; it must be whole seconds from 0 to 100 years", lifetime)
	}
	seconds := strconv.FormatInt(int64(lifetime/time.Second), 10)
	return c.UpdateTimeline(ctx, timeline, map[string]string{tidemark.LifetimeAttribute: seconds})
}

// Lifetime returns the lifetime in the timeline's Attributes, or 0.
func (t Timeline) Lifetime() time.Duration { return tidemark.LifetimeOf(t.Attributes) }
