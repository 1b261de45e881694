package query

import "tidemark"

// ReceiptSight counts readers.
type ReceiptSight interface {
	// ReceiptCounts returns nil unless the conversation has more participants than above, and the viewer may see
	// their marks.
	ReceiptCounts(timeline tidemark.TimelineID, above uint64) (*ReceiptCounts, error)
	// ReceiptsFrom returns tidemark.Cursor.From for the cursors of a user.
	ReceiptsFrom(timeline tidemark.TimelineID, user tidemark.Principal) (tidemark.SeqID, error)
	// ExplainUser says why a user has or lacks a message. inbox is the message's entry in the user's inbox, or nil. A
	// viewer who is limited to its participation gets tidemark.ErrPermissionDenied for another user.
	ExplainUser(
		timeline tidemark.TimelineID, seq tidemark.SeqID, user tidemark.Principal, inbox *tidemark.InboxEntry,
	) (ExplainedUser, error)
}

// ExplainedUser says why a user has or lacks a message.
type ExplainedUser struct {
	Reach tidemark.Reach
	// First is the first SeqID that the user may see, or 0 if the user is no participant.
	First tidemark.SeqID
	Inbox *tidemark.InboxEntry
}

// ReceiptCounts stands for the cursors of a large conversation.
type ReceiptCounts struct {
	Timeline tidemark.TimelineID
	// Read has the newest messages that are not silent, in rising order.
	Read []ReadCount
	// Highest has the two users who have read furthest, and the two whose devices have stored most, each once.
	Highest []UserMarks
	Applied uint64
}

// ReadCount counts the users whose read mark has reached a message, without its sender.
type ReadCount struct {
	SeqID tidemark.SeqID
	Users uint64
}

// UserMarks has a user's read mark, and the highest delivered mark of the user and its devices.
type UserMarks struct {
	User            string
	Delivered, Read tidemark.SeqID
	// From is as in tidemark.Cursor.
	From tidemark.SeqID
}
