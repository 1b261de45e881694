package hooks

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
)

// The reasons of a withdrawal.
const (
	reasonRead     = "read"
	reasonRecalled = "recalled"
	reasonDeleted  = "deleted"
)

// The change feed has no read marks, so they are polled: often while a notice is young, and then less and less.
const (
	sweepInterval    = time.Second
	maxCheckInterval = 5 * time.Minute
	// checksPerAge is how many intervals fit into the age of a notice.
	checksPerAge = 4
	// maxChecks bounds the calls of a sweep. Beyond it, all intervals grow in proportion.
	maxChecks = 512
)

// withdrawRecalled withdraws the events that have shown a message which one of the changes recalls.
func (u *undelivered) withdrawRecalled(ctx context.Context, changes []waiting) error {
	recalled := map[tidemark.TimelineID][]tidemark.SeqID{}
	for _, w := range changes {
		if w.recalled {
			recalled[w.timeline] = append(recalled[w.timeline], w.seq)
		}
	}
	if len(recalled) == 0 {
		return nil
	}
	type recall struct {
		place
		seq tidemark.SeqID
	}
	var recalls []recall
	for p, n := range u.notices.byPlace {
		for _, shown := range n.Shown {
			if slices.Contains(recalled[p.Timeline], shown.Seq) {
				recalls = append(recalls, recall{p, shown.Seq})
			}
		}
	}
	return withdrawEach(ctx, u, recalls, func(ctx context.Context, r recall) (*Event, error) {
		return u.withdrawal(ctx, r.place, r.seq, reasonRecalled)
	})
}

// withdrawRead looks at the read marks of the notices whose turn it is, at most once in a sweepInterval.
func (u *undelivered) withdrawRead(ctx context.Context) error {
	all, now := u.notices, time.Now()
	if now.Sub(all.sweptAt) < sweepInterval {
		return nil
	}
	if err := all.expire(ctx); err != nil {
		return err
	}
	places := all.overdue(now)
	if err := withdrawEach(ctx, u, places, u.checkRead); err != nil {
		return err
	}
	for _, p := range places {
		if n, lives := all.byPlace[p]; lives {
			n.checkedAt = now
			all.byPlace[p] = n
		}
	}
	all.sweptAt = time.Now()
	return nil
}

// overdue returns the places that should be checked now.
func (all *notices) overdue(now time.Time) (places []place) {
	type candidate struct {
		place
		intervals float64
	}
	var candidates []candidate
	for p, n := range all.byPlace {
		interval := min(max(now.Sub(n.ShownAt)/checksPerAge, sweepInterval), maxCheckInterval)
		if intervals := float64(now.Sub(n.checkedAt)) / float64(interval); intervals >= 1 {
			candidates = append(candidates, candidate{p, intervals})
		}
	}
	slices.SortFunc(candidates, func(a, b candidate) int { return cmp.Compare(b.intervals, a.intervals) })
	for _, c := range candidates[:min(len(candidates), maxChecks)] {
		places = append(places, c.place)
	}
	return places
}

func withdrawEach[T any](
	ctx context.Context, u *undelivered, items []T, compose func(context.Context, T) (*Event, error),
) error {
	for part := range slices.Chunk(items, placesAtOnce) {
		events, err := eventsOf(ctx, u.pace, part, compose)
		if err != nil {
			return err
		}
		if err := u.sendAndRecord(ctx, events, (*notice).withdraw); err != nil {
			return err
		}
	}
	return nil
}

// checkRead returns the withdrawal of what the user has read or cleared in a place, or nil.
func (u *undelivered) checkRead(ctx context.Context, p place) (*Event, error) {
	user, _ := p.owner()
	asked := slices.Compact([]tidemark.TimelineID{p.Timeline, p.Inbox})
	cursors, err := u.cluster.CursorsIn(ctx, tidemark.ReaderID(user), asked)
	if _, partial := errors.AsType[*client.PartialError](err); err != nil && !partial {
		return nil, err
	}
	marks := map[tidemark.TimelineID]tidemark.SeqID{}
	for _, c := range cursors {
		marks[c.Timeline] = max(c.Read, max(c.Floor, 1)-1)
	}
	shown := u.notices.byPlace[p].Shown
	if _, exists := marks[p.Timeline]; !exists {
		return u.withdrawal(ctx, p, shown[len(shown)-1].Seq, reasonDeleted)
	}
	for _, e := range slices.Backward(shown) {
		if e.Seq <= marks[p.Timeline] || e.InboxSeq <= marks[p.Inbox] {
			return u.withdrawal(ctx, p, e.Seq, reasonRead)
		}
	}
	return nil, nil
}

func (u *undelivered) withdrawal(ctx context.Context, p place, seq tidemark.SeqID, reason string) (*Event, error) {
	e := p.event(TypeWithdrawn, seq)
	e.ID = idOf(e.Type, u.history, p.Inbox, p.Timeline, seq, reason) // a restore gives a SeqID to another message
	e.Reason = reason
	muted, err := u.mutedBy(ctx, e.User)
	if err != nil {
		return nil, err
	}
	counts, err := u.countUnread(ctx, p, muted)
	counts.addTo(&e)
	return &e, err
}
