package fsm

import "tidemark/pebblestore"

// A feature level is a set of commands and fields, and of rules for applying them. The leader
// raises the cluster to a level when every member runs a version that knows it (RaiseLevel). Only
// then may the commands and fields of that level be proposed.
//
// Each constant is a feature. Its value is the level that introduced the feature. Rules that depend
// on the level are in rules.go.
const (
	// LevelCursorFloors adds cursor floors and rewinds.
	LevelCursorFloors uint32 = 2
	// LevelFanOut adds recipient sets, fan-out, and cursors that follow their sender.
	LevelFanOut uint32 = 3
	// LevelTrims adds trims, deletions and attributes of timelines.
	LevelTrims uint32 = 4
	// LevelPolicies adds retention policies.
	LevelPolicies uint32 = 5
	// LevelImports adds imports.
	LevelImports uint32 = 6
	// LevelChangeFeed adds the change feed, which starts with the entry that raises the level.
	LevelChangeFeed uint32 = 7
	// LevelRevisions adds revisions, and records which inboxes a message was delivered to.
	LevelRevisions uint32 = 8

	// LevelClusterNames adds names of clusters.
	LevelClusterNames uint32 = 9
	// LevelLongNames raises the length of names to the present limits.
	LevelLongNames uint32 = 9
	// LevelRevisedImports adds imports of revisions, and of timelines whose messages were all
	// trimmed.
	LevelRevisedImports uint32 = 9
	// LevelPartialAcks adds acknowledgements whose items fail one by one.
	LevelPartialAcks uint32 = 9
	// LevelIdleCursors adds the deletion of cursors. An acknowledgement that moves no mark keeps a
	// cursor alive.
	LevelIdleCursors uint32 = 9
	// LevelMessageCounts counts messages apart from other entries: revision entries do not add to
	// the bytes of a timeline, and references to messages that are gone do not count as messages.
	LevelMessageCounts uint32 = 9
	// LevelTidy adds Tidy, and policies that compact revision entries.
	LevelTidy uint32 = 9

	// LevelAccess adds grants, roles, API keys, revocations, and the audit trail.
	LevelAccess uint32 = 10

	// LevelInspect adds the verb inspect.
	LevelInspect uint32 = 11

	// LevelSummaries gives heads a summary of their ids and senders, which spares appends two lookups.
	LevelSummaries uint32 = pebblestore.SummaryLevel
	// LevelSettle adds Settle, and records in the state whether references are left to mark.
	LevelSettle uint32 = 12

	// LevelParticipants adds participants, grants for them, and the revocation of single devices.
	LevelParticipants uint32 = 13
	// LevelSilent gives tidemark.SilentAttribute its meaning.
	LevelSilent uint32 = 13
	// LevelPresentRecipients delivers a revision to those who are recipients when it is applied.
	LevelPresentRecipients uint32 = 13

	// LevelArchive adds runs, their commands, and policies that archive.
	LevelArchive uint32 = 14

	// LevelLostRuns adds giving up a run whose object is lost.
	LevelLostRuns uint32 = 15
	// LevelArchiveClaims adds the claim of an archive by one history, seals of generations, foreign owners, and the
	// outcome of comparisons.
	LevelArchiveClaims uint32 = 15
	// LevelCleanUp adds CleanUp, lets a deletion leave remains, and records how far the search of a Settle has come.
	// The entry that raises the level begins a search, because earlier ones have passed over some inboxes.
	LevelCleanUp uint32 = pebblestore.RemainsLevel
	// LevelDeviceCursors bounds the cursors of a user's devices in a timeline.
	LevelDeviceCursors uint32 = 15
	// LevelRecallReach delivers a redaction to all who could read the message, also after they have left. It also marks
	// the entries of inboxes that an edit does not reach as gone.
	LevelRecallReach uint32 = 15
	// LevelImportedIDs makes an import look for its ids in all runs, and lets an export have an id twice.
	LevelImportedIDs uint32 = 15

	// LevelDialogs adds dialogs and their commands, and keeps the cursors and inboxes of participants until they are
	// removed. The entry that raises the level begins to reconcile older data.
	LevelDialogs uint32 = pebblestore.DialogLevel

	// LevelLean stores new entries in smaller forms. It changes no result, and converts nothing.
	LevelLean uint32 = pebblestore.LeanLevel

	// LevelUserVerbs adds the verbs sign-out and erase-user.
	LevelUserVerbs uint32 = 18
	// LevelUserErasure adds the jobs that erase users, and the index of users. The entry that raises the level begins
	// to add older data to the index.
	LevelUserErasure uint32 = pebblestore.UserIndexLevel

	// LevelTags gives tidemark.TagsAttribute its meaning, and adds read marks of tags and two settings of
	// conversations. Older messages are not indexed.
	LevelTags uint32 = pebblestore.TagLevel
	// LevelLifetimes gives tidemark.LifetimeAttribute its meaning, from the next UpdateTimeline that sets it. That
	// command may be an Act's.
	LevelLifetimes uint32 = pebblestore.TagLevel

	// LevelExactErasures adds CountErased. The state machine keeps the counts of an erasure that starts at this level,
	// and puts them into the audit record of its end.
	LevelExactErasures uint32 = 20
	// LevelAcks adds Acks.
	LevelAcks uint32 = 20
	// LevelTerms adds timers and Expire, and keeps a reply in its thread. It gives tidemark.TimerAttribute its meaning,
	// from the next UpdateTimeline that sets it.
	LevelTerms uint32 = 20
	// LevelThreads adds collapsed threads, the levels of notifications, and private deletions that outlast a removal.
	LevelThreads uint32 = 20
	// LevelBlocks adds UpdateBlocks, and direct conversations.
	LevelBlocks uint32 = 20
	// LevelModeration adds the verb moderate, and lets a Revise be an Act's command.
	LevelModeration uint32 = 20
	// LevelLargeConversations adds quiet reactions, limits of reactions, and groups that become channels.
	LevelLargeConversations uint32 = 20

	// LevelMoves lets an edit that names a thread move its message there, as below LevelTerms, unless the conversation
	// has collapsed threads. The entry that raises the level has names purged that earlier snapshots have left.
	// From this level on, a mention by a blocked user makes no follower.
	// Redactions mark the entries of inboxes in a cheaper form, and an erased quiet reaction stays out of most inboxes.
	LevelMoves uint32 = 21

	// LevelViews adds grants that hold as the named user, and the records by which removed users and deleted
	// conversations stay known. The read mark and the floor that a participant's device names move the participant's,
	// and a participant's record says up to which entry its marks are no receipt. The removal trail names the users
	// who become, or cease to be, subscribers of a channel. A quiet reaction skips the inbox of an author who is a
	// subscriber. An erasure revokes its user's credentials. A policy can be exact, or count its first limit.
	LevelViews uint32 = pebblestore.ViewLevel
)

// BaseLevel is the lowest feature level at which this version serves calls, and which all its peers support. The rules
// of lower levels only replay stored logs and backups.
const BaseLevel uint32 = 21

// Level is the feature level that this version knows.
const Level uint32 = 22
