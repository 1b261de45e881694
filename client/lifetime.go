package client

import (
	"context"
	"strconv"
	"time"

	"tidemark"
)

// SetLifetime sets the retention of a conversation: each entry is removed that long after its server time, also those
// that are there already. For disappearing messages, use [Client.SetTimer]. The lifetime is a whole number of seconds,
// and 0 removes it. The caller needs the verbs recipients and trim. In all else the call is an [Client.UpdateTimeline].
func (c *Client) SetLifetime(
	ctx context.Context, timeline tidemark.TimelineID, lifetime time.Duration,
) (Timeline, error) {
	return c.setSeconds(ctx, timeline, "lifetime", tidemark.LifetimeAttribute, lifetime)
}

// SetTimer makes each later message of a conversation disappear that long after its server time, unless its draft has
// a Timer of its own. Earlier messages stay as they are; see docs/reference/tags.md. The timer is a whole number of
// seconds, and 0 removes it. The caller needs the verbs recipients and trim. In all else the call
// is an [Client.UpdateTimeline].
func (c *Client) SetTimer(ctx context.Context, timeline tidemark.TimelineID, timer time.Duration) (Timeline, error) {
	return c.setSeconds(ctx, timeline, "timer", tidemark.TimerAttribute, timer)
}

func (c *Client) setSeconds(
	ctx context.Context, timeline tidemark.TimelineID, field, key string, value time.Duration,
) (Timeline, error) {
	if value == 0 {
		return c.UpdateTimeline(ctx, timeline, nil, key)
	}
	if value < 0 || value > tidemark.MaxLifetime || value%time.Second != 0 {
		return Timeline{}, tidemark.Invalid(field, "is %v; it must be whole seconds from 0 to 100 years", value)
	}
	return c.UpdateTimeline(ctx, timeline, map[string]string{key: strconv.FormatInt(int64(value/time.Second), 10)})
}

// Timer returns the timer in the timeline's Attributes, or 0.
func (t Timeline) Timer() time.Duration { return tidemark.TimerOf(t.Attributes) }

// Lifetime returns the lifetime in the timeline's Attributes, or 0.
func (t Timeline) Lifetime() time.Duration { return tidemark.LifetimeOf(t.Attributes) }
