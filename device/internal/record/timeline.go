package record

import (
	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Priority says how a timeline is kept up to date.
type Priority uint8

const (
	// Background timelines get their messages by way of the inbox. Only the most active channels have a subscription.
	Background Priority = iota
	// Followed timelines have one.
	Followed
	// OnScreen timelines are followed and pulled first, and wait less for a hole to close.
	OnScreen
)

// Doubt says why a timeline is compared with the cluster's before anything more is applied to it.
type Doubt uint8

const (
	// NoDoubt is the normal case.
	NoDoubt Doubt = iota
	// Suspected follows an answer or a digest that does not fit.
	Suspected
	// Restored follows a change of the cluster's history.
	Restored
)

// Timeline is what a device knows of one timeline. All of it is stored in the same transaction as its messages.
type Timeline struct {
	ID       string   `json:"id"`
	Priority Priority `json:"priority"`
	// Attributes are those of the timeline. Nobody may change any map, slice or message of a Timeline.
	Attributes map[string]string `json:"attributes,omitempty"`
	// Role is "reader", "writer" or "moderator" for a participant, and else empty.
	Role string `json:"role,omitempty"`
	// Listed says that the user has a dialog in it.
	Listed bool `json:"listed"`
	// Left says that the user was removed, or the conversation deleted. The device then asks nothing about it.
	Left bool `json:"left,omitempty"`
	// Hidden says that the user has deleted it for itself, and no message has come since.
	Hidden bool `json:"hidden,omitempty"`
	// Direct marks a conversation of two users, where a block refuses messages.
	Direct bool `json:"direct,omitempty"`
	// TimerSeconds is the timer of new messages, or 0 if they last. It is nil until the cluster has told it.
	TimerSeconds *uint32 `json:"timer_seconds,omitempty"`
	// CollapsedThreads says that replies count only in the threads that the user follows, and are no preview.
	CollapsedThreads bool `json:"collapsed_threads,omitempty"`
	// Channel marks a conversation without fan-out. With QuietReactions, most reactions come only as counts.
	Channel        bool `json:"channel,omitempty"`
	QuietReactions bool `json:"quiet_reactions,omitempty"`
	// ReactionKeys are the allowed reactions, or empty if all are. ReactionsPerUser is how many one user may give to a
	// message, or 0 without a limit.
	ReactionKeys     []string `json:"reaction_keys,omitempty"`
	ReactionsPerUser uint32   `json:"reactions_per_user,omitempty"`

	// Newest is the newest message that is neither silent nor expired, or nil. It need not be among the stored ones.
	// NewestBlocked says that the user has blocked its sender.
	Newest        *pb.Message `json:"-"`
	NewestBlocked bool        `json:"newest_blocked,omitempty"`
	// PendingNewest is the preview with the outbox applied, or nil if that changes nothing: the user's last pending or
	// failed message, which has no SeqId, or Newest after a pending edit or recall. Only Device.Timelines sets it.
	PendingNewest *pb.Message `json:"-"`
	// Failed counts the operations that wait for Retry or Discard. Only Device.Timelines sets it.
	Failed int `json:"-"`
	// ActivityMillis is the server time of the newest message, since 1970.
	ActivityMillis int64 `json:"activity_millis"`

	// Intervals are the SeqIds that are stored. None is below Floor or above Complete.
	Intervals Intervals `json:"intervals"`
	// Floor is the first SeqId that exists and that the user may see, as far as the device knows.
	Floor uint64 `json:"floor"`
	// Expired is the last entry that the device has dropped for its lifetime, or 0.
	Expired uint64 `json:"expired,omitempty"`
	// Complete is where the app's stream of messages stands. It began at 0, or at the newest message when the device
	// first heard of the timeline.
	Complete uint64 `json:"complete"`
	// Announced is the highest SeqId that the device has heard of. There is a hole while it is above Complete.
	Announced uint64 `json:"announced"`
	// Read is the user's read mark. The cluster has Delivered as the mark of this device.
	Read      uint64 `json:"read"`
	Delivered uint64 `json:"delivered"`

	// Unread counts as the cluster does. While it is Stale, the cluster has to be asked.
	Unread uint64 `json:"unread"`
	Stale  bool   `json:"stale"`
	// UnreadMentions counts those of Unread that mention the user. NextMention is the oldest of them, or 0.
	UnreadMentions uint64 `json:"unread_mentions,omitempty"`
	NextMention    uint64 `json:"next_mention,omitempty"`
	// With CollapsedThreads, UnreadReplies and MainLine are the two shares of Unread. UnreadThreads has up to 100 of
	// the threads, the latest first.
	UnreadReplies uint64   `json:"unread_replies,omitempty"`
	UnreadThreads []Thread `json:"unread_threads,omitempty"`
	MainLine      Tally    `json:"main_line,omitzero"`

	// These are the user's settings, the same on all devices. MutedUntilMillis is the end of the mute since 1970, or 0.
	// MarkedUnread is a reminder that changes no count. DialogAttributes are the app's own.
	Muted            bool              `json:"muted,omitempty"`
	MutedUntilMillis int64             `json:"muted_until_millis,omitempty"`
	Pinned           bool              `json:"pinned,omitempty"`
	MarkedUnread     bool              `json:"marked_unread,omitempty"`
	DialogAttributes map[string]string `json:"dialog_attributes,omitempty"`
	// NotificationLevel says what still notifies during a mute, and is 0 without one.
	NotificationLevel tidemark.NotificationLevel `json:"notification_level,omitempty"`

	// Internal: the fields from here on are the device's bookkeeping. Apps do not need them.

	// Bytes is the size of the stored entries, or 0 if that was not counted yet. Pruned is how far an inbox has dropped
	// its references.
	Bytes  int64  `json:"bytes,omitempty"`
	Pruned uint64 `json:"pruned,omitempty"`
	// Conversation says that the user has had a dialog here, although the id lacks Config.Conversations. The inboxes
	// then store no content of the timeline's messages.
	Conversation bool `json:"conversation,omitempty"`
	// Digest is that of Complete, or empty if it is not known.
	Digest []byte `json:"digest"`
	Doubt  Doubt  `json:"doubt"`
	// ReadAcked is what the cluster has of Read. Unread counts up to the SeqId Counted.
	ReadAcked uint64 `json:"read_acked"`
	Counted   uint64 `json:"counted"`
	// Consumed is how far the timeline's consumer has come.
	Consumed uint64 `json:"consumed"`
	// FromNow says that Complete has yet to be learnt. JoinedMillis is the time of a join while Complete has yet to be
	// learnt after it, and else 0.
	FromNow      bool  `json:"from_now"`
	JoinedMillis int64 `json:"joined_millis,omitempty"`

	// HiddenAt is the floor at the user's last Hide. Revived is the HiddenAt that a message has ended. That lasts when
	// the message has gone.
	HiddenAt uint64 `json:"hidden_at,omitempty"`
	Revived  uint64 `json:"revived,omitempty"`
	// HiddenTo is the SeqId up to which the cluster has said that no entry ends the hide, or 0. Only the cluster knows
	// which replies were written while threads were collapsed.
	HiddenTo uint64 `json:"hidden_to,omitempty"`
	// The cluster has yet to learn these: that Read was moved back, the floor of a Clear, and HiddenAt.
	Rewound bool   `json:"rewound,omitempty"`
	Cleared uint64 `json:"cleared,omitempty"`
	Hiding  bool   `json:"hiding,omitempty"`
	// ClearedIDs has the ids of the user's messages that were waiting at the last Clear. The floor passes them on
	// arrival. Withdrawn has those of discarded messages that may still arrive, and are then recalled.
	ClearedIDs []string `json:"cleared_ids,omitempty"`
	Withdrawn  []string `json:"withdrawn,omitempty"`
	// Dialog is what the cluster has of the settings, and Unsent what it has yet to learn.
	Dialog Dialog       `json:"dialog,omitzero"`
	Unsent DialogUpdate `json:"unsent,omitzero"`
	// Attempted is the part of the unsent changes that the cluster may have applied.
	Attempted Changes `json:"attempted,omitzero"`

	// These are for a restore. ClearedTo is the floor of this device's last Clear. Recalled has the ids of recalled
	// messages that the cluster has lost, and that their senders may send again.
	Audience  Audience `json:"audience,omitzero"`
	ClearedTo uint64   `json:"cleared_to,omitempty"`
	Recalled  []string `json:"recalled,omitempty"`
	// Unreached is the SeqId up to which the timeline may have recalls that the inbox does not bring, or 0. Dropped
	// says that the device has raised Floor for that, after the user had left.
	Unreached uint64 `json:"unreached,omitempty"`
	Dropped   bool   `json:"dropped,omitempty"`
	// LeftAt is the SeqId of the inbox entry that told of the removal, or 0 if the cluster may not have one.
	LeftAt uint64 `json:"left_at,omitempty"`
	// LostAfterMillis is the server time after which a restore may have lost entries, until they are compared; or 0.
	LostAfterMillis int64 `json:"lost_after_millis,omitempty"`

	// UnsentTags are the read marks of tags that the cluster has yet to learn.
	UnsentTags []tidemark.TagMark `json:"unsent_tags,omitempty"`
	Selections []Selection        `json:"selections,omitempty"`
	// ExpiredMillis is the server time of Expired.
	ExpiredMillis int64 `json:"expired_millis,omitempty"`
	// Timers says when stored messages expire. Blanks are those that have expired here, and not yet in the cluster.
	// None of them was due after BlankMillis.
	Timers      []TimerBlock `json:"timers,omitempty"`
	Blanks      Intervals    `json:"blanks,omitempty"`
	BlankMillis int64        `json:"blank_millis,omitempty"`
	// Unsummed are stored messages that may have replies although no summary says so. An expired one then stays.
	Unsummed Intervals `json:"unsummed,omitempty"`
	// Termless is the SeqId up to which messages were stored without Account.Terms, and may lack their expiries.
	Termless uint64 `json:"termless,omitempty"`

	// Threads is what the cluster has counted in collapsed threads.
	Threads CountedThreads `json:"threads,omitzero"`
	// MainOnly says that Read covers only the main line. The cluster has yet to learn UnsentRead, which is a mark for
	// everything, and UnsentFollows.
	MainOnly      bool        `json:"main_only,omitempty"`
	UnsentRead    uint64      `json:"unsent_read,omitempty"`
	UnsentFollows []Following `json:"unsent_follows,omitempty"`
	// QuietRun is the newest run of quiet reactions. No mark is sent for them alone.
	QuietRun Interval `json:"quiet_run,omitzero"`
}

// Audience is what a device knows of those who could read what it has written in a timeline.
type Audience struct {
	// Hash is that of the participants, or empty if they are not known.
	Hash string `json:"hash,omitempty"`
	// Outdated says that the device has written since it listed them. TooMany says that it cannot list them.
	Outdated bool `json:"outdated,omitempty"`
	TooMany  bool `json:"too_many,omitempty"`
	// Exists says that the timeline has had participants or a recipient set. Version is that of the set, or 0. While
	// appends report the same one, the participants need not be listed again.
	Exists  bool   `json:"exists,omitempty"`
	Version uint64 `json:"version,omitempty"`
	// Participants is the version of the conversation that Hash is of, or 0. It does the same for all writes.
	Participants uint64 `json:"participants,omitempty"`
}

// Selection is what a device remembers of the views with one Tag and WithoutReplies. Apps do not need it.
type Selection struct {
	Tag            string `json:"tag,omitempty"`
	WithoutReplies bool   `json:"without_replies,omitempty"`
	// Gaps are SeqIds that such a view leaves out.
	Gaps Intervals `json:"gaps,omitempty"`
	// Count is what the cluster has last said of the tag.
	Count         tidemark.TagCount `json:"count,omitzero"`
	FetchedMillis int64             `json:"fetched_millis"`
}

// Dialog is what the cluster has last said of the user's settings in a conversation. Apps show the fields of Timeline,
// which include what the user has changed since.
type Dialog struct {
	Exists           bool              `json:"exists,omitempty"`
	Muted            bool              `json:"muted,omitempty"`
	MutedUntilMillis int64             `json:"muted_until_millis,omitempty"`
	Pinned           bool              `json:"pinned,omitempty"`
	MarkedUnread     bool              `json:"marked_unread,omitempty"`
	Attributes       map[string]string `json:"attributes,omitempty"`
	HiddenBefore     uint64            `json:"hidden_before,omitempty"`
	// Timed says that a sync has shown the end of the mute, so the cluster will tell when that has come. It does not
	// tell of an update whose time had passed.
	Timed bool `json:"timed,omitempty"`
	// NotificationLevel is 0 unless it says more than Muted does.
	NotificationLevel tidemark.NotificationLevel `json:"notification_level,omitempty"`
	Direct            bool                       `json:"direct,omitempty"`
	// JoinedMillis is when the participation began, or 0. The other two count the changes of settings and follows, and
	// the read mark's moves back. The device adds its own, of which the gateway tells it nothing.
	JoinedMillis    int64  `json:"joined_millis,omitempty"`
	SettingsVersion uint64 `json:"settings_version,omitempty"`
	Rewinds         uint64 `json:"rewinds,omitempty"`
}
