package record

import "tidemark"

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
	// TimerSeconds has an append disappear so long after the cluster has taken it, or last if it is 0. If it is nil,
	// the append gets Timeline.TimerSeconds if that is above 0, and else the timer that the cluster has on its arrival.
	TimerSeconds *uint32 `json:"timer_seconds,omitempty"`
	// Merge and Replace are those of Content. The outbox has the whole content of an edit, and neither of them.
	Merge   bool `json:"merge,omitempty"`
	Replace bool `json:"replace,omitempty"`

	State State `json:"state,omitempty"`
	// SeqID is that of its entry, once it is Sent.
	SeqID uint64 `json:"seq_id,omitempty"`
	// Reason says why it is not sent again: one of docs/errors.md, GAVE_UP, PARTICIPANTS_CHANGED after a restore,
	// INHERITED with a copied store, or OUTDATED for a Leave before a new join.
	// In the event Removed, LEFT says that the cluster has the message, but the user has left before the device got it.
	Reason string `json:"reason,omitempty"`
	// Detail is the text that came with the Reason. That of REFUSED is the backend's, and is meant for the user.
	Detail string `json:"detail,omitempty"`
	// Attempts counts from SinceMillis. Maybe says that one of them may have been applied.
	Attempts    int   `json:"attempts,omitempty"`
	SinceMillis int64 `json:"since_millis,omitempty"`
	Maybe       bool  `json:"maybe,omitempty"`
	// ExpiresAt is the end of the message's timer in RFC 3339, once the cluster has fixed it.
	ExpiresAt string `json:"expires_at,omitempty"`

	// Internal: the fields from here on are the device's bookkeeping. Apps do not need them.

	// Order is its place in the outbox.
	Order uint64 `json:"order,omitempty"`
	// Restored marks a recall that the device repeats after a restore, and an append or an edit that waits until the
	// participants have been compared after one.
	Restored bool `json:"restored,omitempty"`
	// ExpiresMillis is when content that the cluster has once taken expires and leaves the outbox, or 0.
	ExpiresMillis int64 `json:"expires_millis,omitempty"`
	// TargetID is the id of the message that it revises, replies to or reacts to, if the device had that. Adrift says
	// that a restore has lost that message. The operation gets its new SeqId when it comes back. An edit that is
	// submitted with a TargetID and no Target is that of Device.Amend.
	TargetID string `json:"target_id,omitempty"`
	Adrift   bool   `json:"adrift,omitempty"`
	// EditID says that an append was amended after an attempt. If the cluster has that attempt, an edit with this id
	// follows.
	EditID string `json:"edit_id,omitempty"`
	// Sender is the user#device that queued it before the store was copied, or empty. It is sent under that name.
	Sender string `json:"sender,omitempty"`
	// JoinedMillis is when the participation began that a Leave ends, or 0 if the device did not know that.
	JoinedMillis int64 `json:"joined_millis,omitempty"`
}

// OperationTags returns the tags of an operation's content.
func OperationTags(op *Operation) tidemark.Tags { return tidemark.TagsOf(op.Attributes) }

// Outdated is the reason of an intention that has yielded to a newer change.
const Outdated = "OUTDATED"

// UnknownTimeline is the reason of a call about a timeline that the device does not have.
const UnknownTimeline = "UNKNOWN_TIMELINE"

// HasFailed reports whether only the user can have an operation sent again.
func HasFailed(op *Operation) bool { return op.Reason != "" && !op.Adrift }

// Writes reports whether an operation has content that others get to read.
func Writes(op *Operation) bool { return op.Kind == Append || op.Kind == Edit }
