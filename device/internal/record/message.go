package record

import (
	"maps"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// WithContent returns a copy of a message with the type, payload and attributes of another one, which may be nil.
func WithContent(m, of *pb.Message) *pb.Message {
	return &pb.Message{
		Timeline: m.GetTimeline(), SeqId: m.GetSeqId(), MessageId: m.GetMessageId(), Sender: m.GetSender(),
		Type: of.GetType(), Payload: of.GetPayload(), Attributes: of.GetAttributes(),
		ClientTime: m.GetClientTime(), ServerTime: m.GetServerTime(), Digest: m.GetDigest(),
		Source: m.GetSource(), Revision: m.GetRevision(), Revises: m.GetRevises(), Silent: m.GetSilent(),
		ExpiresAt: m.GetExpiresAt(), ThreadSeqId: m.GetThreadSeqId(),
	}
}

// WithoutGap returns a message as it is stored. A gap depends on the way by which the message has come.
func WithoutGap(m *pb.Message) *pb.Message {
	if m.GetGap() == nil {
		return m
	}
	plain := WithContent(m, m)
	plain.Withheld = m.GetWithheld()
	return plain
}

// MillisOf returns milliseconds since 1970, or 0 for nil.
func MillisOf(t *timestamppb.Timestamp) int64 { return t.GetSeconds()*1000 + int64(t.GetNanos())/1e6 }

// TimeOf converts a time, which may be nil.
func TimeOf(t *timestamppb.Timestamp) tidemark.Time {
	if t == nil {
		return tidemark.NoTime
	}
	return tidemark.Time(t.AsTime().UnixNano())
}

// InitialDigest returns the digest before a timeline's first entry.
func InitialDigest(id string) []byte {
	digest := tidemark.InitialDigest(tidemark.TimelineID(id))
	return digest[:]
}

func draftOf(m *pb.Message) tidemark.Draft {
	return tidemark.Draft{
		ID: tidemark.MessageID(m.GetMessageId()), Sender: m.GetSender(), Type: m.GetType(), Payload: m.GetPayload(),
		Attributes: tidemark.AttributesFromMap(m.GetAttributes()), ClientTime: TimeOf(m.GetClientTime()),
	}
}

// ContentHash returns that of what was appended, whatever became of it.
func ContentHash(m *pb.Message) []byte {
	if m.GetRevision() != nil {
		return m.GetRevision().GetOriginalContentHash()
	}
	if m.GetWithheld() != nil {
		return m.GetWithheld().GetContentHash()
	}
	draft := draftOf(m)
	hash := draft.Hash(tidemark.HashPayload(m.GetPayload()))
	return hash[:]
}

// ChainDigest returns the digest that an entry must have after another one (docs/reference/format.md).
func ChainDigest(previous []byte, m *pb.Message) []byte {
	entry := tidemark.Message{
		Draft: draftOf(m), SeqID: tidemark.SeqID(m.GetSeqId()), ServerTime: TimeOf(m.GetServerTime()),
	}
	copy(entry.Digest[:], m.GetDigest())
	if s := m.GetSource(); s != nil {
		entry.Source = &tidemark.Source{
			Timeline: tidemark.TimelineID(s.GetTimeline()), SeqID: tidemark.SeqID(s.GetSeqId()),
		}
		copy(entry.Source.Digest[:], s.GetDigest())
	}
	if about := m.GetRevises(); about != nil {
		entry.Revises = &tidemark.Revises{
			SeqID: tidemark.SeqID(about.GetSeqId()), Number: about.GetRevision(), Compacted: about.GetCompacted(),
		}
		copy(entry.Revises.Content[:], about.GetContentHash())
	}
	if m.GetRevision() != nil {
		entry.Revision = &tidemark.Revision{}
		copy(entry.Revision.Original[:], m.GetRevision().GetOriginalContentHash())
	}
	if m.GetWithheld() != nil {
		entry.Withheld = &tidemark.Withheld{}
		copy(entry.Withheld.Content[:], m.GetWithheld().GetContentHash())
	}
	var before tidemark.Digest
	copy(before[:], previous)
	digest := entry.ChainDigest(before)
	return digest[:]
}

// TagsOf returns the tags of a message. A revision entry and a copy in an inbox have none: the cluster indexes neither.
func TagsOf(m *pb.Message) tidemark.Tags {
	if m.GetSource() != nil || m.GetRevises() != nil {
		return tidemark.Tags{}
	}
	return ContentTags(m)
}

// RefersTo returns the SeqId that a reply or a reaction names, or 0.
func RefersTo(tags tidemark.Tags) uint64 { return uint64(max(tags.Thread, tags.Reaction.Target)) }

// IsAloud reports whether an entry is a message that a window counts and a list shows.
func IsAloud(m *pb.Message) bool { return m.GetRevises() == nil && !m.GetSilent() }

// RootOf returns the root of a thread's tag, or 0.
func RootOf(tag string) uint64 {
	tags, _ := tidemark.ParseTags(tag) // an invalid one has no root
	return uint64(tags.Thread)
}

// WithSilence returns a copy of attributes that makes a message silent.
func WithSilence(attributes map[string]string) map[string]string {
	all := map[string]string{tidemark.SilentAttribute: ""}
	maps.Copy(all, attributes)
	return all
}
