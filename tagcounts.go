package tidemark

// TagCount counts the messages with one tag that a reader can see.
type TagCount struct {
	Tag   string
	Count uint64
	// Last is the newest of them, or 0.
	Last SeqID
	// Read is the user's read mark for the tag. Unread counts the messages after it that are neither silent nor the
	// user's own, and FirstUnread is the oldest of those, or 0. All three are 0 without a user.
	Read, FirstUnread SeqID
	Unread            uint64
}

// ReactionCount counts the users who have given one reaction to a message.
type ReactionCount struct {
	Key   string
	Count uint64
	// Own says that the reader's user is one of them.
	Own bool
}

// MessageSummary is what later messages say of one message.
type MessageSummary struct {
	SeqID SeqID
	// Reactions are in the order in which their keys appeared. A redacted message has none.
	Reactions []ReactionCount
	// Replies counts the message's thread. Its Tag is empty.
	Replies TagCount
	// Following says that the reader's user follows the message's collapsed thread.
	Following bool
}

// Empty reports whether the message has neither reactions nor replies, and is not followed.
func (s *MessageSummary) Empty() bool {
	return !s.Following && len(s.Reactions) == 0 && s.Replies.Count == 0
}

// Mentions counts those of a user's unread messages that mention the user.
type Mentions struct {
	Unread uint64
	// Next is the oldest of them, or 0.
	Next SeqID
}

// TagMark says that a user has read the messages with a tag up to a SeqID.
type TagMark struct {
	Tag  string
	Read SeqID
}

// TagOptions are the options of a Range that concern tags.
type TagOptions struct {
	// Tags, if not empty, selects the messages that have one of them.
	Tags []string
	// WithoutReactions and WithoutReplies leave those messages out. They do not go with Tags.
	WithoutReactions, WithoutReplies bool
	// WithSummaries and WithPreviousDigests ask for those fields of the Page.
	WithSummaries, WithPreviousDigests bool
	// User is whose reactions and read marks the summaries have. It may be empty.
	User Principal
	// WithoutExpired leaves out the messages whose timers have run out, and the entries of their expiry. The root of
	// a thread that still has replies stays.
	WithoutExpired bool
}
