package notify

import (
	"context"
	"errors"
	"maps"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// readPages passes up to limit messages from each start on to use, in few calls. It leaves out a timeline that has
// none there, or whose messages are damaged or denied: it must not stop the events of all others.
func (s *Notifier) readPages(
	ctx context.Context, starts []ref, limit int, use func(ref, *client.SyncedTimeline),
) error {
	left := map[ref]bool{}
	for _, start := range starts {
		left[start] = true
	}
	for most := len(left); len(left) > 0; {
		asked := map[tidemark.TimelineID]ref{} // a call takes each timeline once
		request := client.SyncRequest{Limit: limit}
		for start := range left {
			if _, taken := asked[start.timeline]; !taken && len(asked) < most {
				asked[start.timeline] = start
				request.Have = append(request.Have, client.Have{Timeline: start.timeline, After: start.seq - 1})
			}
		}
		synced, err := s.Cluster.Sync(ctx, request)
		if hook.IsDamaged(err) || errors.Is(err, tidemark.ErrPermissionDenied) {
			if most = max(1, len(asked)/2); len(asked) == 1 {
				delete(left, asked[request.Have[0].Timeline])
			}
			continue
		}
		if err != nil {
			return err
		}
		for i := range synced.Timelines {
			if page := &synced.Timelines[i]; len(page.Messages) > 0 || !page.More {
				use(asked[page.Timeline.ID], page)
				delete(left, asked[page.Timeline.ID])
			}
		}
		if !synced.More {
			maps.DeleteFunc(left, func(start ref, _ bool) bool { return asked[start.timeline] == start })
		}
	}
	return nil
}

// readMessages returns messages as they are now, without those that are gone or cannot be read.
func (s *Notifier) readMessages(ctx context.Context, refs []ref) (map[ref]*client.Message, error) {
	found := map[ref]*client.Message{}
	err := s.readPages(ctx, refs, 1, func(r ref, page *client.SyncedTimeline) {
		if len(page.Messages) > 0 && page.Messages[0].SeqID == r.seq {
			found[r] = &page.Messages[0]
		}
	})
	return found, err
}

// reading is a missed message that an alert needs.
type reading struct {
	*miss
	place *duePlace
}

// readMissed gives each place its alerts, with their messages. All users of a conversation share one read, unless the
// message was edited: only an inbox shows whether the edit has reached its user.
func (u *worker) readMissed(ctx context.Context, b *batch) error {
	for edited := map[ref]bool{}; ; {
		readings, err := u.chooseAlerts(ctx, b)
		if err != nil || len(readings) == 0 {
			return err
		}
		refs := sourcesOf(readings, edited)
		found, err := u.readMessages(ctx, refs)
		if err != nil {
			return err
		}
		for i, r := range readings {
			switch m := found[refs[i]]; {
			case !notifies(m) && !reacts(m) || hook.HasExpired(m.ExpiresAt, b.now):
				r.gone = r.gone || refs[i] == r.ref
				r.dropped = true
			case m.Revision != nil && refs[i] != r.place.source(r.seq, r.inboxSeq):
				edited[r.ref] = true
			default:
				r.message = m
				r.mention = r.place.mentionOf(r.seq, m)
				r.dropped = !r.mention.passes(levelOf(r.place.of.progress(r.timeline)))
			}
		}
	}
}

// chooseAlerts sets the alerts of all places, and returns those whose messages are not read yet.
func (u *worker) chooseAlerts(ctx context.Context, b *batch) (readings []reading, err error) {
	for again := true; again; {
		for _, d := range b.places {
			d.choose()
		}
		if again, err = u.completeVerdicts(ctx, b); err != nil {
			return nil, err
		}
	}
	for _, d := range b.places {
		for _, a := range d.alerts {
			if a.message == nil {
				readings = append(readings, reading{a.miss, d})
			}
		}
	}
	return readings, nil
}

// sourcesOf returns where to read each message. Pushes to many users are different messages of one timeline, so they
// are read through the inboxes too, which takes one call.
func sourcesOf(readings []reading, edited map[ref]bool) []ref {
	refs := make([]ref, len(readings))
	shared := map[tidemark.TimelineID]tidemark.SeqID{}
	for i, r := range readings {
		if shared[r.timeline] == 0 {
			shared[r.timeline] = r.seq
		}
		refs[i] = r.ref
		if edited[r.ref] || shared[r.timeline] != r.seq {
			refs[i] = r.place.source(r.seq, r.inboxSeq)
		}
	}
	return refs
}

// findRemovals returns from which timelines users were removed after some entries of their inboxes. That tells a user
// who has left from one who never took part, and whose inbox the append has named.
func (s *Notifier) findRemovals(ctx context.Context, entries []ref) (map[ref][]tidemark.TimelineID, error) {
	removals := map[ref][]tidemark.TimelineID{}
	// continued has the entries for which each page is read.
	continued := map[ref][]ref{}
	for _, e := range entries {
		continued[ref{e.timeline, e.seq + 1}] = []ref{e}
	}
	for len(continued) > 0 {
		pages := continued
		continued = map[ref][]ref{}
		err := s.readPages(ctx, slices.Collect(maps.Keys(pages)), 0, func(start ref, page *client.SyncedTimeline) {
			for _, m := range page.Messages {
				if !isRemoval(&m) {
					continue
				}
				for _, e := range pages[start] {
					removals[e] = append(removals[e], tidemark.TimelineID(m.Attributes["timeline"]))
				}
			}
			if page.More {
				next := ref{start.timeline, page.Messages[len(page.Messages)-1].SeqID + 1}
				continued[next] = append(continued[next], pages[start]...)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return removals, nil
}

func isRemoval(m *client.Message) bool {
	return m.Source == nil && m.Type == tidemark.ParticipationType && m.Attributes["event"] == tidemark.EventRemoved
}

// dropLeavers takes away the missed entries of users who have left the conversation since.
func (u *worker) dropLeavers(ctx context.Context, places []*duePlace) error {
	outside := map[ref]*duePlace{}
	for _, d := range places {
		if len(d.missed) == 0 || !d.of.progress(d.timeline).Outsider {
			continue
		}
		if seq := d.missed[len(d.missed)-1].inboxSeq; seq < d.of.progress(d.inbox).Last {
			outside[ref{d.inbox, seq}] = d
		}
	}
	removals, err := u.findRemovals(ctx, slices.Collect(maps.Keys(outside)))
	for e, d := range outside {
		if slices.Contains(removals[e], d.timeline) {
			d.missed = nil
		}
	}
	return err
}

// findTrims reads the heads that tell a trim from a user's floor. Both hide messages that the user has not read.
func (u *worker) findTrims(ctx context.Context, b *batch) (firstSeqs, error) {
	firsts := firstSeqs{}
	for _, c := range b.users {
		for _, n := range c.notices {
			in := c.progress(n.timeline)
			if slices.ContainsFunc(n.shown, func(m shown) bool { return n.hidden(m, in) != 0 }) {
				firsts[n.timeline] = 0
			}
		}
		for _, h := range c.hints() {
			if in := c.progress(h.timeline); in.Unread == 0 && passed(in) > in.Read {
				firsts[h.timeline] = 0
			}
		}
	}
	for id := range firsts {
		head, err := hook.HeadOf(ctx, u.Cluster, id)
		if err != nil && !errors.Is(err, tidemark.ErrPermissionDenied) {
			return nil, err
		}
		firsts[id] = head.First
	}
	return firsts, nil
}
