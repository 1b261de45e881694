package pebblestore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// Batch collects writes that become visible together, with the applied record that they lead to. It is
// the only way to write. Its reads see its own writes. It keeps no memory of its caller's after Commit.
//
// A batch ends by Commit or Discard; until then no other one may begin. The first error of a write is
// returned by Commit. A read that needs the content of a run returns a *query.ArchivedError, and the batch goes on.
type Batch struct {
	stage

	applied *raftlog.Applied
	// level is the feature level, or 0 if the batch does not change it.
	level uint32
	// access has the access rules, or is nil if the batch does not change them.
	access *access.Rules
	// changesUpkeep says that the batch changes a record that Store.upkeep remembers.
	changesUpkeep bool
	// nextNumber is the number of the next timeline, or 0 if the batch has created none.
	nextNumber uint64
	// entry is the log entry that is being applied.
	entry logEntry
	batchFeatures
	// now is the time of the garbage that the batch makes.
	now tidemark.Time
	// unkept takes the changes of summaries below SummaryLevel.
	unkept summary
}

// logEntry is what a batch knows of the log entry that it applies.
type logEntry struct {
	index uint64
	// actor is who has sent the command, if that is known.
	actor tidemark.Principal
	entryFeatures
}

// stage is the lower half of a batch: the records and heads that wait for the commit, and the memory that the next
// batch uses again. Batch composes the writes of the state machine from it.
type stage struct {
	store  *Store
	engine engineBatch // empty if err says why there is none
	view   view
	err    error
	done   bool
	// number tells the batches of a store apart.
	number uint32

	// heads are the heads that the batch has changed. They are written at its commit, however often they
	// changed. found is the one that was looked for last.
	heads []residentHead
	found residentHead
	// touched are timelines whose cursors or marks the batch has changed.
	touched []uint64
	// changes are those since the last EndEntry.
	changes []query.ChangeRun
	cursor  lastCursor
	// key and value are memory for what is being written.
	key, value []byte
}

// writer has what the writer of a store remembers from batch to batch. It is a cache of the truth in
// the store.
type writer struct {
	heads resident[headRow]
	// sent has the ordinals of the last messages of users; see senders.go. sentEpochs counts how often a
	// timeline was deleted lately. It is a part of the keys of sent, so the ordinals before are not found.
	sent        resident[sentRow]
	sentEpochs  map[uint64]uint32
	recipients  recipientSets
	members     knownMembers
	batch       stage // the last one, for its memory
	prefetching prefetching
	warming     warming
	lastUser    lastUser
	writerFeatures
	// absent has the ids that the last Prefetch of the open batch has not found.
	absent map[absentID]bool
	// changedHeads counts the heads that batches wrote, and coldHeads those that they read from the store.
	// evicted says that heads were dropped for want of memory. These three are safe for concurrent use.
	changedHeads, coldHeads atomic.Uint64
	evicted                 atomic.Bool
	// coldReads is coldHeads for reads.
	coldReads atomic.Uint64
	// replaying is set while Options.DeferCompactions is in force.
	replaying atomic.Bool
}

func newWriter(o *Options) writer {
	return writer{
		heads:      newResident[headRow](o.ResidentBytes / 4 * 3),
		sent:       newResident[sentRow](o.ResidentBytes / 10),
		absent:     make(map[absentID]bool),
		sentEpochs: make(map[uint64]uint32),
		recipients: newRecipientSets(o.ResidentBytes / 10),
		members:    knownMembers{lists: make(map[uint64]*Members), limit: o.ResidentBytes / 20},
	}
}

// forget drops everything: the store does not have what the writer remembers.
func (w *writer) forget() {
	w.heads.clear()
	w.sent.clear()
	w.reset()
	w.warming = warming{paid: w.lookups()}
}

// reset empties every cache, and keeps the memory of those that had few rows.
func (w *writer) reset() {
	w.heads.reset()
	w.sent.reset()
	clear(w.sentEpochs)
	w.recipients.clear()
	w.members.clear()
	w.onReset()
}

// maxSentEpochs bounds sentEpochs.
const maxSentEpochs = 1 << 16

// forgetTimeline drops what belongs to a timeline that is being deleted.
func (w *writer) forgetTimeline(number uint64) {
	if n := len(w.sentEpochs); n == 0 || n > maxSentEpochs {
		w.sent.clear() // some keys have no epoch yet, or will have none
		clear(w.sentEpochs)
	}
	w.sentEpochs[number]++
	w.members.forget(number)
}

