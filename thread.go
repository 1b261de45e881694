package tidemark

// The limits of lists of threads.
const (
	// MaxThreadPage bounds a page of unread threads.
	MaxThreadPage = 100
	// MaxDialogThreads bounds DialogThreads.Latest.
	MaxDialogThreads = 8
	// MaxThreadFollowers bounds the followers of one thread. A reply writes to each, as it does to each recipient.
	MaxThreadFollowers = 10_000
)

// Thread is a collapsed thread that a user follows, and that has unread replies.
type Thread struct {
	Timeline               TimelineID
	Root                   SeqID
	Unread, UnreadMentions uint64
	// NextMention is the oldest of the unread mentions, or 0.
	NextMention SeqID
	// FirstUnread and Last are the oldest and the newest unread reply. ActiveTime is the server time of Last.
	FirstUnread, Last SeqID
	ActiveTime        Time
	// Read, Following and Left are only in a list of all of a user's threads, which has no counts. Read is the SeqID up
	// to which the replies do not count. Left says that the user has asked not to follow.
	Read            SeqID
	Following, Left bool
}

// DialogThreads is the share of collapsed threads in a dialog.
type DialogThreads struct {
	// Unread and UnreadMentions say how many of the dialog's unread messages and mentions are replies.
	Unread, UnreadMentions uint64
	// Read is the SeqID up to which all replies are read.
	Read SeqID
	// Count is the number of threads with unread replies. Latest has the latest ones, without their Timeline.
	Count  uint64
	Latest []Thread
}
