package pebblestore

import (
	"strings"

	"tidemark"
	"tidemark/internal/query"
)

// This file is about the changes of a timeline that concern all its dialogs. The limits decide what a command writes,
// so they must not change.
const (
	// MaxJournaledParticipants is the size up to which such a change is written to the journal of each participant.
	// The dialogs of a larger conversation are polled.
	MaxJournaledParticipants = 200
	// maxEntryJournals bounds those writes in one log entry. Beyond it, all users compare all their dialogs once.
	maxEntryJournals = 20_000
)

// IsJournaled reports whether a conversation's participants learn of all its changes by their inboxes and journals.
func IsJournaled(c *tidemark.Conversation) bool {
	return !c.WithoutFanOut && c.Count <= MaxJournaledParticipants
}

func (d DialogBatch) needsPolling(number uint64, user tidemark.ReaderID) (bool, error) {
	v := &d.batch.view
	c, err := v.conversation(number)
	if err != nil || c.Count == 0 || !IsJournaled(&c) {
		return true, err
	}
	h, err := d.batch.residentOf(number)
	if err != nil || !h.timeline.HasDialogs() {
		return true, err
	}
	if _, found, err := v.find(appendParticipantKey(nil, number, tidemark.Principal(user))); !found {
		return true, err
	}
	receives, err := v.isRecipient(number, tidemark.Principal(user))
	return !receives, err
}

func (v *rows) isRecipient(number uint64, user tidemark.Principal) (bool, error) {
	_, found, err := v.find(appendRecipientKey(nil, number, tidemark.InboxOf(user)))
	return found, err
}

// startStamps has the head of a timeline say from now on when it has changed last.
func (d DialogBatch) startStamps(number uint64) error {
	h, err := d.batch.residentOf(number)
	if err == nil && h.row.summary.stamp == 0 {
		h.row.summary.stamp = d.batch.entry.index
		d.batch.changeHead(h)
	}
	return err
}

// noteConversation has the head of a timeline say that it has that record.
func (d DialogBatch) noteConversation(number uint64, c *tidemark.Conversation) error {
	h, err := d.batch.residentOf(number)
	if err != nil {
		return err
	}
	if !h.row.summary.conversation {
		h.row.summary.conversation, h.row.summary.delivers = true, false
		d.batch.changeHead(h)
	}
	if !c.AlwaysFanOut {
		return nil
	}
	return d.noteFanOut(h.timeline)
}

// DeliverAlways has the plain appends of a timeline go to its recipient set, unless it is a conversation.
func (d DialogBatch) DeliverAlways(number uint64) error {
	if c, err := d.batch.view.conversation(number); err != nil || c.Version != 0 {
		return err
	}
	h, err := d.batch.residentOf(number)
	if err != nil || h.row.summary.delivers {
		return err
	}
	h.row.summary.delivers = true
	d.batch.changeHead(h)
	return d.noteFanOut(h.timeline)
}

// noteFanOut ends the shortcuts of Store.AlwaysFansOut for a timeline.
func (d DialogBatch) noteFanOut(id tidemark.TimelineID) error {
	d.batch.store.writer.recipients.unasked.forget(id)
	d.batch.store.someAlwaysFanOut.Store(true)
	return d.editState(func(s *dialogState) { s.someAlwaysFanOut = true })
}

// conversationOf spares the appends to other timelines the look-up.
func (d DialogBatch) conversationOf(row *headRow) (tidemark.Conversation, error) {
	if row == nil || !row.summary.conversation {
		return tidemark.Conversation{}, nil
	}
	return d.batch.view.conversation(row.number)
}

// FansOut reports whether an append that does not ask for the recipient set goes there. own says that the append has a
// fan-out of its own, which only a conversation overrules.
func (d DialogBatch) FansOut(id tidemark.TimelineID, own bool) (bool, error) {
	row, err := d.batch.headRow(id)
	if err != nil {
		return false, err
	}
	if row != nil && row.summary.delivers {
		return !own, nil
	}
	c, err := d.conversationOf(row)
	if store := d.batch.store; err == nil && !c.AlwaysFanOut && store.someAlwaysFanOut.Load() {
		store.writer.recipients.unasked.put(id, 0)
	}
	return c.AlwaysFanOut, err
}

