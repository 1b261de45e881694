package client

import (
	"context"
	"time"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// Content names what an edit changes. The message keeps all else.
type Content struct {
	// Type tells readers how to interpret Payload. It is at most 255 bytes of UTF-8. If it is empty, the message
	// keeps its type: see [ClearType].
	Type string
	// Payload is at most 256 KiB of any bytes. If it is nil, the message keeps its payload. An empty one clears it.
	Payload []byte
	// Attributes are set beside those that the message has: see [RemoveAttributes]. Afterwards all keys and values
	// together are at most 4 KiB.
	Attributes map[string]string
}

// ReviseResult describes a revision that was made.
type ReviseResult struct {
	// Revision is the number of the revision, from 1.
	Revision uint64
	// ID, SeqID, ServerTime and Digest belong to the revision entry at the end of the timeline.
	ID         tidemark.MessageID
	SeqID      tidemark.SeqID
	ServerTime time.Time
	Digest     tidemark.Digest
	// Duplicate reports whether an earlier call or attempt had already made this revision. The
	// fields above are those of the first time.
	Duplicate bool
	// Inboxes is how many inboxes got a reference to the revision entry. It is 0 for a duplicate.
	Inboxes int
	// Position is the position of the revision. A read with [SessionAt] of it shows the revision.
	Position tidemark.Position
}

// ReviseOption is an option of [Client.Revise] and [Client.Redact].
type ReviseOption func(*pb.ReviseRequest)

// RevisionID sets the message id of the revision entry, so that another process can retry the call.
// At most one entry of the timeline has the id. By default the client generates a UUIDv7.
func RevisionID(id tidemark.MessageID) ReviseOption {
	return func(r *pb.ReviseRequest) { r.MessageId = string(id) }
}

// RevisedBy sets the sender of the revision entry. The message keeps its own sender.
func RevisedBy(sender string) ReviseOption { return func(r *pb.ReviseRequest) { r.Sender = sender } }

// ExpectRevision makes the call conditional: unless number is the current revision of the message,
// it fails with a [*tidemark.RevisionConflictError] and changes nothing. 0 expects a message that
// was never revised.
func ExpectRevision(number uint64) ReviseOption {
	return func(r *pb.ReviseRequest) { r.ExpectedRevision = &number }
}

// RemoveAttributes has an edit remove attributes. A key that the message does not have is no error.
func RemoveAttributes(keys ...string) ReviseOption {
	return ofEdit(func(c *pb.RevisedContent) { c.RemoveAttributes = append(c.RemoveAttributes, keys...) })
}

// ClearType has an edit remove the type of its message, unless the [Content] has a type.
func ClearType() ReviseOption {
	return ofEdit(func(c *pb.RevisedContent) { c.Type = new(c.GetType()) })
}

// ReplaceContent has an edit replace the whole content: the message loses all that the [Content] lacks, except for its
// thread. It excludes [RemoveAttributes].
func ReplaceContent() ReviseOption { return ofEdit(func(c *pb.RevisedContent) { c.Replace = true }) }

// ofEdit returns an option that a redaction does not need, because that removes everything.
func ofEdit(set func(*pb.RevisedContent)) ReviseOption {
	return func(r *pb.ReviseRequest) {
		if content := r.GetContent(); content != nil {
			set(content)
		}
	}
}

// Revise edits the message with the SeqID seq. It changes what the content and the options name, which must be
// something. The message keeps all else, and its SeqID, sender, id, times and digest. A revision entry at the end of
// the timeline, and of the inboxes that are its recipients now, tells readers about the change.
//
// Revise retries until ctx ends, and never makes the revision twice. If ctx ends first, the error
// wraps [tidemark.ErrOutcomeUnknown] if the revision may have been made. Every other error is
// definite: it wraps [tidemark.ErrMessageNotFound], [tidemark.ErrRevisionConflict],
// [tidemark.ErrRedacted], [tidemark.ErrMessageIDConflict], or [tidemark.ErrInvalid], for example
// for an entry of an inbox or a revision entry.
func (c *Client) Revise(
	ctx context.Context, timeline tidemark.TimelineID, seq tidemark.SeqID, content Content, opts ...ReviseOption,
) (ReviseResult, error) {
	request := &pb.ReviseRequest{Timeline: string(timeline), SeqId: uint64(seq), Change: content.change()}
	return c.revise(ctx, request, opts)
}

// ReviseByID is [Client.Revise] for the message with an id.
func (c *Client) ReviseByID(
	ctx context.Context, timeline tidemark.TimelineID, id tidemark.MessageID, content Content, opts ...ReviseOption,
) (ReviseResult, error) {
	request := &pb.ReviseRequest{Timeline: string(timeline), TargetMessageId: string(id), Change: content.change()}
	return c.revise(ctx, request, opts)
}

func (content Content) change() *pb.ReviseRequest_Content {
	edit := &pb.RevisedContent{Payload: content.Payload, Attributes: content.Attributes}
	if content.Type != "" {
		edit.Type = &content.Type
	}
	return &pb.ReviseRequest_Content{Content: edit}
}

// Redact removes the content of the message for good: type, payload and attributes of all its
// revisions. The message no longer counts as unread. Apart from that, Redact is [Client.Revise].
//
// A caller with the verb moderate may redact any message. The audit trail then records the redaction.
func (c *Client) Redact(
	ctx context.Context, timeline tidemark.TimelineID, seq tidemark.SeqID, opts ...ReviseOption,
) (ReviseResult, error) {
	change := &pb.ReviseRequest_Redact{Redact: true}
	return c.revise(ctx, &pb.ReviseRequest{Timeline: string(timeline), SeqId: uint64(seq), Change: change}, opts)
}

// RedactByID is [Client.Redact] for the message with an id.
func (c *Client) RedactByID(
	ctx context.Context, timeline tidemark.TimelineID, id tidemark.MessageID, opts ...ReviseOption,
) (ReviseResult, error) {
	request := &pb.ReviseRequest{Timeline: string(timeline), TargetMessageId: string(id)}
	request.Change = &pb.ReviseRequest_Redact{Redact: true}
	return c.revise(ctx, request, opts)
}

func (c *Client) revise(ctx context.Context, request *pb.ReviseRequest, opts []ReviseOption) (ReviseResult, error) {
	for _, option := range opts {
		option(request)
	}
	if request.MessageId == "" {
		request.MessageId = string(newMessageID(time.Now()))
	}
	kind := call{name: "Revise", write: true, repeatable: true}
	reply, err := ask(wire.ReplaceByHeader(ctx, request), c, kind, pb.TimelineServiceClient.Revise, request)
	if err != nil {
		return ReviseResult{}, err
	}
	return ReviseResult{
		Revision:   reply.GetRevision(),
		ID:         tidemark.MessageID(request.MessageId),
		SeqID:      tidemark.SeqID(reply.GetSeqId()),
		ServerTime: timeOf(reply.GetServerTime()),
		Digest:     digestOf(reply.GetDigest()),
		Duplicate:  reply.GetDuplicate(),
		Inboxes:    int(reply.GetInboxes()),
		Position:   positionOf(reply),
	}, nil
}
