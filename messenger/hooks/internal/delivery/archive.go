package delivery

import (
	"context"
	"errors"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// maxGapEntries bounds the log entries of one gap, so that the endpoint hears of a long one before it ends.
const maxGapEntries = 1000

// observe counts and logs each failure of the archive. The SDK retries in silence while it is unavailable, and the
// streams go on without the messages of a damaged object.
func (s *Link) observe(attempt client.Attempt) {
	var reason, message string
	switch {
	case errors.Is(attempt.Err, tidemark.ErrArchiveUnavailable):
		reason = hook.ArchiveUnavailable
		message = "waiting for the archive"
	case hook.IsDamaged(attempt.Err):
		reason = hook.ArchiveDamaged
		message = "messages cannot be read from the archive; events may be missing or incomplete"
	default:
		return
	}
	s.Metrics.ArchiveErrors.WithLabelValues(reason).Inc()
	s.Lines.Warn(s.Logger, reason, message, "call", attempt.Operation, "error", attempt.Err)
}

// isLost reports whether a message was in an object that an operator has given up. m may be nil.
func isLost(m *client.Message) bool { return m != nil && m.Revises != nil && m.Revises.Lost }

// lostError ends a feed before changes whose messages were given up. The cluster delivers those without an error.
type lostError struct {
	// after is the position after these changes.
	after tidemark.ChangePosition
}

func (*lostError) Error() string { return "the next messages of the change feed were given up" }
func (*lostError) Unwrap() error { return tidemark.ErrArchiveDamaged }

// cutAtLost ends a batch before its first lost message that could have had an event. It returns nil if there is none.
func cutAtLost(o *hook.Options, batch *client.ChangeBatch) *lostError {
	missed := func(c client.Change) bool { return isLost(c.Message) && !o.Ignores(&c) }
	first := slices.IndexFunc(batch.Changes, missed)
	if first < 0 {
		return nil
	}
	last := first
	for last+1 < len(batch.Changes) && missed(batch.Changes[last+1]) {
		last++
	}
	lost := &lostError{after: batch.Changes[last].Position}
	batch.Changes, batch.CaughtUp = batch.Changes[:first], false
	if first > 0 {
		batch.Position = batch.Changes[first-1].Position
	}
	return lost
}

// afterDamage returns the next position at which the feed does not begin with a damaged message. It tries the start of
// each log entry, because nothing else is certain to be a position.
func (s *Stream) afterDamage(ctx context.Context) (tidemark.ChangePosition, error) {
	at := s.position
	at.Feed = s.feed // the zero position has none
	for range maxGapEntries {
		at = tidemark.ChangePosition{Feed: at.Feed, Index: at.Index + 1}
		_, err := s.peek(ctx, client.ChangesFrom(at))
		if trimmed, ok := errors.AsType[*tidemark.ChangesTrimmedError](err); ok && s.position.IsZero() {
			at.Index = trimmed.First.Index - 1
		} else if !hook.IsDamaged(err) {
			return at, err
		}
	}
	return at, nil
}

// peek returns the first batch of a feed.
func (s *Stream) peek(ctx context.Context, start client.ChangesOption) (client.ChangeBatch, error) {
	feed, err := s.OpenFeed(start, client.ChangesWithParticipants())
	if err != nil {
		return client.ChangeBatch{}, err
	}
	defer feed.Close()
	return feed.Next(ctx)
}
