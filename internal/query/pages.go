package query

import (
	"sync"

	"tidemark"
)

// Direction is the direction in which a page extends from its start.
type Direction uint8

const (
	// Forward reads towards newer messages.
	Forward Direction = iota
	// Backward reads towards older messages.
	Backward
)

// Start says how Range gives the start of a page.
type Start uint8

const (
	// StartSeq starts at Range.Seq, inclusive, in either direction.
	StartSeq Start = iota
	// StartBefore starts before Range.Seq and reads backward.
	StartBefore
	// StartNewest starts at the last message and reads backward.
	StartNewest
	// StartTime starts forward at the first message whose server time is at least Range.Time, or
	// backward at the last one whose server time is at most Range.Time.
	StartTime
	// StartID starts at the message with Range.ID, in either direction.
	StartID
	// StartAround has that message in the middle of the page. The range goes forward, and has no end.
	StartAround
)

// Times are the instants from First to Last, with both. They are none if First is after Last.
type Times struct{ First, Last tidemark.Time }

// Has reports whether t is one of the times. It is false for tidemark.NoTime.
func (s *Times) Has(t tidemark.Time) bool { return t != tidemark.NoTime && t >= s.First && t <= s.Last }

// Range selects one page of a timeline.
type Range struct {
	Timeline  tidemark.TimelineID
	Start     Start
	Seq       tidemark.SeqID
	Time      tidemark.Time
	ID        tidemark.MessageID
	Direction Direction
	// Reader is the reader whose floor bounds the page; empty for none.
	Reader tidemark.ReaderID
	// Previous, if not zero, is the digest of the entry before Seq in this store. A forward read of entries that were
	// just applied then reads nothing older.
	Previous tidemark.Digest
	// Count asks for Head.NonMessages in the page.
	Count bool
	// Limit and MaxBytes bound the page in messages and in bytes, as counted by Message.ReplyBytes.
	// Both must be positive. A page has at least one message, even if that exceeds MaxBytes, so
	// that a reader always makes progress.
	Limit    int
	MaxBytes int
	// Memory, if not nil, is reused for the messages of the page. They are valid until it is used
	// for another page or given to another caller. If it is nil, the page allocates its own memory.
	Memory *PageMemory
	// Tags, if not nil, selects messages by their tags, or asks for their summaries.
	Tags *tidemark.TagOptions
	// ToSeq, if not 0, is the last entry that the page may reach in its direction. ToTime, if not nil, takes its place:
	// the page ends with the last entry that has not passed this server time.
	ToSeq  tidemark.SeqID
	ToTime *tidemark.Time
	// ToID, if not empty, takes the place of ToSeq. If the reader sees no message with ID or ToID, the read fails with
	// tidemark.ErrMessageNotFound.
	ToID tidemark.MessageID
	// ExcludeID and ExcludeToID leave out the messages of ID and ToID.
	ExcludeID, ExcludeToID bool
	// ClientTimes, if not nil, selects the entries with one of these client times.
	ClientTimes *Times
	// WithoutRedacted leaves out redacted messages.
	WithoutRedacted bool
	// Sender, if not empty, selects the entries of a user, or of one device if it has the form user#device.
	Sender string
	// MessagesOnly selects the messages that a screen draws. It leaves out revision entries, reactions, expired
	// messages without replies, redacted silent messages, and references whose message is gone.
	MessagesOnly bool
}

// Selects reports whether the range may leave entries out, or asks for more than the entries.
func (r *Range) Selects() bool {
	return r.Tags != nil || r.MessagesOnly || r.Sender != "" || r.WithoutRedacted || r.ClientTimes != nil
}

// NamesID reports whether the range starts or ends at a message id.
func (r *Range) NamesID() bool { return r.ID != "" || r.ToID != "" }

// CheckEnd refuses an end that is behind a start by SeqID or by id, because the caller has most likely forgotten the
// direction. Seq must be set also for an id. An end just behind a SeqID is an empty range, as after the last page.
func (r *Range) CheckEnd(field string, end tidemark.SeqID) error {
	from, to := r.Seq, end
	if r.Direction == Backward {
		from, to = to, from
	}
	if from > to && (r.Start == StartBefore || r.Start == StartID || (r.Start == StartSeq && from-to > 1)) {
		return EndBehindStart(field, r.Direction)
	}
	return nil
}

