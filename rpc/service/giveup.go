package service

import (
	"context"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/internal/query"
)

// GiveUpRun makes the entries of the run with an object read as lost; see archive.Archive.GiveUp.
func (o *ArchiveOperator) GiveUpRun(ctx context.Context, name string) (given archive.GivenUp, err error) {
	object, ok := query.ParseObject(name)
	if !ok {
		return given, tidemark.Invalid("object", "must be a name that the verification of the archive lists")
	}
	if err := o.guard.authorize(ctx, onCluster(tidemark.VerbAdmin)); err != nil {
		return given, err
	}
	return onLeader(ctx, o.leader, func(ctx context.Context) (given archive.GivenUp, err error) {
		if !o.configured() {
			return given, archive.ErrNotConfigured
		}
		if _, err := o.gate.await(ctx, &Consistency{}); err != nil {
			return given, err
		}
		detail := name
		err = o.trail.recordedWith(ctx, "archive.give_up", &detail, func() (err error) {
			ctx, cancel := beforeDeadline(ctx)
			defer cancel()
			if given, err = o.archive.GiveUp(ctx, object); err == nil {
				detail += ", with " + given.Run.String()
			}
			if given.Recovered {
				detail += ", which were recovered from the cache"
			}
			return err
		})
		return given, err
	})
}
