package tidemark

import (
	"fmt"
	"strings"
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
