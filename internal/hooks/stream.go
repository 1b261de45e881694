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
	streamHeld        = "held"
)

const firstBackoff = 250 * time.Millisecond

// errFeedDamaged sets a damaged message of the feed apart from one that another call needs.
var errFeedDamaged = errors.New("the change feed cannot continue")

// stream sends events in order, one request at a time. One goroutine runs it, and others may ask how far it is.
type stream struct {
	*term
	name       string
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
	// beforeGap may be nil.
	beforeGap func(context.Context, *Event) error

	mu       sync.Mutex
	position tidemark.ChangePosition
	// feed is the one that the endpoint has heard of, also if the position is zero. It is 0 if that is not known.
	feed uint64
	// narrowed says that the endpoint has not yet heard that the stream selects fewer events than before.
	narrowed bool
	// complete is the earliest time at which an event that is not sent yet may have become due.
	complete time.Time
	failing  bool
	blocked  []Blocked
}

func newStream(t *term, name string) *stream {
	return &stream{
		term: t, name: name, size: requestSize{limit: t.options.Batch}, probed: map[string]bool{}, complete: time.Now(),
	}
}

func (s *stream) followsFeed() bool { return s.name == StreamChanges || s.name == StreamUndelivered }

// run repeats round until ctx ends, with a pause after each failure. It returns errOtherFeed, or nil.
func (s *stream) run(ctx context.Context, round func(context.Context) error) error {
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
		s.noteError(s.name, err)
		pause.For(ctx, s.lengthen(&s.backoff))
	}
	return nil
}

// lengthen doubles a backoff, and returns how long to pause.
func (s *Server) lengthen(backoff *time.Duration) time.Duration {
	*backoff = min(max(2**backoff, firstBackoff), s.options.MaxBackoff)
	asked, _ := s.endpoint.pause()
	return max(asked, *backoff/2+rand.N(*backoff/2))
}

func (s *stream) setFailing(failing bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failing = failing
}

// recovered ends a series of failures.
func (s *stream) recovered() {
	s.backoff = 0
	s.setFailing(false)
}

// succeeded says that all events which were due are settled, or need no request any more.
func (s *stream) succeeded() {
	s.recovered()
	s.setBlocker(blocker{})
	clear(s.probed)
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

// addTo adds how far the stream is, whether its last attempt has failed, and on which events.
func (s *stream) addTo(state *State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	state.Failing = state.Failing || s.failing || len(s.blocked) > 0
	state.Blocked = append(state.Blocked, s.blocked...)
	if !s.followsFeed() {
		return
	}
	p := Progress{
		Position: s.position.String(), LagSeconds: max(0, time.Since(s.complete)).Round(time.Millisecond).Seconds(),
		Types: typesOf(s.name, s.options.Events, s.options.Imported), Narrowed: s.narrowed,
	}
	if s.position.IsZero() {
		p.Feed = s.feed
	}
	state.Streams[s.name] = p
}

// changeFeed is an open change feed.
type changeFeed struct {
	*client.Changes
	// lost is set once the feed has met messages that were given up. It then repeats this error.
	lost *lostError
}

// openFeed opens the change feed. It shows every redaction that was acknowledged before.
func (s *stream) openFeed(options ...client.ChangesOption) (*changeFeed, error) {
	options = append(options, client.ChangesOf(s.options.Prefix), client.ChangesAt(client.Linearizable()))
	changes, err := s.cluster.Changes(options...)
	if err != nil {
		return nil, err
	}
	return &changeFeed{Changes: changes}, nil
}

// next returns the next batch of the feed, and warns when grants begin to hide timelines.
func (s *stream) next(ctx context.Context, feed *changeFeed) (client.ChangeBatch, error) {
	if feed.lost != nil {
		return client.ChangeBatch{}, feed.lost
	}
	batch, err := feed.Next(ctx)
	if isDamaged(err) {
		return batch, fmt.Errorf("%w: %w", errFeedDamaged, err)
	}
	if err == nil && batch.Position.Feed != s.feed {
		return batch, errOtherFeed
	}
	if err == nil {
		if feed.lost = s.options.cutAtLost(&batch); feed.lost != nil && len(batch.Changes) == 0 {
			return client.ChangeBatch{}, feed.lost
		}
	}
	if err == nil && !bytes.Equal(batch.Exceptions, s.exceptions) {
		if s.exceptions = batch.Exceptions; len(s.exceptions) > 0 {
			s.logger.Warn("a grant denies this server some timelines, and they send no events", "stream", s.name)
		}
	}
	return batch, err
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
