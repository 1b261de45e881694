package tidemark

import "encoding/binary"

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
