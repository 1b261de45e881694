package hooks

import (
	"context"
	"fmt"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
)

const (
	// roundInterval is the least time between two readings of the feed. Changes that come meanwhile share a request.
	roundInterval = 100 * time.Millisecond
	// maxContentAge bounds how long messages wait in the buffers of the feed. They may be redacted meanwhile.
	maxContentAge = time.Second
	// drainedAfter is a wait for the feed which shows that its buffers are empty. Opening it anew would gain nothing
	// then, and slow down a node that is the bottleneck already.
	drainedAfter = 10 * time.Millisecond
)

// sendChanges is a round of StreamChanges. It sends what the feed has, or waits for the next changes and sends those.
//
// Each round opens the feed anew. Only then does "caught up" prove a moment on this machine's own clock.
func (s *stream) sendChanges(ctx context.Context) error {
	began := time.Now()
	defer func() { pause.For(ctx, roundInterval-time.Since(began)) }()
	feed, err := s.openFeed(client.ChangesFrom(s.position), client.ChangesWithParticipants())
	if err != nil {
		return err
	}
	defer feed.Close()
	var outdated time.Time
	for waited := false; ; {
		asked := time.Now()
		batch, err := s.next(ctx, feed)
		if err != nil {
			return err
		}
		if outdated.IsZero() || time.Since(asked) > drainedAfter {
			outdated = time.Now().Add(maxContentAge)
		}
		if done, err := s.sendBatch(ctx, &batch, outdated); err != nil || !done {
			return err
		}
		if !batch.CaughtUp {
			continue
		}
		s.raiseComplete(began)
		if waited || len(batch.Changes) > 0 {
			return nil
		}
		waited = true
		outdated = time.Time{}
	}
}

// sendBatch sends the events of a batch, and advances past each request. It is not done if what it has read becomes
// outdated first.
func (s *stream) sendBatch(ctx context.Context, batch *client.ChangeBatch, outdated time.Time) (done bool, err error) {
	events := make([]Event, 0, len(batch.Changes))
	positions := make([]tidemark.ChangePosition, 0, len(batch.Changes))
	var withheld error
	for i := range batch.Changes {
		c := &batch.Changes[i]
		event, wanted := s.options.eventOf(c)
		if !wanted {
			continue
		}
		if s.options.awaitsRemoval(c.Message) {
			withheld = withheldError(c.Timeline, c.SeqID)
			break
		}
		events = append(events, event)
		positions = append(positions, c.Position)
	}
	plantedPositionEarly(s, batch.Position)
	for sent := 0; sent < len(events); {
		if m := events[sent].Message; m != nil {
			s.raiseComplete(m.ServerTime)
		}
		n, err := s.send(ctx, events[sent:])
		if err != nil {
			return false, err
		}
		if sent += n; n > 0 {
			s.advance(positions[sent-1])
		}
		if time.Now().After(outdated) {
			return false, nil
		}
	}
	if withheld != nil {
		return false, withheld
	}
	s.advance(batch.Position)
	s.succeeded()
	return true, nil
}

// awaitsRemoval reports whether the event of a message has to wait, because the message is withheld. A backend would
// take it for gone, but its content may return. m may be nil.
func (o *Options) awaitsRemoval(m *client.Message) bool {
	return m != nil && m.Withheld != nil && !o.WithoutContent
}

func withheldError(timeline tidemark.TimelineID, seq tidemark.SeqID) error {
	return fmt.Errorf("message %d of %q: %w", seq, timeline, tidemark.ErrWithheld)
}

// raiseComplete never goes back, because imported messages are older than their place in the feed.
func (s *stream) raiseComplete(to time.Time) {
	if to.After(s.complete) {
		s.setComplete(to)
	}
}

// isOwn reports whether a hook writes the timeline. An event of it would cause the next one.
func isOwn(id tidemark.TimelineID) bool { return strings.HasPrefix(string(id), Prefix) }

// ignores reports whether a change has no event, whatever its type.
func (o *Options) ignores(c *client.Change) bool {
	return isOwn(c.Timeline) || c.Imported && !o.Imported
}

// eventOf returns the event of a change, and whether the hook sends it.
func (o *Options) eventOf(c *client.Change) (e Event, wanted bool) {
	if o.ignores(c) {
		return e, false
	}
	e = Event{ID: c.Position.String(), Timeline: c.Timeline, SeqID: c.SeqID}
	switch c.Kind {
	case tidemark.ChangeAppended:
		e.Type = TypeMessage
		e.setMessage(c.Message, o.WithoutContent)
		if c.Message == nil { // nothing tells any more whether it was a revision entry
			return e, o.wants(TypeMessage, TypeRevision)
		}
		if c.Message.Revises != nil {
			e.Type = TypeRevision
		}
	case tidemark.ChangeDeleted:
		e.Type = TypeDeleted
	case tidemark.ChangeParticipant:
		p := c.Participant
		e = Event{ID: e.ID, Type: TypeParticipants, Timeline: c.Timeline, User: string(p.User), Removed: p.Role == 0}
		e.ChangedAt = c.Time
		e.Actor = string(c.Actor)
		if !e.Removed {
			e.Role = p.Role.String()
			e.FirstSeqID = p.First
		}
	}
	return e, o.wants(e.Type)
}
