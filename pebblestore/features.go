package pebblestore

import (
	"math"
	"sync/atomic"

	"tidemark"
	"tidemark/internal/query"
)

// The messenger's features use the database freely. The database reaches them only through the functions of this
// file, and through their rows in tables.go. TestDatabaseNamesNoFeature in testbed/repo/lint holds that direction.
//
// The file is therefore the checklist of a new feature: go through it, and add a call wherever the feature has
// something to do. The calls are plain, because their order matters and an append must not pay for a registry.
//
// A function that begins with before, on or after tells the features of a step. One that begins with features asks
// them a question.

// What the features keep in the database's types. Each of these is embedded there, and no file of the database uses
// its fields.

type storeFeatures struct {
	dialogs dialogCache
	// newDevices says which lists of devices in that cache still hold.
	newDevices newDevices
	receipts   receiptCache
	threads    threadCache
	// dialogWatcher is that of WatchDialogs.
	dialogWatcher atomic.Pointer[func([]query.DialogNews)]
	// someAlwaysFanOut is that of dialogState, or is set a little earlier.
	someAlwaysFanOut atomic.Bool
}

type writerFeatures struct {
	spills   journalSpills
	tagNames tagNames
}

// senderFeatures is a part of each sentRow, so it has no pointers.
type senderFeatures struct {
	// indexed has the entries that the index of users is known to have.
	indexed traceKind
}

type batchFeatures struct {
	// news is what the watcher of dialogs gets at the commit.
	news []query.DialogNews
	// moves is what Store.receipts gets at the commit, and threadNotes what Store.threads gets.
	moves       []cursorMove
	threadNotes []threadNote
	untold      untoldTimelines
}

// entryFeatures begins empty with each log entry.
type entryFeatures struct {
	command int
	// touched has the timelines of Touch, with a bit for each query.NewsKind. journaled counts the journals that it
	// has written.
	touched   map[uint64]uint8
	journaled uint64
	// quiet keeps changes of dialogs out of the feed and the news.
	quiet bool
	// counted is the dialog whose settings the command has changed last.
	counted dialogName
}

// trimFeatures goes from beforeTrim to onTrim.
type trimFeatures struct{ line mainLine }

type viewFeatures struct {
	// blocked is the last answer of blockedBy.
	blocked *blockedSenders
}

type sourceFeatures struct {
	// ended has the participations that were searched for gaps.
	ended map[inboxIn][]Former
}

type selectionFeatures struct {
	tags tagReader
	// tagged has the series of the tags that the page asks for, or else classes has what the index knows of each entry.
	tagged  []*seriesWalk
	classes *seriesWalk
}

type pullFeatures struct {
	// catching has the positions with a query.CatchUp, by their place in served. leftOut and counted are their steps.
	catching         map[int]*catchingUp
	leftOut, counted int
}

type checkFeatures struct {
	dialogs     dialogCounts
	dialogState dialogState
	users       userCounts
}

// A store is opened, or gets another state.

func (s *Store) onOpen(o *Options) {
	s.dialogs.limit = o.ResidentBytes / 20
	s.threads.limit = o.ResidentBytes / 20
}

// onLoad is called with a state that has just come into force, by Open or by Install.
func (s *Store) onLoad(v *view, level uint32) error {
	if level < DialogLevel {
		return nil
	}
	state, err := v.dialogState()
	s.someAlwaysFanOut.Store(state.someAlwaysFanOut)
	return err
}

// beforeInstall stops the caches that must serve no view while a snapshot replaces the state.
func (s *Store) beforeInstall() {
	s.threads.suspend()
	s.newDevices.setAll(math.MaxUint64)
}

// onInstall is called when the state has been replaced.
func (s *Store) onInstall() {
	s.dialogs.clear()
	s.receipts.clear()
}

// afterInstall follows each beforeInstall, also if the old state has stayed.
func (s *Store) afterInstall() {
	s.newDevices.setAll(s.Applied().Index)
	s.threads.resume(s.Applied().Index)
}

// onReset is called when the writer empties its caches.
func (w *writer) onReset() { w.spills.clear() }

// onRehearse gives the stand-in of a rehearsal what a batch reads from the memory of its store.
func (s *Store) onRehearse(standIn *Store) { standIn.someAlwaysFanOut.Store(s.someAlwaysFanOut.Load()) }

