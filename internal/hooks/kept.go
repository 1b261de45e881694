package hooks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
)

// keptAtOnce keeps a batch of events within tidemark.MaxBatchBytes, also with the longest names.
const keptAtOnce = 256

// keptReads bounds the reads in flight for kept events. More would delay the messages of users.
const keptReads = 4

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

// sendKept is post for events without content. A notification is settled without a request if its user has left, or
// no longer wants it.
func (t *term) sendKept(ctx context.Context, size *requestSize, kept []Event) (n int, err error) {
	events := slices.Clone(kept[:min(len(kept), keptAtOnce)])
	if n, err = t.refreshCounts(ctx, events); err != nil {
		return 0, err
	}
	if err := t.restoreContent(ctx, events[:n]); err != nil {
		size.halve(n) // one of the messages may be denied
		return n, err
	}
	if err := t.expiry.strip(ctx, events[:n]); err != nil {
		return 0, err
	}
	if i := slices.IndexFunc(events[:n], isSilenced); i >= 0 {
		n = i
	}
	if n == 0 {
		return 1, t.recordDoubt(ctx, events[:1])
	}
	if n, err = t.post(ctx, size, events[:n]); err != nil {
		return n, err
	}
	return n, t.recordDoubt(ctx, events[:n])
}

// isSilenced reports whether the level forbids a kept event, or whether it has nothing left to show.
func isSilenced(e Event) bool {
	if !e.shows() {
		return false
	}
	level, _ := tidemark.ParseNotificationLevel("", e.Level) // a conversation that is not muted has none
	if !e.shown().passes(level) {
		return true
	}
	if e.Type == TypeUndelivered {
		return e.Message != nil && e.Message.Expired
	}
	return e.Message == nil || e.Message.Redacted
}

// refreshCounts gives kept events the counts of now. It returns how many come before the first notification of a user
// who has left, or for whose attention the message no longer is.
func (s *Server) refreshCounts(ctx context.Context, events []Event) (n int, err error) {
	var counted []*Event
	var queries []tidemark.UnreadQuery
	for i := range events {
		if e := &events[i]; e.Badge != nil && isUser(e.User) {
			q := tidemark.UnreadQuery{User: tidemark.Principal(e.User)}
			if e.Timeline != "" {
				q.Timelines = []tidemark.TimelineID{e.Timeline}
			}
			if e.shows() {
				q.Messages = []tidemark.MessagePlace{{Timeline: e.Timeline, SeqID: e.SeqID}}
			}
			counted = append(counted, e)
			queries = append(queries, q)
		}
	}
	states, err := s.unread.get(ctx, queries)
	if err != nil && !lacksDialogs(err) {
		return 0, err
	}
	var outside []ref
	unwanted := map[*Event]bool{}
	for i, state := range states {
		e := counted[i]
		unwanted[e] = slices.Contains(state.Messages, tidemark.AttentionNone)
		e.setTotals(totalsOf(&state))
		for _, in := range state.Timelines {
			e.setProgress(&in)
			switch {
			case !in.Outsider || !e.shows():
			case e.InboxSeqID == noInboxSeq:
				unwanted[e] = true
			default:
				outside = append(outside, sourceOf(e))
			}
		}
	}
	removals, err := s.findRemovals(ctx, outside)
	for ; n < len(events); n++ {
		if e := &events[n]; unwanted[e] || slices.Contains(removals[sourceOf(e)], e.Timeline) {
			break
		}
	}
	return n, err
}

// sourceOf returns where to read the message of an event.
func sourceOf(e *Event) ref { return e.place().source(e.SeqID, e.InboxSeqID) }

// restoreContent gives kept events their messages as those are now.
func (s *Server) restoreContent(ctx context.Context, events []Event) error {
	calls, ctx := errgroup.WithContext(ctx)
	calls.SetLimit(keptReads)
	for i := range events {
		if events[i].Message != nil {
			calls.Go(func() error { return s.restoreMessage(ctx, &events[i]) })
		}
	}
	return calls.Wait()
}

func (s *Server) restoreMessage(ctx context.Context, e *Event) error {
	source := sourceOf(e)
	m, err := s.cluster.Get(ctx, source.timeline, source.seq)
	switch {
	case isGone(err):
		e.setMessage(nil, false)
		e.Mention = false
	case isDamaged(err) || isLost(&m): // it is not gone, so the event goes as it was kept, without content
	case err != nil:
		return err
	case !e.shows() && s.options.awaitsRemoval(&m):
		return withheldError(source.timeline, source.seq)
	default:
		e.setMessage(&m, s.options.WithoutContent)
		if e.shows() {
			e.setMention(e.place().mentionIn(tidemark.TagsOf(m.Attributes)))
		}
	}
	return nil
}

// isGone reports whether a call has failed because its message was trimmed, or its timeline deleted.
func isGone(err error) bool {
	return errors.Is(err, tidemark.ErrMessageNotFound) || errors.Is(err, tidemark.ErrTimelineNotFound)
}
