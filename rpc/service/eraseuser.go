package service

import (
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
	"tidemark/internal/erasure"
)

// UserErasure is the answer of EraseUser and GetUserErasure.
type UserErasure struct {
	// Job is nil if the user has none.
	Job      *erasure.Job
	Position tidemark.Position
}

// actsOn is the rule of a call that needs one of tidemark.UserVerbs on a user.
func (g *guard) actsOn(verb tidemark.Verbs, user tidemark.Principal) rule {
	return func(p *access.Permissions) error {
		if g.auth == nil {
			return nil
		}
		return g.auth.Rules().MayActOn(p, verb, user)
	}
}

// authorOf returns the caller, whose right the state machine checks again in log order. It is zero if the right does
// not come from a grant.
func (g *guard) authorOf(caller *authn.Caller) fsm.Author {
	if g.auth == nil || caller.Method == authn.Anonymous || caller.IsFirstAdmin() && !g.auth.Rules().HasAdmin("") {
		return fsm.Author{}
	}
	return fsm.Author{Principal: tidemark.Principal(caller.Name), Issued: caller.Issued, Key: caller.Hash}
}

// EraseUser revokes a user's credentials, and starts the job that erases the user, or adds a pass to the one that runs.
// It returns the job when the revocation is in force on the members that answer.
func (s *Service) EraseUser(ctx context.Context, user tidemark.Principal) (started UserErasure, err error) {
	if err := user.ValidateUser("user"); err != nil {
		return started, err
	}
	if err := s.guard.authorize(ctx, s.guard.actsOn(tidemark.VerbEraseUser, user)); err != nil {
		return started, err
	}
	caller := authn.CallerOf(ctx)
	command := fsm.EraseUser{User: user, Author: s.guard.authorOf(caller)}
	// An anonymous caller changes no access. Without security, the record would only keep the user's name.
	if s.guard.auth != nil && caller.Method != authn.Anonymous && s.store.Level() >= fsm.LevelViews {
		command.WallTime = tidemark.Time(max(1, time.Now().UnixNano()))
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (UserErasure, error) {
		w, err := proposeAct[fsm.ErasureResult](ctx, s.trail, command.Encode(), "user.erase", string(user))
		if err == nil {
			err = s.guard.counted(ctx, w.Result.Err)
		}
		if err == nil {
			s.options.Housekeeper.ErasureStarted()
		}
		if w.Result.Revoked {
			confirm(ctx, s.node, w.Position.Index)
		} else if err == nil && command.WallTime != 0 {
			err = fmt.Errorf("%w: the erasure has begun, but the cluster has too many access records to revoke the "+
				"user's credentials; have an admin repeat the call", tidemark.ErrInvalid)
		}
		return UserErasure{&w.Result.Job, w.Position}, err
	})
}

// GetUserErasure returns the last job of a user. It is linearizable.
func (s *Service) GetUserErasure(ctx context.Context, user tidemark.Principal) (found UserErasure, err error) {
	if err := user.ValidateUser("user"); err != nil {
		return found, err
	}
	c := &Consistency{}
	if _, _, err := s.guard.awaitAllowed(ctx, c, s.guard.actsOn(tidemark.VerbEraseUser, user)); err != nil {
		return found, err
	}
	job, applied, err := s.store.Erasure(user)
	return UserErasure{job, s.gate.shown(c, applied, 0).Position}, err
}

// UserErasureList is a page of the erasures that have not ended.
type UserErasureList struct {
	Jobs          []erasure.Job
	NextPageToken string
	Position      tidemark.Position
}

// ListUserErasures returns the erasures that have not ended, the oldest first. The audit trail has the same names.
func (s *Service) ListUserErasures(ctx context.Context, l Listing) (list UserErasureList, err error) {
	const name = "erasures of users"
	from, err := l.prepare(name, "erasures")
	if err != nil {
		return list, err
	}
	if _, _, err := s.guard.awaitAllowed(ctx, &l.Consistency, onCluster(tidemark.VerbAudit)); err != nil {
		return list, err
	}
	page, err := s.store.RunningErasures(from, l.PageSize)
	list = UserErasureList{Jobs: page.Jobs, Position: s.gate.shown(&l.Consistency, page.Applied, 0).Position}
	if page.Next != nil {
		list.NextPageToken = s.gate.pageToken(name, page.Next)
	}
	return list, err
}
