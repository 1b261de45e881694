package delivery

import (
	"context"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"tidemark/messenger/hooks/hook"
)

// An event that fails alone is either bad, or the endpoint is down. The stream finds out by a probe: it sends the next
// event of another timeline. If the endpoint takes that one and fails on the first again, the first is held.
const (
	// failuresToBlock is how often an event fails alone before the status names it, and probes begin.
	failuresToBlock = 2
	// restartTime delays the probes after the status 503, with which an endpoint mostly says that all of it is down.
	restartTime = 30 * time.Second
	// unprovenAfter is when an event is held although no probe has passed. The events of other timelines may lie beyond
	// the page that the stream has read.
	unprovenAfter = time.Minute
	// maxUnproven bounds these between two requests that the endpoint takes, so an outage stays in the change feed.
	maxUnproven = 4
)

func blockedAs(e *hook.Event) hook.Blocked {
	return hook.Blocked{ID: e.ID, Type: e.Type, Timeline: e.Timeline, SeqID: e.SeqID, Since: time.Now().UTC()}
}

// blocker is the event of a stream that has last failed alone.
type blocker struct {
	hook.Blocked
	// user is set for an event with a badge.
	user             string
	failures, probes int
	// probeNext gives the next request to a probe.
	probeNext bool
	// overtaken says that the endpoint has taken other events since the last failure.
	overtaken bool
}

// is reports whether an event is the blocker. One with a badge is made anew for each attempt, so in a busy conversation
// it never has the same id twice.
func (b *blocker) is(e *hook.Event) bool {
	return b.ID == e.ID || b.user != "" && b.user == e.User && b.Timeline == e.Timeline
}

// Send makes at most one request, and returns how many of the first events are settled: taken by the endpoint, refused
// and kept, or held. That may be none; the caller then calls again.
func (s *Stream) Send(ctx context.Context, events []hook.Event) (settled int, err error) {
	held := s.held.among(s.Name, events)
	if held == nil && len(s.probed) == 0 {
		return s.sendOpen(ctx, events)
	}
	var open []hook.Event
	var places []int
	for i, e := range events {
		if !held[e.ID] && !s.probed[e.ID] {
			open = append(open, e)
			places = append(places, i)
		}
	}
	n, err := s.sendOpen(ctx, open)
	if err != nil {
		return 0, err
	}
	settled = append(places, len(events))[n]
	waiting := slices.DeleteFunc(slices.Clone(events[:settled]), func(e hook.Event) bool { return !held[e.ID] })
	if err := s.hold(ctx, waiting); err != nil {
		return 0, err
	}
	return settled, nil
}

// sendOpen is send for events that wait for no held one.
func (s *Stream) sendOpen(ctx context.Context, events []hook.Event) (settled int, err error) {
	if len(events) == 0 {
		return 0, nil
	}
	first := &events[0]
	if s.isSkipped(first.ID) {
		return s.holdBlocker(ctx, first) // the stream of held events gives it up
	}
	// A notification that has become a withdrawal gets an attempt of its own before others overtake it.
	if b := &s.blocker; b.is(first) && b.probeNext && b.Type == first.Type {
		b.probeNext = false
		if other := b.probeAmong(events); other != nil {
			return 0, s.probe(ctx, other)
		}
	}
	n, err := s.post(ctx, &s.size, events)
	switch {
	case err == nil:
		s.noteSettled(events[:n])
		return n, nil
	case !eventsMayCause(err):
	case n > 1 && s.size.limit < n:
		s.backoff = 0 // the next request is another one
	case n == 1 && s.failedAlone(first, err):
		return s.holdBlocker(ctx, first)
	}
	return 0, err
}

// noteSettled ends a series of failures, unless there are no events.
func (s *Stream) noteSettled(events []hook.Event) {
	if len(events) == 0 {
		return
	}
	s.recovered()
	s.unproven = 0
	s.blocker.overtaken = true
	if slices.ContainsFunc(events, func(e hook.Event) bool { return s.blocker.is(&e) }) {
		s.setBlocker(blocker{})
	}
}

// failedAlone notes the failure of a request with one event, and reports whether to hold that event now.
func (s *Stream) failedAlone(e *hook.Event, err error) (hold bool) {
	b, named := s.blocker, blockedAs(e)
	if b.is(e) {
		named.Since = b.Since
	} else {
		b = blocker{}
	}
	b.Blocked = named
	if e.Badge != nil {
		b.user = e.User
	}
	b.failures++
	age := time.Since(b.Since)
	proven := b.overtaken && b.failures > failuresToBlock
	b.overtaken = false
	b.probeNext = b.failures >= failuresToBlock && (statusOf(err) != http.StatusServiceUnavailable || age > restartTime)
	s.setBlocker(b)
	if b.failures == failuresToBlock {
		s.logBlocked("the endpoint keeps failing on an event", &b.Blocked, err)
	}
	switch {
	case e.Type == hook.TypeGap || s.held.isFull(): // no later event may overtake a gap
		return false
	case !proven && (age < unprovenAfter || s.unproven >= maxUnproven):
		return false
	case !proven:
		s.unproven++
	}
	s.logBlocked("an event is held with the later ones of its timeline; other timelines go on", &b.Blocked, err)
	return true
}

func (t *Term) logBlocked(message string, b *hook.Blocked, err error) {
	t.Logger.Warn(message, "event", b.ID, "type", b.Type, "timeline", b.Timeline, "seq_id", b.SeqID, "error", err)
}

func (s *Stream) setBlocker(b blocker) {
	s.blocker = b
	s.mu.Lock()
	defer s.mu.Unlock()
	s.blocked = nil
	if b.failures >= failuresToBlock {
		s.blocked = []hook.Blocked{b.Blocked}
	}
}

// probeAmong returns the first event of a timeline other than that of events[0], or nil. Bad events often come
// together, so it takes the timeline that begins last, and every other time a random one.
func (b *blocker) probeAmong(events []hook.Event) *hook.Event {
	seen := map[string]bool{subjectOf(&events[0]): true}
	var firsts []*hook.Event
	for i := range events {
		if subject := subjectOf(&events[i]); !seen[subject] {
			seen[subject] = true
			firsts = append(firsts, &events[i])
		}
	}
	if len(firsts) == 0 {
		return nil
	}
	if b.probes++; b.probes%2 == 1 {
		return firsts[len(firsts)-1]
	}
	return firsts[rand.N(len(firsts))]
}

// probe sends an event ahead of the blocker.
func (s *Stream) probe(ctx context.Context, e *hook.Event) error {
	events := []hook.Event{*e}
	if _, err := s.post(ctx, &requestSize{limit: 1}, events); err != nil {
		return err
	}
	s.probed[e.ID] = true
	s.noteSettled(events)
	return nil
}

// holdBlocker settles the first event by holding it.
func (s *Stream) holdBlocker(ctx context.Context, e *hook.Event) (settled int, err error) {
	if err := s.hold(ctx, []hook.Event{*e}); err != nil {
		return 0, err
	}
	s.setBlocker(blocker{})
	s.size = requestSize{limit: 1}
	s.recovered()
	return 1, nil
}

// isSkipped reports whether an operator has given an event up.
func (t *Term) isSkipped(id string) bool {
	ids := t.skipped.Load()
	return ids != nil && slices.Contains(*ids, id)
}
