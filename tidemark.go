// Package tidemark defines the vocabulary of the database: identifiers, messages, heads, cursors,
// positions, limits and errors, the rules that make each of them valid, and the digest chain by
// which replicas and clients prove that they hold the same history.
//
// A timeline is an append-only queue of messages. Each message gets the next SeqID when its command
// is applied, in the order of the Raft log. The n-th message of a timeline is therefore the same
// message on every replica.
//
// The package imports only the standard library and must stay that way: every other package of the
// module depends on it.
package tidemark

import (
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// TimelineID names a timeline: 1 to MaxTimelineIDBytes bytes of UTF-8 without control characters.
// By convention "/" separates its parts, as in conv/42 and inbox/alice.
type TimelineID string

// reservedPrefix begins the ids of the cluster's own timelines.
const reservedPrefix = "_"

// AuditTrail is the timeline in which a cluster with authentication records administrative acts.
const AuditTrail TimelineID = "_audit/admin"

// Reserved reports whether the id begins with "_". Only the cluster writes such a timeline.
func (id TimelineID) Reserved() bool { return strings.HasPrefix(string(id), reservedPrefix) }

// IsTrail reports whether the id is AuditTrail or RemovalTrail.
func (id TimelineID) IsTrail() bool { return id == AuditTrail || id == RemovalTrail }

// SelectedBy reports whether a listing, a change feed or a policy with the prefix includes the
// timeline. The empty prefix selects all but the trails: an export must not carry them into
// another cluster, and a policy for all messages must not shorten them.
func (id TimelineID) SelectedBy(prefix string) bool {
	return strings.HasPrefix(string(id), prefix) && (prefix != "" || !id.IsTrail())
}

// MessageID is the client's name for a message, unique within its timeline: 1 to MaxMessageIDBytes
// bytes of UTF-8 without control characters. An append with a message id that the timeline already
// holds is a retry, never a second message.
type MessageID string

// ReaderID names a reader that acknowledges messages: a user, or a device as user#device. It is 1
// to MaxReaderIDBytes bytes of UTF-8 without control characters.
type ReaderID string

// User returns the user that the reader belongs to; see UserOf.
func (id ReaderID) User() string { return UserOf(string(id)) }

// UserOf returns the user in the name of a reader or sender: the part before the first "#", or the
// whole name if there is no "#" or nothing before it. The devices of a user share that part.
func UserOf(name string) string {
	if user, _, _ := strings.Cut(name, "#"); user != "" {
		return user
	}
	return name
}

// SeqID is the number of an entry in its timeline: 1, 2, 3, … without gaps. Zero means "before the
// first entry".
type SeqID uint64

// Validate returns an *InvalidError that names field unless the id is valid.
func (id TimelineID) Validate(field string) error {
	return validateName(field, string(id), MaxTimelineIDBytes)
}

// Validate returns an *InvalidError that names field unless the id is valid.
func (id ReaderID) Validate(field string) error {
	return validateName(field, string(id), MaxReaderIDBytes)
}

// Validate returns an *InvalidError that names field unless the id is valid.
func (id MessageID) Validate(field string) error {
	return validateName(field, string(id), MaxMessageIDBytes)
}

func validateName(field, name string, limit int) error {
	if name == "" {
		return Invalid(field, "must not be empty; limit is 1 to %d bytes", limit)
	}
	if err := validateSize(field, len(name), limit); err != nil {
		return err
	}
	if !utf8.ValidString(name) {
		return Invalid(field, "must be valid UTF-8")
	}
	for i, r := range name {
		if unicode.IsControl(r) {
			return Invalid(field, "must not contain control characters; byte %d is %#02x", i, r)
		}
	}
	return nil
}

func validateSize(field string, size, limit int) error {
	if size > limit {
		return Invalid(field, "has %d bytes; limit is %d bytes", size, limit)
	}
	return nil
}

// String returns the SeqID in decimal.
func (s SeqID) String() string { return fmt.Sprintf("%d", uint64(s)) }

// Limits of one call. Package rpc enforces each of them with an InvalidError that names the field
// and the limit, before it proposes anything.
const (
	// MaxTimelineIDBytes leaves room for another system's id after a prefix. One append may list a
	// thousand timeline ids.
	MaxTimelineIDBytes = 320
	// MaxMessageIDBytes fits the ids of most other systems. Each message id is stored twice on
	// disk.
	MaxMessageIDBytes = 255
	// MaxReaderIDBytes fits user#device. Storage keys have one byte for the length.
	MaxReaderIDBytes = 255
	// MaxSenderBytes equals MaxReaderIDBytes because a sender is also a reader.
	MaxSenderBytes = MaxReaderIDBytes
	// MaxTypeBytes fits the longest media type.
	MaxTypeBytes = 255
	// MaxAttributesBytes bounds all keys and values of one message or timeline together.
	MaxAttributesBytes = 4 << 10
	// MaxPayloadBytes keeps a message well below the size of one Raft entry. Store larger bodies in
	// an object store, and their address in the payload.
	MaxPayloadBytes = 256 << 10
	// MaxImportSeqID is the highest SeqID that an import may assign. It leaves room for more
	// appends than any timeline will ever see.
	MaxImportSeqID SeqID = 1 << 62
	// MaxBatchMessages and MaxBatchBytes bound one AppendBatch.
	MaxBatchMessages = 1024
	MaxBatchBytes    = 4 << 20
	// MaxPageMessages and MaxPageBytes bound one page of a read. DefaultPageMessages applies to a
	// read that gives no limit.
	MaxPageMessages     = 1000
	DefaultPageMessages = 100
	MaxPageBytes        = 4 << 20
	// MaxTailSubscriptions bounds the subscriptions of one Tail, and MaxTailRequestItems how many
	// of them one request adds or ends.
	MaxTailSubscriptions = 100_000
	MaxTailRequestItems  = 1024
	// MaxSyncPositions bounds the timelines of one Sync.
	MaxSyncPositions = 10_000
	// MaxKnownDigests bounds the digests with which a reader describes its copy of one timeline. It
	// is enough for steps that double in length, back to the start. MaxSyncDigests bounds the
	// digests of one Sync, two for each timeline, because each may cost a look-up.
	MaxKnownDigests = 64
	MaxSyncDigests  = 2 * MaxSyncPositions
	// MaxVerifyPoints bounds the digests that one Verify compares.
	MaxVerifyPoints = 1024
	// MaxAckItems bounds the cursors of one Ack.
	MaxAckItems = 1024
	// MaxListItems bounds one page of timelines or cursors. DefaultListItems applies to a listing
	// that gives no limit.
	MaxListItems     = 1000
	DefaultListItems = 100
	// MaxConversations bounds the timelines that a listing by latest activity sorts.
	MaxConversations = 100_000
	// MaxRecipients bounds a recipient set. Applying an append to that many inboxes takes each
	// replica some fifty milliseconds, during which it applies nothing else. It takes seconds if the
	// inboxes must be read from a slow disk, as after a start. Use fan-out on read for larger groups.
	MaxRecipients = 10_000
	// MaxListedInboxes bounds the inboxes that one append lists, because its log entry holds them.
	// MaxRecipientChanges bounds how many inboxes one call adds to and removes from a recipient
	// set.
	MaxListedInboxes    = 1000
	MaxRecipientChanges = 1000
	// MaxParticipants bounds the participants of a conversation without fan-out; with fan-out the limit is
	// MaxRecipients. MaxParticipantChanges bounds how many users one call adds and removes.
	MaxParticipants       = 1_000_000
	MaxParticipantChanges = 1000
	// MaxDeleteCursors bounds the cursors that one call or command deletes.
	MaxDeleteCursors = 1024
	// MaxDeviceCursors is how many devices of an end user have a cursor in one timeline. A further one takes the place
	// of the one that was idle for the longest time.
	MaxDeviceCursors = 100
	// MaxPolicies bounds the retention policies of a cluster, because each is checked for each
	// timeline. MaxPolicyReaders bounds the readers that one policy names.
	MaxPolicies      = 256
	MaxPolicyReaders = 16
	// MaxPrincipalBytes equals MaxReaderIDBytes because a principal is also a reader. MaxRoleBytes
	// and MaxKeyNameBytes fit any name that a person chooses.
	MaxPrincipalBytes = MaxReaderIDBytes
	MaxRoleBytes      = 128
	MaxKeyNameBytes   = 128
	// MaxSubjectGrants bounds the grants of one principal or role, and MaxRoles the roles of one
	// principal: each connection collects its principal's grants again after a change.
	MaxSubjectGrants = 1000
	MaxRoles         = 16
	// MaxAccessRecords bounds grants, role assignments, keys and revocations together, because each
	// node keeps them in memory.
	MaxAccessRecords = 1_000_000
	// MaxKeyLifetime keeps the expiry of an API key within the range of a Time.
	MaxKeyLifetime = 20 * 365 * 24 * time.Hour
	// MaxClockSkew is how far a machine's wall clock may differ from the cluster clock before its
	// node logs a warning. It also bounds how far an imported server time may be ahead of the
	// cluster clock.
	MaxClockSkew = 500 * time.Millisecond
)
