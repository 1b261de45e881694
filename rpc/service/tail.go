package service

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/semaphore"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/internal/auth/access"
	"tidemark/internal/overload"
	"tidemark/internal/query"
	"tidemark/rpc/service/tail"
)

// Tail sends the client new entries of the timelines that it subscribes to, until ctx ends, the
// service stops, or the client has sent everything and follows nothing.
func (s *Service) Tail(ctx context.Context, client tail.TailClient) error {
	if s.options.Tails == nil {
		return errors.New("service: Options.Tails is required for a tail")
	}
	ctx, end := s.Follow(ctx)
	defer end()
	defer s.gate.commits.FollowCommits()()
	return orCause(ctx, s.tails.Serve(ctx, client))
}

// tailGuard implements tail.Guard.
type tailGuard struct{ guard *guard }

func (g tailGuard) Permissions(ctx context.Context) (*access.Permissions, error) {
	return g.guard.permissions(ctx)
}

func (g tailGuard) Binding(p *access.Permissions, reader tidemark.ReaderID, id tidemark.TimelineID) query.Binding {
	return bindingOf(p, tidemark.VerbTail, reader, id)
}

func (g tailGuard) Authorize(ctx context.Context, reader tidemark.ReaderID, id tidemark.TimelineID) error {
	return g.guard.authorize(ctx, follows(id, reader))
}

func (g tailGuard) Sight(ctx context.Context, p *access.Permissions, reader tidemark.ReaderID) query.Sight {
	return g.guard.history.hold(archive.HoldOptions{}).atHand(ctx, viewerOf(p, tidemark.VerbTail, reader))
}

func (g tailGuard) Withholds() bool                              { return g.guard.history.expiry.isLate() }
func (g tailGuard) Counted(ctx context.Context, err error) error { return g.guard.counted(ctx, err) }
func (g tailGuard) Rechecks() <-chan time.Time                   { return g.guard.rechecks() }

// tailAdmission implements tail.Admission.
type tailAdmission struct{ admission *admission }

func (a tailAdmission) WaitPage(ctx context.Context, size int64) (release func(), err error) {
	return a.admission.waitStreamPage(ctx, size)
}

func (a tailAdmission) RefuseSubscription(most int64) error {
	return a.admission.refuse(limitSubscriptions, most, overload.ErrFull)
}

// maxTailFetches bounds the fetches of all tails together, so that they leave the archive's places to other calls.
const maxTailFetches = 64

// tailArchive implements tail.Archive.
type tailArchive struct {
	history wholeHistory
	fetches *semaphore.Weighted
}

func newTailArchive(history wholeHistory) tailArchive {
	return tailArchive{history, semaphore.NewWeighted(maxTailFetches)}
}

func (a tailArchive) Hold() tail.Holding {
	return tailHolding{a.history.hold(archive.HoldOptions{}), a.fetches}
}

// tailHolding implements tail.Holding.
type tailHolding struct {
	held    holding
	fetches *semaphore.Weighted
}

func (h tailHolding) Sight(ctx context.Context, p *access.Permissions, reader tidemark.ReaderID) query.Sight {
	return h.held.atHand(ctx, viewerOf(p, tidemark.VerbTail, reader))
}

func (h tailHolding) Fetch(ctx context.Context, run *query.Run) error {
	if err := h.fetches.Acquire(ctx, 1); err != nil {
		return err
	}
	defer h.fetches.Release(1)
	return h.held.fetch(ctx, run)
}