// Conversation returns that of a timeline, if it has changed since DialogLevel. It reads nothing for any other.
func (d DialogBatch) Conversation(id tidemark.TimelineID) (tidemark.Conversation, error) {
	row, err := d.batch.headRow(id)
	if err != nil {
		return tidemark.Conversation{}, err
	}
	return d.conversationOf(row)
}

// AlwaysFansOut reports whether a plain append to a timeline goes to its recipient set. It reads nothing in a cluster
// in which none ever did, and nothing for a timeline whose recent append did not.
func (s *Store) AlwaysFansOut(id tidemark.TimelineID) (bool, error) {
	if !s.someAlwaysFanOut.Load() {
		return false, nil
	}
	if _, known := s.writer.recipients.unasked.find(id); known {
		return false, nil
	}
	return viewed(s, func(v *view) (bool, error) {
		h, summary, _, err := v.summarizedHead(id)
		if err != nil || !summary.conversation {
			return summary.delivers, err
		}
		c, err := v.conversation(h.Number)
		return c.AlwaysFanOut, err
	})
}

// Appended tells the dialogs that a timeline has got an entry. toSet says that its whole recipient set gets it too,
// which saves the journals. Without this call, the batch calls Touch when the command ends.
func (d DialogBatch) Appended(id tidemark.TimelineID, toSet bool) error {
	d.batch.untold.remove(id)
	row, err := d.batch.headRow(id)
	if row == nil || row.summary.stamp == 0 {
		return err
	}
	if toSet {
		if c, err := d.conversationOf(row); err != nil || !c.WithoutFanOut {
			return err
		}
	}
	return d.touch(id, query.NewsPosted)
}

// AppendedSilently is Appended for an entry that changes no count or preview. Where dialogs are polled, the stamp of
// the head shows it to the next sync, and nobody is woken.
func (d DialogBatch) AppendedSilently(id tidemark.TimelineID, toSet bool) error {
	d.batch.untold.remove(id)
	if c, err := d.Conversation(id); err != nil || !IsJournaled(&c) {
		return err
	}
	return d.Appended(id, toSet)
}

// touchNumber is Touch for the timeline with a number. It does not read the head of an inbox, where most marks of
// references are.
func (b *Batch) touchNumber(number uint64) error {
	if b.Level() < DialogLevel {
		return nil
	}
	if row := b.found.row; row != nil && row.number == number {
		return b.Dialogs().Touch(b.found.timeline)
	}
	id, err := b.view.timelineID(number)
	if err != nil || !id.HasDialogs() {
		return err
	}
	return b.Dialogs().Touch(id)
}

// Touch says that a timeline has changed in a way that no inbox shows. The batch calls it by itself for entries,
// references, trims and attributes. A second call in the same log entry has no effect.
func (d DialogBatch) Touch(id tidemark.TimelineID) error { return d.touch(id, query.NewsChanged) }

// Trimmed is Touch for a step of a trim. Gateways can wait for the last one.
func (d DialogBatch) Trimmed(id tidemark.TimelineID, last bool) error {
	if last {
		return d.Touch(id)
	}
	return d.touch(id, query.NewsTrimming)
}

func (d DialogBatch) touch(id tidemark.TimelineID, kind query.NewsKind) error {
	b := d.batch
	b.untold.remove(id)
	row, err := b.headRow(id)
	if row == nil || row.summary.stamp == 0 || !id.HasDialogs() {
		return err
	}
	told := b.entry.touched[row.number]
	if told&(1<<kind) == 0 && !b.entry.quiet && !id.Reserved() {
		d.addNews(query.DialogNews{Timeline: id, Number: row.number, Kind: kind})
	}
	if b.entry.touched == nil {
		b.entry.touched = make(map[uint64]uint8)
	}
	b.entry.touched[row.number] |= 1 << kind
	if told != 0 {
		return nil
	}
	h := row.head(id)
	b.PutHead(h)
	if err := d.announce(h.Number, ""); err != nil {
		return err
	}
	c, err := d.conversationOf(row)
	if err != nil || c.Count == 0 || !IsJournaled(&c) {
		return err
	}
	if b.entry.journaled += c.Count; b.entry.journaled > maxEntryJournals {
		return d.editState(func(s *dialogState) { s.unjournaled = b.entry.index })
	}
	participants, err := b.view.participants(&h, "", MaxJournaledParticipants)
	for i := 0; i < len(participants) && err == nil; i++ {
		user := tidemark.ReaderID(participants[i].User)
		err = b.editJournal(user, func(j *journal) { b.noteChange(user, j, h.Number) })
	}
	return err
}

