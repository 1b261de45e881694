package pebblestore

import (
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/query"
)

const (
	// maxFollowers decides what a command writes, so it must not change.
	maxFollowers = 10_000

	_ uint = -(maxFollowers ^ tidemark.MaxThreadFollowers)
)

// ThreadBatch is the only writer of one collapsed thread: of its followers, and of what is unread to them.
type ThreadBatch struct {
	batch   *Batch
	head    tidemark.Head
	root    tidemark.SeqID
	replies tagSeries
	threadHead
	// Reached counts the users whose records the calls so far may have written.
	Reached int
}

// Thread returns the writer of a thread, or nil unless the timeline has collapsed threads. It is good until another
// one writes that thread.
func (d DialogBatch) Thread(id tidemark.TimelineID, root tidemark.SeqID) (*ThreadBatch, error) {
	if c, err := d.Conversation(id); !c.CollapsedThreads {
		return nil, err
	}
	h, _, err := d.batch.Head(id)
	if err != nil {
		return nil, err
	}
	t := &ThreadBatch{batch: d.batch, head: h, root: root, replies: repliesTo(h.Number, root)}
	if t.threadHead, err = d.batch.view.threadHead(h.Number, root); err != nil {
		return nil, err
	}
	return t, nil
}

func (t *ThreadBatch) putHead() {
	t.batch.putNumbers(followerKey(t.head.Number, t.root, 0), numbers{t.followers, uint64(flagIf(t.begun, 1))})
}

// Replied is called when the thread has got a reply that is not silent.
func (t *ThreadBatch) Replied(m *tidemark.Message) error {
	if err := t.batch.Dialogs().extendReplies(&t.head, m.SeqID); err != nil {
		return err
	}
	if err := t.begin(m.SeqID); err != nil {
		return err
	}
	for _, user := range usersOf(m) {
		if err := t.involve(user, senderOf(m), m.SeqID, m.SeqID-1, true); err != nil {
			return err
		}
	}
	return t.eachFollower(func(f *follower) error {
		if f.name.Owns(m.Sender) {
			return nil
		}
		f.newest = m.SeqID
		return f.save()
	})
}

func senderOf(m *tidemark.Message) tidemark.Principal {
	return tidemark.Principal(tidemark.UserOf(m.Sender))
}

// usersOf returns the sender of a message, and those whom it mentions by name.
func usersOf(m *tidemark.Message) []tidemark.Principal {
	tags, _ := m.Tags()
	return append([]tidemark.Principal{senderOf(m)}, namedIn(tags)...)
}

func namedIn(tags tidemark.Tags) (users []tidemark.Principal) {
	for tag := range tags.All() {
		if user, ok := strings.CutPrefix(tag, "@"); ok && tag != tidemark.MentionAll {
			users = append(users, tidemark.Principal(user))
		}
	}
	return users
}

// involve has a participant who sees a message follow the replies after since. again also brings back one who has left.
func (t *ThreadBatch) involve(user, sender tidemark.Principal, message, since tidemark.SeqID, again bool) error {
	p, err := t.batch.view.participant(&t.head, user)
	if err != nil || p.Role == 0 || p.First > message {
		return err
	}
	if ignores, err := t.ignoresMentions(user, sender); ignores || err != nil {
		return err
	}
	f, err := t.follower(user)
	if err != nil || f.state == threadLeft && !again {
		return err
	}
	return f.follow(since)
}

// Revised is called when the root or a reply has got other tags, or was redacted.
func (t *ThreadBatch) Revised(m *tidemark.Message, before tidemark.Tags) error {
	since := m.SeqID - 1
	if m.SeqID == t.root {
		if !t.begun {
			return nil
		}
		since = t.head.Last
	}
	after, _ := m.Tags()
	for _, user := range namedIn(after) {
		if before.Has(tidemark.MentionTag(user)) {
			continue
		}
		if err := t.involve(user, senderOf(m), m.SeqID, since, true); err != nil {
			return err
		}
	}
	if m.SeqID == t.root {
		return nil
	}
	return t.eachFollower(func(f *follower) error {
		if m.SeqID <= f.read || f.name.Owns(m.Sender) {
			return nil
		}
		f.tell()
		if m.SeqID < f.newest {
			return nil
		}
		return f.settle()
	})
}

