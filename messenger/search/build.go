package search

import (
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/client"
)

// Rebuild builds the index in o.Dir from scratch, even if it is damaged, and returns how many documents it has. It
// fails if a server has the index open. If it is interrupted, the next server or Rebuild starts over.
func Rebuild(ctx context.Context, o Options) (documents uint64, err error) {
	s, err := connect(ctx, o)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	if err := s.index.open(); errors.Is(err, errInUse) {
		return 0, err
	}
	if err := s.build(ctx); err != nil {
		return 0, err
	}
	return s.documents(), nil
}

// build empties the index and reads all timelines into it, because the feed does not reach back to their start.
// It takes the position first. Changes that the reading has already seen come again, and replace their documents.
func (s *Server) build(ctx context.Context) (err error) {
	s.options.Logger.Info("building the index from scratch")
	began := time.Now()
	end, err := s.endOfFeed(ctx)
	if err != nil {
		return err
	}
	since := s.windowStart()
	at := progress{
		Unicode: unicodeVersion, Prefix: s.options.Prefix, Exceptions: end.Exceptions,
		Position: end.Position, Complete: began, Since: since, Expired: since,
	}
	s.expiry = nil
	s.progress.Store(&progress{})
	s.metrics.builds.Inc()
	s.lockListing()
	err = s.index.clear()
	s.listing.Unlock()
	if err != nil {
		return err
	}
	s.stuck.Store(nil) // an empty index has no removed text
	if err := s.readAttributes(ctx); err != nil {
		return err
	}
	b := s.index.newBatch()
	b.since = since
	flush := func(tidemark.TimelineID) error { return s.write(b, nil) }
	if err := s.readTimelines(ctx, b, at.Exceptions, nil, flush); err != nil {
		return err
	}
	if err := s.advance(b, at); err != nil {
		return err
	}
	s.options.Logger.Info("built the index", "documents", s.documents())
	return nil
}

func (s *Server) endOfFeed(ctx context.Context) (client.ChangeBatch, error) {
	feed, err := s.cluster.own.Changes(client.ChangesFromNow(), client.ChangesOf(s.options.Prefix))
	if err != nil {
		return client.ChangeBatch{}, err
	}
	defer feed.Close()
	return feed.Next(ctx)
}

// readTimelines puts the messages of the timelines that the server may follow into b, except those of present. It calls
// flush when b is full, with the timeline that it is reading.
func (s *Server) readTimelines(
	ctx context.Context, b *batch, exceptions []byte, present map[tidemark.TimelineID]bool,
	flush func(tidemark.TimelineID) error,
) error {
	for timeline, err := range s.cluster.own.Timelines(ctx, s.options.Prefix) {
		wanted := false
		if err == nil && timeline.Count > 0 && !b.isTooOld(timeline.LastTime) && !present[timeline.ID] {
			wanted, err = s.mayFollow(ctx, timeline.ID, exceptions)
		}
		if err == nil && wanted {
			err = s.readTimeline(ctx, b, &timeline, 1, flush)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readTimeline reads a timeline from a SeqID and from b.since on. It leaves out what is in damaged objects.
func (s *Server) readTimeline(
	ctx context.Context, b *batch, timeline *client.Timeline, from tidemark.SeqID,
	flush func(tidemark.TimelineID) error,
) error {
	start := client.From(from)
	if b.since > 0 && from == 1 {
		start = client.FromTime(time.Unix(0, b.since))
	}
	next := tidemark.SeqID(0) // not known before the first page
	for size := tidemark.MaxPageMessages; next <= timeline.Last; start = client.From(next) {
		last, cause := s.readMessages(ctx, b, timeline, flush, start, client.PageSize(size))
		if !isDamaged(cause) {
			return retryIfDenied(unlessGone(cause))
		}
		if last > 0 {
			next = last + 1
		}
		var err error
		switch {
		case next == 0:
			next, err = s.startBeside(ctx, timeline, b.since)
		case size > 1: // the page may begin with messages that can be read
			size /= 2
		default:
			first := next
			if next, err = s.afterDamage(ctx, timeline, first); err == nil {
				s.leaveOut(timeline.ID, first, next-1, cause)
			}
			size = tidemark.MaxPageMessages
		}
		if err != nil {
			return retryIfDenied(unlessGone(err))
		}
	}
	return nil
}

// readMessages stops at the head that the listing has shown, so a busy timeline cannot hold it for ever. It returns the
// last entry that it has read, or 0.
func (s *Server) readMessages(
	ctx context.Context, b *batch, timeline *client.Timeline, flush func(tidemark.TimelineID) error,
	options ...client.ReadOption,
) (last tidemark.SeqID, err error) {
	for m, err := range s.cluster.own.Messages(ctx, timeline.ID, options...) {
		if err != nil || m.SeqID > timeline.Last {
			return last, err
		}
		last = m.SeqID
		if b.putMessage(&m); b.full() {
			if err := flush(timeline.ID); err != nil {
				return last, err
			}
		}
	}
	return last, nil
}