// A batch applies commands, and ends.

// onCommand is called before the writes of each command, with its place in the log entry.
func (b *Batch) onCommand(command int) {
	b.entry.command = command
	b.entry.counted = dialogName{}
}

// afterCommand is called before the next command begins, and before the log entry ends.
func (b *Batch) afterCommand() { b.fail(b.Dialogs().tellUntold()) }

// featuresAwaitCommit reports whether a commit would have an effect even without a written record.
func (b *Batch) featuresAwaitCommit() bool { return len(b.news)+len(b.moves) > 0 }

// beforeCommit is called before any view has the batch.
func (b *Batch) beforeCommit() {
	b.store.receipts.committing(b.moves)
	b.store.threads.committing(b.threadNotes, b.applied.Index)
}

// onFailedCommit takes back what beforeCommit has announced.
func (b *Batch) onFailedCommit() { b.store.receipts.clear() }

// afterCommit is called when the batch is visible and has ended.
func (b *Batch) afterCommit() { b.store.publishNews(b.news) }

// An entry is added or changed.

// onPrefetch plans the keys that a message is going to write.
func (b *stage) onPrefetch(row *headRow, entry *Upcoming) {
	if entry.Tags != "" {
		b.planTags(row, entry.Tags)
	}
}

// beforeAppend may change a message or a revision entry, while the head is still the one before it.
func (b *Batch) beforeAppend(number uint64, m *tidemark.Message) { b.giveGap(number, m) }

// onExtend is called before any entry is added, also a reference.
func (b *Batch) onExtend(number uint64, seq tidemark.SeqID) error {
	return b.Tags().extending(number, seq)
}

// onAppend indexes a message or a revision entry, whose record is not written yet.
func (b *Batch) onAppend(number uint64, m *tidemark.Message) error {
	if err := b.Tags().appended(number, m); err != nil {
		return err
	}
	return b.Timers().appended(number, m)
}

// onSent is called when the index of senders has counted a message. first is the result of countSent.
func (b *Batch) onSent(number uint64, m *tidemark.Message, first bool) {
	b.indexSender(number, m, first)
}

// afterAppend is called when PutMessage or PutRevisionEntry has written an entry. The head is still the one before it.
func (b *Batch) afterAppend(number uint64, m *tidemark.Message) {
	b.fail(b.Dialogs().noteUntold(number))
	b.fail(b.Dialogs().takeNewSetting(number, m))
}

// afterReference is called when a timeline has got a reference.
func (b *Batch) afterReference(h *tidemark.Head) { b.fail(b.Dialogs().Touch(h.Timeline)) }

// onFirstReference is called if the first entry of a user in a timeline is a reference.
func (b *Batch) onFirstReference(h *tidemark.Head, user string) { b.indexReference(h, user) }

// onRevise is called when an edit or a redaction has replaced the record of a message.
func (b *Batch) onRevise(number uint64, m *tidemark.Message) error {
	if err := b.Tags().revised(number, m); err != nil {
		return err
	}
	return b.Dialogs().noteUntold(number)
}

// onMarkGone is called when a reference in a timeline is marked as gone.
func (b *Batch) onMarkGone(number uint64) error { return b.touchNumber(number) }

// onAttributes is called when the attributes of a timeline have been replaced.
func (b *Batch) onAttributes(number uint64) error { return b.touchNumber(number) }

// Entries are removed.

// beforeTrim reads what must outlast the entries before end. It must not write: the trim may yet need the archive.
func (b *Batch) beforeTrim(h *tidemark.Head, s *summary, end tidemark.SeqID) (kept trimFeatures, err error) {
	kept.line, err = b.Dialogs().afterTrim(h, s, end)
	return kept, err
}

// onTrim is called for the entries from a SeqID on, up to before another one. They may be fewer than beforeTrim saw.
func (b *Batch) onTrim(number uint64, from, to tidemark.SeqID, kept trimFeatures) error {
	if kept.line.trimmedEnd != 0 {
		b.Dialogs().putMainLine(number, kept.line)
	}
	if err := b.Tags().dropped(number, from, to); err != nil {
		return err
	}
	return b.Dialogs().noteUntold(number)
}

