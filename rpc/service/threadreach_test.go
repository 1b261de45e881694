package service_test

import (
	"fmt"
	"strings"
	"testing"

	"tidemark"
	"tidemark/fsm"
	"tidemark/rpc/service"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// startChannel has one message in a conversation of u0 to u99, with collapsed threads and without fan-out.
func startChannel(t *testing.T) *outage {
	o := startOutage(t, 0, nil)
	request := &pb.SetParticipantsRequest{Timeline: "channel", FanOut: new(false), Messenger: true}
	for i := range 100 {
		request.Add = append(request.Add, &pb.Join{User: fmt.Sprint("u", i)})
	}
	must(o.SetParticipants(o.ctx, request))(t)
	must(o.Append(o.ctx, message("channel", 0)))(t)
	return o
}

func TestTheRepliesOfAnAtomicBatchAreBounded(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		o, sent := startChannel(t), 0
		for _, c := range []struct {
			replies, mentioned int
			refused            bool
		}{
			{300, 100, true}, // the batch itself would make the followers
			{100, 100, false},
			{201, 1, true},
			{200, 1, false},
		} {
			batch := &pb.AppendBatchRequest{Atomic: true}
			for i := range c.replies {
				reply := message("channel", 1+sent+i)
				reply.Attributes = map[string]string{tidemark.TagsAttribute: fmt.Sprint("thread/1\n@u", i%c.mentioned)}
				batch.Items = append(batch.Items, reply)
			}
			_, err := o.AppendBatch(o.ctx, batch)
			if (err != nil) != c.refused || c.refused && !strings.Contains(err.Error(), "followers; limit is 20000") {
				t.Fatalf("%+v: %v", c, err)
			}
			if !c.refused {
				sent += c.replies
			}
			got := must(o.GetTimeline(o.ctx, &pb.GetTimelineRequest{Timeline: "channel"}))(t)
			if last := got.GetTimeline().GetLastSeqId(); last != uint64(1+sent) {
				t.Fatalf("%+v: the last SeqId is %d, want %d", c, last, 1+sent)
			}
		}
	})
}

func TestACollapsedReplyJoinsNoGroupOfWrites(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		o := startChannel(t)
		for tag, want := range map[string]bool{"@u1": false, "thread/1": true} {
			alone := false
			w := &service.GroupedWrite{Context: o.ctx, Alone: func() { alone = true }, Append: &fsm.Append{
				Draft: tidemark.Draft{
					Timeline: "channel", ID: tidemark.MessageID(tag), ClientTime: tidemark.NoTime,
					Attributes: tidemark.Attributes{{Key: tidemark.TagsAttribute, Value: tag}},
				},
			}}
			o.node.Server.Service().WriteTogether(o.ctx, []*service.GroupedWrite{w})
			if alone != want || w.Err != nil {
				t.Errorf("a message with %s goes alone: %t, %v", tag, alone, w.Err)
			}
		}
	})
}