// Imported is called when an import has added replies.
func (t *ThreadBatch) Imported() error { return t.eachFollower((*follower).settle) }

// eachFollower also takes those out of the list who follow no longer. A removal leaves that to it, since a user may
// follow any number of threads.
func (t *ThreadBatch) eachFollower(visit func(*follower) error) error {
	v, inboxes := &t.batch.view, make([]uint64, 0, t.followers)
	err := v.scanNumbers(followerKey(t.head.Number, t.root, 1), func(inbox tidemark.SeqID, _ numbers) bool {
		inboxes = append(inboxes, uint64(inbox))
		return true
	})
	if err != nil {
		return err
	}
	t.Reached += len(inboxes)
	for _, inbox := range inboxes {
		id, err := v.timelineID(inbox)
		if err != nil {
			return err
		}
		f, err := t.follower(tidemark.Principal(strings.TrimPrefix(string(id), tidemark.InboxPrefix)))
		if err != nil {
			return err
		}
		if f.state != threadFollowed {
			t.batch.engine.Delete(followerKey(t.head.Number, t.root, inbox))
			t.followers--
			t.putHead()
		} else if err := visit(f); err != nil {
			return err
		}
	}
	return nil
}

// HasRoomFor reports whether a user follows already, or one more can.
func (t *ThreadBatch) HasRoomFor(user tidemark.Principal) (bool, error) {
	f, err := t.follower(user)
	return t.followers < maxFollowers || f.state == threadFollowed, err
}

// Follow has a participant follow the replies after a SeqID, unless it follows already.
func (t *ThreadBatch) Follow(user tidemark.Principal, since tidemark.SeqID) error {
	f, err := t.follower(user)
	if err != nil || f.state == threadFollowed {
		return err
	}
	if err := f.follow(since); err != nil {
		return err
	}
	return f.announce()
}

// Leave ends the following of a participant, until its next reply or mention.
func (t *ThreadBatch) Leave(user tidemark.Principal) error {
	f, err := t.follower(user)
	if err != nil || f.state == threadLeft {
		return err
	}
	f.state = threadLeft
	// Where the following began is no mark, and an export would make one of it.
	if f.read, err = t.batch.view.tagMark(t.head.Number, f.keys.user, t.replies.name, 0); err != nil {
		return err
	}
	if err := f.settle(); err != nil {
		return err
	}
	return f.announce()
}

// markThread is called when the read mark of a tag has risen.
func (d DialogBatch) markThread(h *tidemark.Head, user tidemark.Principal, mark tidemark.TagMark) error {
	tags, _ := tidemark.ParseTags(mark.Tag)
	if tags.Thread == 0 {
		return nil
	}
	t, err := d.Thread(h.Timeline, tags.Thread)
	if t == nil {
		return err
	}
	f, err := t.follower(user)
	if err != nil {
		return err
	}
	f.read = max(f.read, mark.Read)
	return f.settle()
}

// ThreadReach returns how many followers the collapsed threads with some roots have, and how many more the next reply
// can bring that it does not name. With a SeqID other than 0, it adds the thread in which that message replies.
func (s *Store) ThreadReach(
	id tidemark.TimelineID, reply tidemark.SeqID, roots ...tidemark.SeqID,
) (query.ThreadReach, error) {
	return viewed(s, func(v *view) (r query.ThreadReach, err error) {
		h, found, err := v.head(id)
		if !found {
			return r, err
		}
		c, err := v.conversationIn(&h)
		if !c.CollapsedThreads {
			return r, err
		}
		r.Most = int(min(max(c.Count, 1), maxFollowers)) // followers stay listed after the last participant has left
		switch m, err := v.hotMessage(&h, reply); {
		case err != nil:
			return r, err
		case reply > h.Last: // the message may be on its way
			r.Followers = r.Most
		case m.Thread != 0:
			roots = append(slices.Clip(roots), m.Thread)
		}
		for _, root := range roots {
			t, err := v.threadHead(h.Number, root)
			if err != nil {
				return r, err
			}
			if r.Followers += int(t.followers); !t.begun {
				r.Founders = maxFounders
			}
		}
		entries, err := v.counter(&h)
		r.Searches = r.Founders > 0 && entries.summary.archived
		return r, err
	})
}
