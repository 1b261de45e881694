package notify

import (
	"context"
	"errors"
	"slices"
	"time"

	"tidemark"
	"tidemark/messenger/hooks/hook"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxSuspects bounds the users and timelines that wait for a comparison. The rest waits in the feed.
	maxSuspects = 20_000
	// maxHints bounds the hints of a user. Beyond it, all its notices are compared.
	maxHints = 16
	// pagesAtOnce bounds the calls with which one step finds users, and namesAtOnce what they list. A direct message
	// waits for them.
	pagesAtOnce, namesAtOnce = 32, 2 * tidemark.MaxListItems
)

// origin is the change that has caused some work. The stream's position stays before it until the work is done.
type origin struct {
	before tidemark.ChangePosition
	due    time.Time
}

// lower moves the origin back to another one.
func (o *origin) lower(to origin) {
	if to.before.Before(o.before) {
		o.before = to.before
	}
	if to.due.Before(o.due) {
		o.due = to.due
	}
}

// recall is a message that was redacted.
type recall struct {
	seq, thread tidemark.SeqID
	expired     bool
}

// hint is a timeline in which something has changed. The zero hint stands for all of them.
type hint struct {
	timeline tidemark.TimelineID
	// recalled is the newest message that was recalled, which the state does not show.
	recalled recall
	// trimmed is the newest message that was trimmed.
	trimmed tidemark.SeqID
	// left says that the user was removed. The state is the same for one who never took part.
	left bool
}

// merge adds another hint of the same timeline.
func (h *hint) merge(other hint) {
	if other.recalled.seq > h.recalled.seq {
		h.recalled = other.recalled
	}
	h.trimmed = max(h.trimmed, other.trimmed)
	h.left = h.left || other.left
}

// suspect is a user whose state may differ from what the endpoint has heard.
type suspect struct {
	origin
	user  string
	hints []hint
	// everywhere asks to compare all notices. urgent says that the user's own dialog has changed.
	everywhere, urgent bool
}

// walk finds the users of a timeline, a page at a time. With the zero hint it finds all users.
type walk struct {
	origin
	hint
	// known are users of the ledger. They come first.
	known []string
	// lists says that the cluster has more, from the page token on.
	lists bool
	token string
	// again is the walk for the changes since this one has begun.
	begun bool
	again *walk
}

// suspects has the work that needs no delay.
type suspects struct {
	byUser map[string]*suspect
	// urgent and bulk are in the order of arrival. A suspect may be in both.
	urgent, bulk []*suspect
	// walks take turns, so a large channel holds up no other timeline.
	walks      []*walk
	byTimeline map[tidemark.TimelineID]*walk
}

func newSuspects() *suspects {
	return &suspects{byUser: map[string]*suspect{}, byTimeline: map[tidemark.TimelineID]*walk{}}
}

func (all *suspects) count() int { return len(all.byUser) + len(all.walks) }

func (all *suspects) add(user string, h hint, from origin, urgent bool) {
	s := all.byUser[user]
	if s == nil {
		s = &suspect{origin: from, user: user}
		all.byUser[user] = s
		if !urgent {
			all.bulk = append(all.bulk, s)
		}
	}
	if urgent && !s.urgent {
		s.urgent = true
		all.urgent = append(all.urgent, s)
	}
	s.lower(from)
	switch i := slices.IndexFunc(s.hints, func(had hint) bool { return had.timeline == h.timeline }); {
	case i >= 0:
		s.hints[i].merge(h)
	case h.timeline == "" || !h.timeline.HasDialogs() || len(s.hints) == maxHints:
		s.everywhere = true
	default:
		s.hints = append(s.hints, h)
	}
}

// addWalk returns the walk that will cover a change of a whole timeline.
func (all *suspects) addWalk(h hint, from origin) *walk {
	w := all.byTimeline[h.timeline]
	switch {
	case w == nil:
		w = &walk{origin: from, hint: h}
		all.byTimeline[h.timeline] = w
		all.walks = append(all.walks, w)
	case w.begun:
		if w.again == nil {
			w.again = &walk{origin: from, hint: h}
		}
		w = w.again
	}
	w.merge(h)
	return w
}

