package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// DialogBatch is the only writer of dialogs, and of all that tells of their changes: journals, the index of polled
// dialogs, the stamps of heads and the change feed. Below DialogLevel no head has a stamp, so Touch and Appended do
// nothing. The other writes need that level. DESIGN.md explains how readers find the dialogs that have changed.
type DialogBatch struct{ batch *Batch }

// Dialogs returns the part of the batch that writes dialogs.
func (b *Batch) Dialogs() DialogBatch { return DialogBatch{b} }

type dialogName struct {
	number uint64
	user   tidemark.ReaderID
}

// Settings returns those of a user's dialog, and false if the user has none.
func (d DialogBatch) Settings(number uint64, user tidemark.Principal) (DialogSettings, bool, error) {
	c, found, err := d.batch.storedCursor(number, tidemark.ReaderID(user))
	return c.DialogSettings, found, err
}

// EditSettings changes those of a dialog that exists.
func (d DialogBatch) EditSettings(number uint64, user tidemark.Principal, edit func(*DialogSettings)) error {
	return d.edit(number, tidemark.ReaderID(user), func(c *cursorRecord) bool {
		before := c.DialogSettings
		edit(&c.DialogSettings)
		if c.sameChoices(&before) {
			return c.HiddenBefore != before.HiddenBefore
		}
		d.countSetting(number, c)
		return true
	})
}

// sameChoices leaves out HiddenBefore, which only rises, as marks do.
func (s *DialogSettings) sameChoices(other *DialogSettings) bool {
	return s.Pinned == other.Pinned && s.MarkedUnread == other.MarkedUnread &&
		slices.Equal(s.Attributes, other.Attributes)
}

// countSetting counts a change of settings. An update that changes several counts once.
func (d DialogBatch) countSetting(number uint64, c *cursorRecord) {
	name := dialogName{number, c.Reader}
	if d.batch.Level() >= ThreadLevel && d.batch.entry.counted != name {
		d.batch.entry.counted = name
		c.counts.Settings++
	}
}

// Refresh brings a user's dialog in line with its participation, and gives it a new version if changed is set. A
// participant without a dialog gets one.
func (d DialogBatch) Refresh(number uint64, p *tidemark.Participant, changed bool) error {
	user := tidemark.ReaderID(p.User)
	before, found, err := d.batch.storedCursor(number, user)
	if err != nil {
		return err
	}
	if !found {
		return d.recreate(number, p)
	}
	polled, err := d.needsPolling(number, user)
	if err != nil || polled == before.polled && (!changed || before.version == d.batch.entry.index) {
		return err
	}
	return d.edit(number, user, func(c *cursorRecord) bool {
		c.polled = polled
		return true
	})
}

// recreate makes the dialog of a participant whose cursor was deleted, with the marks that its devices still have.
func (d DialogBatch) recreate(number uint64, p *tidemark.Participant) error {
	c := tidemark.Cursor{Reader: tidemark.ReaderID(p.User), UpdatedTime: d.batch.now}
	if p.First > 1 {
		c.Floor = p.First
	}
	devices := c.Reader + "#"
	err := d.batch.view.cursors(number, devices, devices, func(device *tidemark.Cursor) bool {
		if _, hides := hiderOf(device.Reader); hides {
			c.Floor = max(c.Floor, device.Floor)
		}
		c.Read = max(c.Read, device.Read)
		return true
	})
	if err != nil {
		return err
	}
	c.Delivered = c.Read
	return d.setMarks(number, &c, nil)
}

// setMarks takes what RepliesRead will return. With nil, a new read mark covers all replies.
func (d DialogBatch) setMarks(number uint64, marks *tidemark.Cursor, repliesRead *tidemark.SeqID) error {
	return d.edit(number, marks.Reader, func(c *cursorRecord) bool {
		moved := marks.Read != c.Read || marks.Floor != c.Floor
		c.MarkedUnread = c.MarkedUnread && marks.Read <= c.Read && marks.Floor <= c.Floor
		if marks.Read < c.Read && d.batch.Level() >= ThreadLevel {
			c.counts.Rewinds++
		}
		before := c.repliesRead()
		if repliesRead != nil {
			c.threads.behind = marks.Read - *repliesRead
		} else if marks.Read != c.Read {
			c.threads.behind = 0
		}
		c.Cursor = *marks
		return moved || c.repliesRead() != before
	})
}

