package delivery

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
	"tidemark/messenger/hooks/hook"
)

const firstBackoff = 250 * time.Millisecond

// errFeedDamaged sets a damaged message of the feed apart from one that another call needs.
var errFeedDamaged = errors.New("the change feed cannot continue")

// Round sends some events of a stream. It is called again when it returns.
type Round func(context.Context) error

// Stream sends events in order, one request at a time. One goroutine runs it, and others may ask how far it is.
type Stream struct {
	*Term
	Name       string
	size       requestSize
	backoff    time.Duration
	exceptions []byte
	// announced says that the gaps at the start of the term are sent.
	announced bool
	blocker   blocker
	// probed has the ids of the events that were settled ahead of their turn.
	probed map[string]bool
	// unproven counts the events that were held since the endpoint last took a request.
	unproven int
	// BeforeGap may be nil.
	BeforeGap func(context.Context, *hook.Event) error

	mu       sync.Mutex
	position tidemark.ChangePosition
	// ahead is that of hook.Progress, or zero.
	ahead tidemark.ChangePosition
	// feed is the one that the endpoint has heard of, also if the position is zero. It is 0 if that is not known.
	feed uint64
	// narrowed says that the endpoint has not yet heard that the stream selects fewer events than before.
	narrowed bool
	// complete is the earliest time at which an event that is not sent yet may have become due.
	complete time.Time
	failing  bool
	blocked  []hook.Blocked
}

func newStream(t *Term, name string) *Stream {
	return &Stream{
		Term: t, Name: name, size: requestSize{limit: t.Options.Batch}, probed: map[string]bool{}, complete: time.Now(),
	}
}

func (s *Stream) followsFeed() bool {
	return s.Name == hook.StreamChanges || s.Name == hook.StreamUndelivered
}

// Run repeats round until ctx ends, with a pause after each failure. It returns errOtherFeed, or nil.
func (s *Stream) Run(ctx context.Context, round Round) error {
	for ctx.Err() == nil {
		var err error
		if s.followsFeed() && !s.announced {
			err = s.announce(ctx)
			s.announced = err == nil
		} else {
			err = s.bridgeGap(ctx, round(ctx))
		}
		if errors.Is(err, errOtherFeed) {
			return err
		}
		if err == nil || ctx.Err() != nil {
			continue
		}
		s.setFailing(true)
		s.noteError(s.Name, err)
		pause.For(ctx, s.lengthen(&s.backoff))
	}
	return nil
}

// lengthen doubles a backoff, and returns how long to pause.
func (s *Link) lengthen(backoff *time.Duration) time.Duration {
	*backoff = min(max(2**backoff, firstBackoff), s.Options.MaxBackoff)
	asked, _ := s.endpoint.pause()
	return max(asked, *backoff/2+rand.N(*backoff/2))
}

func (s *Stream) setFailing(failing bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failing = failing
}

// recovered ends a series of failures.
func (s *Stream) recovered() {
	s.backoff = 0
	s.setFailing(false)
}

// Succeeded says that all events which were due are settled, or need no request any more.
func (s *Stream) Succeeded() {
	s.recovered()
	s.setBlocker(blocker{})
	clear(s.probed)
}

// Advance records that the endpoint has answered all events before a position.
func (s *Stream) Advance(to tidemark.ChangePosition) { s.AdvanceApart(to, to) }

// AdvanceApart also records that only posts in channels are pending between the position and a later one.
func (s *Stream) AdvanceApart(to, ahead tidemark.ChangePosition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.position = to
	s.ahead = ahead
}

func (s *Stream) SetComplete(at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.complete = at
}

// addTo adds how far the stream is, whether its last attempt has failed, and on which events.
func (s *Stream) addTo(state *hook.State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	state.Failing = state.Failing || s.failing || len(s.blocked) > 0
	state.Blocked = append(state.Blocked, s.blocked...)
	if !s.followsFeed() {
		return
	}
	p := hook.Progress{
		Position: s.position.String(), LagSeconds: max(0, time.Since(s.complete)).Round(time.Millisecond).Seconds(),
		Types: typesOf(s.Name, s.Options.Events, s.Options.Imported), Narrowed: s.narrowed,
	}
	if s.position.IsZero() {
		p.Feed = s.feed
	}
	if s.position.Before(s.ahead) {
		p.Ahead = s.ahead.String()
	}
	s.addProgress(state, s.Name, p)
}

// ChangeFeed is an open change feed.
type ChangeFeed struct {
	*client.Changes
	// lost is set once the feed has met messages that were given up. It then repeats this error.
	lost *lostError
}

// OpenFeed opens the change feed. It shows every redaction that was acknowledged before.
func (s *Stream) OpenFeed(options ...client.ChangesOption) (*ChangeFeed, error) {
	options = append(options, client.ChangesOf(s.Options.Prefix), client.ChangesAt(client.Linearizable()))
	changes, err := s.Cluster.Changes(options...)
	if err != nil {
		return nil, err
	}
	return &ChangeFeed{Changes: changes}, nil
}

// Next returns the next batch of the feed, and warns when grants begin to hide timelines.
func (s *Stream) Next(ctx context.Context, feed *ChangeFeed) (client.ChangeBatch, error) {
	if feed.lost != nil {
		return client.ChangeBatch{}, feed.lost
	}
	batch, err := feed.Next(ctx)
	if hook.IsDamaged(err) {
		return batch, fmt.Errorf("%w: %w", errFeedDamaged, err)
	}
	if err == nil && batch.Position.Feed != s.feed {
		return batch, errOtherFeed
	}
	if err == nil {
		if feed.lost = cutAtLost(s.Options, &batch); feed.lost != nil && len(batch.Changes) == 0 {
			return client.ChangeBatch{}, feed.lost
		}
	}
	if err == nil && !bytes.Equal(batch.Exceptions, s.exceptions) {
		if s.exceptions = batch.Exceptions; len(s.exceptions) > 0 {
			s.Logger.Warn("a grant denies this server some timelines, and they send no events", "stream", s.Name)
		}
	}
	return batch, err
}

// sendAll sends until all events are settled, or a request fails.
func (s *Stream) sendAll(ctx context.Context, events []hook.Event) error {
	for len(events) > 0 {
		n, err := s.Send(ctx, events)
		if err != nil {
			return err
		}
		events = events[n:]
	}
	return nil
}

// NextWithin reports false without an error if no batch comes in time.
func (s *Stream) NextWithin(
	ctx context.Context, feed *ChangeFeed, patience time.Duration,
) (batch client.ChangeBatch, ok bool, err error) {
	waiting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	batch, err = s.Next(waiting, feed)
	if errors.Is(err, context.DeadlineExceeded) && waiting.Err() != nil {
		return batch, false, ctx.Err()
	}
	return batch, err == nil, err
}

// RaiseComplete never goes back, because imported messages are older than their place in the feed.
func (s *Stream) RaiseComplete(to time.Time) {
	if to.After(s.complete) {
		s.SetComplete(to)
	}
}

// Position returns up to where the endpoint has answered. Only the stream's own goroutine may call it.
func (s *Stream) Position() tidemark.ChangePosition { return s.position }

// Ahead returns the later position of AdvanceApart. Only the stream's own goroutine may call it.
func (s *Stream) Ahead() tidemark.ChangePosition { return s.ahead }

// Complete returns the time of the last SetComplete. Only the stream's own goroutine may call it.
func (s *Stream) Complete() time.Time { return s.complete }

// LimitBackoff shortens the pause after the next failure.
func (s *Stream) LimitBackoff(most time.Duration) { s.backoff = min(s.backoff, most) }
