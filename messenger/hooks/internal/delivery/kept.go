package delivery

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// keptAtOnce keeps a batch of events within tidemark.MaxBatchBytes, also with the longest names.
const keptAtOnce = 256

// ReadsAtOnce bounds the reads of single messages in flight. More would delay the messages of users.
const ReadsAtOnce = 4

// draftOf returns an event as the hook keeps it: without content, because no redaction would reach a copy.
func (s *Link) draftOf(e *hook.Event, id tidemark.TimelineID) (client.Draft, error) {
	payload, err := json.Marshal(e.WithoutContent())
	return client.Draft{
		Timeline: id, ID: tidemark.MessageID(fmt.Sprint(e.ID, ".", e.RefusedAs)),
		Sender: s.Principal, Type: e.Type, Payload: payload,
	}, err
}

// keep appends the results of draftOf in order.
func (s *Link) keep(ctx context.Context, drafts []client.Draft) error {
	for part := range slices.Chunk(drafts, keptAtOnce) {
		results, err := s.Cluster.AppendBatch(ctx, part)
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

func eventIn(id tidemark.TimelineID, kept *client.Message) (e hook.Event, err error) {
	if json.Unmarshal(kept.Payload, &e) != nil || e.ID == "" {
		return e, fmt.Errorf("message %d of %s is no event; trim it", kept.SeqID, id)
	}
	return e, nil
}

// readKept returns the oldest events of a timeline, and the SeqID of the first.
func (s *Link) readKept(
	ctx context.Context, id tidemark.TimelineID, limit int,
) (first tidemark.SeqID, events []hook.Event, err error) {
	page, err := s.Cluster.Read(ctx, id, client.From(1), client.Limit(limit))
	if hook.IsGone(err) || err == nil && len(page.Messages) == 0 {
		return 0, nil, nil
	}
	if err != nil {
		return 0, nil, err
	}
	events = make([]hook.Event, len(page.Messages))
	for i := range events {
		if events[i], err = eventIn(id, &page.Messages[i]); err != nil {
			return 0, nil, err
		}
	}
	return page.Messages[0].SeqID, events, nil
}

// sendKept is post for events without content. A notification is settled without a request if its user has left, or
// no longer wants it.
func (t *Term) sendKept(ctx context.Context, size *requestSize, kept []hook.Event) (n int, err error) {
	events := slices.Clone(kept[:min(len(kept), keptAtOnce)])
	if n, err = t.notifications.RefreshCounts(ctx, events); err != nil {
		return 0, err
	}
	if err := t.restoreContent(ctx, events[:n]); err != nil {
		size.halve(n) // one of the messages may be denied
		return n, err
	}
	if err := t.expiry.strip(ctx, events[:n]); err != nil {
		return 0, err
	}
	if i := slices.IndexFunc(events[:n], t.notifications.IsSilenced); i >= 0 {
		n = i
	}
	if n == 0 {
		return 1, t.notifications.RecordDoubt(ctx, events[:1])
	}
	if n, err = t.post(ctx, size, events[:n]); err != nil {
		return n, err
	}
	return n, t.notifications.RecordDoubt(ctx, events[:n])
}

// restoreContent gives kept events their messages as those are now.
func (s *Link) restoreContent(ctx context.Context, events []hook.Event) error {
	calls, ctx := errgroup.WithContext(ctx)
	calls.SetLimit(ReadsAtOnce)
	for i := range events {
		if events[i].Message != nil {
			calls.Go(func() error { return s.restoreMessage(ctx, &events[i]) })
		}
	}
	return calls.Wait()
}

func (s *Link) restoreMessage(ctx context.Context, e *hook.Event) error {
	timeline, seq := e.Timeline, e.SeqID
	if e.InboxSeqID != 0 { // an inbox shows no edit that its user must not see
		timeline, seq = e.Inbox, e.InboxSeqID
	}
	m, err := s.Cluster.Get(ctx, timeline, seq)
	switch {
	case hook.IsGone(err):
		e.SetMessage(nil, false)
		e.Mention = false
	case hook.IsDamaged(err) || isLost(&m): // it is not gone, so the event goes as it was kept, without content
	case err != nil:
		return err
	case !e.Shows() && s.Options.AwaitsRemoval(&m):
		return hook.WithheldError(timeline, seq)
	default:
		e.SetMessage(&m, s.Options.WithoutContent)
		if e.Shows() {
			s.notifications.SetMention(e, &m)
		}
	}
	return nil
}
