package tidemark

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// Draft is a message before it has a SeqID: everything that the sender decides. Equal drafts under
// one message id are one message; see ContentHash.
type Draft struct {
	Timeline TimelineID
	ID       MessageID
	// Sender is at most MaxSenderBytes of UTF-8. It may be empty.
	Sender string
	// Type tells readers how to interpret Payload. It is at most MaxTypeBytes of UTF-8 and may be
	// empty.
	Type string
	// Payload is at most MaxPayloadBytes of arbitrary bytes. It may be empty.
	Payload []byte
	// Attributes are sorted by key, without duplicate keys.
	Attributes Attributes
	// ClientTime is the time of sending by the sender's own clock, or NoTime.
	ClientTime Time
	// Timer says when the message disappears. The content hash does not cover it, and a stored message has
	// Message.ExpiresAt in its place.
	Timer Timer
}

// Message is a Draft with the SeqID, time and digest that the cluster assigned to it.
type Message struct {
	Draft
	SeqID SeqID
	// ServerTime is the cluster clock when the leader proposed the message. It never decreases
	// along a timeline.
	ServerTime Time
	// Digest is the timeline's digest up to and including this message.
	Digest Digest
	// Source is set for an inbox entry and names the message that the entry refers to. Draft then
	// holds the source's fields, except for Timeline, which is the inbox. If the source is gone,
	// Draft holds only Timeline and ID.
	Source *Source
	// Revision is nil for a message that was never revised. For an inbox entry it is the source's.
	Revision *Revision
	// Revises is set for a revision entry and describes the revision. For an inbox entry it is the
	// source's.
	Revises *Revises
	// Silent marks a message that was appended with SilentAttribute. For an inbox entry it is the source's.
	Silent bool
	// Withheld is set if the content has expired, and its removal is late. Type, Attributes and Payload are then empty.
	Withheld *Withheld
	// ExpiresAt is when the message disappears, or 0 if it lasts. Thread is the root of its thread, or 0. An edit can
	// change only the thread. A revision entry has those of its message, and an inbox entry those of its source.
	ExpiresAt Time
	Thread    SeqID
	// Gap is set if quiet reactions lie right before the entry. For an inbox entry it is the source's.
	Gap *Gap
}

// Withheld stands for expired content that the cluster still stores. The content returns if the clock was wrong or the
// lifetime grows, so a reader must not keep the message as it is.
type Withheld struct {
	// Content is the ContentHash of what was appended. For an inbox entry it is the source's, and for a revision entry
	// it equals Revises.Content.
	Content ContentHash
}

// ReplyBytes returns an upper bound, and a close one, of the message's encoded size in an API
// reply. It is what limits the size of a page.
func (m *Message) ReplyBytes() int {
	// The overhead of each part: tags, lengths, SeqIDs, times and digests.
	const message, attribute, source, revision, revises, withheld = 96, 9, 40, 88, 72, 36
	const expiry, thread, gap = 24, 12, 48
	size := message + len(m.Timeline) + m.Size() + attribute*len(m.Attributes)
	if m.Silent {
		size += 2
	}
	if m.ExpiresAt != 0 {
		size += expiry
	}
	if m.Thread != 0 {
		size += thread
	}
	if m.Gap != nil {
		size += gap
	}
	if m.Source != nil {
		size += source + len(m.Source.Timeline)
	}
	if m.Revision != nil {
		size += revision
	}
	if m.Revises != nil {
		size += revises
	}
	if m.Withheld != nil {
		size += withheld
	}
	return size
}

// Size returns the bytes of the variable-length fields, without encoding overhead. Byte limits and
// Head.Bytes count messages by it.
func (d *Draft) Size() int {
	return len(d.ID) + len(d.Sender) + len(d.Type) + len(d.Payload) + d.Attributes.Size()
}

// Validate returns an *InvalidError for the first rule that the draft breaks. The error names the
// API field after prefix, which is empty or ends in a dot, such as "items[3].".
func (d *Draft) Validate(prefix string) error {
	if err := d.Timeline.Validate(prefix + "timeline"); err != nil {
		return err
	}
	if err := d.ID.Validate(prefix + "message_id"); err != nil {
		return err
	}
	if err := validateText(prefix+"sender", d.Sender, MaxSenderBytes); err != nil {
		return err
	}
	if err := validateText(prefix+"type", d.Type, MaxTypeBytes); err != nil {
		return err
	}
	if err := validateSize(prefix+"payload", len(d.Payload), MaxPayloadBytes); err != nil {
		return err
	}
	if err := d.Timer.Validate(prefix); err != nil {
		return err
	}
	return d.Attributes.Validate(prefix + "attributes")
}

