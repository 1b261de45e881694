package service

import (
	"context"
	"path"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
)

// boundsCursors reports whether tidemark.MaxDeviceCursors holds for the caller in a timeline. It does for an end user:
// a caller without the verbs of a backend, who has a JSON Web Token, is only a participant, or acts in its own
// timeline, such as inbox/USER.
func (g *guard) boundsCursors(ctx context.Context, p *access.Permissions, id tidemark.TimelineID) bool {
	if p.Somewhere()&access.BackendVerbs != 0 {
		return false
	}
	return authn.CallerOf(ctx).Method == authn.Token || !p.On(id).Has(tidemark.VerbAck) ||
		path.Base(string(id)) == string(p.Principal())
}

// authorizeAppend applies the rule of appends, and marks one that may add the cursor of an end user's device.
func (g *guard) authorizeAppend(ctx context.Context, a *fsm.Append) error {
	p, err := g.permissions(ctx)
	if err != nil {
		return err
	}
	if err := g.refusal(ctx, appends(a)(p)); err != nil {
		return err
	}
	if err := g.needPlain(ctx, p, a.FanOut.Inboxes); err != nil {
		return err
	}
	a.BoundCursors = a.AdvanceSender && g.boundsCursors(ctx, p, a.Draft.Timeline)
	a.SkipSet = a.SkipSet && g.store.Level() >= fsm.LevelDelivery // before that, every append skips the set
	return nil
}
