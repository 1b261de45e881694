package transfer

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
)

// replyMemory is that of the sorter with the replies of one timeline.
const replyMemory = 1 << 20

// admitTags takes the tags and reactions of another system out of a batch, if the cluster cannot index them.
func (t *movedTimeline) admitTags(ctx context.Context, batch []*staging.Entry) error {
	for _, e := range batch {
		if e.Tagging.None() && len(e.Reactions) == 0 {
			continue
		}
		if err := t.past.needTags(ctx, t.id); !errors.Is(err, tidemark.ErrUpgradeIncomplete) || e.HasOwnTags() {
			return err
		}
		t.past.warnf("the cluster is below feature level 19, so threads, mentions and reactions get no tags; " +
			"after its upgrade, --update adds them to a history that has kept its times")
		t.count(func() { t.stage.LeftOut.Add("reactions, which need feature level 19", len(e.Reactions)) })
		if !e.Tagging.None() {
			t.past.leaveOut("tags of messages, which need feature level 19")
		}
		e.Tagging = exchange.Tagging{}
		e.Reactions = nil
	}
	return nil
}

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
	if root >= held.SeqID {
		root = 0
	}
	thread := cmp.Or(held.Thread, has.Thread, root)
	if root != 0 && root != thread {
		t.past.leaveOut("moves of replies to other threads")
	}
	d, _ = draftOf(e, thread, t.past.leaveOut)
	wants, _ := d.Tags()
	if err == nil {
		err = t.noteReply(wants.Thread, held.SeqID)
	}
	return d, slices.Equal(slices.Sorted(has.All()), slices.Sorted(wants.All())), err
}

// noteReply remembers a message for markThreads, unless its root is 0.
func (t *movedTimeline) noteReply(root, reply tidemark.SeqID) error {
	if root == 0 || !t.KeepTimes {
		return nil
	}
	// The newest reply of each thread comes first.
	key := binary.BigEndian.AppendUint64(nil, uint64(root))
	return t.replies.Add(binary.BigEndian.AppendUint64(key, ^uint64(reply)), nil)
}

// markThreads marks the imported replies up to a SeqID as read. Only a join can do that for all threads at once.
func (t *movedTimeline) markThreads(ctx context.Context, user tidemark.Principal, read tidemark.SeqID) error {
	var marks []tidemark.TagMark
	var previous tidemark.SeqID
	err := t.replies.Each(ctx, func(key, _ []byte) (err error) {
		root, reply := tidemark.SeqID(binary.BigEndian.Uint64(key)), tidemark.SeqID(^binary.BigEndian.Uint64(key[8:]))
		if root == previous || reply > read {
			return nil
		}
		previous = root
		marks = append(marks, tidemark.TagMark{Tag: tidemark.ThreadTag(root), Read: reply})
		if len(marks) == tidemark.MaxCountedTags {
			err = t.raiseMarks(ctx, user, marks)
			marks = nil
		}
		return err
	})
	if err == nil && len(marks) > 0 {
		err = t.raiseMarks(ctx, user, marks)
	}
	if err != nil {
		return fmt.Errorf("mark the threads as read by %s: %w", user, err)
	}
	return nil
}

// raiseMarks writes only those that pass an unread message, so a repeated import writes none.
func (t *movedTimeline) raiseMarks(ctx context.Context, user tidemark.Principal, marks []tidemark.TagMark) error {
	query := client.TagQuery{Reader: tidemark.ReaderID(user)}
	for _, mark := range marks {
		query.Tags = append(query.Tags, mark.Tag)
	}
	counted, err := t.c.CountTags(ctx, t.id, query)
	if err != nil {
		return err
	}
	t.Progress(0)
	var due []tidemark.TagMark
	for i, count := range counted.Counts {
		if count.Unread > 0 && count.FirstUnread <= marks[i].Read {
			due = append(due, marks[i])
		}
	}
	for some := range slices.Chunk(due, tidemark.MaxTags) {
		if _, err := t.c.UpdateDialogs(ctx, user, tidemark.DialogUpdate{Timeline: t.id, ReadTags: some}); err != nil {
			return err
		}
	}
	return nil
}
