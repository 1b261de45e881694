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

// guard applies the rules of rules.go to the caller of a context.
type guard struct {
	history wholeHistory
	// auth is nil if everybody may do everything.
	auth  *authn.Authenticator
	store Store
	gate  *readGate
}

// rechecks returns a channel that tells a stream when to ask again, or nil without authentication.
func (g *guard) rechecks() <-chan time.Time {
	if g.auth == nil {
		return nil
	}
	return time.Tick(recheckInterval)
}

// permissions returns what the caller may do now. A call whose door has authenticated nobody may do nothing.
func (g *guard) permissions(ctx context.Context) (*access.Permissions, error) {
	if g.auth == nil {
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
func (g *guard) authorize(ctx context.Context, allowed rule) error {
	p, err := g.permissions(ctx)
	if err != nil {
		return err
	}
	return g.refusal(ctx, allowed(p))
}

// refusal counts a denied call, and returns what its caller is told. Other errors pass unchanged.
func (g *guard) refusal(ctx context.Context, err error) error {
	if err == nil || g.auth == nil || !errors.Is(err, tidemark.ErrPermissionDenied) {
		return err
	}
	return g.auth.Doubt(g.counted(ctx, err))
}

// counted is refusal for an error of the state machine, which is certain. What a block has stopped is not counted,
// because the log and the audit trail would tell of the block.
func (g *guard) counted(ctx context.Context, err error) error {
	if err != nil && g.auth != nil && errors.Is(err, tidemark.ErrPermissionDenied) &&
		!errors.Is(err, fsm.ErrNotAccepted) {
		caller := authn.CallerOf(ctx)
		g.auth.Refusals.Add(authn.Denied, caller.From, fmt.Errorf("%s: %w", caller.Who(), err))
	}
	return err
}

// sight returns the store for a call that needs one of the verbs, shows no content and names no reader. Where the
// permissions lack the verbs, it shows only what the caller may see as a participant. Pass its errors through refusal.
func (g *guard) sight(ctx context.Context, p *access.Permissions, verbs tidemark.Verbs) query.Sight {
	return g.history.sight(ctx, viewerOf(p.ForUsers(), verbs, ""))
}

// awaitAllowed is await for a read that needs a permission. It asks again after the wait, so the read obeys
// every change of access that its consistency shows.
func (g *guard) awaitAllowed(
	ctx context.Context, c *Consistency, allowed rule,
) (p *access.Permissions, age time.Duration, err error) {
	before, err := g.permissions(ctx)
	if err == nil {
		err = g.refusal(ctx, allowed(before))
	}
	if err == nil {
		age, err = g.gate.awaitOwn(ctx, c)
	}
	if err == nil {
		p, err = g.permissions(ctx)
	}
	if err == nil && p != before {
		err = g.refusal(ctx, allowed(p))
	}
	return p, age, err
}

// changed reports whether the caller no longer has the permissions.
func (g *guard) changed(ctx context.Context, p *access.Permissions) bool {
	present, err := g.permissions(ctx)
	return err != nil || present != p
}

// authorizeBatch adds to errs why the caller may not append an item. It refuses an atomic batch that has one.
func (g *guard) authorizeBatch(ctx context.Context, b *Batch, errs []error) error {
	for i := range b.Items {
		if errs[i] != nil {
			continue
		}
		if err := g.authorizeAppend(ctx, &b.Items[i]); err != nil {
			if errs[i] = Within(fmt.Sprintf("items[%d]", i), err); b.Atomic || !IsFinal(err) {
				return errs[i]
			}
		}
	}
	return nil
}

// authorizeAcks takes the items that the caller may not acknowledge out of a partial Ack, and returns them. It
// refuses any other Ack that has one.
func (g *guard) authorizeAcks(ctx context.Context, a *Ack) (failed []*tidemark.TimelineError, err error) {
	p, err := g.permissions(ctx)
	if err != nil {
		return nil, err
	}
	allowed := make([]fsm.AckItem, 0, len(a.Items))
	for _, item := range a.Items {
		var err error
		if p != access.Unrestricted {
			err = g.refusal(ctx, needCursor(p, a.Reader, item.Timeline))
		}
		switch denied, ok := errors.AsType[*tidemark.TimelineError](err); {
		case err == nil:
			item.Participant, item.Binding = g.bindCursor(p, a.Reader, item.Timeline)
			item.BoundCursors = g.boundsCursors(ctx, p, item.Timeline)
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
func (g *guard) authorizeTarget(ctx context.Context, c *fsm.Revise) error {
	id := c.Draft.Timeline
	p, err := g.permissions(ctx)
	asAnybody := err == nil && p.On(id).Has(tidemark.VerbAppendAs)
	if err != nil || p == access.Unrestricted || c.Redact && (c.Participant || asAnybody) {
		return err
	}
	if _, err := g.gate.await(ctx, &Consistency{}); err != nil {
		return err
	}
	target, _, err := g.history.reads(ctx).Get(id, c.SeqID)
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
		if !c.Redact {
			return g.refusal(ctx, err)
		}
		if c.Participant = p.AsParticipant(id).Has(tidemark.VerbRevise); c.Participant {
			return nil // it may be a moderator
		}
		refusal := lacks(tidemark.VerbModerate, "on the timeline for the message of another sender")
		return g.refusal(ctx, &tidemark.TimelineError{Timeline: id, Err: refusal})
	}
	if c.Redact {
		return nil
	}
	listed, err := g.history.reads(ctx).ListedInboxes(id, c.SeqID)
	if err != nil {
		return err
	}
	return g.refusal(ctx, needToEditIn(p, listed, target.Sender))
}

// authorizeMember lets a node ask for its own membership, and those with the verb member for anybody's.
func (g *guard) authorizeMember(ctx context.Context, id string) error {
	if caller := authn.CallerOf(ctx); caller != nil && caller.Method == authn.Joiner && caller.Name == id {
		return g.authorize(ctx, anybody)
	}
	return g.authorize(ctx, onCluster(tidemark.VerbMember))
}

// authorizeBeforeAck is authorize for a read that acknowledges first. It also refuses a timeline that is hidden from
// the reader, because after the acknowledgement the call could only report an unknown outcome.
func (g *guard) authorizeBeforeAck(
	ctx context.Context, c *Consistency, allowed rule, reader tidemark.ReaderID, timelines ...tidemark.TimelineID,
) (*access.Permissions, error) {
	p, err := g.permissions(ctx)
	if err != nil {
		return nil, err
	}
	if err := g.refusal(ctx, allowed(p)); err != nil {
		return p, err
	}
	sight := g.history.stored(viewerOf(p, tidemark.VerbRead, reader))
	return p, g.certainly(ctx, c, func() error { return sight.Sees(timelines) })
}

// certainly returns the error of a check of participants. Before it believes a refusal, it waits for the consistency:
// this node may not have applied the join yet.
func (g *guard) certainly(ctx context.Context, c *Consistency, check func() error) error {
	if err := check(); !errors.Is(err, tidemark.ErrPermissionDenied) {
		return err
	}
	if _, err := g.gate.await(ctx, c); err != nil {
		return err
	}
	return g.refusal(ctx, check())
}

// authorizeAdmin returns the caller if it is a principal with the verb admin.
func (g *guard) authorizeAdmin(ctx context.Context) (*authn.Caller, error) {
	return g.authorizePrincipal(ctx, onCluster(tidemark.VerbAdmin))
}

// authorizePrincipal returns the caller if it is a principal whom the rule allows.
func (g *guard) authorizePrincipal(ctx context.Context, allowed rule) (*authn.Caller, error) {
	caller := authn.CallerOf(ctx)
	if g.auth == nil || caller == nil || caller.Method == authn.Anonymous {
		return nil, errNobody
	}
	return caller, g.authorize(ctx, allowed)
}

func (g *guard) allows(ctx context.Context, allowed rule) bool {
	p, err := g.permissions(ctx)
	return err == nil && allowed(p) == nil
}

// needWriter refuses the timelines in which the caller may append only as a participant, unless the sender's user is
// one who may write.
func (g *guard) needWriter(p *access.Permissions, sender string, timelines []tidemark.TimelineID) error {
	user := tidemark.Principal(tidemark.UserOf(sender))
	for _, id := range timelines {
		if p.On(id).Has(tidemark.VerbAppend) {
			continue
		}
		if onlyAsUser(p, tidemark.VerbAppend, id) {
			if is, err := g.isConversation(id); err != nil {
				return err
			} else if !is {
				continue
			}
		}
		participant, _, err := g.store.Participant(id, user)
		if err != nil {
			return err
		}
		if participant.Role < tidemark.Writer {
			refusal := lacks(tidemark.VerbAppend, "with a participant who may write as the sender")
			return &tidemark.TimelineError{Timeline: id, Err: refusal}
		}
	}
	return nil
}

// errNobody refuses anonymous callers what only a principal may do. Otherwise anybody could make a key that
// outlasts the move to a secure cluster.
var errNobody = fmt.Errorf("%w: this call needs TLS and a principal", tidemark.ErrUnauthenticated)
