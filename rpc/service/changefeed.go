package service

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
	"tidemark/rpc/service/tail"
)

// ChangesRequest asks for the change feed from a position on.
type ChangesRequest struct {
	From tidemark.ChangePosition
	// Now begins after everything that was committed before the call, in place of From.
	Now bool
	// Prefix is what the timelines' ids begin with; empty for all.
	Prefix string
	// Consistency is what the node must have applied before the stream begins, if Waits or Now is set.
	Consistency Consistency
	Waits       bool
	// WithoutContent is as in ReadRequest.
	WithoutContent bool
	// WithParticipants adds the changes of participants.
	WithParticipants bool
	// WithDialogs and WithInboxes are those of query.ChangesQuery.
	WithDialogs, WithInboxes bool
}

// Changes is one response of the change feed.
type Changes struct {
	query.ChangesPage
	// Imported has the positions of the changes whose messages are imported history.
	Imported map[tidemark.ChangePosition]bool
	// Delivered has the inboxes of the changes, if they were asked for.
	Delivered map[tidemark.ChangePosition]query.Delivered
	// CaughtUp says that the page ends with the last change that the node has applied.
	CaughtUp  bool
	Staleness time.Duration
	History   tidemark.History
	// Exceptions identifies the timelines with the prefix that the caller may not read or follow. It is empty if there
	// are none.
	Exceptions []byte
}

// Changes sends the change feed until ctx ends, the service stops or send fails. Responses without
// changes say where the stream has begun, that it has caught up, or that it is alive.
func (s *Service) Changes(ctx context.Context, r *ChangesRequest, send func(*Changes) error) error {
	if err := validateIfGiven("prefix", tidemark.TimelineID(r.Prefix)); err != nil {
		return err
	}
	if err := s.guard.authorize(ctx, followsChanges(r.Prefix, r.WithoutContent)); err != nil {
		return err
	}
	ctx, end := s.Follow(ctx)
	defer end()
	defer s.gate.commits.FollowCommits()()
	if err := s.beginChanges(ctx, r); err != nil {
		return orCause(ctx, err)
	}
	f := changesStream{service: s, send: send, withoutContent: r.WithoutContent, next: query.ChangesQuery{
		From: r.From, Prefix: r.Prefix, MaxChanges: tail.ResponseEvents, MaxBytes: tail.ResponseBytes,
		WithDialogs: r.WithDialogs, WithInboxes: r.WithInboxes,
	}}
	f.withParticipants = r.WithParticipants
	return orCause(ctx, f.run(ctx))
}

// orCause returns why ctx has ended, if it has, and err otherwise.
func orCause(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	return err
}

// beginChanges waits for what the stream needs to begin, and finds where now is.
func (s *Service) beginChanges(ctx context.Context, r *ChangesRequest) error {
	ctx, cancel := context.WithTimeout(ctx, s.limits.CallTimeout)
	defer cancel()
	if r.Waits || r.Now {
		if _, err := s.gate.await(ctx, &r.Consistency); err != nil {
			return err
		}
	}
	if !r.Now {
		return s.gate.refuseChangesBeyond(ctx, r.From)
	}
	var err error
	r.From, err = s.store.ChangesEnd()
	return err
}

// changesStream runs one Changes. It reads the next page of the feed from this node's own store
// when the one before is sent. Therefore a slow client costs one page, and appending and applying
// do not know of it.
type changesStream struct {
	service          *Service
	send             func(*Changes) error
	withoutContent   bool
	withParticipants bool
	// next asks for the next page.
	next query.ChangesQuery
	// sent is when the last response was sent, and caughtUp whether it said so.
	sent     time.Time
	caughtUp bool
	// exceptions are those of the permissions that have filtered the last page, and sentExceptions those of the last
	// response.
	permissions                *access.Permissions
	exceptions, sentExceptions []byte
}

