package search

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
)

// errAdjusted says that the access of the server has changed, and that the feed must be read again.
var errAdjusted = errors.New("the index was adjusted to the access of the server")

// keepUp brings the index up to date. It builds the index from scratch if the change feed cannot continue it.
func (s *Server) keepUp(ctx context.Context) error {
	err := s.follow(ctx)
	switch {
	case errors.Is(err, errIndexFails):
		s.stuck.Store(&err)
	case err == nil || errors.Is(err, tidemark.ErrArchiveUnavailable):
		s.stuck.Store(nil)
	}
	return err
}

func (s *Server) follow(ctx context.Context) error {
	if !s.progress.Load().Position.IsZero() {
		err := s.catchUp(ctx)
		for err == errAdjusted {
			err = s.catchUp(ctx)
		}
		if err == nil {
			return cmp.Or(s.expire(ctx), s.readWithheld(ctx))
		}
		// Stepping over a change that cannot be read could miss a redaction.
		if !errors.Is(err, tidemark.ErrChangesTrimmed) && !errors.Is(err, tidemark.ErrHistoryChanged) &&
			!isDamaged(err) {
			return err
		}
		s.options.Logger.Warn("the change feed cannot continue the index", "error", err)
	}
	return s.build(ctx)
}

// catchUp applies the changes that were acknowledged before it began.
//
// It opens the feed anew each time. On a stream that stays open, "caught up" may have waited in a buffer for any time.
// After a linearizable start, it proves that the index is complete up to a moment on this machine's own clock.
func (s *Server) catchUp(ctx context.Context) error {
	began, at := time.Now(), *s.progress.Load()
	feed, err := s.cluster.own.Changes(
		client.ChangesFrom(at.Position), client.ChangesOf(s.options.Prefix), client.ChangesAt(client.Linearizable()))
	if err != nil {
		return err
	}
	defer feed.Close()
	b := s.index.newBatch()
	at.Since = max(at.Since, s.windowStart())
	b.since = at.Since
	for {
		changes, err := nextChanges(ctx, feed)
		if errors.Is(err, tidemark.ErrArchiveUnavailable) { // the changes so far need not wait
			return cmp.Or(s.advance(b, at), err)
		}
		if err != nil {
			return err
		}
		// The index has each message as it was when it was read. That may be after the backup, whatever the position.
		if changes.Position.Feed != at.Position.Feed {
			return fmt.Errorf("%w: the cluster was restored", tidemark.ErrHistoryChanged)
		}
		if !bytes.Equal(changes.Exceptions, at.Exceptions) {
			return cmp.Or(s.adjust(ctx, changes.Exceptions), errAdjusted)
		}
		for i := range changes.Changes {
			change := &changes.Changes[i]
			at.Position = change.Position
			if err = s.apply(ctx, b, change); err == nil && b.full() {
				err = s.commit(b, at)
			}
			if err != nil {
				return err
			}
		}
		if at.Position = changes.Position; changes.CaughtUp {
			at.Complete = began
			return s.advance(b, at)
		}
	}
}

// nextChanges is feed.Next, but does not wait for an archive that is unavailable.
func nextChanges(ctx context.Context, feed *client.Changes) (client.ChangeBatch, error) {
	for {
		waiting, cancel := context.WithTimeout(ctx, retryPause)
		changes, err := feed.Next(waiting)
		cancel()
		if err != context.DeadlineExceeded || ctx.Err() != nil {
			return changes, err
		}
	}
}

// advance is commit, unless the position is the same: an idle cluster costs no write.
func (s *Server) advance(b *batch, to progress) error {
	if to.Position != s.progress.Load().Position || len(b.hits) > 0 || len(b.withheld) > 0 {
		return s.commit(b, to)
	}
	s.progress.Store(&to)
	return nil
}

// commit writes a batch and the progress after it in one transaction. That is what makes each change count once.
func (s *Server) commit(b *batch, to progress) error {
	to.Format = to.format()
	to.addWithheld(b)
	if err := s.write(b, &to); err != nil {
		return err
	}
	s.progress.Store(&to)
	return nil
}

func (s *Server) write(b *batch, p *progress) error {
	documents := len(b.hits)
	err := b.write(p)
	if err == nil {
		s.metrics.written.Add(float64(documents))
	}
	return err
}

func (s *Server) apply(ctx context.Context, b *batch, c *client.Change) error {
	switch {
	case c.Kind == tidemark.ChangeTrimmed:
		return b.removeThrough(c.Timeline, max(c.SeqID, 1)-1)
	case c.Kind == tidemark.ChangeDeleted:
		b.remove(c.Timeline, 0) // the document of its attributes
		return b.removeThrough(c.Timeline, c.SeqID)
	case c.Message == nil: // a later change says why it is gone
	case c.Message.Revises == nil:
		b.putMessage(c.Message)
	case c.Message.Revises.Lost: // it may have been a redaction
		return fmt.Errorf("%w: entry %d of %s was given up", tidemark.ErrArchiveDamaged, c.SeqID, c.Timeline)
	case c.Message.Revises.Redacted:
		b.remove(c.Timeline, c.Message.Revises.SeqID)
	case !c.Message.Revises.Superseded && !c.Message.Revises.Gone:
		// The entry has the new content, but not the sender and time of the message.
		m, err := s.cluster.own.Get(ctx, c.Timeline, c.Message.Revises.SeqID)
		if isDamaged(err) { // the text before the edit must not be found
			b.remove(c.Timeline, c.Message.Revises.SeqID)
			s.leaveOut(c.Timeline, c.Message.Revises.SeqID, c.Message.Revises.SeqID, err)
			return nil
		}
		if err != nil {
			return retryIfDenied(unlessGone(err))
		}
		b.putMessage(&m)
	}
	return nil
}

// unlessGone ignores that something was removed meanwhile. A later change of the feed reports that.
func unlessGone(err error) error {
	if errors.Is(err, tidemark.ErrMessageNotFound) || errors.Is(err, tidemark.ErrTimelineNotFound) {
		return nil
	}
	return err
}