// onLose is onTrim for the entries of a run that was given up.
func (b *Batch) onLose(h *tidemark.Head, from, to tidemark.SeqID) {
	b.fail(b.Tags().dropped(h.Number, from, to))
	b.noteThread(userThreads{number: h.Number}, threadChange{})
	b.fail(b.Dialogs().Touch(h.Timeline))
}

// beforeDelete removes what the range deletions of a timeline will not reach (see table.deleted). It returns how many
// writes count towards the cost of the deletion.
func (b *Batch) beforeDelete(h *tidemark.Head) (writes int, err error) {
	if err := b.Dialogs().deleting(h); err != nil {
		return 0, err
	}
	if err := b.Timers().deleting(h.Number); err != nil {
		return 0, err
	}
	return b.indexRecipients(h.Number, false)
}

// onLeaveRemains is called when all cursors of a timeline become remains, which onCursorMove is not told.
func (b *Batch) onLeaveRemains(number uint64) {
	b.moves = append(b.moves, cursorMove{number: number, after: b.engine.Index()})
}

// onStep removes a bounded part of the remains of a deletion. It sets c.more if it leaves some.
func (c *cleanup) onStep() error { return c.deleteAuthors() }

// onDelete is called when the tables of a timeline have been deleted.
func (b *Batch) onDelete(number uint64) { b.noteThread(userThreads{number: number}, threadChange{}) }

// Cursors, conversations and recipient sets change.

// featuresTakeCursor reports whether a feature has stored a cursor, so that it needs no plain record.
func (b *Batch) featuresTakeCursor(number uint64, c *tidemark.Cursor) bool {
	if b.Level() >= DialogLevel && isUser(c.Reader) {
		b.fail(b.Dialogs().setMarks(number, c, nil))
		return true
	}
	// The view of what is hidden has only a floor. Any other mark of that reader needs a record.
	if b.Dialogs().hideAs(number, c.Reader, c.Floor) && c.Delivered == 0 {
		b.deleteStoredCursor(number, c.Reader)
		return true
	}
	return false
}

// onCursorMove is called for each write and deletion of a cursor. One that does not exist has no marks.
func (b *Batch) onCursorMove(number uint64, before, now *tidemark.Cursor) {
	b.noteMove(number, before, now)
}

// onParticipantRecord is called for each write and deletion of a participant's record, with the record before it.
func (b *Batch) onParticipantRecord(number uint64, before *participantRecord) {
	b.moves = append(b.moves, cursorMove{
		number: number, reader: tidemark.ReaderID(before.User), after: b.engine.Index(),
		ofParticipant: true, before: before.receiptsFrom(),
	})
}

// onNewCursor is called when a reader gets a cursor in one more timeline.
func (b *Batch) onNewCursor(reader tidemark.ReaderID) {
	b.store.newDevices.note(reader, b.engine.Index())
}

// beforeDeleteCursor is called also if the reader has no record.
func (b *Batch) beforeDeleteCursor(number uint64, reader tidemark.ReaderID) {
	b.Dialogs().hideAs(number, reader, 0)
}

// onEraseCursor is called when the record of a cursor has been deleted, also one among the remains of a deletion.
func (b *Batch) onEraseCursor(number uint64, c *cursorRecord) error {
	if c.version == 0 {
		return nil
	}
	return b.Dialogs().removed(number, c)
}

// onConversation is called when the record of a conversation has been written.
func (b *Batch) onConversation(number uint64, c *tidemark.Conversation) error {
	if b.Level() < DialogLevel {
		return nil
	}
	return b.Dialogs().noteConversation(number, c)
}

// onRecipient is called when an inbox enters a recipient set, or leaves it.
func (b *Batch) onRecipient(number uint64, inbox tidemark.TimelineID, in bool) {
	b.indexRecipient(number, inbox, in)
}

// Somebody reads.

// onDecode fits the message under a key to the viewer.
func (v *view) onDecode(key []byte, m *tidemark.Message) {
	if m.Gap != nil {
		number, _, _ := splitMessageKey(key)
		m.Gap = gapFrom(m, v.firstSeen[number])
	}
}

// onResolve completes an entry of the inbox with a number, which has got the content of its source.
func (s *sources) onResolve(m *tidemark.Message, inbox uint64, source *tidemark.Message, number uint64) (err error) {
	m.Gap, err = s.gapIn(m.Timeline, inboxIn{inbox, number}, source)
	return err
}

