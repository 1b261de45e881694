package pebblestore

import (
	"cmp"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/query"
)

const (
	// maxRecordedBytes bounds what is recorded of one batch. Tails read the rest from the store.
	maxRecordedBytes = 4 << 20
	// These are about the sizes of a query.LiveEntry, a query.Growth and a query.LiveMessage without texts.
	liveEntryBytes, growthBytes, liveMessageBytes = 48, 64, 256
)

// recorder notes what a batch appends to followed timelines, so that tails need not read it again. The batch calls it
// by itself. It belongs to the writer.
type recorder struct {
	// watcher is nil if nothing is recorded.
	watcher  query.CommitWatcher
	removals query.Removals
	serial   uint64

	entries []recordedEntry
	bytes   int
	// last is the message that was copied last. Its references follow it directly.
	last *query.LiveMessage
}

// recordedEntry is an entry of the timeline with a number. It has no content if only the store can show it.
type recordedEntry struct {
	number uint64
	query.LiveEntry
}

// WatchCommits sets the one watcher of the store's batches. Call it while no batch is open, and no snapshot is being
// installed.
func (s *Store) WatchCommits(w query.CommitWatcher) { s.recorder.watcher = w }

// reset forgets the batch that has ended.
func (r *recorder) reset() {
	clear(r.entries)
	r.entries, r.bytes, r.last = r.entries[:0], 0, nil
}

func (r *recorder) records(id tidemark.TimelineID) bool {
	return r.watcher != nil && r.bytes < maxRecordedBytes && r.watcher.Follows(id)
}

func (r *recorder) message(number uint64, m *tidemark.Message) {
	if r.records(m.Timeline) {
		r.add(number, query.LiveEntry{
			Content: r.content(number, m), SeqID: m.SeqID, ServerTime: m.ServerTime, Digest: m.Digest,
		})
	}
}

// reference records the last entry of an inbox.
func (r *recorder) reference(v *view, inbox *tidemark.Head, source *tidemark.Message, sourceNumber uint64) {
	if !r.records(inbox.Timeline) {
		return
	}
	e := query.LiveEntry{Reference: true, SeqID: inbox.Last, ServerTime: inbox.LastTime, Digest: inbox.Digest}
	if v.featuresShareContent(inbox.Timeline, source, sourceNumber) {
		e.Content = r.content(sourceNumber, source)
	}
	r.add(inbox.Number, e)
}

func (r *recorder) add(number uint64, e query.LiveEntry) {
	r.entries = append(r.entries, recordedEntry{number, e})
	r.bytes += liveEntryBytes
}

func (r *recorder) isLast(number uint64, seq tidemark.SeqID) bool {
	return r.last != nil && r.last.Number == number && r.last.SeqID == seq
}

// content returns a copy of a message, or nil if what a read shows of it depends on other records.
func (r *recorder) content(number uint64, m *tidemark.Message) *query.LiveMessage {
	if m.Revises != nil || m.Revision != nil || m.Timeline == "" {
		return nil
	}
	if r.isLast(number, m.SeqID) {
		return r.last
	}
	// By way of its record, the copy has exactly what a read finds, and its texts share one allocation.
	id := spell(m.ID, false)
	record := appendMessage(make([]byte, 0, messageRecordSize(m, id)), m, id)
	copied, _, err := decodeOwn(cloneID(m.Timeline), appendMessageKey(nil, number, m.SeqID), record)
	if err != nil {
		return nil // the read reports it
	}
	r.last = &query.LiveMessage{Message: copied, Number: number}
	r.bytes += liveMessageBytes + copied.ReplyBytes()
	return r.last
}

// cloneID returns an id that does not keep the memory of a log entry alive.
func cloneID(id tidemark.TimelineID) tidemark.TimelineID {
	return tidemark.TimelineID(strings.Clone(string(id)))
}

func (r *recorder) delivered(number uint64, seq tidemark.SeqID, inboxes int) {
	if r.isLast(number, seq) {
		r.last.Inboxes = inboxes
	}
}

// removing makes all that was recorded of a timeline stale, up to the end of the open batch.
func (r *recorder) removing(number uint64) { r.removals.Note(number, r.serial) }

// replacing makes all that was recorded stale.
func (r *recorder) replacing() { r.removals.NoteAll(r.serial) }

func (r *recorder) replaced() {
	if r.watcher != nil {
		r.watcher.Committed(nil)
	}
}

// committed is called when the batch is visible. It asks again which timelines are followed: a subscription that came
// during the batch may have read the store before the commit.
func (r *recorder) committed(heads []residentHead, applied uint64) {
	if r.watcher == nil {
		return
	}
	slices.SortFunc(r.entries, func(a, b recordedEntry) int {
		return cmp.Or(cmp.Compare(a.number, b.number), cmp.Compare(a.SeqID, b.SeqID))
	})
	timelines := make([]query.Growth, 0, min(len(heads), len(r.entries)))
	room := make([]query.LiveEntry, len(r.entries))
	for _, h := range heads {
		if r.watcher.Follows(h.timeline) {
			growth := r.growth(h, room)
			room = room[len(growth.Entries):]
			timelines = append(timelines, growth)
			r.bytes += growthBytes + len(h.timeline)
		}
	}
	if len(timelines) > 0 {
		r.watcher.Committed(&query.Commit{
			Applied: applied, Timelines: timelines, Bytes: r.bytes, Serial: r.serial, Removals: &r.removals,
		})
	}
}

// growth puts the entries of a timeline at the start of room.
func (r *recorder) growth(h residentHead, room []query.LiveEntry) query.Growth {
	g := query.Growth{Timeline: cloneID(h.timeline), Number: h.row.number, Last: h.row.last, Entries: room[:0]}
	at, _ := slices.BinarySearchFunc(r.entries, g.Number, func(e recordedEntry, number uint64) int {
		return cmp.Compare(e.number, number)
	})
	for ; at < len(r.entries) && r.entries[at].number == g.Number; at++ {
		e := &r.entries[at]
		g.Inbox = g.Inbox || e.Reference
		if e.Content != nil {
			g.Entries = append(g.Entries, e.LiveEntry)
		}
	}
	return g
}
