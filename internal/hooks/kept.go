package hooks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/client"
)

// keptAtOnce keeps a batch of events within tidemark.MaxBatchBytes, also with the longest names.
const keptAtOnce = 256

// draftOf returns an event as the hook keeps it: without content, because no redaction would reach a copy.
func (s *Server) draftOf(e *Event, id tidemark.TimelineID) (client.Draft, error) {
	payload, err := json.Marshal(e.withoutContent())
	return client.Draft{
		Timeline: id, ID: tidemark.MessageID(fmt.Sprint(e.ID, ".", e.refusedAs)),
		Sender: s.principal, Type: e.Type, Payload: payload,
	}, err
}

// keep appends the results of draftOf in order.
func (s *Server) keep(ctx context.Context, drafts []client.Draft) error {
	for part := range slices.Chunk(drafts, keptAtOnce) {
		results, err := s.cluster.AppendBatch(ctx, part)
		if results == nil {
			return err
		}
		for _, r := range results {
			if r.Err != nil && !errors.Is(r.Err, tidemark.ErrMessageIDConflict) { // an earlier attempt has kept it
				return r.Err
			}
		}
	}
	return nil
}

func eventIn(id tidemark.TimelineID, kept *client.Message) (e Event, err error) {
	if json.Unmarshal(kept.Payload, &e) != nil || e.ID == "" {
		return e, fmt.Errorf("message %d of %s is no event; trim it", kept.SeqID, id)
	}
	return e, nil
}

// readKept returns the oldest events of a timeline, and the SeqID of the first.
func (s *Server) readKept(
	ctx context.Context, id tidemark.TimelineID, limit int,
) (first tidemark.SeqID, events []Event, err error) {
	page, err := s.cluster.Read(ctx, id, client.From(1), client.Limit(limit))
	if isGone(err) || err == nil && len(page.Messages) == 0 {
		return 0, nil, nil
	}
	if err != nil {
		return 0, nil, err
	}
	events = make([]Event, len(page.Messages))
	for i := range events {
		if events[i], err = eventIn(id, &page.Messages[i]); err != nil {
			return 0, nil, err
		}
	}
	return page.Messages[0].SeqID, events, nil
}

// sendKept is post for events without content.
func (t *term) sendKept(ctx context.Context, size *requestSize, kept []Event) (n int, err error) {
	kept = kept[:min(len(kept), placesAtOnce)]
	events, err := eventsOf(ctx, t.keptPace, kept, func(ctx context.Context, e Event) (*Event, error) {
		return &e, t.restoreContent(ctx, &e)
	})
	if err != nil {
		size.halve(len(kept)) // one of the messages may be denied
		return len(kept), err
	}
	return t.post(ctx, size, events)
}

// restoreContent gives a kept event its message as that is now.
func (s *Server) restoreContent(ctx context.Context, e *Event) error {
	if e.Message == nil {
		return nil
	}
	id, seq := e.Timeline, e.SeqID
	if e.Inbox != "" { // the inbox shows no edit that its user must not see
		id, seq = e.Inbox, e.InboxSeqID
	}
	m, err := s.cluster.Get(ctx, id, seq)
	switch {
	case isGone(err):
		e.setMessage(nil, false)
	case isDamaged(err) || isLost(&m): // it is not gone, so the event goes as it was kept, without content
	case err != nil:
		return err
	default:
		e.setMessage(&m, s.options.WithoutContent)
	}
	return nil
}

// isGone reports whether a call has failed because its message was trimmed, or its timeline deleted.
func isGone(err error) bool {
	return errors.Is(err, tidemark.ErrMessageNotFound) || errors.Is(err, tidemark.ErrTimelineNotFound)
}