// featuresShareContent reports whether onResolve would show a source as it is, so that a tail need not read it.
func (v *view) featuresShareContent(inbox tidemark.TimelineID, source *tidemark.Message, number uint64) bool {
	return v.sharesGap(inbox, source, number)
}

// featuresKnowRemoval reports whether a removal below ViewLevel has left a record of a user.
func (v *view) featuresKnowRemoval(h *tidemark.Head, user tidemark.Principal) (bool, error) {
	if c, err := v.conversation(h.Number); c.Version == 0 || err != nil {
		return false, err
	}
	inbox, exists, err := v.head(tidemark.InboxOf(user))
	if !exists {
		return false, err
	}
	c, err := v.cleared(h.Number, &inbox)
	return c.End != 0, err
}

// onCountUnread returns view.unread as the features correct it, and sets the mentions of the cursor.
func (v *view) onCountUnread(h *tidemark.Head, c *tidemark.Cursor) (uint64, error) {
	n, err := v.unreadCounts(h, c)
	c.Mentions = n.mentions
	return n.unread, err
}

// onListHead completes a head that a list of cursors shows.
func (v *view) onListHead(h *tidemark.Head) (err error) {
	h.LastTime, err = v.lastMessageTime(h, v.viewerIn(h.Timeline))
	return err
}

// activeTime is query.TimelineInfo.ActiveTime. It follows from the counts, which timelines of every release have.
func (v *view) activeTime(h *tidemark.Head) (tidemark.Time, error) {
	switch seq, err := v.newestAloud(h, h.First, h.Last); {
	case err != nil || seq == 0:
		return tidemark.NoTime, err
	case seq == h.Last:
		return h.LastTime, nil
	default:
		return v.timeOf(h.Number, seq, atLatest)
	}
}

// onCatchUp takes the place of pulling.read for a position with a query.CatchUp.
func (p *pulling) onCatchUp(i, part int) error { return p.catchUp(i, part) }

// onSelect prepares a page that selects entries.
func (s *selection) onSelect(page *query.Page) error {
	s.tags = s.view.tagReader(&page.Head, page.Floor, s.options.User)
	s.walkTags()
	return s.tags.withThreads(&page.Head, s.options.User)
}

// onPass is selection.pass for the indexes of features.
func (s *selection) onPass(seq tidemark.SeqID) tidemark.SeqID { return s.passByClass(seq) }

// featuresKeepExpired reports whether a page of messages has one although it has expired.
func (s *selection) featuresKeepExpired(seq tidemark.SeqID) bool { return s.hasReplies(seq) }

// onSummarize returns what a page says beside a message.
func (s *selection) onSummarize(seq tidemark.SeqID) (tidemark.MessageSummary, error) {
	return s.tags.summary(seq)
}

// featuresKeepHot returns the first entry that must not go to the archive, or 0.
func (v *view) featuresKeepHot(h *tidemark.Head) (tidemark.SeqID, error) {
	return v.newestInLine(h, h.First, h.Last)
}

// The store is checked. A table whose keys begin with the number of a timeline has its own check in tables.go.

// onCheckMessage is called for each entry that is not compacted and no reference.
func (c *checker) onCheckMessage(h *tidemark.Head, m *tidemark.Message) error {
	if err := c.checkWillExpire(h.Number, m); err != nil || m.Revises != nil {
		return err
	}
	return c.checkAuthor(h, tidemark.UserOf(m.Sender), traceKindOf(m))
}

func (c *checker) onCheckRun(h *tidemark.Head, run *runRecord) error {
	return c.checkRunAuthors(h, run)
}

func (c *checker) onCheckCursor(h *tidemark.Head, cursor *cursorRecord) error {
	return c.checkDialog(h, cursor)
}

func (c *checker) onCheckRecipient(h *tidemark.Head, inbox tidemark.TimelineID) error {
	return c.checkIndexedRecipient(h, inbox)
}

func (c *checker) onCheckParticipant(h *tidemark.Head, user tidemark.ReaderID) error {
	if !c.dialogState.ready() {
		return nil
	}
	return c.mustHave(appendCursorKey(nil, h.Number, user))
}

// onCheckStore follows all timelines, and checks the tables that are checked as a whole.
func (c *checker) onCheckStore() error {
	for _, step := range []func() error{c.checkJournals, c.checkUsers, c.checkErasures, c.checkTimers, c.checkBlocks} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}