// NewBatch starts a batch. It panics if another one is open: two writers would be a bug that costs
// messages.
func (s *Store) NewBatch() *Batch {
	opened, err := s.db.NewBatch()
	if err != nil {
		return &Batch{stage: stage{store: s, err: err}}
	}
	s.shared.withdraw()
	s.recorder.serial++
	w := &s.writer
	if w.heads.trim() {
		w.evicted.Store(true)
	}
	clear(w.absent)
	w.sent.trim()
	last := &w.batch
	clear(last.heads)
	b := &Batch{stage: stage{
		store: s, engine: engineBatch{opened, &s.purgedTables}, number: last.number + 1,
		heads: last.heads[:0], changes: last.changes[:0], key: last.key, value: last.value,
	}}
	if b.number == 0 { // all rows say that they were changed in an earlier batch
		w.forget()
		b.number = 1
	}
	b.view = view{rows: rows{iter: opened.Iterator(), key: last.view.key}, index: opened.Index(), pending: &w.heads}
	b.view.queues = queueView{fronts: &s.fronts, ofBatch: true}
	b.entry.index = opened.Index() + 1
	w.warm(b.view.iter)
	return b
}

// BeginCommand says that the next writes are those of a command of the log entry with the index.
func (b *Batch) BeginCommand(index uint64, command int) {
	b.afterCommand()
	if b.entry.index != index {
		b.entry = logEntry{index: index}
	}
	b.entry.actor = ""
	b.onCommand(command)
}

// SetActor names who makes the changes of participants until the next command. A name needs DialogLevel.
func (b *Batch) SetActor(actor tidemark.Principal) { b.entry.actor = actor }

// fail keeps the first error.
func (b *stage) fail(err error) {
	if b.err == nil {
		b.err = err
	}
}

// TimelineID returns the id of the timeline with a number, which must exist.
func (b *Batch) TimelineID(number uint64) (tidemark.TimelineID, error) {
	if b.err != nil {
		return "", b.err
	}
	return b.view.timelineID(number)
}

// Message returns a message that Lookup found. Its Timeline is empty.
func (b *Batch) Message(number uint64, seq tidemark.SeqID) (tidemark.Message, error) {
	record, err := b.record(number, seq)
	if err != nil {
		return tidemark.Message{}, err
	}
	return decodeMessage("", appendMessageKey(nil, number, seq), record)
}

// Digest returns the digest of an entry that the timeline has.
func (b *Batch) Digest(number uint64, seq tidemark.SeqID) (tidemark.Digest, error) {
	if b.err != nil {
		return tidemark.Digest{}, b.err
	}
	return b.view.digestOf(number, seq)
}

// ServerTime returns the server time of an entry that the timeline has. Of an archived one it returns that of the
// last entry of its run.
func (b *Batch) ServerTime(number uint64, seq tidemark.SeqID) (tidemark.Time, error) {
	if b.err != nil {
		return 0, b.err
	}
	return b.view.timeOf(number, seq, atLatest)
}

// IsReference reports whether a message of the timeline is an entry of an inbox, whose content belongs
// to another timeline.
func (b *Batch) IsReference(number uint64, seq tidemark.SeqID) (bool, error) {
	record, err := b.record(number, seq)
	return isReference(record), err
}

// record returns the record of an entry that the timeline has.
func (b *stage) record(number uint64, seq tidemark.SeqID) ([]byte, error) {
	if b.err != nil {
		return nil, b.err
	}
	return b.view.record(number, seq)
}

// PutMessage writes a message, its dedupe entry, and its entry in the index of senders. The caller puts
// the head. The message's Timeline is not written, and neither is the content of a revision entry, which
// is in the message that it revises (see ReplaceMessage).
func (b *Batch) PutMessage(number uint64, m *tidemark.Message, content tidemark.ContentHash) {
	b.putMessage(number, m, content)
	b.afterAppend(number, m)
}

// PutRevisionEntry is PutMessage for a revision entry whose size is not in the head's Bytes.
func (b *Batch) PutRevisionEntry(number uint64, m *tidemark.Message, request tidemark.ContentHash) {
	if record := b.putMessage(number, m, request); record != nil {
		record[1] |= flagUncounted
	}
	b.afterAppend(number, m)
}

