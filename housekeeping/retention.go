package housekeeping

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/archive"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// retain does what the policies ask for. It looks at the timelines that were written to or have become due since the
// last round, or at all if it does not know which those are.
func (k *Keeper) retain(ctx context.Context, last *memory) error {
	k.trims.begin()
	policies, _, err := k.Store.Policies()
	if err != nil {
		return err
	}
	begun, err := k.Node.AgreedTime()
	if err != nil {
		begun = time.Time{}
	}
	if imported := k.revisionsImported.Swap(false); imported || !reflect.DeepEqual(policies, last.policies) {
		last.policies, last.begun, last.schedule = policies, time.Time{}, nil
	}
	r := retention{Keeper: k, policies: policies, last: last.begun, begun: begun}
	r.store, _ = k.Store.(scheduler)
	if r.resume(last.schedule) {
		err = r.visitDue(ctx)
	} else {
		err = r.visitAll(ctx)
	}
	last.schedule = r.schedule
	if err == nil && !begun.IsZero() {
		last.begun = begun
	}
	return err
}

// retention is one round of retain.
type retention struct {
	*Keeper
	// store is nil if the Store is no scheduler.
	store    scheduler
	schedule *schedule
	policies []tidemark.Policy
	// last and begun are the beginnings of the last finished round and of this one. begun is zero while the clocks do
	// not agree.
	last, begun time.Time
	// passedOver says that the policies or the clocks have changed during the round.
	passedOver bool
	// archiveFails says that the rest of the round does not wait for the archive.
	archiveFails bool
}

// resume adds what was written to a schedule, and reports whether that has all timelines then.
func (r *retention) resume(s *schedule) bool {
	if r.store == nil {
		return false
	}
	var prefixes []string
	for i := range r.policies {
		prefixes = append(prefixes, r.policies[i].Prefix)
	}
	touched, complete := r.store.TakeTouched(prefixes)
	if s == nil || !complete {
		return false
	}
	for _, number := range touched {
		s.now[number] = struct{}{}
	}
	r.schedule = s
	return true
}

// visitAll leaves a schedule if it ends well.
func (r *retention) visitAll(ctx context.Context) (err error) {
	if r.store != nil && !r.begun.IsZero() {
		r.schedule = newSchedule()
	}
	defer func() {
		if err != nil {
			r.schedule = nil
		}
	}()
	for i := range r.policies {
		if err := query.EachTimeline(r.Store, r.policies[i].Prefix, func(id tidemark.TimelineID) error {
			if query.PolicyOf(r.policies, id) != &r.policies[i] {
				return ctx.Err() // it has its turn with its own policy
			}
			return r.visit(ctx, id)
		}); err != nil {
			return err
		}
	}
	return r.finish(ctx)
}

// visitDue keeps its timelines for the next round unless it ends well.
func (r *retention) visitDue(ctx context.Context) error {
	if !r.begun.IsZero() {
		r.schedule.advance(timeOf(r.begun))
	}
	// In the order of their keys, which the store reads fastest.
	for _, number := range slices.Sorted(maps.Keys(r.schedule.now)) {
		id, err := r.store.TimelineOf(number)
		if err == nil {
			err = r.visit(ctx, id)
		}
		if err != nil {
			return err
		}
	}
	if err := r.finish(ctx); err != nil {
		return err
	}
	if r.schedule != nil && !r.begun.IsZero() {
		r.schedule.now = make(map[uint64]struct{})
	}
	return nil
}

// finish applies the last trims. It drops the schedule if the round may have passed over something for good.
func (r *retention) finish(ctx context.Context) error {
	if err := r.trims.flush(ctx); err != nil {
		return err
	}
	if r.passedOver && !r.begun.IsZero() {
		r.schedule = nil
	}
	return nil
}

// visit does for a timeline what the policy that holds for it asks for, and notes when it is due again. A command
// that changes the timeline brings it back in the next round.
func (r *retention) visit(ctx context.Context, id tidemark.TimelineID) error {
	// Cursors first: a trim may wait for them.
	if err := r.removeIdle(ctx, id); err != nil {
		return err
	}
	err := r.trimTimeline(ctx, id)
	postponed := archive.IsError(err)
	if r.archiveFails = r.archiveFails || archive.IsOutage(err); err != nil && !postponed {
		return err
	}
	if err := r.compactRevisions(ctx, id, r.last, r.begun); err != nil {
		return err
	}
	policy := query.PolicyOf(r.policies, id)
	if policy == nil || r.schedule == nil || r.begun.IsZero() {
		return nil
	}
	number, due, ok, err := r.store.NextDue(id, policy, timeOf(r.begun))
	if ok {
		r.schedule.add(number, due)
	}
	if err != nil || !postponed && policy.ArchiveAfter == 0 {
		return err
	}
	head, err := r.store.Head(id)
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		return nil
	}
	if err == nil && postponed {
		r.schedule.add(head.Number, timeOf(r.begun))
	}
	if err == nil && policy.ArchiveAfter > 0 && r.Archive != nil {
		r.mover.offer(head.Number)
	}
	return err
}

