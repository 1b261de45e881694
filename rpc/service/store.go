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
	query.Reads
	expiryQueue
	Applied() raftlog.Applied
	// Level returns the feature level of the cluster, as far as this node has applied.
	Level() uint32

	// CountDeliveries returns how many inboxes a message was delivered to: 0 if there is
	// no such message.
	CountDeliveries(timeline tidemark.TimelineID, seq tidemark.SeqID) (int, error)
	// IsQuietReaction reports whether a draft is a reaction that would reach few inboxes.
	IsQuietReaction(*tidemark.Draft) (bool, error)
	// ThreadReach counts the followers of the collapsed threads with some roots, or with a reply.
	ThreadReach(id tidemark.TimelineID, reply tidemark.SeqID, roots ...tidemark.SeqID) (query.ThreadReach, error)

	// GetHead returns the head and an applied index that covers it.
	GetHead(tidemark.TimelineID) (tidemark.Head, uint64, error)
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

	// SeenBy returns the store as a viewer sees it.
	SeenBy(query.Viewer) query.Sight
	// Participant returns a user's record, without a role if there is none, and else the conversation too.
	Participant(tidemark.TimelineID, tidemark.Principal) (tidemark.Participant, tidemark.Conversation, error)
	// Participations pages the records of a user in the timelines with a prefix, after one of them ("" for the start).
	Participations(user tidemark.Principal, prefix string, after tidemark.TimelineID,
		limit int) (query.ParticipantPage, error)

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

	Blocks(tidemark.Principal) (blocks tidemark.Blocks, applied uint64, err error)
	HasBlocked(user tidemark.Principal, sender string) (bool, error)
	Erasure(tidemark.Principal) (job *erasure.Job, applied uint64, err error)
	RunningErasures(from []byte, limit int) (erasure.Page, error)

	// ChangesEnd returns the position after all changes that were applied.
	ChangesEnd() (tidemark.ChangePosition, error)

	// ArmPin has the state pinned as it is after a log entry that was not applied yet.
	// PinnedPart reads from it then, and Unpin ends it. The errors wrap
	// tidemark.ErrIndexPassed or ErrOverloaded.
	ArmPin(id string, at uint64) error
	PinnedPart(ctx context.Context, id string, after []byte, max int) (query.StatePart, error)
	Unpin(id string)
}
