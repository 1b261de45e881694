package hooks

import (
	"errors"

	"tidemark"
	"tidemark/client"
)

// The reasons of the metric archive_errors_total.
const (
	archiveUnavailable = "ARCHIVE_UNAVAILABLE"
	archiveDamaged     = "ARCHIVE_DAMAGED"
)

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
