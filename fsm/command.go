package fsm

import (
	"tidemark"
	"tidemark/internal/query"
)

// Append appends one message to a timeline, and creates the timeline if it does not exist. Its
// result is an AppendResult.
type Append struct {
	Draft tidemark.Draft
	// Expected, if not nil, must be the timeline's last SeqID; 0 for a timeline that does not
	// exist. The message id is checked first, so a retry of an append that was applied gets its
	// first result.
	Expected *tidemark.SeqID
	// FanOut names the inboxes that get a reference to the message. A retry delivers nothing. It
	// needs LevelFanOut.
	FanOut tidemark.FanOut
	// SkipSet says that the caller gave a FanOut, although it is empty. It needs LevelDelivery.
	SkipSet bool
	// AdvanceSender moves the read mark of the sender's own cursor to the message. It needs
	// LevelFanOut.
	AdvanceSender bool
	// Participant refuses the append unless the sender's user is a participant who may write. A retry of an append
	// that was applied still gets its first result. It needs LevelParticipants.
	Participant bool
	// AsUser makes the append a participant's if its timeline is a conversation. It needs LevelViews.
	AsUser bool
	// BoundCursors is that of AckItem, for AdvanceSender.
	BoundCursors bool
	// OwnLine limits AdvanceSender to the message's collapsed thread, or to the main line. It needs LevelThreads.
	OwnLine bool
}

// AppendBatch appends all of its items, or none. Items take effect in order, and each one sees the
// items before it. Its result is an AppendBatchResult.
type AppendBatch struct{ Items []Append }

// Ack moves cursors of one reader forward: all of its items, or none, unless Partial is set. Its
// result is an AckResult.
type Ack struct {
	Reader tidemark.ReaderID
	Items  []AckItem
	// Rewind sets the marks to the values of the items, even if they are lower. It needs
	// LevelCursorFloors.
	Rewind bool
	// Partial applies the valid items even if others fail. It needs LevelPartialAcks.
	Partial bool
}

// AckItem moves the reader's cursor in one timeline. A mark that is nil changes nothing. Neither
// does a mark that is not beyond the cursor's, unless Ack.Rewind is set. From LevelViews on, the read
// mark and the floor that a participant's device names raise those of the participant.
type AckItem struct {
	Timeline tidemark.TimelineID
	// Delivered and Read are at most the timeline's last SeqID. Read also raises the delivered
	// mark. With Rewind, Delivered also lowers a read mark that is beyond it.
	Delivered, Read *tidemark.SeqID
	// Floor is the first message that the reader may see, at most the last SeqID + 1. It needs
	// LevelCursorFloors.
	Floor *tidemark.SeqID
	// Participant fails the item unless the reader's user is a participant. It needs LevelParticipants.
	Participant bool
	// Binding has the same effect as Participant where it depends on the participation of the reader's user. In a
	// conversation, query.InConversations also sets BoundCursors. It needs LevelViews.
	Binding query.Binding
	// BoundCursors has a new cursor displace another if the user has too many devices. It needs LevelDeviceCursors.
	BoundCursors bool
	// MainRead, unless it is 0, raises the read mark but leaves the replies in collapsed threads unread. It needs
	// LevelThreads.
	MainRead tidemark.SeqID
}

// NameCluster names a cluster that was formed without a name or restored from a backup. A cluster
// that has a name keeps it. It needs LevelClusterNames. Its result is a NameClusterResult.
type NameCluster struct{ ID tidemark.ClusterID }

// NameClusterResult is the outcome of a NameCluster: the history that the state belongs to.
type NameClusterResult struct{ History tidemark.History }

// DeleteCursors deletes cursors. It ignores a cursor or timeline that does not exist. It needs
// LevelIdleCursors. From LevelDialogs on, it is refused if it names a participant's dialog, or spares
// that if it has IdleSince. Its result is a DeleteCursorsResult.
type DeleteCursors struct {
	// Cursors are at most tidemark.MaxDeleteCursors.
	Cursors []CursorName
	// IdleSince, if it is not tidemark.NoTime, spares a cursor that was used at this time or later,
	// and a cursor whose reader has every entry from before it.
	IdleSince tidemark.Time
}

