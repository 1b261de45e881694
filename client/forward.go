package client

import (
	"context"
	"path"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/forwarding"
	pb "tidemark/rpc/tidemarkv1"
)

// Forward sends a request of the generated API as it is, and fills in the reply. It is for gateways, which pass on
// what devices ask. It chooses nodes and retries as the client's own methods do, and has their errors, but leaves the
// client's session alone. It returns [tidemark.ErrArchiveUnavailable] and [tidemark.ErrWithheld] at once, for the
// device to retry.
//
// method is a full name, such as pb.TimelineService_Sync_FullMethodName. Forward takes the calls that a device
// needs: Append, AppendBatch, Revise, Ack, Sync, Read, Get, Verify, GetTimeline, ListTimelines, ListCursors,
// SetParticipants, ListParticipants, UpdateDialogs, ListDialogs, SyncDialogs, GetUnread, CountTags, ListThreads,
// UpdateBlocks, ListBlocks, Signal and GetPresence. For any other its error wraps [tidemark.ErrInvalid].
func (c *Client) Forward(ctx context.Context, method string, request, reply proto.Message) error {
	kind := call{name: path.Base(method), repeatable: true, forwarded: true, first: forwarding.AttemptOf(ctx)}
	kind.request = request
	switch request := request.(type) {
	case *pb.AppendRequest, *pb.ReviseRequest, *pb.UpdateDialogsRequest, *pb.UpdateBlocksRequest:
		kind.write = true
	case *pb.AckRequest:
		kind.write, kind.repeatable = true, !request.GetRewind()
	case *pb.SyncRequest:
		kind.write = len(request.GetAcks()) > 0
	case *pb.ReadRequest:
		kind.write = request.GetAck() != nil
	case *pb.SignalRequest, *pb.AppendBatchRequest: // a second answer could hide what the first attempt has done
		kind.write, kind.repeatable = true, false
	case *pb.SetParticipantsRequest:
		kind.write, kind.repeatable = true, isRepeatable(request)
	case *pb.GetPresenceRequest, *pb.ListParticipantsRequest, *pb.ListThreadsRequest, *pb.ListBlocksRequest:
	case *pb.ListDialogsRequest, *pb.SyncDialogsRequest, *pb.GetUnreadRequest, *pb.CountTagsRequest:
	case *pb.GetRequest, *pb.VerifyRequest, *pb.GetTimelineRequest, *pb.ListTimelinesRequest, *pb.ListCursorsRequest:
	default:
		if !forwarding.IsRead(ctx) {
			return tidemark.Invalid("method", "is %s, which gateways do not pass on; call a node", kind.name)
		}
	}
	// A stranger's session may never be caught up with, and its bound on staleness never kept.
	if read, ok := request.(interface{ GetConsistency() *pb.Consistency }); ok {
		kind.blameless = read.GetConsistency().GetSession() != nil || read.GetConsistency().GetLocal() != nil
	}
	_, err := do(ctx, c, kind, func(ctx context.Context, node *endpoint) (struct{}, error) {
		return struct{}{}, node.conn.Invoke(ctx, method, request, reply)
	})
	return err
}
