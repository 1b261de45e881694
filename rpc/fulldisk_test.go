package rpc_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"tidemark"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func TestASyncGoesOnIfAFullDiskRefusesANewCursor(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var full atomic.Bool
		c := rpctest.Start(t, 3, rpctest.Options{Server: func(_ string, o *rpc.Options) {
			o.Full = func() error { return map[bool]error{true: tidemark.ErrDiskFull}[full.Load()] }
		}})
		api := pb.NewTimelineServiceClient(c.Followers()[0].Conn())
		ack := func(id string, seq uint64) *pb.AckItem { return &pb.AckItem{Timeline: id, DeliveredSeqId: &seq} }
		sync := &pb.SyncRequest{Reader: "bot", PartialSuccess: true}
		for _, id := range []string{"known", "new"} {
			for _, message := range []string{"1", "2", "3"} {
				must(api.Append(within(t), &pb.AppendRequest{Timeline: id, MessageId: message}))(t)
			}
			sync.Acks = append(sync.Acks, ack(id, 2))
			sync.Have = append(sync.Have, &pb.SyncPosition{Timeline: id, Start: &pb.SyncPosition_AfterSeqId{AfterSeqId: 2}})
		}
		must(api.Ack(within(t), &pb.AckRequest{Reader: "bot", Items: []*pb.AckItem{ack("known", 1)}}))(t)
		c.WaitApplied()
		full.Store(true)

		if _, err := api.Ack(within(t), &pb.AckRequest{Reader: "bot", Items: sync.Acks, PartialSuccess: true}); err == nil {
			t.Error("an Ack has made a cursor")
		}
		reply := must(api.Sync(within(t), sync))(t)
		failed := reply.GetFailedAcks()
		if len(failed) != 1 || failed[0].GetTimeline() != "new" || failed[0].GetError().GetReason() != "DISK_FULL" {
			t.Errorf("the failed acknowledgements are %v", failed)
		}
		got := reply.GetTimelines() // Their order is that of their activity, which may tie.
		slices.SortFunc(got, func(a, b *pb.SyncTimeline) int {
			return strings.Compare(a.GetCursor().GetTimeline(), b.GetCursor().GetTimeline())
		})
		if len(got) != 2 || got[0].GetCursor().GetDeliveredSeqId() != 2 || len(got[1].GetMessages()) != 1 {
			t.Errorf("the sync has %v", got)
		}
	})
}
