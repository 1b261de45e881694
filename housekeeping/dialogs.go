package housekeeping

import (
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/archive"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/query"
)

// dialogStore is a Store that has dialogs; a *pebblestore.Store is one.
type dialogStore interface {
	DialogChores() (query.DialogChores, error)
}

// dialogBackoff is the pause after a failure.
const dialogBackoff = 5 * time.Second

// tendDialogs reconciles the data from before dialogs, and ends mutes, until ctx ends.
func (k *Keeper) tendDialogs(ctx context.Context) {
	store, ok := k.Store.(dialogStore)
	for ok && pause.For(ctx, k.PollInterval) {
		if err := k.doDialogChores(ctx, store); err != nil {
			k.report(ctx, "the work on dialogs was given up for now", err)
			pause.For(ctx, dialogBackoff)
		}
	}
}

// doDialogChores returns when there is nothing to do.
func (k *Keeper) doDialogChores(ctx context.Context, store dialogStore) error {
	pace := trims{keeper: k}
	pace.begin()
	var logged time.Time
	for k.Node.IsLeader() && k.Store.Level() >= fsm.LevelDialogs && ctx.Err() == nil {
		chores, err := store.DialogChores()
		if err != nil {
			return err
		}
		if chores.Reconciled < chores.Timelines {
			if time.Since(logged) >= time.Minute {
				k.Logger.Info("making dialogs of older data", "done", chores.Reconciled, "timelines", chores.Timelines)
				logged = time.Now()
			}
			err = k.reconcile(ctx)
		} else if now, due := k.isDue(chores.NextMuteEnd); due {
			_, err = k.proposeOnce(ctx, fsm.TendDialogs{EndMutes: now}.Encode())
		} else {
			if !logged.IsZero() {
				k.Logger.Info("dialogs are ready", "timelines", chores.Timelines)
			}
			return nil
		}
		if err := errors.Join(err, pace.rest(ctx)); err != nil {
			return err
		}
	}
	return nil
}

// isDue reports whether a mute has ended by the clocks of a majority.
func (k *Keeper) isDue(end tidemark.Time) (now tidemark.Time, due bool) {
	if end == 0 {
		return 0, false
	}
	agreed, err := k.Node.AgreedTime()
	return timeOf(agreed), err == nil && timeOf(agreed) >= end
}

// reconcile proposes one step, or brings back the archived settings that it needs.
func (k *Keeper) reconcile(ctx context.Context) error {
	result, err := k.proposeOnce(ctx, fsm.TendDialogs{}.Encode())
	archived, ok := result.(fsm.ArchivedResult)
	if err != nil || !ok {
		return err
	}
	run := &archived.Run
	if k.Archive == nil {
		return run.Blame(archive.ErrNotConfigured)
	}
	thawing, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	if err = k.Archive.Thaw(thawing, k.Node, run); !errors.Is(err, tidemark.ErrArchiveDamaged) {
		return err
	}
	k.Logger.Warn("archived settings cannot be read; the mutes in them are left out", "error", err)
	_, err = k.proposeOnce(ctx, fsm.TendDialogs{Number: run.Object.Number, Skip: run.Object.Last}.Encode())
	return err
}
