package transfer

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/client"
)

// marksRead reports whether there is a history without dialogs, and none that was appended like new messages.
func (t *movedTimeline) marksRead() bool {
	return !t.hasDialogs && t.last > 0 && (t.keepsTimes || t.ours == 0)
}

// noteMarks notes that each participant has read the imported history. If the stage has members, so has each one who
// joined after the last message: the history may have come with an earlier import.
func (t *movedTimeline) noteMarks(ctx context.Context) error {
	if !t.marksRead() || t.unchanged() || t.members == 0 && t.found.Participants == 0 {
		return nil
	}
	readers := map[tidemark.SeqID][]tidemark.Principal{}
	for p, err := range t.c.Participants(ctx, t.id) {
		if err != nil {
			return err
		}
		if read := t.readBy(&p); read >= max(p.First, 1) && !t.caughtUp[p.User] {
			readers[read] = append(readers[read], p.User)
		}
		t.Progress(0)
	}
	if len(readers) == 0 {
		return nil
	}
	if together, err := t.past.knowsTerms(ctx); err != nil {
		return err
	} else if !together {
		return t.markOneByOne(ctx, readers)
	}
	for read, users := range readers {
		for some := range slices.Chunk(users, tidemark.MaxListItems) {
			if err := t.c.ImportMarks(ctx, t.id, read, some...); err != nil {
				return fmt.Errorf("mark the history as read: %w", err)
			}
			t.Progress(0)
		}
	}
	return nil
}

// readBy returns how far a participant has read. A late message may follow live ones, which must stay unread. Only a
// survey finds those.
func (t *movedTimeline) readBy(p *tidemark.Participant) tidemark.SeqID {
	switch {
	case t.members > 0 && p.JoinedTime.Go().After(t.lastTime):
		return t.last
	case t.was.liveMessage > 0 && t.Update:
		return min(t.ours, t.was.liveMessage-1)
	case t.firstLate > 0 && !t.Update && !t.extended:
		return min(t.ours, t.firstLate-1)
	}
	return t.ours
}

// markOneByOne is for a cluster below feature level 20.
func (t *movedTimeline) markOneByOne(ctx context.Context, readers map[tidemark.SeqID][]tidemark.Principal) error {
	if err := t.replies.Sort(ctx); err != nil {
		return err
	}
	for read, users := range readers {
		for _, user := range users {
			if err := t.markThreads(ctx, user, read); err != nil {
				return err
			}
			if err := t.noteRead(user, t.id, read); err != nil {
				return err
			}
		}
	}
	return nil
}

// noteReply remembers a message for markThreads, unless its root is 0.
func (t *movedTimeline) noteReply(root, reply tidemark.SeqID) error {
	if root == 0 || !t.keepsTimes {
		return nil
	}
	// The newest reply of each thread comes first.
	key := binary.BigEndian.AppendUint64(nil, uint64(root))
	return t.replies.Add(binary.BigEndian.AppendUint64(key, ^uint64(reply)), nil)
}

// markThreads marks the imported replies up to a SeqID as read.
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
