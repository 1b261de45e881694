package gateway

import (
	"context"
	"fmt"
	"testing"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/forwarding"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func readPart(method string, request, reply proto.Message) readCall {
	return readCall{Call: relay.Call{Method: method, Request: request, Reply: reply}}
}

func pagePart(timeline string) readCall {
	return readPart(pb.TimelineService_Read_FullMethodName, &pb.ReadRequest{Timeline: timeline}, &pb.ReadResponse{})
}

func (w *batchWorld) contextOf(user int) context.Context {
	ctx := withToken(within(w.t), w.users[user].credentials.currentToken())
	return relay.Accepted(ctx, &pb.DeviceFrame{AcceptWithheld: true})
}

func TestReadsTogetherHaveTheirOwnOutcomes(t *testing.T) {
	for name, server := range nodeKinds {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newBatchWorld(t, 1, server)
			who, can := &pb.WhoAmIResponse{}, &pb.CanResponse{}
			calls := []readCall{
				readPart(pb.AccessService_WhoAmI_FullMethodName, &pb.WhoAmIRequest{}, who),
				readPart(pb.AccessService_Can_FullMethodName, &pb.CanRequest{Timeline: "conv/0"}, can),
				pagePart("conv/small"), pagePart(""), pagePart("conv/0"),
			}
			w.work.readIndexes.Store(0)
			eventually(t, "the gateway's probe has passed", func() bool { return w.work.readIndexes.Swap(0) > 0 })
			node := w.Leader().Server.Service()
			before := node.Asked()
			w.site.cluster.readTogether(w.contextOf(30), "u30", calls)
			var reasons []string
			for _, call := range calls {
				reasons = append(reasons, reasonOrOK(call.err))
			}
			if fmt.Sprint(reasons) != "[OK OK PERMISSION_DENIED INVALID_ARGUMENT OK]" || who.GetPrincipal() != "u30" ||
				can.GetParticipant() == nil || len(calls[4].Reply.(*pb.ReadResponse).GetMessages()) != 1 {
				t.Errorf("got %v: %v", reasons, calls)
			}
			admitted, indexes := node.Asked()-before, w.work.readIndexes.Load()
			if server == nil && (admitted != 1 || indexes != 1 || w.calls.Load() > 0) {
				t.Errorf("%d admissions, %d read indexes and %d own calls", admitted, indexes, w.calls.Load())
			}
		})
	}
}

func TestTheAnswersOfReadsTogetherAreBounded(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newBatchWorld(t, 1, nil)
		for size, last := range map[int]string{10 << 10: "OK", 200 << 10: "OVERLOADED"} {
			timeline := tidemark.TimelineID(fmt.Sprint("conv/", size))
			w.invite(timeline, tidemark.Join{User: "u0"})
			w.append(timeline, 400<<10/size, size)
			calls, bytes := make([]readCall, multiplex.MaxReads), 0
			for i := range calls {
				calls[i] = pagePart(string(timeline))
			}
			w.site.cluster.readTogether(w.contextOf(0), "u0", calls)
			for _, call := range calls {
				bytes += proto.Size(call.Reply)
			}
			got := reasonOrOK(calls[len(calls)-1].err)
			if calls[0].err != nil || got != last || bytes > 2*multiplex.MaxReadBytes+maxAnswerBytes {
				t.Errorf("messages of %d bytes: %d bytes in all, first %v, last %s", size, bytes, calls[0].err, got)
			}
		}
	})
}

func TestANodeTakesOnlyReadsTogether(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newBatchWorld(t, 1, nil)
		mark := w.mark(0, 1, "conv/0").ack
		acking := must.Get(proto.Marshal(&pb.SyncRequest{Reader: "u0", Acks: mark.GetItems()}))
		for name, parts := range map[string][]*multiplexpb.Call{
			"none":               nil,
			"a write":            {{Method: pb.TimelineService_Ack_FullMethodName, Request: must.Get(proto.Marshal(mark))}},
			"itself":             {{Method: multiplex.ReadsMethod}},
			"a read that writes": {{Method: pb.TimelineService_Sync_FullMethodName, Request: acking}},
		} {
			ctx, reply := forwarding.Read(w.contextOf(0)), &multiplexpb.ReadAnswers{}
			err := relay.Told(w.site.cluster.devices.Forward(ctx, multiplex.ReadsMethod, &multiplexpb.Reads{Parts: parts}, reply))
			if err == nil {
				err = multiplex.ErrorOf(reply.GetParts()[0])
			}
			if err == nil || itemError(err).GetMetadata()["field"] != "parts" {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
