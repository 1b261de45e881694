package transfer

import (
	"context"
	"slices"

	"tidemark"
	"tidemark/internal/exchange/staging"
)

// withoutOldPlaceholders leaves out those of a messenger's export that lie within an earlier import. The timeline may
// have the root itself there, and withRoots serves a new reply if it has neither.
func (t *movedTimeline) withoutOldPlaceholders(batch []*staging.Entry) []*staging.Entry {
	if t.found.Last == 0 || t.emptied {
		return batch
	}
	return slices.DeleteFunc(batch, func(e *staging.Entry) bool {
		return e.Words != "" && staging.IsPlaceholder(e.ID) && !e.Time.Go().After(t.found.LastTime)
	})
}

// withRoots puts a placeholder before the first new reply of each thread that has no root.
func (t *movedTimeline) withRoots(ctx context.Context, entries []*staging.Entry) (all []*staging.Entry, _ error) {
	coming := make(map[tidemark.MessageID]bool, len(entries))
	for _, e := range entries {
		coming[e.ID] = true
	}
	for _, e := range entries {
		if root := e.Tagging.To; e.Tagging.Reply && !coming[root] && !coming[staging.PlaceholderID(root)] {
			orphan, err := t.isNewOrphan(ctx, e)
			if err != nil {
				return nil, err
			}
			if orphan {
				coming[root] = true
				all = append(all, e.Placeholder())
			}
		}
		all = append(all, e)
	}
	return all, nil
}

func (t *movedTimeline) isNewOrphan(ctx context.Context, reply *staging.Entry) (bool, error) {
	if reply.HasOwnTags() || !t.spots.trusts(reply.Tagging.To) {
		return false, nil
	}
	if root, err := t.spots.target(ctx, &reply.Tagging); root != 0 || err != nil {
		return false, err
	}
	// A reply that the timeline has cannot join a later root.
	held, err := t.spots.find(ctx, reply.ID)
	return held.seq == 0, err
}
