package record

// Thread is a collapsed thread that the user follows, and that has unread replies.
type Thread struct {
	Timeline string `json:"timeline"`
	// Root may be a message that the user cannot see. A view of its tidemark.ThreadTag still has the replies.
	Root           uint64 `json:"root"`
	Unread         uint64 `json:"unread"`
	UnreadMentions uint64 `json:"unread_mentions,omitempty"`
	// NextMention is the oldest of the unread mentions, or 0.
	NextMention uint64 `json:"next_mention,omitempty"`
	// FirstUnread and Last are the oldest and the newest unread reply. ActivityMillis is the server time of Last.
	FirstUnread    uint64 `json:"first_unread"`
	Last           uint64 `json:"last"`
	ActivityMillis int64  `json:"activity_millis"`
}

// Tally is what is unread in a timeline, or in a part of it.
type Tally struct {
	Unread      uint64 `json:"unread,omitempty"`
	Mentions    uint64 `json:"mentions,omitempty"`
	NextMention uint64 `json:"next_mention,omitempty"`
}

// CountedThreads is what the cluster has last said of a conversation's replies.
type CountedThreads struct {
	// Tally counts the replies. Its NextMention is that of the whole conversation, or 0 if it may have changed.
	Tally
	// Read is the SeqId up to which all replies are read.
	Read   uint64          `json:"read,omitempty"`
	Latest []CountedThread `json:"latest,omitempty"`
	// Partial says that they have to be listed: the dialog had no room for all, or a wrong clock has taken replies.
	Partial bool `json:"partial,omitempty"`
}

// CountedThread is a thread with the mark that the cluster has confirmed since it counted, or 0.
type CountedThread struct {
	Thread
	Read uint64 `json:"read,omitempty"`
}

// Following says that the user follows a thread, or has left it.
type Following struct {
	Root      uint64 `json:"root"`
	Following bool   `json:"following"`
}

// Minus subtracts one count from another, down to 0.
func Minus(a, b uint64) uint64 { return a - min(a, b) }

// SumOf adds up the replies of threads.
func SumOf(threads []CountedThread) (unread, mentions uint64) {
	for _, th := range threads {
		unread += th.Unread
		mentions += th.UnreadMentions
	}
	return unread, mentions
}