// policyOf returns the policy that holds for a timeline now, empty if there is none. A round takes
// long, and what it deletes is gone for good: therefore it asks each time.
func (r *retention) policyOf(id tidemark.TimelineID) (policy tidemark.Policy, err error) {
	policies, _, err := r.Store.Policies()
	r.passedOver = r.passedOver || !reflect.DeepEqual(policies, r.policies)
	if holds := query.PolicyOf(policies, id); holds != nil {
		policy = *holds
	}
	return policy, err
}

// trimTimeline trims one timeline by the policy that holds for it now.
func (r *retention) trimTimeline(ctx context.Context, id tidemark.TimelineID) error {
	for ctx.Err() == nil {
		if err := r.trims.rest(ctx); err != nil {
			return err
		}
		policy, err := r.policyOf(id)
		if err != nil || policy.Empty() {
			return err
		}
		now, err := r.Node.AgreedTime()
		if err != nil && policy.MaxAge > 0 {
			r.passedOver = true
			return nil // the clocks do not say what is old
		}
		if err != nil {
			policy.CursorMaxIdle = 0 // nor who is idle
		}
		trim, entries, err := r.nextTrim(ctx, id, &policy, timeOf(now))
		if errors.Is(err, tidemark.ErrTimelineNotFound) {
			return nil
		}
		if err != nil || entries == 0 {
			return err
		}
		if err := r.trims.add(ctx, trim, entries); err != nil || entries < raftlog.MaxTrimMessages {
			return err
		}
	}
	return ctx.Err()
}

// nextTrim returns the next command for a timeline, and how many entries the policy lets go in all.
func (r *retention) nextTrim(
	ctx context.Context, id tidemark.TimelineID, policy *tidemark.Policy, now tidemark.Time,
) (trim fsm.Trim, entries uint64, err error) {
	trimPoint := r.Store.TrimPoint
	if r.Archive != nil && !r.archiveFails {
		trimPoint = r.Archive.Reads(ctx, nil).TrimPoint
	}
	point, err := trimPoint(id, policy, now)
	first, head := plantedTrimOneTooFar(&point), &point.Head
	if err != nil || first <= head.First {
		return trim, 0, err
	}
	trim = fsm.Trim{Timeline: id, First: min(first, head.First+raftlog.MaxTrimMessages)}
	if r.Archive != nil {
		trim.First, err = r.Archive.TrimStep(ctx, id, first, !r.archiveFails)
	}
	return trim, uint64(first - head.First), err
}

// removeIdle removes the cursors of a timeline that have had no sign of life for longer than the
// policy says. Each may be one tidemark.CursorLifeInterval fresher than it says.
func (r *retention) removeIdle(ctx context.Context, id tidemark.TimelineID) error {
	p, err := r.policyOf(id)
	if err != nil || p.CursorMaxIdle == 0 {
		return err
	}
	now, err := r.Node.AgreedTime()
	if err != nil {
		r.passedOver = true
		return nil // the clocks do not say who is idle
	}
	command := fsm.DeleteCursors{IdleSince: timeOf(now.Add(-p.CursorMaxIdle - tidemark.CursorLifeInterval))}
	for {
		readers, err := r.Store.IdleCursors(id, command.IdleSince, tidemark.MaxDeleteCursors)
		if err != nil || len(readers) == 0 {
			return err
		}
		command.Cursors = command.Cursors[:0]
		for _, reader := range readers {
			command.Cursors = append(command.Cursors, fsm.CursorName{Timeline: id, Reader: reader})
		}
		if err := r.propose(ctx, command.Encode()); err != nil || len(readers) < tidemark.MaxDeleteCursors {
			return err
		}
	}
}

// compactRevisions compacts the superseded revision entries of a timeline that have become old enough
// between the beginning of the last round, if there was one, and that of this one. While the clocks do
// not agree, now is zero and nothing is old.
func (r *retention) compactRevisions(ctx context.Context, id tidemark.TimelineID, last, now time.Time) error {
	p, err := r.policyOf(id)
	if err != nil || p.CompactRevisionsAfter == 0 || now.IsZero() {
		return err
	}
	since, before := timeOf(tidemark.MinTime), timeOf(now.Add(-p.CompactRevisionsAfter))
	if !last.IsZero() {
		since = timeOf(last.Add(-p.CompactRevisionsAfter))
	}
	for from := tidemark.SeqID(0); ; {
		first, end, err := r.Store.Superseded(id, from, since, before)
		if err != nil || first == 0 {
			return err
		}
		if err := r.propose(ctx, fsm.Tidy{Timeline: id, First: first, Last: end, Compact: true}.Encode()); err != nil {
			return err
		}
		from = end + 1
	}
}
