package housekeeping

import (
	"context"
	"errors"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
)

// muteEnder ends mutes. A user can mute again, so it goes by the cluster clock even while that is in doubt.
type muteEnder struct{ *Keeper }

func (k *Keeper) muteJob() jobs.Job {
	m := muteEnder{k}
	return jobs.Job{
		Name: "mutes", Level: fsm.LevelDialogs, Urgent: true, Every: k.PollInterval,
		Pending: m.pending, Step: m.step,
	}
}

// oldest returns the first end that has come, or 0. No mute ends before all older settings are read: its end would
// replace a newer setting among them.
func (m muteEnder) oldest(now tidemark.Time) (tidemark.Time, error) {
	chores, err := m.Store.DialogChores()
	if err != nil || chores.Reconciled < chores.Timelines || chores.NextMuteEnd > now {
		return 0, err
	}
	return chores.NextMuteEnd, nil
}

func (m muteEnder) pending(now tidemark.Time) (jobs.Backlog, error) {
	oldest, err := m.oldest(now)
	if oldest == 0 {
		return jobs.Backlog{}, err
	}
	ended, err := m.Store.CountEndedMutes(now, jobs.MaxCounted)
	return jobs.Counted(ended, oldest), err
}

func (m muteEnder) step(ctx context.Context, now tidemark.Time) (more bool, err error) {
	if oldest, err := m.oldest(now); oldest == 0 {
		return false, err
	}
	return true, m.propose(ctx, fsm.TendDialogs{EndMutes: now}.Encode())
}

// reconciler makes dialogs of the data from before dialogs.
type reconciler struct {
	*Keeper
	log progressLog
}

func (k *Keeper) dialogIndexJob() jobs.Job {
	r := &reconciler{k, progressLog{logger: k.Logger, doing: "making dialogs of older data", done: "dialogs are ready"}}
	return jobs.Job{
		Name: "dialog-index", Level: fsm.LevelDialogs, Urgent: true, Every: k.PollInterval,
		Pending: r.pending, Step: r.step,
	}
}

func (r *reconciler) pending(tidemark.Time) (jobs.Backlog, error) {
	chores, err := r.Store.DialogChores()
	return jobs.Backlog{Items: chores.Timelines - chores.Reconciled}, err
}

// step proposes one command, or brings back the archived settings that it needs.
func (r *reconciler) step(ctx context.Context, _ tidemark.Time) (more bool, err error) {
	chores, err := r.Store.DialogChores()
	if err != nil || !r.log.continues(chores.Reconciled, chores.Timelines) {
		return false, err
	}
	result, err := r.proposeFor(ctx, fsm.TendDialogs{}.Encode())
	if archived, ok := result.(fsm.ArchivedResult); ok && err == nil {
		err = r.thaw(ctx, &archived.Run)
	}
	return true, err
}

func (r *reconciler) thaw(ctx context.Context, run *query.Run) error {
	if r.Archive == nil {
		return run.Blame(archive.ErrNotConfigured)
	}
	thawing, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	err := r.Archive.Thaw(thawing, r.Node, run)
	if !errors.Is(err, tidemark.ErrArchiveDamaged) {
		return err
	}
	r.Logger.Warn("archived settings cannot be read; the mutes in them are left out", "error", err)
	return r.propose(ctx, fsm.TendDialogs{Number: run.Object.Number, Skip: run.Object.Last}.Encode())
}
