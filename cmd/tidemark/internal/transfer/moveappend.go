package transfer

import (
	"context"
	"errors"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/staging"
)

// appendAll appends the messages that the timeline lacks like new ones, and then their reactions.
func (t *movedTimeline) appendAll(ctx context.Context, batch []*staging.Entry) error {
	var fresh []*staging.Entry
	for _, e := range batch {
		switch fate, seq, err := t.repeats.fateOf(ctx, &e.Draft, e.Time.Go()); {
		case refused(err):
			t.rejectForeign(e, err)
		case err != nil:
			return err
		case fate == isDuplicate:
			t.accept(e, spot{seq: seq}, true)
		case fate == toAppend:
			fresh = append(fresh, e)
		}
	}
	fresh, err := t.withRoots(ctx, fresh)
	if err != nil {
		return err
	}
	reactions, err := t.appendEntries(ctx, fresh)
	if err != nil {
		return err
	}
	lacking, err := t.lackingReactions(ctx)
	if err == nil {
		_, err = t.appendEntries(ctx, append(lacking, reactions...))
	}
	return err
}

// appendEntries returns the reactions of those entries that were new. A call ends before an entry that names a message
// of that call, because only the answer has its SeqID.
func (t *movedTimeline) appendEntries(
	ctx context.Context, entries []*staging.Entry,
) (reactions []*staging.Entry, err error) {
	for len(entries) > 0 {
		var drafts []client.Draft
		var sent []*staging.Entry
		for ; len(entries) > 0 && len(sent) < historyMessages; entries = entries[1:] {
			e := entries[0]
			named := func(other *staging.Entry) bool {
				return other.ID == e.Tagging.To || staging.IsPlaceholder(other.ID)
			}
			if e.Tagging.Links() && slices.ContainsFunc(sent, named) {
				break
			}
			to, err := t.spots.target(ctx, &e.Tagging)
			if err != nil {
				return nil, err
			}
			if draft, sends := draftOf(e, to, t.past.leaveOut); sends {
				drafts = append(drafts, appendable(&draft))
				sent = append(sent, e)
			}
		}
		if len(drafts) == 0 {
			break
		}
		results, err := t.c.AppendBatch(ctx, drafts)
		if results == nil {
			return nil, err
		}
		for i := range results {
			if err := t.takeResult(ctx, sent[i], &results[i]); err != nil {
				return nil, err
			}
			if results[i].Err == nil && !results[i].Duplicate {
				reactions = append(reactions, t.reactionsOf(sent[i])...)
			}
			t.Progress(0)
		}
	}
	return reactions, nil
}

func (t *movedTimeline) takeResult(ctx context.Context, e *staging.Entry, result *client.BatchResult) error {
	switch {
	case result.Err == nil:
		t.accept(e, spot{seq: result.SeqID}, result.Duplicate)
	case errors.Is(result.Err, tidemark.ErrMessageIDConflict) && (e.Words != "" || !e.Tagging.None()):
		// The cluster also compares the tags, and what differs between two exports.
		held, err := t.c.GetByID(ctx, t.id, e.ID)
		if err != nil {
			return err
		}
		return t.compare(ctx, e, &held)
	case e.Tagging.IsReaction() && reactionRefused(result.Err):
		t.past.leaveOut(refusedReactions)
	case e.Timer.At != 0 && errors.Is(result.Err, tidemark.ErrRedacted):
		t.past.leaveOut(expiredMessages)
	case refused(result.Err):
		t.rejectForeign(e, result.Err)
	default:
		return result.Err
	}
	return nil
}
