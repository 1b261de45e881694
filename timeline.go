package tidemark

import (
	"encoding/binary"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Head summarizes a timeline.
type Head struct {
	Timeline TimelineID
	// Number identifies the timeline in storage keys. Timelines are numbered from 1 when they are
	// created, in log order.
	Number uint64
	// First and Last are the first and last retained SeqID. An empty timeline has First == Last+1.
	First, Last SeqID
	// Bytes is the sum of Draft.Size over the retained messages. References add nothing. Revision
	// entries count only if they were written before feature level 9.
	Bytes uint64
	// CreatedTime is the server time at which the timeline was created, or created again after a
	// deletion. LastTime is the server time of the last entry.
	CreatedTime, LastTime Time
	// Digest is the digest of the entry Last.
	Digest Digest
	// TrimmedDigest is the digest of the entry before First. It is set only if First is above 1.
	TrimmedDigest Digest
	// Deleted marks a deleted timeline. Its head remains for the sake of its SeqIDs: a timeline
	// created again under the same id continues after Last, so a SeqID never stands for two
	// messages.
	Deleted bool
	// NonMessages counts the retained entries that are not messages: revision entries, and references
	// whose message is gone. It is not stored but counted when a head is read from a store. It is 0
	// in the heads of a batch and in the results of commands.
	NonMessages uint64
}

// FirstDigest returns the digest before the first retained entry, where its chain starts.
func (h *Head) FirstDigest() Digest {
	if h.First > 1 {
		return h.TrimmedDigest
	}
	return InitialDigest(h.Timeline)
}

// Entries returns the number of retained entries, that is, of retained SeqIDs.
func (h *Head) Entries() uint64 { return uint64(h.Last) + 1 - uint64(h.First) }

// Count returns the number of retained messages.
func (h *Head) Count() uint64 { return h.Entries() - h.NonMessages }

// Cursor records how far a reader is in a timeline. Its marks only grow, unless a call sets them
// back on purpose. Read never exceeds Delivered.
type Cursor struct {
	Timeline  TimelineID
	Reader    ReaderID
	Delivered SeqID
	Read      SeqID
	// Floor is the first SeqID that the reader may see, for a reader that joined late or cleared
	// its history; 0 for no floor. It is at most one more than the timeline's last SeqID.
	Floor SeqID
	// UpdatedTime is the cluster clock at the last change of the cursor. Acknowledging the same
	// SeqIDs again also updates it, but at most once in each CursorLifeInterval.
	UpdatedTime Time
	// Mentions is not stored. It is counted wherever a cursor comes with its unread count.
	Mentions Mentions
	// From is not stored. In the cursors of a timeline, the marks are no receipt for the messages before it: those were
	// hidden from the reader's user, or marked as read by its join. It is 0 if the marks cover all messages.
	From SeqID
}

// FanOut says which inboxes get a reference to a message, in the same log entry as the message. The
// zero value means none. An inbox that is both listed and a recipient gets one reference.
type FanOut struct {
	// Recipients delivers to the recipient set of the message's timeline.
	Recipients bool
	// Inboxes lists at most MaxListedInboxes timelines, without duplicates and without the
	// message's own timeline.
	Inboxes []TimelineID
}

// None reports whether no inbox gets a reference.
func (f *FanOut) None() bool { return !f.Recipients && len(f.Inboxes) == 0 }

// Validate returns an *InvalidError unless the listed inboxes are valid for a message of the
// timeline. The error names the API field after prefix.
func (f *FanOut) Validate(prefix string, timeline TimelineID) error {
	return validateInboxes(prefix+"fan_out.inboxes", f.Inboxes, timeline)
}

// RecipientChange is a change of a timeline's recipient set.
type RecipientChange struct {
	// Replace empties the set before Add is applied.
	Replace bool
	// Add and Remove have at most MaxRecipientChanges timelines together, without duplicates and
	// without the timeline whose set it is. Adding an inbox that is in the set, or removing one
	// that is not, has no effect and is no error.
	Add, Remove []TimelineID
	// ExpectedVersion, if not nil, must equal the set's version. A set that was never changed has
	// version 0.
	ExpectedVersion *uint64
}

// Validate returns an *InvalidError unless the change is valid for the recipient set of the
// timeline.
func (c *RecipientChange) Validate(timeline TimelineID) error {
	if n := len(c.Add) + len(c.Remove); n > MaxRecipientChanges {
		return Invalid("add", "and remove have %d inboxes; limit is %d inboxes in one call: split the change",
			n, MaxRecipientChanges)
	}
	if c.Replace && len(c.Remove) > 0 {
		return Invalid("remove", "does not go with replace, which empties the set")
	}
	if err := validateInboxes("add", c.Add, timeline); err != nil {
		return err
	}
	if err := validateInboxes("remove", c.Remove, timeline); err != nil {
		return err
	}
	removed := make(map[TimelineID]bool, len(c.Remove))
	for _, inbox := range c.Remove {
		removed[inbox] = true
	}
	for _, inbox := range c.Add {
		if removed[inbox] {
			return Invalid("remove", "has %q, which is in add too", inbox)
		}
	}
	return nil
}

func validateInboxes(field string, inboxes []TimelineID, timeline TimelineID) error {
	if len(inboxes) > MaxListedInboxes {
		return Invalid(field, "has %d inboxes; limit is %d inboxes: use a recipient set, or fan-out on read (Sync)",
			len(inboxes), MaxListedInboxes)
	}
	seen := make(map[TimelineID]bool, len(inboxes))
	for _, inbox := range inboxes {
		if err := inbox.Validate(field); err != nil {
			return err
		}
		if inbox == timeline {
			return Invalid(field, "must not have the timeline itself")
		}
		if seen[inbox] {
			return Invalid(field, "has %q twice", inbox)
		}
		seen[inbox] = true
	}
	return nil
}

// Source identifies the message that an inbox entry refers to.
type Source struct {
	Timeline TimelineID
	SeqID    SeqID
	// Digest is the message's digest. It binds the reference to the content as it was appended.
	Digest Digest
	// Gone marks a message that was trimmed or deleted, so its content is missing.
	Gone bool
}

// NextReferenceDigest is NextDigest for an entry that refers to a source. It returns the first 16
// bytes of the SHA-256 of, in this order (u32, u64, i64: big-endian):
//
//	"tidemark reference 1\n"
//	previous (16 bytes)
//	u64 seq_id of the entry
//	i64 server time of the entry, nanoseconds since 1970
//	u32 length of message_id, message_id of the source
//	u32 length of the source's timeline, the source's timeline
//	u64 seq_id of the source
//	digest of the source (16 bytes)
func NextReferenceDigest(previous Digest, seq SeqID, serverTime Time, id MessageID, source *Source) Digest {
	var room [hashRoom]byte
	b := append(room[:0], "tidemark reference 1\n"...)
	b = append(b, previous[:]...)
	b = binary.BigEndian.AppendUint64(b, uint64(seq))
	b = binary.BigEndian.AppendUint64(b, uint64(serverTime))
	b = appendSized(b, string(id))
	b = appendSized(b, string(source.Timeline))
	b = binary.BigEndian.AppendUint64(b, uint64(source.SeqID))
	return shortHash(append(b, source.Digest[:]...))
}

// ChainDigest returns the digest of m given the digest of the entry before it, whether m is a
// message, a revised message, a revision entry or a reference. The digest of a compacted entry
// cannot be recomputed from what is left of it: ChainDigest returns the stored one, and the chain
// continues from there.
func (m *Message) ChainDigest(previous Digest) Digest {
	if m.Source != nil {
		return NextReferenceDigest(previous, m.SeqID, m.ServerTime, m.ID, m.Source)
	}
	if m.Revises != nil && m.Revises.Compacted {
		return m.Digest
	}
	if m.Revises != nil {
		return NextRevisionDigest(previous, m)
	}
	content := ContentHash{}
	switch {
	case m.Revision != nil:
		content = m.Revision.Original
	case m.Withheld != nil:
		content = m.Withheld.Content
	default:
		content = m.Hash(HashPayload(m.Payload))
	}
	return NextDigest(previous, m.SeqID, m.ServerTime, m.ID, content)
}

// InboxEntry is an inbox entry that refers to a given message.
type InboxEntry struct {
	Inbox TimelineID
	SeqID SeqID
	// Gone reports that the entry was trimmed or its inbox deleted.
	Gone bool
}

// PriorityAttribute is the key of the attribute of a timeline that has its Priority. The cluster stores it as it does
// any other attribute. Devices fetch and consume timelines of a higher priority first.
const PriorityAttribute = "tidemark.priority"

// Priority is a value of PriorityAttribute.
type Priority string

// The priorities. A timeline without a valid one has NormalPriority.
const (
	HighPriority   Priority = "high"
	NormalPriority Priority = "normal"
	LowPriority    Priority = "low"
)

// Validate returns an *InvalidError that names field, unless p is one of the three priorities.
func (p Priority) Validate(field string) error {
	if p != HighPriority && p != NormalPriority && p != LowPriority {
		return Invalid(field, "is %.32q; it must be %s, %s or %s", string(p), HighPriority, NormalPriority, LowPriority)
	}
	return nil
}

// LifetimeAttribute is the key of the attribute of a timeline that sets its retention. Its value is a whole
// number of seconds, such as "86400". Each entry expires that long after its server time, also one that is older than
// the attribute.
const LifetimeAttribute = "tidemark.lifetime"

// MaxLifetime keeps the time at which a message expires within the range of a Time.
const MaxLifetime = 100 * 365 * 24 * time.Hour

// ParseLifetime parses the value of LifetimeAttribute, or returns 0 and an *InvalidError that names field.
func ParseLifetime(field, value string) (time.Duration, error) {
	return parseSeconds(field, LifetimeAttribute, value)
}

func parseSeconds(field, key, value string) (time.Duration, error) {
	const most = uint64(MaxLifetime / time.Second)
	seconds, err := strconv.ParseUint(value, 10, 64)
	if err != nil || value[0] == '0' || seconds > most {
		return 0, Invalid(field, "has %s=%q; it must be a whole number of seconds from 1 to %d",
			key, value, most)
	}
	return time.Duration(seconds) * time.Second, nil
}

// LifetimeOf returns the lifetime in the attributes of a timeline, or 0 if they have no valid one.
func LifetimeOf(attributes map[string]string) (lifetime time.Duration) {
	if value, set := attributes[LifetimeAttribute]; set {
		lifetime, _ = ParseLifetime("", value)
	}
	return lifetime
}

// Policy says which messages are trimmed from the timelines whose ids start with Prefix. MaxAge,
// MaxMessages and MaxBytes are upper limits. AckedByAll, AckedBy and KeepAtLeast protect messages
// from every limit. Without a limit, a policy trims what its readers have received. Conditions count
// messages, not entries: see docs/reference/calls.md. Other entries between two messages are trimmed
// together with the older message. A policy can also remove cursors, compact revision entries, and
// move old entries to the archive. If several policies match a timeline, only the one with the
// longest prefix applies.
type Policy struct {
	// Prefix begins the ids of the timelines; see Matches. A node refuses a new prefix that is not
	// empty and does not end in "/", unless Exact or Partial is set.
	Prefix string
	// Exact applies the policy only to the timeline whose id is Prefix. Partial lets Prefix end
	// inside a part of an id, as "room-" does. Without both, a policy keeps the kind of match of the
	// one that it replaces.
	Exact, Partial bool
	// FirstLimit trims a message once it is beyond any one limit. A node refuses a new policy that has
	// several limits without it. A stored policy without it trims only what is beyond all its limits.
	FirstLimit bool
	// MaxAge allows messages whose server time is more than MaxAge before the cluster clock.
	MaxAge time.Duration
	// MaxMessages allows all but the newest MaxMessages messages. MaxBytes allows messages whose
	// removal leaves the timeline with at least MaxBytes, as counted by Head.Bytes.
	MaxMessages, MaxBytes uint64
	// AckedByAll allows messages that every cursor of the timeline has marked as delivered; without
	// cursors it allows none. AckedBy allows messages that each of these readers has marked as
	// delivered.
	AckedByAll bool
	AckedBy    []ReaderID
	// KeepAtLeast always retains the newest KeepAtLeast messages. Like MaxMessages, it counts the
	// messages that are not silent, unless the timeline has only silent ones.
	KeepAtLeast uint64
	// CursorMaxIdle removes the cursor of a reader that had a message to acknowledge but
	// acknowledged nothing for this long. Removal can be up to CursorLifeInterval late. 0 removes
	// no cursor.
	CursorMaxIdle time.Duration
	// CompactRevisionsAfter compacts superseded revision entries once they are this old. 0 compacts
	// none.
	CompactRevisionsAfter time.Duration
	// ArchiveAfter moves entries to the archive once they are this old. 0 moves none.
	ArchiveAfter time.Duration
	// KeepHot is how many of the newest messages stay out of the archive; 0 is DefaultKeepHot.
	KeepHot uint64
}

// DefaultKeepHot is about what a device shows when it opens a conversation.
const DefaultKeepHot = 20

// CursorLifeInterval is the least time between two updates of a cursor's time by a reader that only
// repeats what it acknowledged before. It keeps such acknowledgements from writing every time.
const CursorLifeInterval = 24 * time.Hour

// HooksPrefix begins the ids of the timelines in which hooks keep their state.
const HooksPrefix = "hooks/"

// Matches reports whether the policy applies to the timeline, unless one with a longer prefix does.
// No policy matches the state of hooks. Only a prefix that begins with SettingsPrefix matches settings.
func (p *Policy) Matches(id TimelineID) bool {
	switch {
	case strings.HasPrefix(string(id), HooksPrefix),
		strings.HasPrefix(string(id), SettingsPrefix) && !strings.HasPrefix(p.Prefix, SettingsPrefix):
		return false
	case p.Exact:
		return string(id) == p.Prefix
	}
	return id.SelectedBy(p.Prefix)
}

// NeedsMatch reports whether Prefix can mean one timeline or several: it is not empty, and does not
// end in "/".
func (p *Policy) NeedsMatch() bool { return p.Prefix != "" && !strings.HasSuffix(p.Prefix, "/") }

// Replacing returns the policy as a node stores and lists it in the place of old, which may be nil.
func (p Policy) Replacing(old *Policy) Policy {
	if old != nil && !p.Exact && !p.Partial {
		p.Exact = old.Exact
	}
	p.Partial = p.NeedsMatch() && !p.Exact
	return p
}

// Equal reports whether two policies do the same.
func (p Policy) Equal(other Policy) bool {
	for _, each := range []*Policy{&p, &other} {
		each.Partial = false // follows from Prefix and Exact
		each.AckedBy = slices.Sorted(slices.Values(each.AckedBy))
	}
	return reflect.DeepEqual(p, other)
}

// Limits returns how many of MaxAge, MaxMessages and MaxBytes are set.
func (p *Policy) Limits() (count int) {
	for _, set := range [...]bool{p.MaxAge != 0, p.MaxMessages != 0, p.MaxBytes != 0} {
		if set {
			count++
		}
	}
	return count
}

// Trims reports whether the policy has a condition, without which it trims nothing.
func (p *Policy) Trims() bool {
	return p.Limits() > 0 || p.AckedByAll || len(p.AckedBy) != 0
}

// Empty reports whether the policy has no effect.
func (p *Policy) Empty() bool {
	return !p.Trims() && p.CursorMaxIdle == 0 && p.CompactRevisionsAfter == 0 && p.ArchiveAfter == 0
}

// Validate returns an *InvalidError that names the API field unless the policy is valid.
func (p *Policy) Validate() error {
	if p.Prefix != "" {
		if err := TimelineID(p.Prefix).Validate("prefix"); err != nil {
			return err
		}
	}
	for _, given := range []struct {
		field    string
		duration time.Duration
	}{
		{"max_age", p.MaxAge},
		{"cursor_max_idle", p.CursorMaxIdle},
		{"compact_revisions_after", p.CompactRevisionsAfter},
		{"archive_after", p.ArchiveAfter},
	} {
		if given.duration < 0 || given.duration%time.Millisecond != 0 {
			return Invalid(given.field, "must be whole milliseconds, and not negative; it is %v", given.duration)
		}
	}
	if p.Exact && p.Partial {
		return Invalid("exact", "excludes partial")
	}
	if p.Exact && !p.NeedsMatch() {
		return Invalid("exact", `needs the id of a timeline as the prefix, which is not empty and does not end in "/"`)
	}
	if p.KeepHot > 0 && p.ArchiveAfter == 0 {
		return Invalid("keep_hot", "needs archive_after")
	}
	if len(p.AckedBy) > MaxPolicyReaders {
		return Invalid("acked_by", "has %d readers; limit is %d readers", len(p.AckedBy), MaxPolicyReaders)
	}
	seen := make(map[ReaderID]bool, len(p.AckedBy))
	for _, reader := range p.AckedBy {
		if err := reader.Validate("acked_by"); err != nil {
			return err
		}
		if seen[reader] {
			return Invalid("acked_by", "has %q twice", reader)
		}
		seen[reader] = true
	}
	return nil
}
