package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
	"tidemark/internal/query"
)

// recheckInterval is how soon an idle stream notices that its caller may no longer have it. A busy one asks
// before each thing that it takes or sends.
const recheckInterval = 500 * time.Millisecond

// rechecks returns a channel that tells a stream when to ask again, or nil without authentication.
func (s *Service) rechecks() <-chan time.Time {
	if s.options.Auth == nil {
		return nil
	}
	return time.Tick(recheckInterval)
}

// permissions returns what the caller may do now. A call whose door has authenticated nobody may do nothing.
func (s *Service) permissions(ctx context.Context) (*access.Permissions, error) {
	if s.options.Auth == nil {
		return access.Unrestricted, nil
	}
	caller := authn.CallerOf(ctx)
	if caller == nil {
		return nil, tidemark.ErrUnauthenticated
	}
	return caller.Permissions()
}

// authorize applies a rule of rules.go to the caller. Every method of Service that a door calls goes through
// here.
func (s *Service) authorize(ctx context.Context, allowed rule) error {
	p, err := s.permissions(ctx)
	if err != nil {
		return err
	}
	return s.refusal(ctx, allowed(p))
}

// refusal counts a denied call, and returns what its caller is told. Other errors pass unchanged.
func (s *Service) refusal(ctx context.Context, err error) error {
	if err == nil || s.options.Auth == nil || !errors.Is(err, tidemark.ErrPermissionDenied) {
		return err
	}
	return s.options.Auth.Doubt(s.counted(ctx, err))
}

// counted is refusal for an error of the state machine, which is certain.
func (s *Service) counted(ctx context.Context, err error) error {
	if err != nil && s.options.Auth != nil && errors.Is(err, tidemark.ErrPermissionDenied) {
		caller := authn.CallerOf(ctx)
		s.options.Auth.Refusals.Add(authn.Denied, caller.From, fmt.Errorf("%s: %w", caller.Who(), err))
	}
	return err
}

// sight returns the store for a call that needs one of the verbs. Where the permissions lack them, it shows only what
// the caller may see as a participant. Pass its errors through refusal.
func (s *Service) sight(p *access.Permissions, verbs tidemark.Verbs) query.Sight {
	if !p.MayParticipate() {
		return s.store
	}
	return s.store.SeenBy(query.Viewer{
		User:    p.Principal(),
		Limited: func(id tidemark.TimelineID) bool { return p.On(id)&verbs == 0 },
	})
}

// awaitAllowed is await for a read that needs a permission. It asks again after the wait, so the read obeys
// every change of access that its consistency shows.
func (s *Service) awaitAllowed(
	ctx context.Context, c *Consistency, allowed rule,
) (p *access.Permissions, age time.Duration, err error) {
	before, err := s.permissions(ctx)
	if err == nil {
		err = s.refusal(ctx, allowed(before))
	}
	if err == nil {
		age, err = s.gate.await(ctx, c)
	}
	if err == nil {
		p, err = s.permissions(ctx)
	}
	if err == nil && p != before {
		err = s.refusal(ctx, allowed(p))
	}
	return p, age, err
}

// authorizeBatch adds to errs why the caller may not append an item. It refuses an atomic batch that has one.
func (s *Service) authorizeBatch(ctx context.Context, b *Batch, errs []error) error {
	for i := range b.Items {
		if errs[i] != nil {
			continue
		}
		if err := s.authorize(ctx, appends(&b.Items[i])); err != nil {
			if errs[i] = Within(fmt.Sprintf("items[%d]", i), err); b.Atomic || !IsFinal(err) {
				return errs[i]
			}
		}
	}
	return nil
}