func validateText(field, text string, limit int) error {
	if err := validateSize(field, len(text), limit); err != nil {
		return err
	}
	if !utf8.ValidString(text) {
		return Invalid(field, "must be valid UTF-8")
	}
	return nil
}

// Attribute is one key with its value.
type Attribute struct{ Key, Value string }

// Attributes are sorted by key, without duplicate keys.
type Attributes []Attribute

// AttributesFromMap returns the attributes of m, sorted by key, or nil if m is empty.
func AttributesFromMap(m map[string]string) Attributes {
	if len(m) == 0 {
		return nil
	}
	attributes := make(Attributes, 0, len(m))
	for key, value := range m {
		attributes = append(attributes, Attribute{key, value})
	}
	slices.SortFunc(attributes, func(a, b Attribute) int { return strings.Compare(a.Key, b.Key) })
	return attributes
}

// Map returns the attributes as a map, or nil if there are none. It is the inverse of
// AttributesFromMap.
func (a Attributes) Map() map[string]string {
	if len(a) == 0 {
		return nil
	}
	m := make(map[string]string, len(a))
	for _, attribute := range a {
		m[attribute.Key] = attribute.Value
	}
	return m
}

// Value returns that of a key, or "" if there is none.
func (a Attributes) Value(key string) string {
	for i := range a {
		if a[i].Key == key {
			return a[i].Value
		}
	}
	return ""
}

// Size returns the total bytes of all keys and values.
func (a Attributes) Size() int {
	size := 0
	for _, attribute := range a {
		size += len(attribute.Key) + len(attribute.Value)
	}
	return size
}

// Validate returns an *InvalidError that names field unless the keys are non-empty and strictly
// ascending, all text is valid UTF-8, and Size is at most MaxAttributesBytes.
func (a Attributes) Validate(field string) error {
	if err := validateSize(field, a.Size(), MaxAttributesBytes); err != nil {
		return err
	}
	for i, attribute := range a {
		switch {
		case attribute.Key == "":
			return Invalid(field, "must not have an empty key")
		case i > 0 && a[i-1].Key >= attribute.Key:
			return Invalid(field, "keys must be unique and in rising order; %q is not", attribute.Key)
		case !utf8.ValidString(attribute.Key) || !utf8.ValidString(attribute.Value):
			return Invalid(field, "must be valid UTF-8; the value of %q is not", attribute.Key)
		}
	}
	return nil
}

// Time is an instant in nanoseconds since 1970-01-01 UTC, as the database stores it. It has no time
// zone and no monotonic part, so equal times have equal bytes. NoTime means "not given".
type Time int64

// NoTime means that no time was given. It lies outside the valid range, so it never equals a real
// time. Note that the zero value of Time is not NoTime but 1970-01-01T00:00:00Z.
const NoTime Time = math.MinInt64

// MinTime and MaxTime are the bounds of a valid Time: the years 1678 to 2261.
var (
	MinTime = time.Date(1678, 1, 1, 0, 0, 0, 0, time.UTC)
	MaxTime = time.Date(2261, 12, 31, 23, 59, 59, 0, time.UTC)
)

// TimeOf converts t to a Time; the zero time.Time becomes NoTime. It returns an *InvalidError that
// names field if t is before MinTime or after MaxTime.
func TimeOf(field string, t time.Time) (Time, error) {
	if t.IsZero() {
		return NoTime, nil
	}
	if t.Before(MinTime) || t.After(MaxTime) {
		return NoTime, Invalid(field, "must be between %s and %s; it is %s",
			MinTime.Format(time.RFC3339), MaxTime.Format(time.RFC3339), t.UTC().Format(time.RFC3339Nano))
	}
	return Time(t.UnixNano()), nil
}

// Go returns the instant as a time.Time in UTC; NoTime becomes the zero time.Time.
func (t Time) Go() time.Time {
	if t == NoTime {
		return time.Time{}
	}
	return time.Unix(0, int64(t)).UTC()
}

// Revision says how a message differs from what was appended: it was edited, or redacted. The
// message keeps its SeqID, sender, id, times and digest. Its type, attributes and payload are those
// of the newest revision, or removed.
type Revision struct {
	// Number counts the revisions of the message, from 1.
	Number uint64
	// Time is the server time of the newest revision, and SeqID its revision entry in the timeline.
	// SeqID is 0 if the message was imported and its revision entry was not imported yet.
	Time  Time
	SeqID SeqID
	// Redacted marks a message whose type, attributes and payload were removed for good.
	Redacted bool
	// Original is the ContentHash of what was appended. The digest chain is built on it.
	Original ContentHash
	// Expired marks a message that was redacted because its timer ran out.
	Expired bool
}