// Journaled returns about how many journals Touch has written for the log entry.
func (d DialogBatch) Journaled() int { return int(d.batch.entry.journaled) }

// WatchDialogs has the writer call watch after each commit that has news. It replaces the watcher before, and nil
// ends that. watch must not block, or keep the slice. News without a timeline and a user is about anybody's dialogs.
func (s *Store) WatchDialogs(watch func([]query.DialogNews)) {
	if watch == nil {
		s.dialogWatcher.Store(nil)
	} else {
		s.dialogWatcher.Store(&watch)
	}
}

// Named tells the watcher that a command is about a reader's dialog, even if it changes nothing. A gateway counts the
// commands of a log entry to learn whether all changes are those of one session.
func (d DialogBatch) Named(id tidemark.TimelineID, reader tidemark.ReaderID) {
	if reader != "" && isUser(reader) && id.HasDialogs() && d.batch.Level() >= DialogLevel {
		d.tellWatcher(id, tidemark.Principal(reader))
	}
}

func (d DialogBatch) tellWatcher(id tidemark.TimelineID, user tidemark.Principal) {
	d.addNews(query.DialogNews{Timeline: id, User: user})
}

func (d DialogBatch) addNews(news query.DialogNews) {
	b := d.batch
	news.Index = b.entry.index
	news.Command = b.entry.command
	if n := len(b.news); n == 0 || b.news[n-1] != news {
		b.news = append(b.news, news)
	}
}

// publishNews is called when a batch is visible.
func (s *Store) publishNews(news []query.DialogNews) {
	watch := s.dialogWatcher.Load()
	if watch == nil || len(news) == 0 {
		return
	}
	for i := range news { // the names would keep their whole log entries in memory
		news[i].Timeline = tidemark.TimelineID(strings.Clone(string(news[i].Timeline)))
		news[i].User = tidemark.Principal(strings.Clone(string(news[i].User)))
	}
	(*watch)(news)
}

// DialogUsers returns up to limit users who have a dialog in a timeline, in byte order after one ("" for the start).
// There are none if the timeline does not exist.
func (s *Store) DialogUsers(id tidemark.TimelineID, after tidemark.Principal, limit int) ([]tidemark.Principal, error) {
	return viewed(s, func(v *view) (users []tidemark.Principal, err error) {
		h, found, err := v.head(id)
		if !found {
			return nil, err
		}
		err = v.cursors(h.Number, "", tidemark.ReaderID(after+"\x00"), func(c *tidemark.Cursor) bool {
			if isUser(c.Reader) {
				users = append(users, tidemark.Principal(c.Reader))
			}
			return len(users) < limit
		})
		return users, err
	})
}

// JournaledUsers is DialogUsers for those who learn of the timeline's changes by their journals. They are at most
// MaxJournaledParticipants. All others have the timeline among their PolledTimelines.
func (s *Store) JournaledUsers(
	id tidemark.TimelineID, after tidemark.Principal, limit int,
) ([]tidemark.Principal, error) {
	return viewed(s, func(v *view) (users []tidemark.Principal, err error) {
		h, found, err := v.head(id)
		if !found {
			return nil, err
		}
		if c, err := v.conversation(h.Number); err != nil || c.Count == 0 || !IsJournaled(&c) {
			return nil, err
		}
		participants, err := v.participants(&h, after, limit)
		for i := range participants {
			users = append(users, participants[i].User)
		}
		return users, err
	})
}

// PolledTimelines returns the numbers of the timelines that a user polls. The watcher of dialogs hears of each change.
func (s *Store) PolledTimelines(user tidemark.Principal) ([]uint64, error) {
	return viewed(s, func(v *view) ([]uint64, error) {
		if j, err := v.journal(tidemark.ReaderID(user)); err != nil || j.polled == 0 {
			return nil, err
		}
		return v.indexed(appendPolledKey(nil, tidemark.ReaderID(user), 1), unlimited)
	})
}
