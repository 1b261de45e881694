package history

import (
	"encoding/binary"

	"tidemark"
)

// ContentOf stands for all that a sender decided about a message: the first 8
// bytes, big-endian, of its tidemark.ContentHash. It is equal for a draft that was
// sent and for the message that is read.
func ContentOf(draft *tidemark.Draft) uint64 {
	content := draft.Hash(tidemark.HashPayload(draft.Payload))
	return binary.BigEndian.Uint64(content[:8])
}

// FirstBadDigest computes the digest chain over a contiguous page of messages, from
// the digest before it. It returns the SeqID of the first message that shows
// another digest, or 0. Before SeqID 1 the chain starts from the timeline's
// InitialDigest, whatever previous says.
func FirstBadDigest(previous tidemark.Digest, messages []tidemark.Message) uint64 {
	for i := range messages {
		m := &messages[i]
		if m.SeqID == 1 {
			previous = tidemark.InitialDigest(m.Timeline)
		}
		if m.ChainDigest(previous) != m.Digest {
			return uint64(m.SeqID)
		}
		previous = m.Digest
	}
	return 0
}

// SeenOf returns what is recorded of a message.
func SeenOf(m *tidemark.Message) Seen {
	seen := Seen{
		SeqID: uint64(m.SeqID), MessageID: string(m.ID), Content: ContentOf(&m.Draft), Digest: m.Digest.String(),
		ServerTime: int64(m.ServerTime),
	}
	if m.Source != nil {
		seen.Source = &Source{Timeline: string(m.Source.Timeline), SeqID: uint64(m.Source.SeqID)}
	}
	if r := m.Revision; r != nil {
		seen.Revision = &SeenRevision{SeqID: uint64(r.SeqID), Number: r.Number, Redacted: r.Redacted}
	}
	if r := m.Revises; r != nil {
		seen.Revises = &SeenRevision{
			SeqID: uint64(r.SeqID), Number: r.Number, Redacted: r.Redacted, Superseded: r.Superseded,
		}
	}
	return seen
}
