package pebblestore

import (
	"cmp"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// maxSettleSteps bounds the search for the newest unread reply. It decides what is stored, so it must not change.
const maxSettleSteps = 32

// follower changes what one thread is to one user, who has a dialog.
type follower struct {
	thread *ThreadBatch
	name   tidemark.Principal
	keys   userThreads
	following
	stored following
}

func (t *ThreadBatch) follower(user tidemark.Principal) (*follower, error) {
	keys := userThreads{t.head.Number, keyOfUser(string(user))}
	stored, err := t.batch.view.following(keys, t.root)
	return &follower{t, user, keys, stored, stored}, err
}

// follow makes the replies after a SeqID count. It does nothing if the user follows already, or the thread is full.
func (f *follower) follow(since tidemark.SeqID) error {
	t, b := f.thread, f.thread.batch
	if f.state == threadFollowed || t.followers >= maxFollowers {
		return nil
	}
	if c, _, err := b.storedCursor(t.head.Number, tidemark.ReaderID(f.name)); c.version == 0 {
		return err // older data may not be reconciled yet
	}
	inbox, found, err := b.AnyHead(tidemark.InboxOf(f.name)) // the join has created it
	if !found {
		return err
	}
	key := followerKey(t.head.Number, t.root, inbox.Number)
	listed, err := b.view.has(key)
	if err != nil {
		return err
	}
	if !listed {
		b.putNumbers(key, numbers{})
		t.followers++
		t.putHead()
	}
	mark, err := b.view.tagMark(t.head.Number, f.keys.user, t.replies.name, 0)
	if err != nil {
		return err
	}
	t.Reached++
	f.state = threadFollowed
	f.read = max(since, mark)
	return f.settle()
}

// settle finds the newest unread reply again, and saves.
func (f *follower) settle() error {
	t, steps := f.thread, 0
	if f.newest = 0; f.state != threadFollowed {
		return f.save()
	}
	conversation, err := t.batch.view.conversationRecord(t.head.Number)
	if err != nil {
		return err
	}
	read := max(f.read, conversation.switched) // a reply that counts for nobody must not end a hide
	err = t.batch.view.walkClasses(t.replies, t.head.Last, query.Backward, func(seq tidemark.SeqID, c tagClass) bool {
		if steps++; seq > read && (c.isUnreadTo(f.keys.user) || steps == maxSettleSteps) {
			f.newest = seq
		}
		return seq > read && f.newest == 0
	})
	if err != nil {
		return err
	}
	// Another thread has that key only if an import has moved a reply. Sharing it would break the list.
	switch taken, err := t.batch.view.has(f.keys.key(userUnread, f.newest)); {
	case err != nil:
		return err
	case taken:
		f.newest = f.stored.newest
	}
	return f.save()
}

// save writes the following, and moves the thread in the user's list of unread ones.
func (f *follower) save() error {
	f.thread.batch.noteThread(f.keys, threadChange{root: f.thread.root})
	if f.following == f.stored {
		return nil
	}
	b, before := f.thread.batch, f.stored.newest
	f.stored = f.following
	b.putNumbers(f.keys.key(userFollowings, f.thread.root), numbers{f.state, uint64(f.read), uint64(f.newest)})
	if f.tell(); f.newest == before {
		return nil
	}
	return f.relist(before)
}

// relist moves the thread from one key of the list to f.newest. Either may be 0.
func (f *follower) relist(from tidemark.SeqID) error {
	b := f.thread.batch
	c, found, err := b.storedCursor(f.keys.number, tidemark.ReaderID(f.name))
	if !found {
		return err
	}
	if from != 0 {
		link, err := b.view.unreadLink(f.keys, from)
		if err != nil {
			return err
		}
		if _, err := f.relink(&c.threads, from, link.older); err != nil {
			return err
		}
		b.engine.Delete(f.keys.key(userUnread, from))
	}
	if f.newest != 0 {
		older, err := f.relink(&c.threads, f.newest, f.newest)
		if err != nil {
			return err
		}
		b.putNumbers(f.keys.key(userUnread, f.newest), numbers{uint64(f.thread.root), uint64(older)})
	}
	c.threads.latest = max(c.threads.latest, f.newest)
	return b.writeCursor(f.keys.number, &c)
}

// relink has the item after a key lead to another one, and returns where it led before. The dialog stands after all.
func (f *follower) relink(p *threadPart, after, to tidemark.SeqID) (before tidemark.SeqID, err error) {
	if after >= p.top {
		before, p.top = p.top, to
		return before, nil
	}
	var at tidemark.SeqID
	var next numbers
	b, from := f.thread.batch, f.keys.key(userUnread, after+1)
	err = b.view.scanNumbers(from, func(key tidemark.SeqID, n numbers) bool {
		at, next = key, n
		return false
	})
	if at == 0 {
		return 0, cmp.Or(err, damaged(from, "the list ends before %d", p.top))
	}
	b.putNumbers(f.keys.key(userUnread, at), numbers{next[0], uint64(to)})
	return tidemark.SeqID(next[1]), nil
}

// earliest returns the lower of two SeqIDs, where 0 stands for none.
func earliest(a, b tidemark.SeqID) tidemark.SeqID { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// tell wakes the user's devices. That is enough after a new entry, by which readers find the dialog as changed.
func (f *follower) tell() { f.thread.batch.Dialogs().tellWatcher(f.thread.head.Timeline, f.name) }

// announce gives the dialog a new version, after the user has chosen to follow or to leave.
func (f *follower) announce() error {
	dialogs := f.thread.batch.Dialogs()
	return dialogs.edit(f.keys.number, tidemark.ReaderID(f.name), func(c *cursorRecord) bool {
		dialogs.countSetting(f.keys.number, c)
		return true
	})
}

// dropThreads is called when a dialog has ended.
func (d DialogBatch) dropThreads(number uint64, user tidemark.ReaderID) error {
	b, keys := d.batch, userThreads{number, keyOfUser(string(user))}
	all := engine.Range{Start: keys.key(userFollowings, 0), End: keys.key(userUnread, afterAll)}
	if b.view.iter.SeekGE(all.Start, engine.SameSeries) {
		b.engine.DeleteRange(all)
		b.engine.PurgeRange(all, 0)
		b.noteThread(keys, threadChange{})
	}
	return b.view.err(all.Start)
}

// RepliesRead returns the SeqID up to which a reader has read all replies. Only main-line marks of a user leave it
// behind the read mark.
func (d DialogBatch) RepliesRead(number uint64, reader tidemark.ReaderID) (tidemark.SeqID, error) {
	c, _, err := d.batch.storedCursor(number, reader)
	return c.repliesRead(), err
}

// PutMarks is PutCursor with what RepliesRead returns, which is at most the read mark.
func (d DialogBatch) PutMarks(number uint64, c tidemark.Cursor, repliesRead tidemark.SeqID) {
	if d.batch.Level() < ThreadLevel || !isUser(c.Reader) {
		d.batch.PutCursor(number, c)
		return
	}
	d.batch.fail(d.setMarks(number, &c, &repliesRead))
}
