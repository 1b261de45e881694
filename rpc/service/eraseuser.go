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
	"tidemark/internal/erasure"
	"tidemark/rpc/service/internal/check"
)

// erasureStore is a Store that has the jobs that erase users; a *pebblestore.Store is one.
type erasureStore interface {
	Erasure(tidemark.Principal) (job *erasure.Job, applied uint64, err error)
}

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

// EraseUser starts the job that erases a user, or adds a pass to the one that runs, and returns it.
func (s *Service) EraseUser(ctx context.Context, user tidemark.Principal) (started UserErasure, err error) {
	if err := user.ValidateUser("user"); err != nil {
		return started, err
	}
	if err := s.guard.authorize(ctx, s.guard.actsOn(tidemark.VerbEraseUser, user)); err != nil {
		return started, err
	}
	if err := s.levels.need(ctx, fsm.LevelUserErasure); err != nil {
		return started, err
	}
	command := fsm.EraseUser{User: user, Author: s.guard.authorOf(authn.CallerOf(ctx))}
	return onLeader(ctx, s.leader, func(ctx context.Context) (UserErasure, error) {
		w, err := proposeAct[fsm.ErasureResult](ctx, s.trail, command.Encode(), "user.erase", string(user))
		if err == nil {
			err = s.guard.counted(ctx, w.Result.Err)
		}
		if keeper, ok := s.options.Housekeeper.(interface{ ErasureStarted() }); ok && err == nil {
			keeper.ErasureStarted()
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
	store, ok := s.store.(erasureStore)
	if err := s.levels.need(ctx, fsm.LevelUserErasure); err != nil || !ok {
		return found, err
	}
	job, applied, err := store.Erasure(user)
	return UserErasure{job, s.gate.shown(c, applied, 0).Position}, err
}

// erasureTurn is how long a job works before it records its progress, and gives way to the next one.
const erasureTurn = 500 * time.Millisecond

var errTurnOver = errors.New("the turn of the job is over")

// ContinueErasure works on a job for one turn, and records how far it has come. It calls rest between two pieces of
// work. Housekeeping calls it on the leader. No door may call it, because it asks for no permission.
func (s *Service) ContinueErasure(ctx context.Context, job erasure.Job, rest func(context.Context) error) error {
	e := &erasure.Erasure{Cluster: localCluster{s, job.Actor}, User: job.User, Progress: job.Progress}
	begun := time.Now()
	e.Report = func() error {
		if err := errors.Join(rest(ctx), ctx.Err()); err != nil {
			return err
		}
		// A turn that ended without progress would be repeated for ever.
		if time.Since(begun) >= erasureTurn && e.Progress != job.Progress {
			return errTurnOver
		}
		return nil
	}
	err := e.Run(ctx)
	if errors.Is(err, errTurnOver) {
		err = nil
	}
	record := fsm.RecordErasure{User: job.User, Version: job.Version, Progress: e.Progress, Outage: outageOf(err)}
	record.Progress.Damage = actText(e.Damage)
	if record.Progress == job.Progress && record.Outage == job.Outage {
		return err
	}
	return errors.Join(err, s.recordErasure(ctx, &record, job.Again))
}

// outageOf returns what the caller may know of the error of a turn. Others than these may name files or addresses.
func outageOf(err error) string {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, tidemark.ErrArchiveUnavailable), check.IsFinal(err):
		return actText(err.Error())
	}
	return "the last attempt has failed; the leader's log says why"
}

// recordErasure also puts the end of a pass into the audit trail, unless again says that another one follows.
func (s *Service) recordErasure(ctx context.Context, r *fsm.RecordErasure, again bool) error {
	command := r.Encode()
	if p := &r.Progress; p.Phase == erasure.Done && !again && s.options.Auth != nil {
		detail := fmt.Sprintf("%s, %d messages", r.User, p.Messages)
		if p.Damage != "" {
			detail += ", but not those in damaged objects of the archive"
		}
		act := s.trail.newAct(&authn.Credential{Method: authn.Member, Name: s.nodeID}, "user.erased", detail)
		act.Command = command
		command = act.Encode()
	}
	ctx, cancel := context.WithTimeout(ctx, s.limits.CallTimeout)
	defer cancel()
	w, err := propose[fsm.ErasureResult](ctx, s.proposer, command)
	return errors.Join(err, w.Result.Err)
}