func (f *changesStream) run(ctx context.Context) error {
	for ctx.Err() == nil {
		page, err := f.read(ctx)
		if err != nil {
			return err
		}
		if err := f.respond(&page); err != nil {
			return err
		}
		if page.More {
			continue
		}
		if err := f.wait(ctx); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// read returns the next page. It ends before a run that has to be fetched, so a failure of the archive leaves the
// client at the change that needs it.
func (f *changesStream) read(ctx context.Context) (query.FeedPage, error) {
	held := f.service.guard.history.hold(archive.HoldOptions{})
	for {
		page, err := f.readHeld(ctx, held)
		run := neededRun(err)
		if err != nil && run == nil {
			return page, err
		}
		f.next.From = page.Next
		if err := f.hide(ctx, &page); err != nil || run == nil {
			return page, err
		}
		if err := f.fetch(ctx, held, run, &page); err != nil {
			return page, err
		}
	}
}

func (f *changesStream) readHeld(ctx context.Context, held holding) (query.FeedPage, error) {
	release, err := f.service.admission.waitStreamPage(ctx, int64(f.next.MaxBytes))
	if err != nil {
		return query.FeedPage{}, err
	}
	defer release()
	return held.feed(forEnvelopes(ctx, f.withoutContent), f.next)
}

// fetch waits for a run, and meanwhile sends the empty page before it as heartbeats.
func (f *changesStream) fetch(ctx context.Context, held holding, run *query.Run, before *query.FeedPage) error {
	fetched := make(chan error, 1)
	go func() { fetched <- held.fetch(ctx, run) }()
	for {
		if err := f.respond(before); err != nil {
			return err
		}
		select {
		case err := <-fetched:
			return err
		case <-time.After(time.Until(f.sent.Add(f.service.limits.TailHeartbeat))):
		}
	}
}

// hide takes what the caller may not see out of a page. It fails if the caller may no longer follow
// the feed.
func (f *changesStream) hide(ctx context.Context, page *query.FeedPage) error {
	for i, c := range page.Changes {
		if f.withoutContent && c.Message != nil {
			page.Changes[i].Message = new(envelopeOf(c.Message))
		}
	}
	verbs := either(tidemark.VerbChanges, f.withoutContent)
	return f.service.guard.authorize(ctx, func(p *access.Permissions) error {
		if p != f.permissions {
			f.permissions = p
			f.exceptions = p.Exceptions(tidemark.VerbRead|tidemark.VerbChanges, f.next.Prefix)
		}
		page.Changes = slices.DeleteFunc(page.Changes, func(c query.Change) bool {
			if query.IsPersonal(c.Kind, c.Timeline) {
				return !p.On(c.Timeline).Has(tidemark.VerbRead)
			}
			return !c.Timeline.SelectedBy(f.next.Prefix) || p.On(c.Timeline)&verbs == 0 ||
				c.Kind == tidemark.ChangeParticipant && !f.withParticipants ||
				c.Kind == tidemark.ChangeDialog && !p.On(c.Timeline).Has(tidemark.VerbRead)
		})
		for position, delivered := range page.Delivered {
			delivered.Inboxes = slices.DeleteFunc(delivered.Inboxes,
				func(e tidemark.InboxEntry) bool { return !p.On(e.Inbox).Has(tidemark.VerbRead) })
			page.Delivered[position] = delivered
		}
		return followsChanges(f.next.Prefix, f.withoutContent)(p)
	})
}

// respond sends a page or, if it has no changes, a heartbeat if there is something to say.
func (f *changesStream) respond(page *query.FeedPage) error {
	// A node that is behind the position has not caught up with anybody.
	caughtUp := !page.More && page.Next.Index == page.Applied+1
	same := caughtUp == f.caughtUp && bytes.Equal(f.exceptions, f.sentExceptions)
	if len(page.Changes) == 0 && same && time.Since(f.sent) < f.service.limits.TailHeartbeat {
		return nil
	}
	response := &Changes{
		ChangesPage: page.ChangesPage, Imported: page.Imported, Delivered: page.Delivered, CaughtUp: caughtUp,
		Staleness: f.service.node.Staleness(),
		History:   f.service.store.Applied().History, Exceptions: f.exceptions,
	}
	if err := f.send(response); err != nil {
		return errors.Join(context.Canceled, err)
	}
	f.sent, f.caughtUp = time.Now(), caughtUp
	f.sentExceptions = f.exceptions
	return nil
}

// wait returns nil when there may be something new, when a heartbeat is due, or when it is time to
// authorize the caller again.
func (f *changesStream) wait(ctx context.Context) error {
	patience := time.Until(f.sent.Add(f.service.limits.TailHeartbeat))
	if f.service.options.Auth != nil {
		patience = min(patience, recheckInterval)
	}
	waiting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	err := f.service.node.WaitApplied(waiting, f.next.From.Index)
	if err != nil && waiting.Err() != nil && ctx.Err() == nil {
		return nil
	}
	return err
}
