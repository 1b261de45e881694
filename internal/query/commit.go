package query

import (
	"sync/atomic"

	"tidemark"
)

// CommitWatcher hears what the batches of a store append. The writer calls it, so no method may wait.
type CommitWatcher interface {
	// Follows reports whether anybody may follow a timeline. A wrong true only costs time.
	Follows(tidemark.TimelineID) bool
	// Committed is called when a batch that has changed a followed timeline is visible. It gets nil when a snapshot
	// has replaced the state.
	Committed(*Commit)
}

// Commit is what one batch did to the followed timelines. Nobody changes it.
type Commit struct {
	// Applied is the applied index after the batch.
	Applied   uint64
	Timelines []Growth
	// Bytes is about the memory that it holds.
	Bytes int
	// Serial counts the batches of the store, for Removals.
	Serial   uint64
	Removals *Removals
}

// Growth is a timeline whose head a batch has changed.
type Growth struct {
	Timeline tidemark.TimelineID
	Number   uint64
	Last     tidemark.SeqID
	// Inbox says that the batch has appended a reference.
	Inbox bool
	// Entries are in order, but any may be missing: only the store has those.
	Entries []LiveEntry
}

// LiveEntry is a message that was just appended, or a reference to one.
type LiveEntry struct {
	Content    *LiveMessage
	Reference  bool
	SeqID      tidemark.SeqID
	ServerTime tidemark.Time
	Digest     tidemark.Digest
}

// LiveMessage is a message as its own timeline shows it. All references to it share it.
type LiveMessage struct {
	tidemark.Message
	// Number is that of its timeline, and Inboxes how many its fan-out has reached.
	Number  uint64
	Inboxes int
}

// In returns the entry as a read of its timeline does.
func (e *LiveEntry) In(timeline tidemark.TimelineID) tidemark.Message {
	m := e.Content.Message
	if e.Reference {
		m.Source = &tidemark.Source{Timeline: m.Timeline, SeqID: m.SeqID, Digest: m.Digest}
		m.Timeline, m.SeqID, m.ServerTime, m.Digest = timeline, e.SeqID, e.ServerTime, e.Digest
	}
	return m
}

// Intact reports whether the timeline with a number has only grown since the batch began. Otherwise the store may
// show something else than the commit has.
func (c *Commit) Intact(number uint64) bool { return c.Removals.slot(number).Load() < c.Serial }

// Removals has for each timeline the last batch that has revised, trimmed or deleted something of it. Timelines share
// slots, so it may name a later one. It is safe for concurrent use.
type Removals [1024]atomic.Uint64

func (r *Removals) slot(number uint64) *atomic.Uint64 { return &r[number%uint64(len(r))] }

// Note records a removal. Call it before that becomes visible.
func (r *Removals) Note(number, serial uint64) { r.slot(number).Store(serial) }

// NoteAll is Note for all timelines.
func (r *Removals) NoteAll(serial uint64) {
	for i := range r {
		r[i].Store(serial)
	}
}
