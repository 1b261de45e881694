package multiplex

import (
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "tidemark/rpc/tidemarkv1"
)

const (
	// ReadsMethod answers a multiplexpb.Reads by a multiplexpb.ReadAnswers. It exists only on a stream, and otherwise
	// fails with codes.Unimplemented.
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

// SharesReadIndex reports whether a request of such a method may be a part: it is linearizable, and writes nothing.
func SharesReadIndex(request any) bool {
	read, _ := request.(*pb.ReadRequest)
	sync, _ := request.(*pb.SyncRequest)
	if read.GetAck() != nil || len(sync.GetAcks()) > 0 {
		return false
	}
	level, ok := request.(interface{ GetConsistency() *pb.Consistency })
	return !ok || level.GetConsistency().GetSession() == nil && level.GetConsistency().GetLocal() == nil
}