// authorizeAcks takes the items that the caller may not acknowledge out of a partial Ack, and returns them. It
// refuses any other Ack that has one.
func (s *Service) authorizeAcks(ctx context.Context, a *Ack) (failed []*tidemark.TimelineError, err error) {
	p, err := s.permissions(ctx)
	if err != nil || p == access.Unrestricted {
		return nil, err
	}
	allowed := make([]fsm.AckItem, 0, len(a.Items))
	for _, item := range a.Items {
		err := s.refusal(ctx, needCursor(p, a.Reader, item.Timeline))
		switch denied, ok := errors.AsType[*tidemark.TimelineError](err); {
		case err == nil:
			item.Participant = p.On(item.Timeline)&(tidemark.VerbAck|tidemark.VerbAckAny) == 0
			allowed = append(allowed, item)
		case ok && a.Partial:
			failed = append(failed, denied)
		default:
			return nil, err
		}
	}
	a.Items = allowed
	return failed, nil
}

// authorizeTarget refuses to revise the message of another sender, unless the caller may write as that one, and an
// edit that would reach a timeline where the caller may not write. The sender of a message and the inboxes that it
// listed never change, so the answer still holds when the revision is applied.
//
// The state machine judges a participant. It must not learn here whether a message exists.
func (s *Service) authorizeTarget(ctx context.Context, c *fsm.Revise) error {
	id := c.Draft.Timeline
	p, err := s.permissions(ctx)
	asAnybody := err == nil && p.On(id).Has(tidemark.VerbAppendAs)
	if err != nil || p == access.Unrestricted || c.Redact && (c.Participant || asAnybody) {
		return err
	}
	if _, err := s.gate.await(ctx, &Consistency{}); err != nil {
		return err
	}
	target, _, err := s.store.Get(id, c.SeqID)
	gone := errors.Is(err, tidemark.ErrTimelineNotFound) || errors.Is(err, tidemark.ErrMessageNotFound)
	switch {
	case c.Participant && (gone || err == nil && !p.Principal().Owns(target.Sender)):
		return nil
	case gone && asAnybody: // it may be a retry, which the state machine answers
		return nil
	case err != nil:
		return err
	}
	if err := needSender(p, target.Sender, id); err != nil {
		if c.Participant = c.Redact && p.AsParticipant(id).Has(tidemark.VerbRevise); c.Participant {
			return nil // it may be a moderator
		}
		return s.refusal(ctx, err)
	}
	if c.Redact {
		return nil
	}
	listed, err := s.store.ListedInboxes(id, c.SeqID)
	if err != nil {
		return err
	}
	return s.refusal(ctx, needToEditIn(p, listed, target.Sender))
}

// authorizeMember lets a node ask for its own membership, and those with the verb member for anybody's.
func (s *Service) authorizeMember(ctx context.Context, id string) error {
	if caller := authn.CallerOf(ctx); caller != nil && caller.Method == authn.Joiner && caller.Name == id {
		return s.authorize(ctx, anybody)
	}
	return s.authorize(ctx, onCluster(tidemark.VerbMember))
}

// authorizeBeforeAck is authorize for a read that acknowledges first. It also refuses a timeline in which the caller is
// no participant, because after the acknowledgement the call could only report an unknown outcome.
func (s *Service) authorizeBeforeAck(
	ctx context.Context, c *Consistency, allowed rule, timelines ...tidemark.TimelineID,
) (query.Sight, error) {
	p, err := s.permissions(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.refusal(ctx, allowed(p)); err != nil || !p.MayParticipate() {
		return s.store, err
	}
	sight := s.sight(p, tidemark.VerbRead)
	return sight, s.certainly(ctx, c, func() error { return sight.Sees(timelines) })
}

// certainly returns the error of a check of participants. Before it believes a refusal, it waits for the consistency:
// this node may not have applied the join yet.
func (s *Service) certainly(ctx context.Context, c *Consistency, check func() error) error {
	if err := check(); !errors.Is(err, tidemark.ErrPermissionDenied) {
		return err
	}
	if _, err := s.gate.await(ctx, c); err != nil {
		return err
	}
	return s.refusal(ctx, check())
}
