package tidemark

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// The limits of dialogs.
const (
	// MaxDialogUpdates bounds the updates of one call, which must fit into one log entry with their attributes.
	MaxDialogUpdates = 100
	// MaxDialogAttributesBytes bounds the keys and values of a dialog. Each read mark writes them again.
	MaxDialogAttributesBytes = 1 << 10
	// MaxUnreadUsers and MaxUnreadTimelines bound one call for unread totals, and with that the size of its answer.
	MaxUnreadUsers, MaxUnreadTimelines = 1000, 4000
)

const (
	// SettingsPrefix begins the id of the timeline with a user's settings.
	SettingsPrefix = "settings/"
	// MuteTypePrefix and the id of a timeline are the type of the setting that mutes it, with the payload "true".
	MuteTypePrefix = "mute/"
	// HiddenDevice names the reader whose floor is Dialog.HiddenBefore: USER#tidemark.hidden.
	HiddenDevice = "tidemark.hidden"
)

// HasDialogs reports whether users can have a dialog in the timeline. Inboxes, settings and the cluster's own
// timelines are no conversations.
func (id TimelineID) HasDialogs() bool {
	return !strings.HasPrefix(string(id), InboxPrefix) && !strings.HasPrefix(string(id), SettingsPrefix) &&
		!id.Reserved()
}

// Dialog is the state of one user in one conversation. A participant has one from its join to its removal. Another
// user has one while it has a cursor.
type Dialog struct {
	Timeline TimelineID
	// Role is 0 for a user who is no participant.
	Role ParticipantRole
	// First is the first SeqID that the timeline has for the user, and Last its last one.
	First, Last SeqID
	// Read and Floor are those of the user's Cursor.
	Read, Floor SeqID
	Unread      uint64
	Muted       bool
	// MutedUntil is when the cluster will end the mute, or 0 if it has no end.
	MutedUntil Time
	Pinned     bool
	// MarkedUnread is a reminder that changes no count of messages. It ends when Read or Floor rises.
	MarkedUnread bool
	// Hidden says that the user has hidden the conversation before HiddenBefore, and that no message has come since.
	Hidden       bool
	HiddenBefore SeqID
	// Attributes are the app's own. Other participants do not see them.
	Attributes Attributes
	// Version rises when the user's role, marks or settings change. A message does not change it.
	Version uint64
	// ActiveTime is the server time of the newest message that is not silent.
	ActiveTime Time
	Mentions   Mentions
	// Notify is 0 unless Muted is set.
	Notify NotificationLevel
	// Threads is nil unless the conversation has collapsed threads.
	Threads *DialogThreads
	// Direct is that of the Conversation.
	Direct bool
	// Channel says that the conversation has participants and no fan-out. QuietReactions and ReactionLimits are those
	// of the Conversation. A client gets these three only with previews.
	Channel, QuietReactions bool
	ReactionLimits          ReactionLimits
}

// UnreadTotals are sums over the dialogs of a user.
type UnreadTotals struct {
	// Unread counts all unread messages, and Badge those in dialogs that are not muted.
	Unread, Badge uint64
	// UnreadDialogs counts the dialogs that have unread messages or are marked as unread, and BadgeDialogs those of
	// them that are not muted.
	UnreadDialogs, BadgeDialogs uint64
	// Mentions counts the unread messages that mention the user, and MutedMentions those of them that Badge leaves out.
	Mentions, MutedMentions uint64
}

// UnreadQuery asks for the totals of a user, and for its progress in some timelines, which may be inboxes.
type UnreadQuery struct {
	User      Principal
	Timelines []TimelineID
	// WithoutTotals saves counting them. WithStored asks for Progress.Stored.
	WithoutTotals, WithStored bool
	// Messages asks for the Attention of each. They count towards MaxUnreadTimelines.
	Messages []MessagePlace
}

// UserUnread is the answer to an UnreadQuery. Timelines is in the order of the query.
type UserUnread struct {
	User      Principal
	Totals    UnreadTotals
	Timelines []Progress
	Messages  []Attention
}