// EndBehindStart returns the refusal of the field that has such an end.
func EndBehindStart(field string, direction Direction) error {
	if direction == Forward {
		return tidemark.Invalid(field, "is before the start, and the read goes forward")
	}
	return tidemark.Invalid(field, "is after the start, and the read goes backward")
}

// PageMemory is reusable memory for the messages of one page at a time. The zero value is ready for
// use; it grows as pages need it.
type PageMemory struct {
	// Messages and Bytes belong to the code that fills the page: the messages, and the memory that
	// their texts and payloads point into.
	Messages []tidemark.Message
	Bytes    []byte
}

// Page is a run of messages, which is contiguous unless the Range selects some. They are in
// ascending order of SeqID, whichever direction they were read in.
type Page struct {
	Messages []tidemark.Message
	// More reports that the timeline has further messages in the direction of the range, before its end.
	More bool
	// PreviousDigest is the digest before the first of Messages.
	PreviousDigest tidemark.Digest
	// Head is the timeline's head in the same consistent view.
	Head tidemark.Head
	// Floor is the floor of Range.Reader. The page has no message before it, even if the timeline
	// does.
	Floor tidemark.SeqID
	// Applied is a log index that covers everything in the page.
	Applied uint64
	// Next is where the next page starts, if More is set and the range selects or has StartAround.
	Next tidemark.SeqID
	// Older is where the backward page before one with StartAround starts, or 0 if there is nothing older.
	Older tidemark.SeqID
	// Summaries are those of Messages that are not empty, and PreviousDigests has the digest before each of Messages.
	Summaries       []tidemark.MessageSummary
	PreviousDigests []tidemark.Digest
}

var pageMemories = sync.Pool{New: func() any { return new(PageMemory) }}

// TakePageMemory returns memory for a page that is used up as soon as it was read. Release ends its
// use.
func TakePageMemory() *PageMemory { return pageMemories.Get().(*PageMemory) }

// Release ends the use of the page that the memory was for.
func (m *PageMemory) Release() {
	clear(m.Messages) // so that they keep nothing else alive
	pageMemories.Put(m)
}

// MaxExplained bounds how many inboxes and how many cursors one explanation lists; its counts cover
// all of them. DefaultExplained applies if the request gives no limit.
const (
	MaxExplained     = 10_000
	DefaultExplained = 1_000
)

// Explained is everything that a node knows about one message, read from one consistent view.
type Explained struct {
	Message tidemark.Message
	// Index is the index of the log entry that appended the message. It is 0 if the change feed,
	// which records it, no longer reaches back that far.
	Index uint64
	// InboxCount counts the inboxes that the message was delivered to, and Inboxes lists the first
	// of them. Deliveries are recorded for messages appended at feature level 8 or later.
	InboxCount int
	Inboxes    []tidemark.InboxEntry
	// CursorCount counts the timeline's cursors. DeliveredCount and ReadCount count those whose
	// delivered and read marks have reached the message. Cursors lists the first of DeliveredCount.
	CursorCount, DeliveredCount, ReadCount uint64
	Cursors                                []tidemark.Cursor
	Head                                   tidemark.Head
	// Applied is a log index that covers everything above.
	Applied uint64
}

// CursorPage is one page of cursors.
type CursorPage struct {
	Cursors []tidemark.Cursor
	// Heads are the heads of the cursors' timelines, parallel to Cursors. In a page of one reader,
	// LastTime is the server time of the newest message.
	Heads []tidemark.Head
	// Unread counts, parallel to Cursors, the messages that each reader has not read: retained
	// messages after its read mark and not below its floor, without redacted ones and those of the
	// reader's own user. It is nil if the query did not ask for it.
	Unread []uint64
	// Hidden marks, parallel to Cursors, those of timelines in which the viewer is no participant. It is nil in a
	// page that was read without a viewer.
	Hidden []bool
	// More reports that further cursors follow.
	More bool
	// Applied is a log index that covers everything in the page.
	Applied uint64
}