// Revises marks a message as a revision entry, which tells readers at the end of a timeline that an
// older message was revised. The entry's ID is the id of the revision, and its Sender the sender of
// the revision. Its type, attributes and payload are those of the revised message, as long as this
// is the message's newest revision.
type Revises struct {
	// SeqID is the revised message, in the same timeline as the entry.
	SeqID SeqID
	// Number is the number of the revision; see Revision.Number.
	Number   uint64
	Redacted bool
	// Content is the ContentHash of the message with the revision's content and the message's own
	// sender and client time. It is zero for a redaction.
	Content ContentHash
	// Superseded says that the message has a newer revision, and Gone that the message was trimmed.
	// In both cases the entry has no content.
	Superseded, Gone bool
	// Compacted marks a superseded entry, or a reference to one, of which only the SeqID, a time
	// and the digest are left. Superseded is then set too, and the other fields are zero.
	Compacted bool
	// Lost marks an entry whose archived content was lost, and given up by an operator. It reads as
	// a compacted entry, whatever it was. Its time and its digest may be stand-ins.
	Lost bool
	// Expired marks the redaction of a message whose timer ran out.
	Expired bool
}

// NextRevisionDigest is NextDigest for a revision entry. It returns the first 16 bytes of the
// SHA-256 of, in this order (u32, u64, i64: big-endian):
//
//	"tidemark revision 1\n"
//	previous (16 bytes)
//	u64 seq_id of the entry
//	i64 server time of the entry, nanoseconds since 1970
//	u32 length of message_id, message_id of the revision
//	u32 length of sender, sender of the revision
//	u64 seq_id of the revised message
//	u64 revision
//	content hash of the revision (32 bytes; zero for a redaction)
func NextRevisionDigest(previous Digest, entry *Message) Digest {
	r := entry.Revises
	var room [hashRoom]byte
	b := append(room[:0], "tidemark revision 1\n"...)
	b = append(b, previous[:]...)
	b = binary.BigEndian.AppendUint64(b, uint64(entry.SeqID))
	b = binary.BigEndian.AppendUint64(b, uint64(entry.ServerTime))
	b = appendSized(b, string(entry.ID))
	b = appendSized(b, entry.Sender)
	b = binary.BigEndian.AppendUint64(b, uint64(r.SeqID))
	b = binary.BigEndian.AppendUint64(b, r.Number)
	return shortHash(append(b, r.Content[:]...))
}

// RevisionRequestHash decides whether two requests under one message id are the same revision: they
// are if their hashes are equal. It is the SHA-256 of, in this order (u64: big-endian):
//
//	"tidemark revise 1\n"
//	u64 seq_id of the message to revise
//	0x01 for a redaction, else 0x00
//	content hash (32 bytes) of the request: its sender, type, attributes and payload
func RevisionRequestHash(target SeqID, redact bool, request *Draft) ContentHash {
	content := request.Hash(HashPayload(request.Payload))
	b := binary.BigEndian.AppendUint64([]byte("tidemark revise 1\n"), uint64(target))
	if redact {
		b = append(b, 1)
	} else {
		b = append(b, 0)
	}
	return sha256.Sum256(append(b, content[:]...))
}

// SaltAttribute is the key of the attribute that holds a message's salt.
//
// A redaction keeps the ContentHash of a message, because the digests are built on it. A reader can therefore confirm
// a guess of a short text. A salt prevents that: it enters the hash like any attribute, and a redaction erases it. In a
// conversation the cluster adds one if there is none, and room within MaxAttributesBytes. Elsewhere the sender does.
const SaltAttribute = "tidemark.salt"

// SaltBytes is the number of random bytes in a salt.
const SaltBytes = 16

// IsClusterSalt reports whether a cluster has made a salt. Such a salt has a padding bit set in its last character,
// which no salt of NewSalt has. In a conversation, the cluster replaces it in a message that a caller has copied.
func IsClusterSalt(salt string) bool {
	return len(salt) == base64.RawURLEncoding.EncodedLen(SaltBytes) && strings.Contains("BRhx", salt[len(salt)-1:])
}

// NewSalt returns a value for SaltAttribute: SaltBytes random bytes in URL-safe base64 without padding.
func NewSalt() string {
	var salt [SaltBytes]byte
	rand.Read(salt[:])
	return base64.RawURLEncoding.EncodeToString(salt[:])
}

// SilentAttribute is the key of the attribute that makes a message silent, whatever its value.
//
// A silent message, such as a reaction or a notice, is delivered in order like any other. It is unread to nobody,
// and is neither the preview nor the latest activity of its conversation. An edit must keep the attribute, and cannot
// add it. After a redaction only Message.Silent tells.
const SilentAttribute = "tidemark.silent"

// Silent reports whether the attributes have SilentAttribute.
func (a Attributes) Silent() bool {
	return slices.ContainsFunc(a, func(one Attribute) bool { return one.Key == SilentAttribute })
}
