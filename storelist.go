package tidemark

// These types are the requests and answers for listing what a store holds. Programs that use the SDK do not need them.
// They are here so that programs that embed pebblestore can name them; package internal/query has aliases.

// CursorPage is one page of cursors.
type CursorPage struct {
	Cursors []Cursor
	// Heads are the heads of the cursors' timelines, parallel to Cursors. In a page of one reader,
	// LastTime is the server time of the newest message.
	Heads []Head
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
	Time   Time
	Number uint64
}

// TimelineInfo is a timeline with the attributes that applications gave it.
type TimelineInfo struct {
	Head       Head
	Attributes Attributes
	// Participants is their number.
	Participants uint64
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
	Inboxes        []TimelineID
	// More reports that further inboxes follow.
	More bool
	// Applied is a log index that covers everything in the page.
	Applied uint64
}

// ChangeRun is a run of changes of one kind that one log entry made to one timeline.
type ChangeRun struct {
	Kind ChangeKind
	// Timeline is the timeline's number in the store.
	Timeline uint64
	// Seq is the first appended message, the first retained message after a trim, or the last SeqID
	// of a deleted timeline.
	Seq SeqID
	// Count is the number of changes: the number of appended messages, otherwise 1.
	Count uint64
	// User and Role are those of a ChangeParticipant, whose Seq is Participant.First. A removal has no role.
	User Principal
	Role ParticipantRole
	// Actor made a ChangeParticipant. It is empty if that is not known.
	Actor Principal
}

// Change is one change of the feed.
type Change struct {
	// Position is the position after the change.
	Position ChangePosition
	Kind     ChangeKind
	Timeline TimelineID
	// Seq is as in ChangeRun, for this change alone.
	Seq SeqID
	// Message is the appended message, or nil if it has since been removed.
	Message *Message
	// User and Role are as in ChangeRun.
	User Principal
	Role ParticipantRole
	// Actor is as in ChangeRun. Time is the cluster clock at a ChangeParticipant or a ChangeDialog, and otherwise 0.
	Actor Principal
	Time  Time
}

// ChangesQuery asks for a page of the change feed.
type ChangesQuery struct {
	// From is where the page starts.
	From ChangePosition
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
	Next ChangePosition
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
	// Deprecated: Use LastDescription, which has the same value.
	LastIs string
	// More reports that further records follow.
	More bool
}
