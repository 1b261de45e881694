package hooks

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
)

// The names of the streams. Only the first two follow the change feed.
const (
	StreamChanges     = "changes"
	StreamUndelivered = "undelivered"
	streamPresence    = "presence"
	streamResend      = "resend"
)

const firstBackoff = 250 * time.Millisecond

// errFeedDamaged sets a damaged message of the feed apart from one that another call needs.
var errFeedDamaged = errors.New("the change feed cannot continue")

// stream sends events in order, one request at a time. One goroutine runs it, and others may ask how far it is.
type stream struct {
	*term
	name string
	// limit is the most events of the next request. It falls while the endpoint refuses.
	limit      int
	backoff    time.Duration
	exceptions []byte

	mu       sync.Mutex
	position tidemark.ChangePosition
	// complete is the earliest time at which an event that is not sent yet may have become due.
	complete time.Time
	failing  bool
}

// run repeats round until ctx ends, with a pause after each failure.
func (s *stream) run(ctx context.Context, round func(context.Context) error) {
	for ctx.Err() == nil {
		err := s.bridgeGap(ctx, round(ctx))
		if err == nil || ctx.Err() != nil {
			continue
		}
		s.setFailing(true)
		s.noteError(s.name, err)
		s.backoff = min(max(2*s.backoff, firstBackoff), s.options.MaxBackoff)
		asked, _ := s.endpoint.pause()
		pause.For(ctx, max(asked, s.backoff/2+rand.N(s.backoff/2)))
	}
}

func (s *stream) setFailing(failing bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failing = failing
}

// succeeded ends a series of failures.
func (s *stream) succeeded() {
	s.backoff = 0
	s.setFailing(false)
}

// advance records that the endpoint has answered all events before a position.
func (s *stream) advance(to tidemark.ChangePosition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.position = to
}

func (s *stream) setComplete(at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.complete = at
}

// progress returns how far the stream is, and whether its last attempt has failed.
func (s *stream) progress() (p Progress, failing bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	lag := max(0, time.Since(s.complete)).Round(time.Millisecond)
	return Progress{Position: s.position.String(), LagSeconds: lag.Seconds()}, s.failing
}

// openFeed reads the change feed from the stream's position. It shows every redaction that was acknowledged before.
func (s *stream) openFeed() (*client.Changes, error) {
	return s.openFeedAt(client.ChangesFrom(s.position))
}

func (s *stream) openFeedAt(start client.ChangesOption) (*client.Changes, error) {
	return s.cluster.Changes(start, client.ChangesOf(s.options.Prefix),
		client.ChangesWithParticipants(), client.ChangesAt(client.Linearizable()))
}

// next returns the next batch of the feed, and warns when grants begin to hide timelines.
func (s *stream) next(ctx context.Context, feed *client.Changes) (client.ChangeBatch, error) {
	batch, err := feed.Next(ctx)
	if isDamaged(err) {
		return batch, fmt.Errorf("%w: %w", errFeedDamaged, err)
	}
	if err == nil && !bytes.Equal(batch.Exceptions, s.exceptions) {
		if s.exceptions = batch.Exceptions; len(s.exceptions) > 0 {
			s.logger.Warn("a grant denies this server some timelines, and they send no events", "stream", s.name)
		}
	}
	return batch, err
}

// bridgeGap returns cause, unless that says that the feed cannot continue from the position. It then sends a gap, and
// continues at the oldest change that exists, or after the damaged messages.
func (s *stream) bridgeGap(ctx context.Context, cause error) error {
	gap := Event{Type: TypeGap, Stream: s.name, From: s.position.String()}
	var to tidemark.ChangePosition
	if trimmed, ok := errors.AsType[*tidemark.ChangesTrimmedError](cause); ok {
		gap.Reason = "trimmed"
		to = trimmed.First
	} else if errors.Is(cause, tidemark.ErrHistoryChanged) && !s.position.IsZero() {
		gap.Reason = "history_changed"
	} else if errors.Is(cause, errFeedDamaged) {
		gap.Reason = "archive_damaged"
		var err error
		if to, err = s.afterDamage(ctx); err != nil {
			return err
		}
	} else {
		return cause
	}
	gap.To = to.String()
	gap.ID = idOf(gap.Type, gap.Stream, gap.From, gap.To)
	s.noteGap(&gap)
	if err := s.sendAll(ctx, []Event{gap}); err != nil {
		return err
	}
	s.advance(to)
	return nil
}

// send makes one request with the first events. It returns how many of them are settled: taken by the endpoint, or
// refused and kept. That is none if the endpoint refused several; the next request is then half as large.
func (s *stream) send(ctx context.Context, events []Event) (settled int, err error) {
	body, n, err := encode(s.options.Name, events[:min(len(events), s.limit)])
	if err != nil {
		return 0, err
	}
	events = events[:n]
	err = s.endpoint.post(ctx, requestID(events), body)
	switch answer := refusal(err); {
	case answer != nil && n > 1:
		s.limit = n / 2
		return 0, nil
	case answer != nil:
		err = s.keepRefused(ctx, &events[0], answer)
	case err == nil:
		s.limit = min(2*s.limit, s.options.Batch)
		s.metrics.countTaken(events)
	}
	if err != nil {
		return 0, err
	}
	s.succeeded()
	return n, nil
}

// sendAll sends until all events are settled, or a request fails.
func (s *stream) sendAll(ctx context.Context, events []Event) error {
	for len(events) > 0 {
		n, err := s.send(ctx, events)
		if err != nil {
			return err
		}
		events = events[n:]
	}
	return nil
}
