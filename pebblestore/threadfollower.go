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
	err := t.batch.view.walkClasses(t.replies, t.head.Last, query.Backward, func(seq tidemark.SeqID, c tagClass) bool {
		if steps++; seq > f.read && (c.isUnreadTo(f.keys.user) || steps == maxSettleSteps) {
			f.newest = seq
		}
		return seq > f.read && f.newest == 0
	})
	if err != nil {
		return err
	}
	return f.save()
}

// save writes the following, and moves the thread in the user's list of unread ones.
func (f *follower) save() error {
	if f.following == f.stored {
		return nil
	}
	b, before := f.thread.batch, f.stored.newest
	f.stored = f.following
	b.putNumbers(f.keys.key(userFollowings, f.thread.root), numbers{f.state, uint64(f.read), uint64(f.newest)})
	if f.tell(); f.newest == before {
		return nil
	}
	if before != 0 {
		b.engine.Delete(f.keys.key(userUnread, before))
	}
	if f.newest != 0 {
		b.putNumbers(f.keys.key(userUnread, f.newest), numbers{uint64(f.thread.root)})
	}
	return f.moveFront(before)
}

// moveFront has the dialog say where the list begins, so no reader passes the tombstones of threads that are read.
// gone has left the list.
func (f *follower) moveFront(gone tidemark.SeqID) error {
	b := f.thread.batch
	c, found, err := b.storedCursor(f.keys.number, tidemark.ReaderID(f.name))
	if !found || c.version == 0 {
		return err
	}
	p, read := &c.threads, max(c.repliesRead(), f.thread.head.First-1)
	switch {
	case p.front == gone && gone == p.latest: // it was the only one
		p.front = 0
	case p.front != 0 && (p.front == gone || p.front <= read || p.front == 1):
		from := f.keys.key(userUnread, max(p.front, read+1))
		p.front = 0
		err = b.view.scanNumbers(from, func(at tidemark.SeqID, _ numbers) bool {
			p.front = at
			return false
		})
	}
	if err != nil {
		return err
	}
	p.front = earliest(p.front, f.newest)
	p.latest = max(p.latest, f.newest)
	return b.writeCursor(f.keys.number, &c)
}

// earliest returns the lower of two SeqIDs, where 0 stands for none.
func earliest(a, b tidemark.SeqID) tidemark.SeqID { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// tell wakes the user's devices. That is enough after a new entry, by which readers find the dialog as changed.
func (f *follower) tell() { f.thread.batch.Dialogs().tellWatcher(f.thread.head.Timeline, f.name) }

// announce gives the dialog a new version.
func (f *follower) announce() error {
	return f.thread.batch.Dialogs().edit(f.keys.number, tidemark.ReaderID(f.name),
		func(*cursorRecord) bool { return true })
}

// dropThreads is called when a dialog has ended.
func (d DialogBatch) dropThreads(number uint64, user tidemark.ReaderID) error {
	b, keys := d.batch, userThreads{number, keyOfUser(string(user))}
	all := engine.Range{Start: keys.key(userFollowings, 0), End: keys.key(userUnread, afterAll)}
	if b.view.iter.SeekGE(all.Start, engine.SameSeries) {
		b.engine.DeleteRange(all)
		b.engine.PurgeRange(all, 0)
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
