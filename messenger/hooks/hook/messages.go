package hook

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
)

// ThreadOf returns the root of a reply, also of one that names it only by a tag.
func ThreadOf(m *client.Message) tidemark.SeqID {
	return cmp.Or(m.Thread, tidemark.TagsOf(m.Attributes).Thread)
}

// ReactionOf returns the reaction that a message gives or takes back. Its Target is 0 for any other message, and nil.
func ReactionOf(m *client.Message) tidemark.Reaction {
	if m == nil || !m.Silent || m.Revises != nil {
		return tidemark.Reaction{}
	}
	return tidemark.TagsOf(m.Attributes).Reaction
}

// HasExpired reports whether a timer has run out. The zero time never does.
func HasExpired(expiresAt, now time.Time) bool { return !expiresAt.IsZero() && !now.Before(expiresAt) }

// IsGone reports whether a call has failed because its message was trimmed, or its timeline deleted.
func IsGone(err error) bool {
	return errors.Is(err, tidemark.ErrMessageNotFound) || errors.Is(err, tidemark.ErrTimelineNotFound)
}

// IsDamaged reports whether a call needs a lost or damaged object. A retry would stop all later events for good.
func IsDamaged(err error) bool { return errors.Is(err, tidemark.ErrArchiveDamaged) }

// WithheldError says that an event waits for the removal of its message.
func WithheldError(timeline tidemark.TimelineID, seq tidemark.SeqID) error {
	return fmt.Errorf("message %d of %q: %w", seq, timeline, tidemark.ErrWithheld)
}
