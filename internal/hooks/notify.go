package hooks

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
)

const (
	// placesAtOnce bounds the events that are in memory, and how old their content is when it is sent.
	placesAtOnce = 256
	// lookAheadBytes bounds the page of an inbox in which the newest message of a conversation is looked for.
	lookAheadBytes = 256 << 10
)

// notify sends an undelivered event for each place that needs one.
func (u *undelivered) notify(ctx context.Context, found *findings) error {
	places := slices.SortedFunc(maps.Keys(found.missed), func(a, b place) int {
		return cmp.Or(cmp.Compare(a.Timeline, b.Timeline), cmp.Compare(a.Inbox, b.Inbox))
	})
	for part := range slices.Chunk(places, placesAtOnce) {
		events, err := eventsOf(ctx, u.pace, part, func(ctx context.Context, p place) (*Event, error) {
			return u.compose(ctx, p, found)
		})
		if err != nil {
			return err
		}
		// The endpoint may act on a request whose answer is lost, so the notice comes first.
		if err := u.notices.update(ctx, events, (*notice).show); err != nil {
			return err
		}
		if err := u.sendAndRecord(ctx, events, (*notice).cover); err != nil {
			return err
		}
	}
	return nil
}

// sendAndRecord sends all events, and changes the notices of each request that was answered.
func (u *undelivered) sendAndRecord(ctx context.Context, events []Event, change func(*notice, *Event)) error {
	for len(events) > 0 {
		n, err := u.send(ctx, events)
		if err != nil {
			return err
		}
		if err := u.notices.update(ctx, events[:n], change); err != nil {
			return err
		}
		events = events[n:]
	}
	return nil
}

// eventsOf calls compose for all items concurrently, and returns the events that are not nil, in order.
func eventsOf[T any](
	ctx context.Context, p *pace, items []T, compose func(context.Context, T) (*Event, error),
) ([]Event, error) {
	composed := make([]*Event, len(items))
	calls, ctx := errgroup.WithContext(ctx)
	calls.SetLimit(concurrentCalls)
	for i, item := range items {
		calls.Go(func() error {
			return p.do(ctx, func() (err error) {
				composed[i], err = compose(ctx, item)
				return err
			})
		})
	}
	if err := calls.Wait(); err != nil {
		return nil, err
	}
	var events []Event
	for _, e := range composed {
		if e != nil {
			events = append(events, *e)
		}
	}
	return events, nil
}

// compose returns the event for the missed entries of a place, or nil if they need none.
func (u *undelivered) compose(ctx context.Context, p place, found *findings) (*Event, error) {
	user, _ := p.owner()
	marks, err := u.storedMarks(ctx, p.Inbox)
	if err != nil {
		return nil, err
	}
	entries := slices.DeleteFunc(slices.Clone(found.missed[p]), func(e entry) bool { return e.InboxSeq <= marks[user] })
	found.mu.Lock()
	found.stored += len(found.missed[p]) - len(entries)
	found.mu.Unlock()
	entries = slices.DeleteFunc(entries, func(e entry) bool { return e.Seq <= u.notices.byPlace[p].Covered })
	if len(entries) == 0 {
		return nil, nil
	}
	muted, err := u.mutedBy(ctx, user)
	if err != nil || muted[p.Timeline] {
		return nil, err
	}
	counts, err := u.countUnread(ctx, p, muted)
	if err != nil {
		return nil, err
	}
	entries = slices.DeleteFunc(entries, func(e entry) bool { return e.Seq < counts.floor })
	// The loop goes on only if a message was recalled or trimmed just now.
	for _, last := range slices.Backward(entries) {
		newest, err := u.newestIn(ctx, p, last.InboxSeq)
		if err != nil {
			return nil, err
		}
		if newest == nil {
			continue
		}
		e := p.event(TypeUndelivered, seqOf(newest))
		e.ID = idOf(e.Type, p.Inbox, newest.SeqID, newest.ID)
		e.FirstSeqID = entries[0].Seq
		e.InboxSeqID = newest.SeqID
		e.setMessage(newest, u.options.WithoutContent)
		counts.addTo(&e)
		return &e, nil
	}
	return nil, nil
}

// newestIn returns the newest message of a place that its user should hear of, within one page of the inbox from a
// SeqID on; nil if there is none. The inbox shows only what its user may see.
func (u *undelivered) newestIn(ctx context.Context, p place, from tidemark.SeqID) (*client.Message, error) {
	page, err := u.cluster.Read(ctx, p.Inbox, client.From(from), client.MaxBytes(lookAheadBytes))
	if isGone(err) || isDamaged(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	user, _ := p.owner()
	for _, m := range slices.Backward(page.Messages) {
		source := p.Inbox
		if m.Source != nil {
			source = m.Source.Timeline
		}
		if source == p.Timeline && notifies(&m) && tidemark.UserOf(m.Sender) != user {
			return &m, nil
		}
	}
	return nil, nil
}

// seqOf returns the SeqID that an entry of an inbox has in its conversation.
func seqOf(m *client.Message) tidemark.SeqID {
	if m.Source != nil {
		return m.Source.SeqID
	}
	return m.SeqID
}
