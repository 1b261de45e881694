package hooks

import (
	"context"
	"errors"

	"tidemark"
	"tidemark/client"
)

// The reasons of the metric archive_errors_total.
const (
	archiveUnavailable = "ARCHIVE_UNAVAILABLE"
	archiveDamaged     = "ARCHIVE_DAMAGED"
)

// maxGapEntries bounds the log entries of one gap, so that the endpoint hears of a long one before it ends.
const maxGapEntries = 1000

// observe counts and logs each failure of the archive. The SDK retries in silence while it is unavailable, and the
// streams go on without the messages of a damaged object.
func (s *Server) observe(attempt client.Attempt) {
	var reason, message string
	switch {
	case errors.Is(attempt.Err, tidemark.ErrArchiveUnavailable):
		reason = archiveUnavailable
		message = "waiting for the archive"
	case isDamaged(attempt.Err):
		reason = archiveDamaged
		message = "messages cannot be read from the archive; events may be missing or incomplete"
	default:
		return
	}
	s.metrics.archiveErrors.WithLabelValues(reason).Inc()
	s.lines.Warn(s.logger, reason, message, "call", attempt.Operation, "error", attempt.Err)
}

// isDamaged reports whether a call needs a lost or damaged object. A retry would stop all later events for good.
func isDamaged(err error) bool { return errors.Is(err, tidemark.ErrArchiveDamaged) }

// afterDamage returns the next position at which the feed does not begin with a damaged message. It tries the start of
// each log entry, because nothing else is certain to be a position.
func (s *stream) afterDamage(ctx context.Context) (tidemark.ChangePosition, error) {
	at := s.position
	at.Feed = s.feed // the zero position has none
	for range maxGapEntries {
		at = tidemark.ChangePosition{Feed: at.Feed, Index: at.Index + 1}
		_, err := s.peek(ctx, client.ChangesFrom(at))
		if trimmed, ok := errors.AsType[*tidemark.ChangesTrimmedError](err); ok && s.position.IsZero() {
			at.Index = trimmed.First.Index - 1
		} else if !isDamaged(err) {
			return at, err
		}
	}
	return at, nil
}

// peek returns the first batch of a feed.
func (s *stream) peek(ctx context.Context, start client.ChangesOption) (client.ChangeBatch, error) {
	feed, err := s.openFeedAt(start)
	if err != nil {
		return client.ChangeBatch{}, err
	}
	defer feed.Close()
	return feed.Next(ctx)
}
