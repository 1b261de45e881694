package tidemark

import (
	"crypto/sha256"
	"encoding/binary"
)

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
