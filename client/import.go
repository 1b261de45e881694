package client

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Imported is the outcome of [Client.Import] and [Client.ImportTrimmed].
type Imported struct {
	// Timeline is the head of the timeline after the import.
	Timeline Timeline
	// Duplicates is how many of the messages the timeline already had. Some may be trimmed by now.
	Duplicates int
}

// Import copies messages from an older history into a timeline. They keep their SeqIDs and server
// times. It imports all messages or none: up to 1,024, which fit into one log entry of 512 KiB. It
// is idempotent.
//
// The messages must be contiguous. They must follow the last message of the timeline, or the
// timeline must have them already, or must have had them before a trim. A timeline that never had a
// message starts with the first of them. Unless its SeqID is 1, previous is then the digest before
// it. With previous, a timeline whose messages are all trimmed can also continue at a later SeqID;
// the messages in between count as trimmed.
//
// Pass revised messages and revision entries as a read returned them. The Revision of a revised
// message has no SeqID until its revision entry is imported too. A compacted revision entry equals
// the original. Entries of inboxes cannot be imported.
//
// Messages keep their ExpiresAt and Thread, and the timeline's timer does not apply to them. A redacted message stays
// Silent.
//
// If a message has a Digest, it must equal the digest that the message gets here. That proves that
// the whole timeline up to it equals the original.
//
// Besides the usual errors, Import returns [tidemark.ErrInvalid], also for a digest that differs,
// [tidemark.ErrSequenceConflict] and [tidemark.ErrMessageIDConflict]. Nothing was changed then.
func (c *Client) Import(
	ctx context.Context, timeline tidemark.TimelineID, previous tidemark.Digest, messages []Message,
) (Imported, error) {
	request := &pb.ImportRequest{Timeline: string(timeline), Items: make([]*pb.Message, len(messages))}
	if previous != (tidemark.Digest{}) {
		request.PreviousDigest = previous[:]
	}
	for i := range messages {
		m := &messages[i]
		if m.Source != nil {
			return Imported{}, tidemark.Invalid(fmt.Sprintf("items[%d].source", i),
				"must not be given: inboxes are not imported")
		}
		if m.Withheld != nil {
			return Imported{}, tidemark.Invalid(fmt.Sprintf("items[%d].withheld", i),
				"must not be given: the message lacks its content")
		}
		if m.Timer != (tidemark.Timer{}) {
			return Imported{}, tidemark.Invalid(fmt.Sprintf("items[%d].timer", i), "must not be given: set ExpiresAt")
		}
		request.Items[i] = importRequestOf(m)
	}
	return c.importHistory(ctx, request)
}

// ImportTrimmed is [Client.Import] for a timeline whose messages were all trimmed. It keeps the
// timeline from assigning their SeqIDs again. It uses the SeqID, ServerTime and Digest of last,
// which is the last message of the timeline. It does not change a timeline that already reaches as
// far.
func (c *Client) ImportTrimmed(ctx context.Context, timeline tidemark.TimelineID, last Message) (Imported, error) {
	return c.importHistory(ctx, &pb.ImportRequest{Timeline: string(timeline), Trimmed: &pb.Message{
		SeqId: uint64(last.SeqID), ServerTime: timestamppb.New(last.ServerTime), Digest: last.Digest[:],
	}})
}

// ImportMarks marks a timeline as read up to a SeqID, with all its threads and mentions, for 1 to 1,000 users. It
// passes over those who are no participants, and lowers no mark. It needs the verb ack-any. It is idempotent, and a
// call that fails may have raised some of the marks.
func (c *Client) ImportMarks(
	ctx context.Context, timeline tidemark.TimelineID, read tidemark.SeqID, users ...tidemark.Principal,
) error {
	marks := &pb.ImportedMarks{Users: names(users), ReadSeqId: uint64(read)}
	_, err := c.importHistory(ctx, &pb.ImportRequest{Timeline: string(timeline), Marks: marks})
	return err
}

func (c *Client) importHistory(ctx context.Context, request *pb.ImportRequest) (Imported, error) {
	kind := call{name: "Import", write: true, repeatable: true}
	reply, err := ask(ctx, c, kind, pb.TimelineServiceClient.Import, request)
	return Imported{Timeline: timelineOf(reply.GetTimeline()), Duplicates: int(reply.GetDuplicates())}, err
}

func importRequestOf(m *Message) *pb.Message {
	item := &pb.Message{
		SeqId:       uint64(m.SeqID),
		MessageId:   string(m.ID),
		Sender:      m.Sender,
		Type:        m.Type,
		Payload:     m.Payload,
		Attributes:  m.Attributes,
		ServerTime:  timestamppb.New(m.ServerTime),
		ThreadSeqId: uint64(m.Thread),
	}
	if !m.ExpiresAt.IsZero() {
		item.ExpiresAt = timestamppb.New(m.ExpiresAt)
	}
	if m.Digest != (tidemark.Digest{}) {
		item.Digest = m.Digest[:]
	}
	if !m.ClientTime.IsZero() {
		item.ClientTime = timestamppb.New(m.ClientTime)
	}
	if r := m.Revision; r != nil {
		item.Silent = m.Silent && r.Redacted
		item.Revision = &pb.Revision{
			Revision:            r.Number,
			Time:                timestamppb.New(r.Time.Go()),
			SeqId:               uint64(r.SeqID),
			Redacted:            r.Redacted,
			OriginalContentHash: r.Original[:],
			Expired:             r.Expired,
		}
	}
	if r := m.Revises; r != nil {
		item.Revises = &pb.Revises{
			SeqId:       uint64(r.SeqID),
			Revision:    r.Number,
			Redacted:    r.Redacted,
			ContentHash: r.Content[:],
			Superseded:  r.Superseded,
			Gone:        r.Gone,
			Compacted:   r.Compacted,
			Expired:     r.Expired,
		}
	}
	return item
}