// Activity is a timeline's sort key in a listing by latest activity: the server time of its newest
// message, and its number.
type Activity struct {
	Time   tidemark.Time
	Number uint64
}

// TimelineInfo is a timeline with the attributes that applications gave it.
type TimelineInfo struct {
	Head       tidemark.Head
	Attributes tidemark.Attributes
	// Participants is their number.
	Participants uint64
	// ActiveTime is the server time of the newest message that is not silent, or NoTime if the timeline holds none.
	ActiveTime tidemark.Time
}

// TimelinePage is one page of timelines, in byte order of their ids.
type TimelinePage struct {
	Timelines []TimelineInfo
	// More reports that further timelines follow.
	More bool
	// Applied is a log index that covers everything in the page.
	Applied uint64
}

// RecipientPage is one page of a recipient set, in byte order.
type RecipientPage struct {
	// Version counts the changes of the set, and Count its inboxes. Both are 0 for a set that was
	// never changed.
	Version, Count uint64
	Inboxes        []tidemark.TimelineID
	// More reports that further inboxes follow.
	More bool
	// Applied is a log index that covers everything in the page.
	Applied uint64
}

// ChangeRun is a run of changes of one kind that one log entry made to one timeline.
type ChangeRun struct {
	Kind tidemark.ChangeKind
	// Timeline is the timeline's number in the store.
	Timeline uint64
	// Seq is the first appended message, the first retained message after a trim, or the last SeqID
	// of a deleted timeline.
	Seq tidemark.SeqID
	// Count is the number of changes: the number of appended messages, otherwise 1.
	Count uint64
	// User and Role are those of a ChangeParticipant, whose Seq is Participant.First. A removal has no role.
	User tidemark.Principal
	Role tidemark.ParticipantRole
	// Actor made a ChangeParticipant. It is empty if that is not known.
	Actor tidemark.Principal
}

// Change is one change of the feed.
type Change struct {
	// Position is the position after the change.
	Position tidemark.ChangePosition
	Kind     tidemark.ChangeKind
	Timeline tidemark.TimelineID
	// Seq is as in ChangeRun, for this change alone.
	Seq tidemark.SeqID
	// Message is the appended message, or nil if it has since been removed.
	Message *tidemark.Message
	// User and Role are as in ChangeRun.
	User tidemark.Principal
	Role tidemark.ParticipantRole
	// Actor is as in ChangeRun. Time is the cluster clock at a ChangeParticipant or a ChangeDialog, and otherwise 0.
	Actor tidemark.Principal
	Time  tidemark.Time
}

// ChangesQuery asks for a page of the change feed.
type ChangesQuery struct {
	// From is where the page starts.
	From tidemark.ChangePosition
	// Prefix selects timelines by the start of their ids; empty selects all.
	Prefix string
	// MaxChanges and MaxBytes bound the page; Message.ReplyBytes counts the bytes. A page may
	// exceed MaxBytes by having one change, so that a reader always makes progress.
	MaxChanges, MaxBytes int
	// WithDialogs adds the changes of dialogs, and WithInboxes the inbox entries of each message.
	WithDialogs, WithInboxes bool
}

// ChangesPage is one page of the change feed, read from one consistent view.
type ChangesPage struct {
	Changes []Change
	// Next is where the next page starts. It may be past changes that Prefix excluded.
	Next tidemark.ChangePosition
	// More reports that the store holds changes after Next.
	More bool
	// Applied is the applied index of the view that the page was read from.
	Applied uint64
}

// StatePart summarizes a run of consecutive records that a replica holds at one log index. Replicas
// are compared by it: equal digests from the same start mean equal records.
type StatePart struct {
	// Records counts the records, and Bytes the bytes of their keys and values.
	Records, Bytes uint64
	// Digest is the SHA-256 of, for each record: u32 size of key, u32 size of value (big-endian),
	// key, value.
	Digest [32]byte
	// Last is the key of the last record, and LastDescription describes that record in words.
	Last            []byte
	LastDescription string
	// More reports that further records follow.
	More bool
}
