package gateway

import (
	"context"
	"fmt"
	"math"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/reasons"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// write is an entry with a message id that a call would store: a message, or a revision. One of append and edit is set.
type write struct {
	append *pb.AppendRequest
	edit   *pb.ReviseRequest
	// recall says that edit has no content, so the backend is not asked.
	recall bool
	// draft has the content of either. prefix is its place in the request, as in "items[3].".
	draft  tidemark.Draft
	prefix string
	// refusal says why it must never be stored, or is nil.
	refusal error
}

// writesOf returns the entries with a message id that a request would store.
// TestEveryForwardedCallIsGuarded fails if a gateway forwards a call that needs a case here.
func writesOf(request proto.Message) (writes []*write) {
	switch request := request.(type) {
	case *pb.AppendRequest:
		writes = append(writes, appendWrite(request, request.GetTimeline(), ""))
	case *pb.AppendBatchRequest:
		for i, item := range request.GetItems() {
			writes = append(writes, appendWrite(item, item.GetTimeline(), fmt.Sprintf("items[%d].", i)))
		}
	case *pb.SetParticipantsRequest:
		if m := request.GetMessage(); m != nil {
			writes = append(writes, appendWrite(m, request.GetTimeline(), "message."))
		}
	case *pb.ReviseRequest:
		if content := request.GetContent(); content != nil || request.GetRedact() {
			writes = append(writes, &write{edit: request, recall: content == nil, draft: tidemark.Draft{
				Timeline: tidemark.TimelineID(request.GetTimeline()), ID: tidemark.MessageID(request.GetMessageId()),
				Sender: request.GetSender(), Type: content.GetType(), Payload: content.GetPayload(),
				Attributes: tidemark.AttributesFromMap(content.GetAttributes()),
			}})
		}
	}
	return writes
}

func appendWrite(m *pb.AppendRequest, timeline, prefix string) *write {
	return &write{append: m, prefix: prefix, draft: tidemark.Draft{
		Timeline: tidemark.TimelineID(timeline), ID: tidemark.MessageID(m.GetMessageId()), Sender: m.GetSender(),
		Type: m.GetType(), Payload: m.GetPayload(), Attributes: tidemark.AttributesFromMap(m.GetAttributes()),
		Timer: tidemark.Timer{Given: m.TimerSeconds != nil, Seconds: m.GetTimerSeconds()},
	}}
}

// isWholeEdit reports whether the call of ctx goes to the cluster as an edit that replaces the whole content.
func isWholeEdit(ctx context.Context) bool {
	headers, _ := metadata.FromOutgoingContext(ctx)
	return len(headers[wire.EditKey]) > 0
}

// validate keeps what is beyond the limits away from the backend.
func (w *write) validate() error {
	if n := len(w.append.GetFanOut().GetInboxes()); n > tidemark.MaxListedInboxes {
		return tidemark.Invalid(w.prefix+"fan_out.inboxes", "has %d items; limit is %d", n, tidemark.MaxListedInboxes)
	}
	if at := w.append.GetExpiresAt(); at != nil && !at.IsValid() {
		return tidemark.Invalid(w.prefix+"expires_at", "is not a valid time")
	}
	return w.draft.Validate(w.prefix)
}

// onlyAsRetry adds a condition that never holds. The cluster looks the message id up before it tests a condition, so
// it still answers a retry. It stores nothing new, even if a trim has removed the first message by then.
func (w *write) onlyAsRetry() {
	never := new(uint64(math.MaxUint64))
	if w.edit != nil {
		w.edit.ExpectedRevision = never
	} else {
		w.append.ExpectedLastSeqId = never
	}
}

// withhold returns the first refusal, unless the call is a batch that is not atomic. There it replaces each refused
// item by an empty one. The cluster finds that invalid, and the other items keep their places.
func withhold(request proto.Message, writes []*write) error {
	batch, isBatch := request.(*pb.AppendBatchRequest)
	for i, w := range writes {
		switch {
		case w.refusal == nil:
		case isBatch && !batch.GetAtomic():
			batch.Items[i] = &pb.AppendRequest{}
		default:
			return w.refusal
		}
	}
	return nil
}

// reportWithheld puts the refusals of a batch in place of the errors of its empty items.
func reportWithheld(reply proto.Message, writes []*write) {
	batch, _ := reply.(*pb.AppendBatchResponse)
	for i, result := range batch.GetResults() {
		if i < len(writes) && writes[i].refusal != nil {
			result.Outcome = &pb.AppendBatchResult_Error{Error: itemError(writes[i].refusal)}
		}
	}
}

func itemError(err error) *pb.Error {
	told := reasons.StatusOf(err, nil)
	item := &pb.Error{Code: int32(told.Code()), Message: told.Message()}
	for _, detail := range told.Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			item.Reason = info.GetReason()
			item.Metadata = info.GetMetadata()
		}
	}
	return item
}
