package transfer

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/staging"
)

// draftOf is retag for an entry. Tags that the import has made leave room for staging.SourceTime.
func draftOf(e *staging.Entry, to tidemark.SeqID, leaveOut func(string)) (d tidemark.Draft, sends bool) {
	spare := len(staging.SourceTime) + len(time.RFC3339Nano)
	if e.HasOwnTags() {
		spare = 0
	}
	d = e.Draft
	sends = retag(&d, &e.Tagging, to, spare, leaveOut)
	return d, sends
}

// wanted returns an entry as the timeline should hold it, and whether held has these tags. A reply stays in its thread,
// whatever the files say.
func (t *movedTimeline) wanted(
	ctx context.Context, e *staging.Entry, held *client.Message,
) (d tidemark.Draft, sameTags bool, err error) {
	has := tidemark.TagsOf(held.Attributes)
	if e.Tagging.IsReaction() || has.IsReaction() || isRedacted(held) {
		return e.Draft, true, nil
	}
	root, err := t.spots.target(ctx, &e.Tagging)
	// The id of a trimmed root is forgotten, so only its replies can lead a new one into the thread.
	if in := cmp.Or(held.Thread, has.Thread); root == 0 && e.Tagging.Reply && in != 0 && in < t.found.First {
		t.spots.trimmedRoots[e.Tagging.To] = in
	}
	if root >= held.SeqID {
		root = 0
	}
	thread := cmp.Or(held.Thread, has.Thread, root)
	if root != 0 && root != thread {
		t.past.leaveOut("moves of replies to other threads")
	}
	d, _ = draftOf(e, thread, t.past.leaveOut)
	wants, _ := d.Tags()
	if e.Words != "" { // A tag that a reader no longer makes of the same text is no reason for an edit.
		lacks := func(tag string) bool { return !has.Has(tag) }
		return d, !slices.ContainsFunc(slices.Collect(wants.All()), lacks), err
	}
	return d, slices.Equal(slices.Sorted(has.All()), slices.Sorted(wants.All())), err
}