// hideAs sets HiddenBefore if the reader is the view of that in some dialog, and reports whether it is.
func (d DialogBatch) hideAs(number uint64, reader tidemark.ReaderID, before tidemark.SeqID) bool {
	user, ok := hiderOf(reader)
	if !ok || d.batch.Level() < DialogLevel {
		return false
	}
	_, found, err := d.batch.storedCursor(number, user)
	if found {
		err = d.EditSettings(number, tidemark.Principal(user), func(s *DialogSettings) { s.HiddenBefore = before })
	}
	d.batch.fail(err)
	return found
}

// edit writes a dialog, which it makes of a plain cursor or of nothing if it has to. change reports whether the user's
// devices must learn of what it did.
func (d DialogBatch) edit(number uint64, user tidemark.ReaderID, change func(*cursorRecord) bool) error {
	b := d.batch
	before, found, err := b.storedCursor(number, user)
	if err == nil && !found {
		err = d.eraseRemains(number, user)
	}
	c := before
	if err == nil && before.version == 0 {
		err = d.adopt(number, &c)
	}
	if err != nil {
		return err
	}
	if !change(&c) && before.version != 0 {
		return b.writeCursor(number, &c)
	}
	c.version = b.entry.index
	if err := b.writeCursor(number, &c); err != nil {
		return err
	}
	if len(before.Attributes) > 0 && !slices.Equal(before.Attributes, c.Attributes) {
		b.engine.Purge(appendCursorKey(b.key[:0], number, user))
	}
	err = b.editJournal(user, func(j *journal) {
		if before.version == 0 {
			j.dialogs++
		}
		if c.polled != before.polled {
			d.setPolled(j, number, user, c.polled)
		}
		b.noteChange(user, j, number)
	})
	if err != nil {
		return err
	}
	return d.announce(number, user)
}

// eraseRemains removes the dialog that a deletion has left in the place of a new one. The journal still counts it.
func (d DialogBatch) eraseRemains(number uint64, user tidemark.ReaderID) error {
	v := &d.batch.view
	if left, err := v.remains(number); err != nil || left.deletions == 0 {
		return err
	}
	c, found, err := v.anyCursor(number, user)
	if !found {
		return err
	}
	return d.batch.eraseCursorRecord(number, &c)
}

// adopt prepares a cursor to become a dialog. It takes in what the user has hidden before that.
func (d DialogBatch) adopt(number uint64, c *cursorRecord) error {
	b := d.batch
	hidden, found, err := b.view.storedCursor(number, c.Reader+hiddenSuffix)
	c.HiddenBefore = hidden.Floor
	if found && hidden.Delivered == 0 {
		err = b.eraseCursor(number, &hidden)
	}
	if err != nil {
		return err
	}
	if c.polled, err = d.needsPolling(number, c.Reader); err != nil {
		return err
	}
	return d.startStamps(number)
}

// removed is called when the record of a dialog was deleted.
func (d DialogBatch) removed(number uint64, c *cursorRecord) error {
	err := d.batch.editJournal(c.Reader, func(j *journal) {
		j.dialogs--
		if c.polled {
			d.setPolled(j, number, c.Reader, false)
		}
		j.removed.add(number, d.batch.entry.index)
	})
	if err == nil {
		err = d.dropTagMarks(number, c.Reader)
	}
	if err == nil {
		err = d.dropThreads(number, c.Reader)
	}
	if err != nil {
		return err
	}
	return d.announce(number, c.Reader)
}

func (d DialogBatch) setPolled(j *journal, number uint64, user tidemark.ReaderID, polled bool) {
	key := appendPolledKey(nil, user, number)
	news := query.DialogNews{User: tidemark.Principal(user), Number: number, Kind: query.NewsUnpolled}
	if polled {
		news.Kind = query.NewsPolled
		j.polled++
		d.batch.engine.Set(key, nil)
	} else {
		j.polled--
		d.batch.engine.Delete(key)
	}
	d.addNews(news)
}

// announce tells the change feed of a change, and the watcher of that of one user. An empty user stands for all.
func (d DialogBatch) announce(number uint64, user tidemark.ReaderID) error {
	b := d.batch
	h, err := b.residentOf(number)
	if err != nil || b.entry.quiet || h.timeline.Reserved() {
		return err
	}
	run := query.ChangeRun{Kind: tidemark.ChangeDialog, Timeline: number, Count: 1, User: tidemark.Principal(user)}
	if n := len(b.changes); n == 0 || b.changes[n-1] != run {
		b.changes = append(b.changes, run)
	}
	d.Named(h.timeline, user)
	return nil
}
