// Package webhook makes the events that tell a backend what has happened: changes of timelines, and presence.
package webhook

import (
	"context"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/internal/delivery"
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

// Changes returns what the stream of changes repeats.
func Changes(s *delivery.Stream) delivery.Round { return changes{s}.sendChanges }

type changes struct{ *delivery.Stream }

// sendChanges is a round of StreamChanges. It sends what the feed has, or waits for the next changes and sends those.
//
// Each round opens the feed anew. Only then does "caught up" prove a moment on this machine's own clock.
func (s changes) sendChanges(ctx context.Context) error {
	began := time.Now()
	defer func() { pause.For(ctx, roundInterval-time.Since(began)) }()
	feed, err := s.OpenFeed(client.ChangesFrom(s.Position()), client.ChangesWithParticipants())
	if err != nil {
		return err
	}
	defer feed.Close()
	var outdated time.Time
	for waited := false; ; {
		asked := time.Now()
		batch, err := s.Next(ctx, feed)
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
		s.RaiseComplete(began)
		if waited || len(batch.Changes) > 0 {
			return nil
		}
		waited = true
		outdated = time.Time{}
	}
}

// sendBatch sends the events of a batch, and advances past each request. It is not done if what it has read becomes
// outdated first.
func (s changes) sendBatch(ctx context.Context, batch *client.ChangeBatch, outdated time.Time) (done bool, err error) {
	events := make([]hook.Event, 0, len(batch.Changes))
	positions := make([]tidemark.ChangePosition, 0, len(batch.Changes))
	var withheld error
	for i := range batch.Changes {
		c := &batch.Changes[i]
		event, wanted := eventOf(s.Options, c)
		if !wanted {
			continue
		}
		if s.Options.AwaitsRemoval(c.Message) {
			withheld = hook.WithheldError(c.Timeline, c.SeqID)
			break
		}
		events = append(events, event)
		positions = append(positions, c.Position)
	}
	plantedPositionEarly(s.Stream, batch.Position)
	for sent := 0; sent < len(events); {
		if m := events[sent].Message; m != nil {
			s.RaiseComplete(m.ServerTime)
		}
		n, err := s.Send(ctx, events[sent:])
		if err != nil {
			return false, err
		}
		if sent += n; n > 0 {
			s.Advance(positions[sent-1])
		}
		if time.Now().After(outdated) {
			return false, nil
		}
	}
	if withheld != nil {
		return false, withheld
	}
	s.Advance(batch.Position)
	s.Succeeded()
	return true, nil
}

// eventOf returns the event of a change, and whether the hook sends it.
func eventOf(o *hook.Options, c *client.Change) (e hook.Event, wanted bool) {
	if o.Ignores(c) {
		return e, false
	}
	e = hook.Event{ID: c.Position.String(), Timeline: c.Timeline, SeqID: c.SeqID}
	switch c.Kind {
	case tidemark.ChangeAppended:
		e.Type = hook.TypeMessage
		e.SetMessage(c.Message, o.WithoutContent)
		if c.Message == nil { // nothing tells any more whether it was a revision entry
			return e, o.Wants(hook.TypeMessage, hook.TypeRevision)
		}
		if c.Message.Revises != nil {
			e.Type = hook.TypeRevision
		}
	case tidemark.ChangeDeleted:
		e.Type = hook.TypeDeleted
	case tidemark.ChangeParticipant:
		p := c.Participant
		e = hook.Event{ID: e.ID, Type: hook.TypeParticipants, Timeline: c.Timeline, User: string(p.User)}
		e.Removed = p.Role == 0
		e.ChangedAt = c.Time
		e.Actor = string(c.Actor)
		if !e.Removed {
			e.Role = p.Role.String()
			e.FirstSeqID = p.First
		}
	}
	return e, o.Wants(e.Type)
}
