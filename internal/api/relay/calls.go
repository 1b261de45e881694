package relay

import (
	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
)

// Call is a call of the API that a frame of a device stands for.
type Call struct {
	Method         string
	Request, Reply proto.Message
}

// CallOf returns the call of a frame, and puts its empty reply into answer. It returns false for a frame that the
// session must answer itself.
func CallOf(frame *pb.DeviceFrame, answer *pb.GatewayFrame) (Call, bool) {
	switch r := frame.GetRequest().(type) {
	case *pb.DeviceFrame_Append:
		answer.Content = &pb.GatewayFrame_Append{Append: &pb.AppendResponse{}}
		return Call{pb.TimelineService_Append_FullMethodName, r.Append, answer.GetAppend()}, true
	case *pb.DeviceFrame_Ack:
		answer.Content = &pb.GatewayFrame_Ack{Ack: &pb.AckResponse{}}
		return Call{pb.TimelineService_Ack_FullMethodName, r.Ack, answer.GetAck()}, true
	case *pb.DeviceFrame_Sync:
		answer.Content = &pb.GatewayFrame_Sync{Sync: &pb.SyncResponse{}}
		return Call{pb.TimelineService_Sync_FullMethodName, r.Sync, answer.GetSync()}, true
	case *pb.DeviceFrame_Revise:
		answer.Content = &pb.GatewayFrame_Revise{Revise: &pb.ReviseResponse{}}
		return Call{pb.TimelineService_Revise_FullMethodName, r.Revise, answer.GetRevise()}, true
	case *pb.DeviceFrame_Read:
		answer.Content = &pb.GatewayFrame_Read{Read: &pb.ReadResponse{}}
		return Call{pb.TimelineService_Read_FullMethodName, r.Read, answer.GetRead()}, true
	case *pb.DeviceFrame_Verify:
		answer.Content = &pb.GatewayFrame_Verify{Verify: &pb.VerifyResponse{}}
		return Call{pb.TimelineService_Verify_FullMethodName, r.Verify, answer.GetVerify()}, true
	case *pb.DeviceFrame_ListCursors:
		answer.Content = &pb.GatewayFrame_ListCursors{ListCursors: &pb.ListCursorsResponse{}}
		return Call{pb.TimelineService_ListCursors_FullMethodName, r.ListCursors, answer.GetListCursors()}, true
	case *pb.DeviceFrame_SetParticipants:
		reply := &pb.SetParticipantsResponse{}
		answer.Content = &pb.GatewayFrame_SetParticipants{SetParticipants: reply}
		return Call{pb.TimelineService_SetParticipants_FullMethodName, r.SetParticipants, reply}, true
	case *pb.DeviceFrame_ListParticipants:
		reply := &pb.ListParticipantsResponse{}
		answer.Content = &pb.GatewayFrame_ListParticipants{ListParticipants: reply}
		return Call{pb.TimelineService_ListParticipants_FullMethodName, r.ListParticipants, reply}, true
	case *pb.DeviceFrame_UpdateDialogs:
		answer.Content = &pb.GatewayFrame_UpdateDialogs{UpdateDialogs: &pb.UpdateDialogsResponse{}}
		return Call{pb.TimelineService_UpdateDialogs_FullMethodName, r.UpdateDialogs, answer.GetUpdateDialogs()}, true
	case *pb.DeviceFrame_ListDialogs:
		answer.Content = &pb.GatewayFrame_ListDialogs{ListDialogs: &pb.ListDialogsResponse{}}
		return Call{pb.TimelineService_ListDialogs_FullMethodName, r.ListDialogs, answer.GetListDialogs()}, true
	case *pb.DeviceFrame_SyncDialogs:
		answer.Content = &pb.GatewayFrame_SyncDialogs{SyncDialogs: &pb.SyncDialogsResponse{}}
		return Call{pb.TimelineService_SyncDialogs_FullMethodName, r.SyncDialogs, answer.GetSyncDialogs()}, true
	case *pb.DeviceFrame_CountTags:
		answer.Content = &pb.GatewayFrame_CountTags{CountTags: &pb.CountTagsResponse{}}
		return Call{pb.TimelineService_CountTags_FullMethodName, r.CountTags, answer.GetCountTags()}, true
	case *pb.DeviceFrame_ListThreads:
		answer.Content = &pb.GatewayFrame_ListThreads{ListThreads: &pb.ListThreadsResponse{}}
		return Call{pb.TimelineService_ListThreads_FullMethodName, r.ListThreads, answer.GetListThreads()}, true
	case *pb.DeviceFrame_UpdateBlocks:
		answer.Content = &pb.GatewayFrame_UpdateBlocks{UpdateBlocks: &pb.UpdateBlocksResponse{}}
		return Call{pb.TimelineService_UpdateBlocks_FullMethodName, r.UpdateBlocks, answer.GetUpdateBlocks()}, true
	case *pb.DeviceFrame_ListBlocks:
		answer.Content = &pb.GatewayFrame_ListBlocks{ListBlocks: &pb.ListBlocksResponse{}}
		return Call{pb.TimelineService_ListBlocks_FullMethodName, r.ListBlocks, answer.GetListBlocks()}, true
	case *pb.DeviceFrame_Signal:
		answer.Content = &pb.GatewayFrame_Signalled{Signalled: &pb.SignalResponse{}}
		return Call{pb.SessionService_Signal_FullMethodName, r.Signal, answer.GetSignalled()}, true
	}
	return Call{}, false
}
