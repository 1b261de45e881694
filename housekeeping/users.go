package housekeeping

import (
	"context"
	"errors"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/erasure"
)

// retriedErasures is how many erasures one pass looks through for those that have failed.
const retriedErasures = 64

// ErasureStarted has the leader look at the jobs that erase users at once, also at those that have failed.
func (k *Keeper) ErasureStarted() { k.erasures.job.Retry() }

// userEraser gives each erasure a turn in each pass, so a large one holds up no other.
type userEraser struct {
	*Keeper
	job *jobs.Worker
	// pass has the users whose turn is still to come, and worked says that one before them got something done.
	pass   []tidemark.Principal
	worked bool
	// retryFrom is where the next pass looks for erasures that have failed.
	retryFrom []byte
}

func (k *Keeper) addUserEraser() *userEraser {
	u := &userEraser{Keeper: k}
	job := jobs.Job{
		Name: "user-erasure", Level: fsm.LevelUserErasure, Urgent: true, Every: k.PollInterval,
		MaxWaiting: maxThaws, Pending: u.pending, Step: u.step, Idle: func(context.Context) { u.pass = nil },
	}
	if k.EraseUser == nil {
		job.Unable = errors.New("the node was made without housekeeping.Options.EraseUser")
	}
	u.job = k.runner.Add(job)
	return u
}

func (u *userEraser) pending(tidemark.Time) (jobs.Backlog, error) {
	if chores, err := u.Store.UserChores(); len(chores.Running) == 0 {
		return jobs.Backlog{}, err
	}
	count, oldest, err := u.Store.CountErasures(jobs.MaxCounted)
	return jobs.Counted(count, oldest), err
}

func (u *userEraser) step(ctx context.Context, _ tidemark.Time) (more bool, err error) {
	if len(u.pass) == 0 {
		if err := u.beginPass(); err != nil || len(u.pass) == 0 {
			return false, err
		}
	}
	user := u.pass[0]
	u.pass = u.pass[1:]
	done := u.job.Do(ctx, user, func(ctx context.Context) error {
		job, _, err := u.Store.Erasure(user)
		if err != nil || job == nil || job.Phase == erasure.Done {
			return err
		}
		return u.EraseUser(ctx, *job, jobs.Rest)
	})
	u.worked = u.worked || done
	return u.worked || len(u.pass) > 0, nil
}

// beginPass takes the erasures that have not failed, and then the next ones of the others.
func (u *userEraser) beginPass() error {
	u.worked = false
	chores, err := u.Store.UserChores()
	if err != nil || len(chores.Running) == 0 {
		return err
	}
	failed := false
	for i := range chores.Running {
		if job := &chores.Running[i]; job.Outage == "" {
			u.pass = append(u.pass, job.User)
		} else {
			failed = true
		}
	}
	if !failed {
		return nil
	}
	page, err := u.Store.RunningErasures(u.retryFrom, retriedErasures)
	u.retryFrom = page.Next
	for i := range page.Jobs {
		if job := &page.Jobs[i]; job.Outage != "" {
			u.pass = append(u.pass, job.User)
		}
	}
	return err
}

// userIndexJob adds older data to the index of users.
func (k *Keeper) userIndexJob() jobs.Job {
	log := progressLog{
		logger: k.Logger, doing: "adding older data to the index of users", done: "the index of users is complete",
	}
	return jobs.Job{
		Name: "user-index", Level: fsm.LevelUserErasure, Every: k.PollInterval,
		Pending: func(tidemark.Time) (jobs.Backlog, error) {
			chores, err := k.Store.UserChores()
			return jobs.Backlog{Items: chores.Timelines - chores.Indexed}, err
		},
		Step: func(ctx context.Context, _ tidemark.Time) (more bool, err error) {
			chores, err := k.Store.UserChores()
			if err != nil || !log.continues(chores.Indexed, chores.Timelines) {
				return false, err
			}
			return true, k.propose(ctx, fsm.TendUsers{}.Encode())
		},
	}
}

// erasureRecordJob deletes the records of erasures that have ended erasure.KeptFor ago.
func (k *Keeper) erasureRecordJob() jobs.Job {
	const keptFor = tidemark.Time(erasure.KeptFor)
	pending := func(now tidemark.Time) (jobs.Backlog, error) {
		chores, err := k.Store.UserChores()
		if err != nil || chores.OldestEnd == 0 || chores.OldestEnd >= now-keptFor {
			return jobs.Backlog{}, err
		}
		count, err := k.Store.CountEndedErasures(now-keptFor, jobs.MaxCounted)
		return jobs.Counted(count, chores.OldestEnd+keptFor), err
	}
	return jobs.Job{
		Name: "erasure-records", Level: fsm.LevelUserErasure, Clock: jobs.TrustedClock, Every: k.PollInterval,
		Pending: pending,
		Step: func(ctx context.Context, now tidemark.Time) (more bool, err error) {
			if due, err := pending(now); err != nil || due.Items == 0 {
				return false, err
			}
			return true, k.propose(ctx, fsm.TendUsers{ForgetBefore: now - keptFor}.Encode())
		},
	}
}