// Progress says how far a user is in a timeline, whether or not it has a dialog there.
type Progress struct {
	Timeline TimelineID
	// Missing says that the timeline does not exist, or that the caller may not see the user's cursors there.
	Missing bool
	// Listed says that the user has a dialog. Without one, Unread is 0.
	Listed bool
	// Outsider says that the timeline has or had participants, and that the user is neither one of them nor in its
	// recipient set.
	Outsider bool
	// Visible is the first SeqID that counts for the user: what is before it is trimmed, cleared or before the join.
	Visible    SeqID
	Last, Read SeqID
	Unread     uint64
	Muted      bool
	// Stored is the highest delivered mark of the user and its devices.
	Stored   SeqID
	Mentions Mentions
	// Notify is that of the Dialog, and CollapsedThreads that of the Conversation.
	Notify           NotificationLevel
	CollapsedThreads bool
}

// DialogUpdate changes a dialog. A field that is zero changes nothing.
type DialogUpdate struct {
	Timeline                    TimelineID
	Muted, Pinned, MarkedUnread *bool
	// MutedUntil goes with a Muted that is true. A time that has passed ends the mute.
	MutedUntil Time
	// Read and Floor only rise.
	Read, Floor SeqID
	// HideBefore raises the floor, and hides the conversation while it has no message from there on. Give one more
	// than the last SeqID that the user has seen.
	HideBefore SeqID
	// SetAttributes are ordered by key.
	SetAttributes    Attributes
	RemoveAttributes []string
	// ReadTags raises up to MaxTags read marks of tags.
	ReadTags []TagMark
	// MainRead raises the read mark as Read does, but leaves the replies in collapsed threads unread.
	MainRead SeqID
	// Notify takes the place of Muted. Each level but NotifyEverything mutes, and may have MutedUntil.
	Notify NotificationLevel
	// FollowThreads and LeaveThreads have the roots of up to MaxTags collapsed threads together.
	FollowThreads, LeaveThreads []SeqID
	// RemovedBefore imports a KeptDeletion, for which the user needs no dialog. It needs VerbAckAny, and goes only with
	// Floor and HideBefore.
	RemovedBefore SeqID
}

// KeptDeletion is what a user has deleted of a conversation that it has left. It holds when the user joins again.
type KeptDeletion struct {
	User                Principal
	Floor, HiddenBefore SeqID
	// RemovedBefore is one more than the last SeqID at the user's latest removal.
	RemovedBefore SeqID
}

// Validate returns an *InvalidError unless the update is valid.
func (u *DialogUpdate) Validate() error {
	if err := u.Timeline.Validate("timeline"); err != nil {
		return err
	}
	switch {
	case !u.Timeline.HasDialogs():
		return Invalid("timeline", "must be a conversation: inboxes, settings and the cluster's own have no dialogs")
	case u.Notify > NotifyNothing:
		return Invalid("notification_level", "is %d; it must be one of 0 to %d", u.Notify, NotifyNothing)
	case u.Notify != 0 && u.Muted != nil:
		return Invalid("notification_level", "must not be set together with muted")
	case u.MutedUntil != 0 && u.Level() <= NotifyEverything:
		return Invalid("muted_until", "goes only with muted set to true, or with a notification_level that mutes")
	case u.MutedUntil < 0:
		return Invalid("muted_until", "must be after 1970")
	case u.RemovedBefore != 0 && (u.Floor|u.HideBefore == 0 || u.doesMoreThanDelete()):
		return Invalid("removed_before_seq_id", "needs a floor or a hiding, and goes with nothing else")
	case u.Floor|u.HideBefore == 0 && !u.doesMoreThanDelete():
		return Invalid("timeline", "is all that the update has: give a setting, a mark or an attribute")
	case len(u.ReadTags) > MaxTags:
		return Invalid("read_tags", "has %d marks; limit is %d marks", len(u.ReadTags), MaxTags)
	}
	for _, mark := range u.ReadTags {
		if err := ValidateTag("read_tags", mark.Tag); err != nil {
			return err
		}
		if mark.Read == 0 {
			return Invalid("read_tags", "has no SeqId for %q", mark.Tag)
		}
	}
	return cmp.Or(u.validateThreads(), u.validateAttributes())
}

