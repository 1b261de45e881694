package device

import (
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// withContent returns a copy of a message with the type, payload and attributes of another one, which may be nil.
func withContent(m, of *pb.Message) *pb.Message {
	return &pb.Message{
		Timeline: m.GetTimeline(), SeqId: m.GetSeqId(), MessageId: m.GetMessageId(), Sender: m.GetSender(),
		Type: of.GetType(), Payload: of.GetPayload(), Attributes: of.GetAttributes(),
		ClientTime: m.GetClientTime(), ServerTime: m.GetServerTime(), Digest: m.GetDigest(),
		Source: m.GetSource(), Revision: m.GetRevision(), Revises: m.GetRevises(), Silent: m.GetSilent(),
	}
}

func millisOf(t *timestamppb.Timestamp) int64 { return t.GetSeconds()*1000 + int64(t.GetNanos())/1e6 }

func timeOf(t *timestamppb.Timestamp) tidemark.Time {
	if t == nil {
		return tidemark.NoTime
	}
	return tidemark.Time(t.AsTime().UnixNano())
}

func initialDigest(id string) []byte {
	digest := tidemark.InitialDigest(tidemark.TimelineID(id))
	return digest[:]
}

func draftOf(m *pb.Message) tidemark.Draft {
	return tidemark.Draft{
		ID: tidemark.MessageID(m.GetMessageId()), Sender: m.GetSender(), Type: m.GetType(), Payload: m.GetPayload(),
		Attributes: tidemark.AttributesFromMap(m.GetAttributes()), ClientTime: timeOf(m.GetClientTime()),
	}
}

// contentHash returns that of what was appended, whatever became of it.
func contentHash(m *pb.Message) []byte {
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

// chainDigest returns the digest that an entry must have after another one (docs/reference/format.md).
func chainDigest(previous []byte, m *pb.Message) []byte {
	entry := tidemark.Message{
		Draft: draftOf(m), SeqID: tidemark.SeqID(m.GetSeqId()), ServerTime: timeOf(m.GetServerTime()),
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
