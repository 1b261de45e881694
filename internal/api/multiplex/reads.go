package multiplex

import (
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark/internal/api/multiplex/multiplexpb"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// ReadsMethod answers a multiplexpb.Reads by a multiplexpb.ReadAnswers. It exists only on the stream of a
	// gateway, and otherwise fails with codes.Unimplemented.
	ReadsMethod = "/tidemark.multiplex.v1.MultiplexService/Reads"
	// MaxReads bounds the parts of such a call. The node begins no further part once it has MaxReadBytes of answers.
	MaxReads     = 32
	MaxReadBytes = 1 << 20
)

var errNoReads = status.Error(codes.Unimplemented, "no stream to this node takes several reads as one call")

// IsRead reports whether a method may be a part of ReadsMethod.
func IsRead(method string) bool {
	switch method {
	case pb.AccessService_WhoAmI_FullMethodName, pb.AccessService_Can_FullMethodName,
		pb.TimelineService_Read_FullMethodName, pb.TimelineService_Sync_FullMethodName,
		pb.TimelineService_Verify_FullMethodName, pb.TimelineService_CountTags_FullMethodName,
		pb.TimelineService_ListCursors_FullMethodName, pb.TimelineService_ListParticipants_FullMethodName,
		pb.TimelineService_ListDialogs_FullMethodName, pb.TimelineService_SyncDialogs_FullMethodName,
		pb.TimelineService_ListThreads_FullMethodName, pb.TimelineService_ListBlocks_FullMethodName:
		return true
	}
	return false
}

// WritesNothing reports whether a request is that of a read without acknowledgements.
func WritesNothing(request any) bool {
	switch request := request.(type) {
	case *pb.ReadRequest:
		return request.GetAck() == nil
	case *pb.SyncRequest:
		return len(request.GetAcks()) == 0
	case *pb.GetRequest, *pb.VerifyRequest, *pb.ExplainRequest, *pb.GetTimelineRequest, *pb.ListTimelinesRequest,
		*pb.ListCursorsRequest, *pb.ListRecipientsRequest, *pb.ListParticipantsRequest, *pb.ListPoliciesRequest,
		*pb.ListDialogsRequest, *pb.SyncDialogsRequest, *pb.GetUnreadRequest, *pb.CountTagsRequest,
		*pb.ListThreadsRequest, *pb.ListBlocksRequest, *pb.FindUserRequest, *pb.GetUserErasureRequest,
		*pb.GetPresenceRequest, *pb.ListAccessRequest, *pb.CanRequest, *pb.WhoAmIRequest, *multiplexpb.Reads:
		return true
	}
	return false
}

// SharesReadIndex reports whether a request writes nothing, and asks for no less than linearizability.
func SharesReadIndex(request any) bool {
	level, ok := request.(interface{ GetConsistency() *pb.Consistency })
	weaker := ok && (level.GetConsistency().GetSession() != nil || level.GetConsistency().GetLocal() != nil)
	return !weaker && WritesNothing(request)
}

// isLinearizable reports whether a request writes nothing, and needs a read index.
func isLinearizable(request any) bool {
	_, ofThisNode := request.(*pb.WhoAmIRequest)
	return !ofThisNode && SharesReadIndex(request)
}
