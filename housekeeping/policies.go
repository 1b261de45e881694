package housekeeping

import (
	"context"
	"errors"
	"reflect"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// visit does the next commands that the policy of a timeline asks for, and reports whether it asks for more. It notes
// when the timeline is due again. A command that changes the timeline brings it back in the next round.
func (r *retention) visit(ctx context.Context, batch *trims, v *visit) (more bool, err error) {
	// A round takes long, and what it deletes is gone for good. It therefore asks for the policy each time.
	policies, _, err := r.Store.Policies()
	if err != nil {
		return false, err
	}
	_, doubt := r.Node.AgreedTime()
	r.round.passedOver = r.round.passedOver || doubt != nil || !reflect.DeepEqual(policies, r.policies)
	policy := query.PolicyOf(policies, v.id)
	if policy == nil {
		return false, nil
	}
	// Cursors first: a trim may wait for them.
	if more, err := r.removeIdle(ctx, v.id, policy); more || err != nil {
		return more, err
	}
	if more, err = r.trim(ctx, batch, v.id); err != nil {
		return false, err
	}
	uncompacted, err := r.compactRevisions(ctx, v, policy)
	if err != nil {
		return false, err
	}
	return more || uncompacted, r.reschedule(v.id, policy)
}

// trim adds the next trim of a timeline to a batch, or leaves it to the job that may wait for the archive.
func (r *retention) trim(ctx context.Context, batch *trims, id tidemark.TimelineID) (more bool, err error) {
	policy, err := r.policyOf(id)
	if err != nil {
		return false, err
	}
	trim, entries, err := r.nextTrim(ctx, id, policy, false)
	if archive.IsError(err) && r.Archive != nil {
		r.archived.offer(id)
		r.carried[id] = true
		return false, nil
	}
	if err != nil || entries == 0 {
		return false, err
	}
	batch.add(id, trim, entries)
	return entries >= raftlog.MaxTrimMessages, nil
}

// reschedule notes when time alone makes a timeline due, and tells the mover of it.
func (r *retention) reschedule(id tidemark.TimelineID, policy *tidemark.Policy) error {
	if r.schedule == nil || r.round.begun.IsZero() {
		return nil
	}
	begun := timeOf(r.round.begun)
	number, due, ok, err := r.Store.NextDue(id, policy, begun)
	if ok {
		r.schedule.add(number, due)
	}
	if err != nil || policy.ArchiveAfter == 0 || r.mover == nil {
		return err
	}
	head, err := r.Store.Head(id)
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		return nil
	}
	if err == nil {
		r.mover.offer(head.Number, begun)
	}
	return err
}

// policyOf returns the policy that holds for a timeline now, empty if there is none.
func (k *Keeper) policyOf(id tidemark.TimelineID) (policy tidemark.Policy, err error) {
	policies, _, err := k.Store.Policies()
	if holds := query.PolicyOf(policies, id); holds != nil {
		policy = *holds
	}
	return policy, err
}

// nextTrim returns the next command for a timeline, and how many entries the policy lets go in all. Without fetch, it
// returns an error of the archive if it needs a run.
func (k *Keeper) nextTrim(
	ctx context.Context, id tidemark.TimelineID, policy tidemark.Policy, fetch bool,
) (trim fsm.Trim, entries uint64, err error) {
	now, doubt := k.Node.AgreedTime()
	if policy.Empty() || doubt != nil && policy.MaxAge > 0 {
		return trim, 0, nil // the clocks do not say what is old
	}
	if doubt != nil {
		policy.CursorMaxIdle = 0 // nor who is idle
	}
	trimPoint := k.Store.TrimPoint
	if fetch {
		trimPoint = k.Archive.Reads(ctx, nil).TrimPoint
	}
	point, err := trimPoint(id, &policy, timeOf(now))
	if first, head := plantedTrimOneTooFar(&point), &point.Head; err == nil && first > head.First {
		entries = uint64(first - head.First)
		trim = fsm.Trim{Timeline: id, First: min(first, head.First+raftlog.MaxTrimMessages)}
		if fetch {
			trim.First, err = k.thawForTrim(ctx, id, first)
		} else if k.Archive != nil {
			trim.First, err = k.Archive.TrimStep(ctx, id, first, false)
		}
	}
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		return trim, 0, nil
	}
	return trim, entries, err
}

// removeIdle removes the next cursors of a timeline that have had no sign of life for longer than the
// policy says. Each may be one tidemark.CursorLifeInterval fresher than it says.
func (r *retention) removeIdle(ctx context.Context, id tidemark.TimelineID, p *tidemark.Policy) (more bool, err error) {
	if p.CursorMaxIdle == 0 {
		return false, nil
	}
	now, doubt := r.Node.AgreedTime()
	if doubt != nil {
		return false, nil // the clocks do not say who is idle
	}
	command := fsm.DeleteCursors{IdleSince: timeOf(now.Add(-p.CursorMaxIdle - tidemark.CursorLifeInterval))}
	readers, err := r.Store.IdleCursors(id, command.IdleSince, tidemark.MaxDeleteCursors)
	if err != nil || len(readers) == 0 {
		return false, err
	}
	for _, reader := range readers {
		command.Cursors = append(command.Cursors, fsm.CursorName{Timeline: id, Reader: reader})
	}
	return len(readers) == tidemark.MaxDeleteCursors, r.propose(ctx, command.Encode())
}

// compactRevisions compacts the next superseded revision entries of a timeline that have become old enough between
// memory.compacted and the beginning of this round. While the clocks do not agree, nothing is old.
func (r *retention) compactRevisions(ctx context.Context, v *visit, p *tidemark.Policy) (more bool, err error) {
	if p.CompactRevisionsAfter == 0 || r.round.begun.IsZero() {
		return false, nil
	}
	since, before := timeOf(tidemark.MinTime), timeOf(r.round.begun.Add(-p.CompactRevisionsAfter))
	if !r.compacted.IsZero() {
		since = timeOf(r.compacted.Add(-p.CompactRevisionsAfter))
	}
	first, last, err := r.Store.Superseded(v.id, v.from, since, before)
	if err != nil || first == 0 {
		return false, err
	}
	if err = r.propose(ctx, fsm.Tidy{Timeline: v.id, First: first, Last: last, Compact: true}.Encode()); err == nil {
		v.from = last + 1
	}
	return true, err
}
