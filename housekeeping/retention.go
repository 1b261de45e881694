package housekeeping

import (
	"context"
	"errors"
	"reflect"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// retain does for each timeline what the policy that holds for it asks for.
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
		last.policies, last.begun = policies, time.Time{}
	}
	for i := range policies {
		prefix := policies[i].Prefix
		if err := query.EachTimeline(k.Store, prefix, func(id tidemark.TimelineID) error {
			if longest(policies, id) != &policies[i] {
				return ctx.Err() // it has its turn with its own policy
			}
			// Cursors first: a trim may wait for them.
			if err := k.removeIdle(ctx, id); err != nil {
				return err
			}
			if err := k.trimTimeline(ctx, id); err != nil {
				return err
			}
			return k.compactRevisions(ctx, id, last.begun, begun)
		}); err != nil {
			return err
		}
	}
	if !begun.IsZero() {
		last.begun = begun
	}
	return k.trims.flush(ctx)
}

// longest returns the policy that holds for the timeline: the one with the longest prefix, or nil.
func longest(policies []tidemark.Policy, id tidemark.TimelineID) (longest *tidemark.Policy) {
	for i := range policies {
		p := &policies[i]
		if id.SelectedBy(p.Prefix) && (longest == nil || len(p.Prefix) > len(longest.Prefix)) {
			longest = p
		}
	}
	return longest
}

// policyOf returns the policy that holds for a timeline now, empty if there is none. A round takes
// long, and what it deletes is gone for good: therefore it asks each time.
func (k *Keeper) policyOf(id tidemark.TimelineID) (policy tidemark.Policy, err error) {
	policies, _, err := k.Store.Policies()
	if holds := longest(policies, id); holds != nil {
		policy = *holds
	}
	return policy, err
}

// trimTimeline trims one timeline by the policy that holds for it now.
func (k *Keeper) trimTimeline(ctx context.Context, id tidemark.TimelineID) error {
	for ctx.Err() == nil {
		if err := k.trims.rest(ctx); err != nil {
			return err
		}
		policy, err := k.policyOf(id)
		if err != nil || policy.Empty() {
			return err
		}
		now, err := k.Node.AgreedTime()
		if err != nil && policy.MaxAge > 0 {
			return nil // the clocks do not say what is old
		}
		point, err := k.Store.TrimPoint(id, &policy, timeOf(now))
		if errors.Is(err, tidemark.ErrTimelineNotFound) {
			return nil
		}
		first, head := plantedTrimOneTooFar(&point), &point.Head
		if err != nil || first <= head.First {
			return err
		}
		first = min(first, head.First+raftlog.MaxTrimMessages)
		err = k.trims.add(ctx, fsm.Trim{Timeline: id, First: first}, uint64(first-head.First))
		if err != nil || first < head.First+raftlog.MaxTrimMessages {
			return err
		}
	}
	return ctx.Err()
}

// removeIdle removes the cursors of a timeline that have had no sign of life for longer than the
// policy says. Each may be one tidemark.CursorLifeInterval fresher than it says.
func (k *Keeper) removeIdle(ctx context.Context, id tidemark.TimelineID) error {
	p, err := k.policyOf(id)
	if err != nil || p.CursorMaxIdle == 0 {
		return err
	}
	now, err := k.Node.AgreedTime()
	if err != nil {
		return nil // the clocks do not say who is idle
	}
	command := fsm.DeleteCursors{IdleSince: timeOf(now.Add(-p.CursorMaxIdle - tidemark.CursorLifeInterval))}
	for {
		readers, err := k.Store.IdleCursors(id, command.IdleSince, tidemark.MaxDeleteCursors)
		if err != nil || len(readers) == 0 {
			return err
		}
		command.Cursors = command.Cursors[:0]
		for _, reader := range readers {
			command.Cursors = append(command.Cursors, fsm.CursorName{Timeline: id, Reader: reader})
		}
		if err := k.propose(ctx, command.Encode()); err != nil || len(readers) < tidemark.MaxDeleteCursors {
			return err
		}
	}
}

// compactRevisions compacts the superseded revision entries of a timeline that have become old enough
// between the beginning of the last round, if there was one, and that of this one. While the clocks do
// not agree, now is zero and nothing is old.
func (k *Keeper) compactRevisions(ctx context.Context, id tidemark.TimelineID, last, now time.Time) error {
	p, err := k.policyOf(id)
	if err != nil || p.CompactRevisionsAfter == 0 || now.IsZero() {
		return err
	}
	since, before := timeOf(tidemark.MinTime), timeOf(now.Add(-p.CompactRevisionsAfter))
	if !last.IsZero() {
		since = timeOf(last.Add(-p.CompactRevisionsAfter))
	}
	for from := tidemark.SeqID(0); ; {
		first, end, err := k.Store.Superseded(id, from, since, before)
		if err != nil || first == 0 {
			return err
		}
		if err := k.propose(ctx, fsm.Tidy{Timeline: id, First: first, Last: end, Compact: true}.Encode()); err != nil {
			return err
		}
		from = end + 1
	}
}

// settleInboxes looks through all inboxes for references that still count although their message is
// gone. Trims and deletions count them out themselves, except what was delivered before feature level
// 8 or gone before 9, and deletions of messages that were delivered to very many inboxes.
func (k *Keeper) settleInboxes(ctx context.Context) error {
	return query.EachTimeline(k.Store, "", func(id tidemark.TimelineID) error {
		for from := tidemark.SeqID(0); ; {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if !k.Node.IsLeader() {
				return tidemark.ErrNotLeader
			}
			first, last, next, err := k.Store.Unmarked(id, from)
			if err != nil {
				return err
			}
			if first > 0 {
				err = k.propose(ctx, fsm.Tidy{Timeline: id, First: first, Last: last}.Encode())
			} else {
				err = k.trims.rest(ctx) // reading is work, too
			}
			if err != nil {
				return err
			}
			if next == 0 {
				return nil
			}
			from = next
		}
	})
}