// CursorName identifies a cursor.
type CursorName struct {
	Timeline tidemark.TimelineID
	Reader   tidemark.ReaderID
}

// DeleteCursorsResult is the outcome of a DeleteCursors.
type DeleteCursorsResult struct {
	// Deleted is the number of cursors that this command deleted.
	Deleted int
	// Err is nil, or wraps tidemark.ErrInvalid; then nothing changed.
	Err error
}

// Tidy cleans up after other commands in a range of a timeline. References to messages that are
// gone no longer count as messages. With Compact, superseded revision entries and references to
// them are compacted. The leader proposes it. It needs LevelTidy. Its result is a TidyResult.
type Tidy struct {
	Timeline tidemark.TimelineID
	// First and Last are the range, of at most raftlog.MaxTidyEntries entries. Entries that are
	// trimmed or do not exist are skipped.
	First, Last tidemark.SeqID
	Compact     bool
}

// TidyResult is the outcome of a Tidy. Err is nil, or wraps tidemark.ErrInvalid or
// ErrTimelineNotFound.
type TidyResult struct{ Err error }

// Settle records that Tidy has marked all references whose messages were gone at a log index. The leader proposes
// it after it has looked through all inboxes. It needs LevelSettle. Its result is a SettleResult.
type Settle struct {
	Index uint64
	// Timeline, if not empty, says that the search has come only so far; see query.Search. It needs
	// LevelCleanUp.
	Timeline tidemark.TimelineID
	Next     tidemark.SeqID
}

// SettleResult is the outcome of a Settle.
type SettleResult struct{}

// SetRecipients changes the recipient set of a timeline, and creates the timeline if it does not
// exist. It needs LevelFanOut. Its result is a SetRecipientsResult.
type SetRecipients struct {
	Timeline tidemark.TimelineID
	Change   tidemark.RecipientChange
}

// SetRecipientsResult is the outcome of a SetRecipients.
type SetRecipientsResult struct {
	// Version and Count are those of the set after the command. The version only grows if the set
	// changed.
	Version, Count uint64
	// Err is nil, or wraps tidemark.ErrInvalid or ErrRecipientsConflict; then nothing changed.
	Err error
}

// Revise edits or redacts a message. It appends a revision entry to the timeline, and a reference
// to the entry to inboxes; see revisionTargets. It needs LevelRevisions. Its result is a ReviseResult.
type Revise struct {
	// Draft has the timeline, the message id and sender of the revision, and the new type,
	// attributes and payload. A redaction has no content. The client time is tidemark.NoTime.
	Draft tidemark.Draft
	// SeqID is the message to revise.
	SeqID tidemark.SeqID
	// Expected, if not nil, must be the number of the message's present revision; 0 for a message
	// that was never revised. The message id is checked first, so a retry gets its first result.
	Expected *uint64
	// Redact removes type, attributes and payload for good.
	Redact bool
	// Participant refuses the revision unless the sender's user is a participant whose role allows it. It needs
	// LevelParticipants.
	Participant bool
	// AsUser sets Participant if the timeline is a conversation. It needs LevelViews.
	AsUser bool
	// Partial, if not nil, has an edit change only what it names. It needs LevelPartialEdits.
	Partial *PartialEdit
}

// ReviseResult is the outcome of a Revise.
type ReviseResult struct {
	// Revision is the number of the new revision, from 1. SeqID, ServerTime and Digest are those of
	// its revision entry.
	Revision   uint64
	SeqID      tidemark.SeqID
	ServerTime tidemark.Time
	Digest     tidemark.Digest
	// Duplicate reports that the timeline already held this revision.
	Duplicate bool
	// Inboxes is the number of inboxes that got a reference to the entry; 0 for a duplicate.
	Inboxes int
	// ParticipantsVersion is the version of the conversation, or 0 if it has no participants.
	ParticipantsVersion uint64
	// Err is nil, or wraps tidemark.ErrInvalid, ErrTimelineNotFound, ErrMessageNotFound,
	// ErrMessageIDConflict, ErrRevisionConflict, ErrRedacted or ErrPermissionDenied; then nothing changed.
	Err error
}

