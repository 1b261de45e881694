package search

import (
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/reasons"
)

// probeStride is how many entries lie between two reads that look for the end of a damaged range.
const probeStride = 256

// observe makes the failures of the archive visible. The SDK retries in silence while it is unavailable.
func (s *Server) observe(attempt client.Attempt) {
	if isDamaged(attempt.Err) || errors.Is(attempt.Err, tidemark.ErrArchiveUnavailable) {
		s.metrics.archiveErrors.WithLabelValues(reasons.NameOf(attempt.Err)).Inc()
	}
	if errors.Is(attempt.Err, tidemark.ErrArchiveUnavailable) {
		s.lines.Warn(s.options.Logger, "archive", "waiting for the archive", "error", attempt.Err)
	}
}

func isDamaged(err error) bool { return errors.Is(err, tidemark.ErrArchiveDamaged) }

// leaveOut reports entries that the index lacks because of a damaged object.
func (s *Server) leaveOut(timeline tidemark.TimelineID, first, last tidemark.SeqID, cause error) {
	s.metrics.unreadable.Add(float64(last + 1 - first))
	s.options.Logger.Error("the index leaves out messages that cannot be read; rebuild it after the repair",
		"timeline", timeline, "first_seq_id", first, "last_seq_id", last, "error", cause)
}

// probe returns the entry at seq, or nil if the timeline has ended. It reports a damaged object without an error.
func (s *Server) probe(
	ctx context.Context, timeline tidemark.TimelineID, seq tidemark.SeqID,
) (m *client.Message, damaged bool, err error) {
	page, err := s.cluster.own.Read(ctx, timeline, client.From(seq), client.Limit(1))
	switch {
	case isDamaged(err):
		return nil, true, nil
	case err != nil || len(page.Messages) == 0:
		return nil, false, err
	}
	return &page.Messages[0], false, nil
}

// afterDamage returns the next entry after a damaged one that can be read, or the one after the timeline's last.
func (s *Server) afterDamage(ctx context.Context, t *client.Timeline, seq tidemark.SeqID) (tidemark.SeqID, error) {
	readable := func(seq tidemark.SeqID) (bool, error) {
		_, damaged, err := s.probe(ctx, t.ID, seq)
		return !damaged, err
	}
	for ; seq+probeStride <= t.Last; seq += probeStride {
		ok, err := readable(seq + probeStride)
		if err != nil {
			return 0, err
		}
		if ok {
			break
		}
	}
	return firstThat(seq+1, min(seq+probeStride, t.Last+1), readable)
}

// startBeside replaces a read by time that has met a damaged object. No entry before its result is at or after since.
func (s *Server) startBeside(ctx context.Context, t *client.Timeline, since int64) (tidemark.SeqID, error) {
	if since == 0 {
		return t.First, nil
	}
	return firstThat(t.First, t.Last, func(seq tidemark.SeqID) (bool, error) {
		m, _, err := s.probe(ctx, t.ID, seq)
		return m == nil || !m.ServerTime.Before(time.Unix(0, since)), err
	})
}

// firstThat is a binary search for the first SeqID from low on for which holds is true. It returns high at the most.
func firstThat(low, high tidemark.SeqID, holds func(tidemark.SeqID) (bool, error)) (tidemark.SeqID, error) {
	for low < high {
		middle := low + (high-low)/2
		ok, err := holds(middle)
		switch {
		case err != nil:
			return 0, err
		case ok:
			high = middle
		default:
			low = middle + 1
		}
	}
	return low, nil
}
