package housekeeping

import (
	"context"
	"errors"
	"maps"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/erasure"
)

// userStore is a Store that has the jobs that erase users; a *pebblestore.Store is one.
type userStore interface {
	UserChores() (erasure.Chores, error)
}

// userBackoff is how long a job waits after a failure.
const userBackoff = 5 * time.Second

// ErasureStarted has the leader look at the jobs that erase users at once, also at those that have failed.
func (k *Keeper) ErasureStarted() {
	select {
	case k.erasureStarted <- struct{}{}:
	default:
	}
}

// userKeeper erases users, and adds older data to the index of users. Users wait for the former, so it does not wait
// for a round.
type userKeeper struct {
	*Keeper
	store userStore
	pace  trims
	// failed has the time of each job's last failure, and under "" that of the other chores.
	failed map[tidemark.Principal]time.Time
	// logged is when the progress of the index was logged last, or zero if that is complete.
	logged time.Time
}

// tendUsers works until ctx ends.
func (k *Keeper) tendUsers(ctx context.Context) {
	store, ok := k.Store.(userStore)
	if !ok {
		return
	}
	u := userKeeper{Keeper: k, store: store, pace: trims{keeper: k}, failed: map[tidemark.Principal]time.Time{}}
	for look := time.Tick(k.PollInterval); ; {
		select {
		case <-ctx.Done():
			return
		case <-k.erasureStarted:
			clear(u.failed)
		case <-look:
		}
		u.pace.begin()
		for more := true; more && ctx.Err() == nil && k.Node.IsLeader() && k.Store.Level() >= fsm.LevelUserErasure; {
			more = u.turn(ctx)
		}
	}
}

// turn does a part of each job, so that a large one holds up no other. It reports whether it got anything done.
func (u *userKeeper) turn(ctx context.Context) (worked bool) {
	maps.DeleteFunc(u.failed, func(_ tidemark.Principal, at time.Time) bool { return time.Since(at) >= userBackoff })
	var chores erasure.Chores
	attempt := func(user tidemark.Principal, message string, do func() error) (done bool) {
		if _, waits := u.failed[user]; waits || ctx.Err() != nil {
			return false
		}
		err := do()
		if err != nil {
			u.report(ctx, message, err)
			u.failed[user] = time.Now()
		}
		return err == nil
	}
	attempt("", "the work on users was given up for now", func() (err error) {
		if chores, err = u.store.UserChores(); err == nil {
			worked, err = u.tend(ctx, &chores)
		}
		return err
	})
	for i := 0; i < len(chores.Running) && u.EraseUser != nil; i++ {
		job := chores.Running[i]
		worked = attempt(job.User, "the erasure of a user was given up for now", func() error {
			return u.EraseUser(ctx, job, u.pace.rest)
		}) || worked
	}
	return worked
}

// tend proposes one step of the index, or else has old jobs forgotten. It reports whether there was anything to do.
func (u *userKeeper) tend(ctx context.Context, chores *erasure.Chores) (worked bool, err error) {
	var command fsm.TendUsers
	if chores.Timelines == 0 {
		if !u.logged.IsZero() {
			u.Logger.Info("the index of users is complete")
			u.logged = time.Time{}
		}
		if chores.OldestEnd == 0 {
			return false, nil
		}
		now, due := u.isDue(chores.OldestEnd + tidemark.Time(erasure.KeptFor) + 1)
		if !due {
			return false, nil
		}
		command.ForgetBefore = now - tidemark.Time(erasure.KeptFor)
	} else if time.Since(u.logged) >= time.Minute {
		u.Logger.Info("adding older data to the index of users", "done", chores.Indexed, "timelines", chores.Timelines)
		u.logged = time.Now()
	}
	_, err = u.proposeOnce(ctx, command.Encode())
	return err == nil, errors.Join(err, u.pace.rest(ctx))
}
