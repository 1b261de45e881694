package service

import (
	"context"

	"tidemark"
	"tidemark/internal/erasure"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// Store is what the service reads from; a *pebblestore.Store is one. Each call sees one
// consistent view. All methods are safe for concurrent use. Reads of one timeline return
// tidemark.ErrTimelineNotFound if it does not exist.
type Store interface {
	MessageStore
	CursorStore
	TimelineStore
	ChangeStore
	AuditStore
	ParticipantStore
	DialogStore
	UserStore
	expiryQueue
	query.TagSight
	query.ThreadSight
	query.ReceiptSight
	Applied() raftlog.Applied
	// Level returns the feature level of the cluster, as far as this node has applied.
	Level() uint32
}

// MessageStore reads messages.
type MessageStore interface {
	Read(query.Range) (query.Page, error)
	// ReadSync returns what is new in many timelines.
	ReadSync(query.SyncQuery) (query.SyncPage, error)
	// Compare says how far points, in rising order, agree with the timeline.
	Compare(tidemark.TimelineID, []query.Point) (query.Comparison, tidemark.Head, uint64, error)
	// Get and GetByID return tidemark.ErrMessageNotFound if the timeline does not hold the message.
	Get(tidemark.TimelineID, tidemark.SeqID) (tidemark.Message, uint64, error)
	GetByID(tidemark.TimelineID, tidemark.MessageID) (tidemark.Message, uint64, error)
	// Explain finds a message by its SeqID or, if that is 0, by its id.
	Explain(timeline tidemark.TimelineID, seq tidemark.SeqID, id tidemark.MessageID, limit int) (query.Explained, error)
	// CountDeliveries returns how many inboxes a message was delivered to: 0 if there is
	// no such message.
	CountDeliveries(timeline tidemark.TimelineID, seq tidemark.SeqID) (int, error)
	// IsQuietReaction reports whether a draft is a reaction that would reach few inboxes.
	IsQuietReaction(*tidemark.Draft) (bool, error)
	// ThreadReach counts the followers of the collapsed threads with some roots, or with a reply.
	ThreadReach(id tidemark.TimelineID, reply tidemark.SeqID, roots ...tidemark.SeqID) (query.ThreadReach, error)
}

// CursorStore reads cursors.
type CursorStore interface {
	// CursorsByTimeline pages in byte order of the readers, after one of them ("" for the start).
	CursorsByTimeline(timeline tidemark.TimelineID, readAtLeast tidemark.SeqID, after tidemark.ReaderID,
		limit int) (query.CursorPage, error)
	CountCursors(timeline tidemark.TimelineID, readAtLeast tidemark.SeqID) (count, applied uint64, err error)
	// CursorsByReader pages in the order of the timelines' numbers, after one of them (0 for the start).
	CursorsByReader(reader tidemark.ReaderID, after uint64, limit int) (query.CursorPage, error)
	// CursorsIn returns the cursors of a reader in those of the timelines that exist, in their order.
	CursorsIn(reader tidemark.ReaderID, timelines []tidemark.TimelineID) (query.CursorPage, error)
	// Conversations pages by newest activity, after that of an earlier page (nil for the start).
	Conversations(reader tidemark.ReaderID, after *query.Activity, limit int) (query.CursorPage, error)
}

// TimelineStore reads what there is beside messages and cursors.
type TimelineStore interface {
	// GetHead returns the head and an applied index that covers it.
	GetHead(tidemark.TimelineID) (tidemark.Head, uint64, error)
	// Describe is GetHead with the attributes.
	Describe(tidemark.TimelineID) (query.TimelineInfo, uint64, error)
	Timelines(prefix string, after tidemark.TimelineID, limit int) (query.TimelinePage, error)
	// Heads is Timelines without attributes and Head.NonMessages, and much faster.
	Heads(prefix string, after tidemark.TimelineID, limit int) (query.TimelinePage, error)
	CountTimelines(prefix string) (count, applied uint64, err error)
	// Recipients pages the recipient set of a timeline, after one of its inboxes ("" for the start).
	Recipients(timeline, after tidemark.TimelineID, limit int) (query.RecipientPage, error)
	// CountRecipients returns 0 for a timeline that does not exist.
	CountRecipients(timeline tidemark.TimelineID) (uint64, error)
	// Policies returns all retention policies, in byte order of their prefixes.
	Policies() (policies []tidemark.Policy, applied uint64, err error)
	// TrimPoint says what a policy lets go of a timeline.
	TrimPoint(tidemark.TimelineID, *tidemark.Policy, tidemark.Time) (query.TrimPoint, error)
}

// ParticipantStore reads participants, and what they may see.
type ParticipantStore interface {
	query.ParticipantSight
	// SeenBy returns the store as a viewer sees it.
	SeenBy(query.Viewer) query.Sight
	// Participant returns a user's record, without a role if there is none, and else the conversation too.
	Participant(tidemark.TimelineID, tidemark.Principal) (tidemark.Participant, tidemark.Conversation, error)
	// Participations pages the records of a user in the timelines with a prefix, after one of them ("" for the start).
	Participations(user tidemark.Principal, prefix string, after tidemark.TimelineID,
		limit int) (query.ParticipantPage, error)
	// ListedInboxes returns the inboxes that an edit of a message reaches beside the recipient set.
	ListedInboxes(tidemark.TimelineID, tidemark.SeqID) ([]tidemark.TimelineID, error)
	// Traces returns the next step of a search for what all timelines have of a user.
	Traces(tidemark.Principal, query.TracePosition) (query.TracePage, error)
}

// DialogStore reads dialogs.
type DialogStore interface {
	query.DialogSight
	// DialogsReady returns tidemark.ErrUpgradeIncomplete until older data is reconciled.
	DialogsReady() error
	// Unread answers the queries, each within the scope of its user.
	Unread(context.Context, []tidemark.UnreadQuery,
		func(tidemark.Principal) query.DialogScope) (answers []tidemark.UserUnread, applied uint64, err error)
	// AlwaysFansOut reports whether a plain append to a timeline goes to its recipient set.
	AlwaysFansOut(tidemark.TimelineID) (bool, error)
	// WatchDialogs sets the one function that gets the news of each commit. It must not block, or keep the slice.
	WatchDialogs(func([]query.DialogNews))
	// DialogUsers pages the users who have a dialog in a timeline, after one of them ("" for the start).
	DialogUsers(id tidemark.TimelineID, after tidemark.Principal, limit int) ([]tidemark.Principal, error)
	// JournaledUsers is DialogUsers for those who learn of the timeline's changes by their journals.
	JournaledUsers(id tidemark.TimelineID, after tidemark.Principal, limit int) ([]tidemark.Principal, error)
	// PolledTimelines returns the numbers of the timelines that a user polls instead.
	PolledTimelines(user tidemark.Principal) ([]uint64, error)
}

// UserStore reads the blocks and the erasures of users.
type UserStore interface {
	Blocks(tidemark.Principal) (blocks tidemark.Blocks, applied uint64, err error)
	HasBlocked(user tidemark.Principal, sender string) (bool, error)
	Erasure(tidemark.Principal) (job *erasure.Job, applied uint64, err error)
	RunningErasures(from []byte, limit int) (erasure.Page, error)
}

// ChangeStore reads the change feed.
type ChangeStore interface {
	Changes(query.ChangesQuery) (query.ChangesPage, error)
	// Feed is Changes, and also says which messages were imported.
	Feed(query.ChangesQuery) (query.FeedPage, error)
	// ChangesEnd returns the position after all changes that were applied.
	ChangesEnd() (tidemark.ChangePosition, error)
}

// AuditStore compares replicas.
type AuditStore interface {
	// ArmPin has the state pinned as it is after a log entry that was not applied yet.
	// PinnedPart reads from it then, and Unpin ends it. The errors wrap
	// tidemark.ErrIndexPassed or ErrOverloaded.
	ArmPin(id string, at uint64) error
	PinnedPart(ctx context.Context, id string, after []byte, max int) (query.StatePart, error)
	Unpin(id string)
}