func (b *Batch) putMessage(number uint64, m *tidemark.Message, content tidemark.ContentHash) (record []byte) {
	b.beforeAppend(number, m)
	s, err := b.extend(number, m.SeqID)
	if err == nil {
		err = b.raiseCeiling(number, m)
	}
	if err == nil {
		err = b.onAppend(number, m)
	}
	if err != nil {
		b.fail(err)
		return nil
	}
	if m.Revises == nil {
		b.indexClientTime(number, &s.times, m.SeqID, m.ClientTime)
	}
	id := spell(m.ID, s.isLean(m.SeqID))
	record = b.putRecord(number, m, id)
	b.key = appendDedupeKey(b.key[:0], number, id)
	b.value = dedupeOf(m, s, content[:]).append(b.value[:0])
	b.engine.Set(b.key, b.value)
	if m.Revises != nil {
		b.countSent(number, s, revisions, m.SeqID)
	} else if user := CountedUser(m); user != "" {
		b.onSent(number, m, b.countSent(number, s, user, m.SeqID))
	}
	b.changed(tidemark.ChangeAppended, number, m.SeqID)
	b.store.recorder.message(number, m)
	return record
}

// ReplaceMessage writes a message that exists already, with its revision. Its former content is erased.
func (b *Batch) ReplaceMessage(number uint64, m *tidemark.Message) {
	if b.err == nil {
		b.putRecord(number, m, spell(m.ID, b.Level() >= LeanLevel))
		b.engine.Purge(b.key)
		b.store.recorder.removing(number)
		b.fail(b.onRevise(number, m))
	}
}

// putRecord encodes a message straight into the memory of the store, and returns its record.
func (b *stage) putRecord(number uint64, m *tidemark.Message, id storedID) []byte {
	b.key = appendMessageKey(b.key[:0], number, m.SeqID)
	record := b.putEntry(number, messageRecordSize(m, id))
	if written := appendMessage(record[:0], m, id); len(written) != len(record) {
		panic(fmt.Sprintf("pebblestore: message record has %d bytes, not %d", len(written), len(record)))
	}
	return record
}

// putEntry returns the memory for the record of n bytes of an entry of a timeline, whose key is in b.key.
func (b *stage) putEntry(number uint64, n int) []byte {
	if row := b.found.row; row != nil && row.number == number {
		return b.engine.PutAt(&row.messages, b.key, n)
	}
	return b.engine.Put(b.key, n)
}

// SetApplied sets the applied record that the batch leads to. Its index is at least the present one.
func (b *Batch) SetApplied(a raftlog.Applied) { b.applied = &a }

// Commit publishes the batch, all of it or nothing. It does not wait for the disk; see Sync. It ends the
// batch even if it fails.
func (b *Batch) Commit() error {
	if b.done {
		return errors.New("commit batch: it has ended already")
	}
	defer b.Discard()
	if b.err != nil {
		return fmt.Errorf("commit batch: %w", b.err)
	}
	if b.applied == nil || b.applied.Index < b.engine.Index() {
		return fmt.Errorf("commit batch: it must set an applied index of at least %d", b.engine.Index())
	}
	b.writeHeads()
	if b.nextNumber != 0 {
		b.engine.Set(keyNextNumber, binary.BigEndian.AppendUint64(b.value[:0], b.nextNumber))
	}
	level, record := b.Level(), appendApplied(nil, b.applied)
	if b.changesUpkeep {
		defer b.store.upkeep.change()()
	}
	b.beforeCommit()
	// The rules come first: whoever sees what followed a revocation must see the revocation.
	rules := b.store.access.Swap(b.Access())
	if err := b.engine.Commit(b.applied.Index, record); err != nil {
		b.store.access.Store(rules)
		b.onFailedCommit()
		return err
	}
	b.store.fronts.committed(b.view.queues.added)
	b.store.level.Store(level)
	b.store.touched.committed(b.heads, b.touched)
	b.store.shared.share(&b.store.writer.heads, record)
	b.store.recorder.committed(b.heads, b.applied.Index)
	b.end()
	b.afterCommit()
	return nil
}

// Discard drops the batch. It has no effect after Commit.
func (b *Batch) Discard() {
	if b.done {
		return
	}
	if b.engine.Batch != nil && b.engine.Wrote() || len(b.heads) > 0 {
		b.store.writer.forget() // it remembers what was not committed
	}
	b.end()
}

// end leaves the memory of the batch to the next one.
func (b *stage) end() {
	b.done = true
	if b.engine.Batch == nil {
		return
	}
	b.store.writer.batch = stage{
		number: b.number, heads: b.heads, changes: b.changes, key: b.key, value: b.value,
		view: view{rows: rows{key: b.view.key}},
	}
	b.store.recorder.reset()
	b.engine.Discard()
}