// prune removes the suspects that are compared.
func (all *suspects) prune() {
	isDone := func(s *suspect) bool { return all.byUser[s.user] != s }
	all.urgent = slices.DeleteFunc(all.urgent, isDone)
	all.bulk = slices.DeleteFunc(all.bulk, isDone)
}

// oldest lowers an origin to that of the oldest work, and reports whether a sweep may be among the work.
func (all *suspects) oldest(o *origin) (sweeping bool) {
	for _, s := range all.byUser {
		o.lower(s.origin)
		sweeping = sweeping || s.everywhere
	}
	for _, w := range all.walks {
		o.lower(w.origin)
	}
	return sweeping || all.byTimeline[""] != nil
}

// findSuspects continues the walks until there are users for a batch.
func (u *worker) findSuspects(ctx context.Context) error {
	all, names := u.suspects, 0
	for pages := 0; pages < pagesAtOnce && len(all.walks) > 0 && len(all.bulk) < itemsAtOnce; pages++ {
		w := all.walks[0]
		users, err := u.nextUsers(ctx, w)
		if err != nil {
			return err
		}
		for _, user := range users {
			if u.journal.follows(user) {
				all.add(user, w.hint, w.origin, false)
			}
		}
		all.walks[0] = nil
		all.walks = all.walks[1:]
		switch {
		case w.lists || len(w.known) > 0:
			all.walks = append(all.walks, w)
		case w.again != nil:
			all.walks = append(all.walks, w.again)
			all.byTimeline[w.timeline] = w.again
		default:
			delete(all.byTimeline, w.timeline)
		}
		if names += len(users); names >= namesAtOnce {
			break
		}
	}
	return nil
}

// nextUsers returns the next page of a walk. It may have names that are no user's.
func (u *worker) nextUsers(ctx context.Context, w *walk) (users []string, err error) {
	if !w.begun {
		w.begun = true
		for _, a := range u.journal.holders[w.timeline] { // the recipients of a push have no cursor there
			w.known = append(w.known, a.user)
		}
	}
	n := min(len(w.known), tidemark.MaxListItems)
	if n == len(w.known) && w.lists {
		var token string
		users, token, err = u.listUsers(ctx, w.timeline, w.token)
		if err != nil && !hook.IsGone(err) && !errors.Is(err, tidemark.ErrPermissionDenied) {
			return nil, err
		}
		w.token = token
		w.lists = token != ""
	}
	users = append(users, w.known[:n]...)
	w.known = w.known[n:]
	return users, nil
}

// listUsers returns a page of the readers of a timeline or, without one, of the owners of inboxes. The SDK's iterators
// cannot pause between pages.
func (s *Notifier) listUsers(
	ctx context.Context, id tidemark.TimelineID, token string,
) (users []string, next string, err error) {
	if id == "" {
		var page pb.ListTimelinesResponse
		err = s.Cluster.Forward(ctx, pb.TimelineService_ListTimelines_FullMethodName, &pb.ListTimelinesRequest{
			Prefix: tidemark.InboxPrefix, PageSize: tidemark.MaxListItems, PageToken: token,
		}, &page)
		for _, head := range page.GetTimelines() {
			user, _ := ownerOf(tidemark.TimelineID(head.GetTimeline()))
			users = append(users, user)
		}
		return users, page.GetNextPageToken(), err
	}
	var page pb.ListCursorsResponse
	err = s.Cluster.Forward(ctx, pb.TimelineService_ListCursors_FullMethodName, &pb.ListCursorsRequest{
		By: &pb.ListCursorsRequest_Timeline{Timeline: string(id)}, PageSize: tidemark.MaxListItems, PageToken: token,
	}, &page)
	for _, cursor := range page.GetCursors() {
		users = append(users, cursor.GetReader())
	}
	return users, page.GetNextPageToken(), err
}
