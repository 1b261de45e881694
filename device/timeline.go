package device

import (
	"encoding/json"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Priority says how a timeline is kept up to date.
type Priority uint8

const (
	// Background timelines have no subscription. Their messages come by way of the inbox.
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
	// Intervals are the SeqIds that are stored. None is below Floor or above Complete.
	Intervals Intervals `json:"intervals"`
	// Floor is the first SeqId that exists and that the user may see, as far as the device knows.
	Floor uint64 `json:"floor"`
	// Complete is where the app's stream of messages stands. It began at 0, or at the newest message when the device
	// first heard of the timeline. Digest is that of Complete, or empty if it is not known.
	Complete uint64 `json:"complete"`
	Digest   []byte `json:"digest"`
	// Announced is the highest SeqId that the device has heard of. There is a hole while it is above Complete.
	Announced uint64 `json:"announced"`
	// Read is the user's read mark. The cluster has ReadAcked of it, and Delivered as the mark of this device.
	Read      uint64 `json:"read"`
	ReadAcked uint64 `json:"read_acked"`
	Delivered uint64 `json:"delivered"`
	// Unread counts as the cluster does, up to the SeqId Counted. While it is Stale, the cluster has to be asked.
	Unread  uint64 `json:"unread"`
	Counted uint64 `json:"counted"`
	Stale   bool   `json:"stale"`
	// Consumed is how far the timeline's consumer has come.
	Consumed uint64 `json:"consumed"`
	// ActivityMillis is the server time of the newest message, since 1970.
	ActivityMillis int64 `json:"activity_millis"`
	Doubt          Doubt `json:"doubt"`
	// Listed says that the user has a dialog in it. FromNow says that Complete has yet to be learnt.
	Listed  bool `json:"listed"`
	FromNow bool `json:"from_now"`

	// Newest is the newest message that is not silent, or nil. It need not be among the stored ones. Attributes are
	// those of the timeline. Nobody may change either.
	Newest     *pb.Message       `json:"-"`
	Attributes map[string]string `json:"attributes,omitempty"`
	// Role is "reader", "writer" or "moderator" for a participant, and else empty.
	Role string `json:"role,omitempty"`
	// Left says that the user was removed, or the conversation deleted. The device then asks nothing about it.
	Left bool `json:"left,omitempty"`
	// JoinedMillis is the time of a join while Complete has yet to be learnt after it, and else 0.
	JoinedMillis int64 `json:"joined_millis,omitempty"`
	// Hidden says that the user has deleted it for itself, when the floor was HiddenAt, and no message has come since.
	Hidden   bool   `json:"hidden,omitempty"`
	HiddenAt uint64 `json:"hidden_at,omitempty"`
	// The cluster has yet to learn these: that Read was moved back, the floor of a Clear, and HiddenAt.
	Rewound bool   `json:"rewound,omitempty"`
	Cleared uint64 `json:"cleared,omitempty"`
	Hiding  bool   `json:"hiding,omitempty"`

	// These are the user's settings, the same on all devices. MutedUntilMillis is the end of the mute since 1970, or 0.
	// MarkedUnread is a reminder that changes no count. DialogAttributes are the app's own; nobody may change them.
	Muted            bool              `json:"muted,omitempty"`
	MutedUntilMillis int64             `json:"muted_until_millis,omitempty"`
	Pinned           bool              `json:"pinned,omitempty"`
	MarkedUnread     bool              `json:"marked_unread,omitempty"`
	DialogAttributes map[string]string `json:"dialog_attributes,omitempty"`
	// Dialog is what the cluster has of them, and Unsent what it has yet to learn.
	Dialog Dialog       `json:"dialog,omitzero"`
	Unsent DialogUpdate `json:"unsent,omitzero"`

	// These are for a restore. ClearedTo is the floor of this device's last Clear. Recalled has the ids of recalled
	// messages that the cluster has lost, and that their senders may send again. Nobody may change it.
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

	// UnreadMentions counts those of Unread that mention the user. NextMention is the oldest of them, or 0.
	UnreadMentions uint64 `json:"unread_mentions,omitempty"`
	NextMention    uint64 `json:"next_mention,omitempty"`
	// UnsentTags are the read marks of tags that the cluster has yet to learn. Nobody may change them or Selections.
	UnsentTags []tidemark.TagMark `json:"unsent_tags,omitempty"`
	Selections []Selection        `json:"selections,omitempty"`
	// Expired is the last entry that the device has dropped for its lifetime, or 0. ExpiredMillis is its server time.
	Expired       uint64 `json:"expired,omitempty"`
	ExpiredMillis int64  `json:"expired_millis,omitempty"`
}

// timeline is a Timeline with what is not stored.
type timeline struct {
	Timeline
	// parked are messages above Complete.
	parked map[uint64]parkedMessage
	// holeSince is when the hole opened, or zero. lastPush is when a message was last parked.
	holeSince, lastPush time.Time
	// wanted is history that the app has asked for.
	wanted Intervals
	// revised are messages that were revised while a pull was under way, which may bring their old content.
	revised map[uint64]bool
	// uncounted says that Unread has to be counted again in this step.
	uncounted bool
	// overtaken says that the cluster's read mark or the floor has risen since it was last asked for the count.
	overtaken bool
	// unseen says that the next count is asked for with a preview. previewed is the last SeqId at the last one.
	unseen    bool
	previewed uint64
	// turn counts the changes that make the answers under way worthless.
	turn int
	// writing counts the appends and edits whose answers have yet to come.
	writing int
	// between are the entries among which the last verify has found the first difference, or zero.
	between Interval
	// returned says that a restore may have undone the user's removal, and the app has not been told.
	returned bool
	// expiryDue is when the next entry expires. The inbox has no copy of an entry before the SeqId copiesFrom.
	expiryDue  int64
	copiesFrom uint64
	withheld   withholding
	viewing
	access
}

// access holds for one connection and one participation.
type access struct {
	refusals
	subscribed bool
	// probed says that the user's cursor was asked for, and hiddenAsked that of hiddenDevice.
	probed, hiddenAsked bool
	// unaccounted says that a conversation has left the list, and the inbox has not said why.
	unaccounted bool
	// movedBack says that this connection has moved the read mark back. A receipt may be older than that.
	movedBack bool
}

// refusals hold until the user's grants or role change, at the longest.
type refusals struct {
	// refused stops all requests, and the next three only their own.
	refused, unfollowable, unackable, unsettable bool
	// resubscribed says that a refused subscription was tried again.
	resubscribed bool
}

// asked is a timeline in a request.
type asked struct {
	*timeline
	at int
}

func askedOf(timelines []*timeline) []asked {
	all := make([]asked, len(timelines))
	for i, t := range timelines {
		all[i] = asked{t, t.turn}
	}
	return all
}

// current reports whether the answer still counts.
func (a asked) current() bool { return a.at == a.turn }

type parkedMessage struct {
	*pb.Message
	// derived says that it was made of an inbox entry, and is only a guess until its digest fits.
	derived bool
}

// frozen reports whether messages have to wait.
func (t *timeline) frozen() bool { return t.Doubt != NoDoubt || t.FromNow || t.JoinedMillis != 0 }

// Kind is what an Operation does.
type Kind string

// The kinds of operations.
const (
	Append Kind = "append"
	Edit   Kind = "edit"
	Recall Kind = "recall"
	// Leave removes the user from the participants. It has no target and no content.
	Leave Kind = "leave"
)

// State is how far an Operation has come.
type State string

const (
	// Queued waits for its turn, and was certainly not applied.
	Queued State = "queued"
	// Sending waits for its answer.
	Sending State = "sending"
	// Sent is acknowledged by the cluster. It leaves the outbox when the timeline has it.
	Sent State = "sent"
	// Rejected was not applied, and is not sent again unless the app says so.
	Rejected State = "rejected"
	// Unknown may have been applied. It is sent again with the same id, unless it has a Reason.
	Unknown State = "unknown"
)

// Operation is something that the user has done, from then until the timeline has it.
type Operation struct {
	// The app sets these. ID is the message id. Target is the SeqId that an edit or a recall is about.
	Kind       Kind              `json:"kind"`
	ID         string            `json:"id"`
	Timeline   string            `json:"timeline"`
	Target     uint64            `json:"target,omitempty"`
	Type       string            `json:"type,omitempty"`
	Payload    []byte            `json:"payload,omitempty"`
	Attributes map[string]string `json:"attributes,omitempty"`
	// ClientTime is in RFC 3339, or empty.
	ClientTime string `json:"client_time,omitempty"`
	// ExpectedRevision, if not nil, has an edit or a recall rejected with REVISION_CONFLICT unless it is the revision
	// of the message. That of a message that was never revised is 0.
	ExpectedRevision *uint64 `json:"expected_revision,omitempty"`

	// Order is its place in the outbox.
	Order uint64 `json:"order,omitempty"`
	State State  `json:"state,omitempty"`
	// SeqID is that of its entry, once it is Sent.
	SeqID uint64 `json:"seq_id,omitempty"`
	// Reason says why it is not sent again: one of docs/errors.md, GAVE_UP, UNSUPPORTED by an older gateway, or
	// PARTICIPANTS_CHANGED after a restore.
	Reason string `json:"reason,omitempty"`
	// Detail is the text that came with the Reason. That of REFUSED is the backend's, and is meant for the user.
	Detail string `json:"detail,omitempty"`
	// Attempts counts from SinceMillis. Maybe says that one of them may have been applied.
	Attempts    int   `json:"attempts,omitempty"`
	SinceMillis int64 `json:"since_millis,omitempty"`
	Maybe       bool  `json:"maybe,omitempty"`
	// Restored marks a recall that the device repeats after a restore, and an append or an edit that waits until the
	// participants have been compared after one.
	Restored bool `json:"restored,omitempty"`
	// ExpiresMillis is when content that the cluster has once taken expires and leaves the outbox, or 0.
	ExpiresMillis int64 `json:"expires_millis,omitempty"`
}

// EventKind is what an Event is about.
type EventKind string

const (
	// Arrived has the next message of a timeline in New. Each comes once, and in order.
	Arrived EventKind = "arrived"
	// Loaded says that the older messages From to To are stored now.
	Loaded EventKind = "loaded"
	// Revised has a stored message before and after an edit or a redaction, in Old and New.
	Revised EventKind = "revised"
	// Trimmed says that the floor has risen From one SeqId To another, by retention or for this user.
	Trimmed EventKind = "trimmed"
	// Deleted says that the cluster no longer has the timeline, and the device neither. It stood at From.
	Deleted EventKind = "deleted"
	// Diverged says that the cluster has other messages than the device had. The timeline stood at From. What came
	// after To is dropped, and arrives anew.
	Diverged EventKind = "diverged"
	// Damaged says that the message To did not fit its digest, and is fetched again.
	Damaged EventKind = "damaged"
	// HistoryChanged says that the cluster was restored or replaced. Diverged follows where that matters.
	HistoryChanged EventKind = "history_changed"
	// Unread says that the count has changed From one number To another.
	Unread EventKind = "unread"
	// Outbox has an Operation in its new state. Removed has one that has left the outbox.
	Outbox  EventKind = "outbox"
	Removed EventKind = "removed"
	// Refused says that the cluster does not serve the timeline or take a DialogUpdate, for a Reason of docs/errors.md.
	Refused EventKind = "refused"
	// News has a Frame that is never stored: a signal, a receipt or a presence.
	News EventKind = "news"
	// Joined says that the user has become a participant, with a Role and the first SeqId To. Changed has both after
	// a change of either.
	Joined  EventKind = "joined"
	Changed EventKind = "changed"
	// Left says that the user has left or was removed. The device keeps the messages until Forget, unless it may
	// miss a recall of them: Trimmed then follows.
	Left EventKind = "left"
	// Skipped says that the entries From to To do not arrive, by Config.MaxBehind. A window fetches them.
	Skipped EventKind = "skipped"
	// Expired says that the lifetime of the entries From to To has ended by the device's clock, and they are dropped.
	Expired EventKind = "expired"
)

// Event is something that the app is told, after it was stored. Its kind says which fields it has. Nobody may change
// what they point to.
type Event struct {
	Kind      EventKind
	Timeline  string
	Old, New  *pb.Message
	From, To  uint64
	Operation *Operation
	Reason    string
	Frame     *pb.GatewayFrame
	Role      string
}

func encode(v any) []byte {
	encoded, _ := json.Marshal(v) // the types of this package always can
	return encoded
}
