package query

import "tidemark"

// SyncPosition is how far a reader is in one timeline.
type SyncPosition struct {
	Timeline tidemark.TimelineID
	// After is the last SeqID that the reader has; 0 for none.
	After tidemark.SeqID
	// FromCursor uses the delivered mark of SyncQuery.Reader's cursor instead of After.
	FromCursor bool
	// Digests are digests that the reader has of messages up to After, in ascending order of SeqID.
	// There are none with FromCursor.
	Digests []Point
	// Class is the priority of the timeline: lower classes are served first.
	Class uint8
	// CatchUp is nil for all entries.
	CatchUp *CatchUp
}

// CatchUp asks for entries without other users' reactions, and without superseded revisions.
type CatchUp struct {
	// Last ends the interval, unless it is 0.
	Last tidemark.SeqID
	// SkipAbove, if not nil, asks for only the revision entries and participation events of an interval with more
	// messages than this. 0 always skips.
	SkipAbove *uint64
	// NewestStored has an answer that skips leave out the revisions of later messages, unless it is tidemark.NoTime.
	NewestStored tidemark.Time
}

// CaughtUpBytes bounds the encoded size of a CaughtUp without its previous digests.
const CaughtUpBytes = 40

// CaughtUp says how far the answer to a CatchUp reaches.
type CaughtUp struct {
	// Point is the last entry that was sent or left out. It is zero if there is none.
	Point
	// PreviousDigests has the digest before each message, or zero if the entry before it is in the answer too.
	PreviousDigests []tidemark.Digest
	Skipped         bool
}

// SyncQuery asks for the news in many timelines, read from one consistent view.
type SyncQuery struct {
	// Reader is the reader whose cursors the answer shows; empty for none.
	Reader tidemark.ReaderID
	// Positions name each timeline at most once.
	Positions []SyncPosition
	// MaxBytes bounds the answer, as the ReplyBytes methods count it. The answer has at least one
	// message, even if that exceeds MaxBytes, so that a reader always makes progress.
	MaxBytes int
	// MaxMessages bounds the messages from each timeline.
	MaxMessages int
	// Turn selects the timeline of each class that is served first: number Turn of those with news,
	// modulo their count. Choose it at random for each call, so that no timeline starves.
	Turn uint64
	// SkipHidden leaves out the timelines that the Viewer may not see, instead of failing.
	SkipHidden bool
}

// SyncTimeline is the news in one timeline. For a timeline that does not exist, the head is empty
// and has no number. A deleted timeline is included if the reader has messages of it.
type SyncTimeline struct {
	Head tidemark.Head
	// Diverged, if not nil, says that the reader has messages that this replica does not have. If
	// the timeline merely ends too early, the replica may still receive them. Messages is empty
	// then.
	Diverged *tidemark.DivergedError
	// After is the position that the query gave, or that FromCursor selected, and Class the class
	// that the timeline was served in.
	After tidemark.SeqID
	Class uint8
	// Messages are contiguous. They start right after After or, if those messages are gone, at
	// Head.First, or at the floor of Cursor. Messages is empty if other timelines used up MaxBytes.
	Messages []tidemark.Message
	// PreviousDigest is the digest before the first of Messages, if there are any.
	PreviousDigest tidemark.Digest
	// More reports that the timeline has further messages after Messages.
	More bool
	// Cursor is the cursor of SyncQuery.Reader, with zero marks if it has none. Messages has no
	// message before its floor.
	Cursor tidemark.Cursor
	// Unread counts the messages that the reader has not read; see CursorPage.Unread.
	Unread uint64
	// CatchUp is that of the position. With it, Messages are not contiguous, and More is about its interval.
	CatchUp  *CatchUp
	CaughtUp CaughtUp
}

// SyncPage is the answer to a SyncQuery. It has only timelines with news, in the order in which
// they were served. Timelines without new messages come last, whatever their class.
type SyncPage struct {
	Timelines []SyncTimeline
	// More reports that there is further news, in Timelines or elsewhere.
	More bool
	// Applied is a log index that covers everything in the page.
	Applied uint64
}

// ReplyBytes returns an upper bound, and a close one, of the encoded size of the timeline in the
// answer, without its messages.
func (p *SyncQuery) ReplyBytes(timeline tidemark.TimelineID) int {
	const head, cursor = 192, 118 // tags, lengths, SeqIDs, times and digests
	if p.Reader == "" {
		return head + len(timeline)
	}
	return head + len(timeline) + cursor + len(timeline) + len(p.Reader)
}