// RaiseLevel raises the cluster to a feature level that all members understand. A level that is not
// higher than the present one changes nothing. A node whose version does not know the level stops.
// Its result is a RaiseLevelResult.
type RaiseLevel struct{ Level uint32 }

// RaiseLevelResult is the outcome of a RaiseLevel: the cluster's level after it.
type RaiseLevelResult struct{ Level uint32 }

// Noop changes nothing but the applied index. A new leader proposes one to learn when it has
// applied all entries of earlier terms. Its result is a NoopResult.
type Noop struct{}

// NoopResult is the outcome of a Noop.
type NoopResult struct{}

// Trim removes the entries of a timeline before First, starting with the oldest. One command
// removes at most raftlog.MaxTrimMessages entries, and fewer if they were delivered to many
// inboxes. Entries that are already gone are no error. It needs LevelTrims. Its result is a
// TrimResult.
type Trim struct {
	Timeline tidemark.TimelineID
	// First is at most the last SeqID + 1, which removes everything.
	First tidemark.SeqID
}

// TrimResult is the outcome of a Trim.
type TrimResult struct {
	// Head is the timeline's head after the command. If its First is lower than the command's,
	// another Trim can remove more.
	Head tidemark.Head
	// Trimmed is the number of entries that this command removed.
	Trimmed uint64
	// Err is nil, or wraps tidemark.ErrInvalid or ErrTimelineNotFound.
	Err error
}

// DeleteTimeline removes everything of a timeline except its last SeqID. A later append creates the
// timeline again and continues after that SeqID. It needs LevelTrims. Its result is a
// DeleteTimelineResult.
type DeleteTimeline struct {
	Timeline tidemark.TimelineID
	// Expected, if not nil, must be the timeline's last SeqID.
	Expected *tidemark.SeqID
}

// DeleteTimelineResult is the outcome of a DeleteTimeline.
type DeleteTimelineResult struct {
	// Head is the timeline's head before the command.
	Head tidemark.Head
	// Left reports that the deletion has left more work than one command can do, such as references
	// to mark as gone. CleanUp does the rest, or below LevelCleanUp, Tidy.
	Left bool
	// Err is nil, or wraps tidemark.ErrInvalid, ErrTimelineNotFound or ErrSequenceConflict.
	Err error
}

// UpdateTimeline changes the attributes of a timeline, and creates the timeline if it does not
// exist. It needs LevelTrims. Its result is an UpdateTimelineResult.
type UpdateTimeline struct {
	Timeline tidemark.TimelineID
	// Set has attributes with their new values, and Remove has keys. Both are in ascending order,
	// and no key is in both.
	Set    tidemark.Attributes
	Remove []string
}

// UpdateTimelineResult is the outcome of an UpdateTimeline.
type UpdateTimelineResult struct {
	// Head and Attributes are those after the command.
	Head       tidemark.Head
	Attributes tidemark.Attributes
	// Err is nil, or wraps tidemark.ErrInvalid; then nothing changed.
	Err error
}

// SetPolicy replaces the retention policy of its prefix, or removes it if the new one has no
// condition. The leader enforces policies with Trim commands. It needs LevelPolicies. Its result is
// a SetPolicyResult.
type SetPolicy struct{ Policy tidemark.Policy }

// SetPolicyResult is the outcome of a SetPolicy. Err is nil, or wraps tidemark.ErrInvalid.
type SetPolicyResult struct{ Err error }

// Import appends messages of an older history to a timeline, with their original SeqIDs and server
// times: all of its items, or none. It skips messages that the timeline already holds under the
// same SeqIDs, so an import can be repeated. It also skips SeqIDs below the timeline's first one,
// which were trimmed. The first new message must follow the timeline's last one. An import delivers
// nothing to inboxes. It needs LevelImports. Its result is an ImportResult.
//
// An import without items stands for a timeline whose messages were all trimmed. It keeps their
// SeqIDs from being used again. It needs LevelRevisedImports.
type Import struct {
	Timeline tidemark.TimelineID
	// First is the SeqID of the first item, up to tidemark.MaxImportSeqID. A timeline that never
	// had a message starts there. With a Previous, so does a timeline that no longer holds one.
	First tidemark.SeqID
	// Previous is the digest before First, or zero if it is unknown. A known one must match the
	// timeline's, and is the first digest of a timeline that starts above SeqID 1.
	Previous tidemark.Digest
	Items    []ImportItem
	// PreviousTime is the server time of the message before First. Only an import without items has
	// it.
	PreviousTime tidemark.Time
}

