package notify

import (
	"context"
	"encoding/json"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// IsSilenced reports whether the level forbids a kept event, or whether it has nothing left to show.
func (*Notifier) IsSilenced(e hook.Event) bool {
	if !e.Shows() && e.Type != hook.TypePosted {
		return false
	}
	level, _ := tidemark.ParseNotificationLevel("", e.Level) // a conversation that is not muted has none
	if !shownBy(&e).passes(level) {
		return true
	}
	if e.Type == hook.TypeUndelivered {
		return e.Message != nil && e.Message.Expired
	}
	return e.Message == nil || e.Message.Redacted
}

// RefreshCounts gives kept events the counts of now. It returns how many come before the first notification of a user
// who has left, or for whose attention the message no longer is.
func (s *Notifier) RefreshCounts(ctx context.Context, events []hook.Event) (n int, err error) {
	var counted []*hook.Event
	var queries []tidemark.UnreadQuery
	for i := range events {
		if e := &events[i]; e.Badge != nil && isUser(e.User) {
			q := tidemark.UnreadQuery{User: tidemark.Principal(e.User)}
			if e.Timeline != "" {
				q.Timelines = []tidemark.TimelineID{e.Timeline}
			}
			if e.Shows() {
				q.Messages = []tidemark.MessagePlace{{Timeline: e.Timeline, SeqID: e.SeqID}}
			}
			counted = append(counted, e)
			queries = append(queries, q)
		}
	}
	states, err := s.getUnread(ctx, queries)
	if err != nil && !lacksDialogs(err) {
		return 0, err
	}
	var outside []ref
	unwanted := map[*hook.Event]bool{}
	for i, state := range states {
		e := counted[i]
		unwanted[e] = slices.Contains(state.Messages, tidemark.AttentionNone)
		setTotals(e, totalsOf(&state))
		for _, in := range state.Timelines {
			setProgress(e, &in)
			switch {
			case !in.Outsider || !e.Shows():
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
func sourceOf(e *hook.Event) ref { return placeOf(e).source(e.SeqID, e.InboxSeqID) }

// SetMention says in a kept event how its message mentions the user now.
func (*Notifier) SetMention(e *hook.Event, m *client.Message) {
	setMention(e, placeOf(e).mentionIn(tidemark.TagsOf(m.Attributes)))
}

// RecordDoubt makes StreamUndelivered send the badges again that these events may have overwritten. Any stream may
// call it, also while that one is paused.
func (s *Notifier) RecordDoubt(ctx context.Context, events []hook.Event) error {
	var users []string
	for i := range events {
		if events[i].Badge != nil && isUser(events[i].User) {
			users = append(users, events[i].User)
		}
	}
	if len(users) == 0 {
		return nil
	}
	payload, err := json.Marshal(users)
	if err != nil {
		return err
	}
	_, err = s.appendRecord(ctx, client.Draft{Type: doubtType, Payload: payload})
	s.doubts.Add(1)
	return err
}