func (u *DialogUpdate) doesMoreThanDelete() bool {
	return u.Level() != 0 || u.Pinned != nil || u.MarkedUnread != nil || u.Read|u.MainRead != 0 ||
		len(u.SetAttributes)+len(u.RemoveAttributes)+len(u.ReadTags)+len(u.FollowThreads)+len(u.LeaveThreads) > 0
}

// Level returns the level of notifications that the update sets by Notify or Muted, or 0 if it sets none.
func (u *DialogUpdate) Level() NotificationLevel {
	switch {
	case u.Muted == nil:
		return u.Notify
	case *u.Muted:
		return NotifyMentions
	}
	return NotifyEverything
}

func (u *DialogUpdate) validateThreads() error {
	if n := len(u.FollowThreads) + len(u.LeaveThreads); n > MaxTags {
		return Invalid("follow_threads", "and leave_threads have %d threads; limit is %d threads", n, MaxTags)
	}
	roots := slices.Concat(u.FollowThreads, u.LeaveThreads)
	for i, root := range roots {
		field := "follow_threads"
		if i >= len(u.FollowThreads) {
			field = "leave_threads"
		}
		switch {
		case root == 0:
			return Invalid(field, "has 0; the SeqId of a root is at least 1")
		case slices.Contains(roots[:i], root):
			return Invalid(field, "has %d, which the update names twice", root)
		}
	}
	return nil
}

func (u *DialogUpdate) validateAttributes() error {
	if err := validateSize("set_attributes", u.SetAttributes.Size(), MaxDialogAttributesBytes); err != nil {
		return err
	}
	if err := u.SetAttributes.Validate("set_attributes"); err != nil {
		return err
	}
	removed := len(strings.Join(u.RemoveAttributes, ""))
	if err := validateSize("remove_attributes", removed, MaxDialogAttributesBytes); err != nil {
		return err
	}
	for _, key := range u.RemoveAttributes {
		if err := (Attributes{{Key: key}}).Validate("remove_attributes"); err != nil {
			return err
		}
		if slices.ContainsFunc(u.SetAttributes, func(a Attribute) bool { return a.Key == key }) {
			return Invalid("remove_attributes", "has %q, which is in set_attributes too", key)
		}
	}
	return nil
}

// NotificationLevel says which messages of a dialog notify its user. The values are stored: never renumber them.
type NotificationLevel uint8

// Each level but the first mutes the dialog.
const (
	NotifyEverything NotificationLevel = iota + 1
	// NotifyMentions lets mentions of the user and of all through. A plain mute has this level.
	NotifyMentions
	// NotifyNamedMentions lets only mentions of the user through.
	NotifyNamedMentions
	NotifyNothing
)

// NotifyAttribute has the name of the level in the setting of a mute, if that is above NotifyMentions.
const NotifyAttribute = "tidemark.notify"

var levelNames = [...]string{"", "everything", "mentions", "named-mentions", "nothing"}

// ParseNotificationLevel returns the level with a name, or an *InvalidError that names field.
func ParseNotificationLevel(field, name string) (NotificationLevel, error) {
	i := slices.Index(levelNames[:], name)
	if i <= 0 {
		return 0, Invalid(field, "is %q; it must be everything, mentions, named-mentions or nothing", name)
	}
	return NotificationLevel(i), nil
}

// String returns the name of the level. It is empty for the zero value.
func (l NotificationLevel) String() string {
	if l > NotifyNothing {
		return fmt.Sprintf("level %d", uint8(l))
	}
	return levelNames[l]
}

// MessagePlace names a message.
type MessagePlace struct {
	Timeline TimelineID
	SeqID    SeqID
}

// Attention says whether a message calls for a notification of a user, whatever the level of the dialog.
type Attention uint8

const (
	// AttentionDue says that none of the user's marks covers the message.
	AttentionDue Attention = iota + 1
	// AttentionRead says that a read mark covers it: that of the dialog, or that of its collapsed thread.
	AttentionRead
	// AttentionNone says that it is not for the user, such as a reply in a thread that the user does not follow.
	AttentionNone
)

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
	// Read, Following and Left are only in a list of all of a user's threads, which has no counts and no ActiveTime.
	// Read is the SeqID up to which the replies do not count. Left says that the user has asked not to follow.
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