// ImportItem is one entry of an older history. Revision and Revises need LevelRevisedImports.
type ImportItem struct {
	// Draft has no Timeline. A revised message has its present content, and a revision entry has
	// the content that it gave the message.
	Draft      tidemark.Draft
	ServerTime tidemark.Time
	// Digest must be the entry's digest in the timeline, unless it is zero.
	Digest tidemark.Digest
	// Revision is the present revision of a revised message, or nil. Its SeqID is ignored: the
	// message gets it when the revision entry is imported.
	Revision *tidemark.Revision
	// Revises describes a revision entry, and is nil for a message. Superseded means that the draft
	// lacks the revision's content because it is no longer known. Gone is ignored. Of a compacted
	// entry only ServerTime and Digest are known: Compacted is set, and all other fields are zero.
	Revises *tidemark.Revises
	// ExpiresAt and Thread are those of tidemark.Message. They need LevelTerms, as Expired does.
	ExpiresAt tidemark.Time
	Thread    tidemark.SeqID
	// Silent says that a redacted message was silent, which its attributes no longer tell. It needs LevelTerms.
	Silent bool
}

// ImportResult is the outcome of an Import.
type ImportResult struct {
	// Head is the timeline's head after the command, and Duplicates is the number of skipped items.
	Head       tidemark.Head
	Duplicates int
	// Err is nil, or wraps tidemark.ErrInvalid, ErrMessageIDConflict or ErrSequenceConflict; then
	// nothing changed.
	Err error
}

// AppendResult is the outcome of one append.
type AppendResult struct {
	// SeqID, ServerTime and Digest are those that the message got when it was first appended.
	SeqID      tidemark.SeqID
	ServerTime tidemark.Time
	Digest     tidemark.Digest
	// Duplicate reports that the timeline already held this message.
	Duplicate bool
	// Inboxes is the number of inboxes that got a reference, and RecipientsVersion is the version
	// of the recipient set that was used. Both are 0 for a duplicate.
	Inboxes           int
	RecipientsVersion uint64
	// ParticipantsVersion is the version of the conversation, or 0 if it has no participants. Only the result of a
	// single Append has it.
	ParticipantsVersion uint64
	// Err is nil, or wraps tidemark.ErrInvalid, ErrMessageIDConflict, ErrSequenceConflict or
	// ErrPermissionDenied, or, within an atomic batch, ErrBatchAborted; then nothing was appended.
	Err error
}

// AppendBatchResult is the outcome of an AppendBatch.
type AppendBatchResult struct {
	// Results has one element for each item, in order. If Err is not nil, each failed item has its
	// own error, and the others have tidemark.ErrBatchAborted.
	Results []AppendResult
	// Err is nil, or the error of the first item that failed, with the index of that item; then
	// nothing was appended.
	Err error
}

// AckResult is the outcome of an Ack.
type AckResult struct {
	// Cursors are the cursors after the Ack, in the order of its items, without items that failed.
	// A cursor that was never moved has no marks, and its UpdatedTime is tidemark.NoTime.
	Cursors []tidemark.Cursor
	// Heads has the head of each cursor's timeline, parallel to Cursors.
	Heads []tidemark.Head
	// Failed has the failed items of a partial Ack, in their order.
	Failed []*tidemark.TimelineError
	// Err is nil, or wraps tidemark.ErrInvalid, ErrTimelineNotFound or ErrPermissionDenied; then no cursor moved, and
	// Cursors and Heads are nil.
	Err error
	// Private has the indexes of the cursors whose floors other participants must not see. The value says that a mark
	// has moved which they may see.
	Private map[int]bool
	// OfUser is nil unless the reader is a participant's device in some timelines. Its Cursors and Private are then
	// those of the user in these timelines, in the same order.
	OfUser *AckResult
}
