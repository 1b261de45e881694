package rpc_test

import (
	"fmt"
	"testing"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

func TestOnlyMessagesAreActivity(t *testing.T) { bubble.Run(t, testOnlyMessagesAreActivity) }
func testOnlyMessagesAreActivity(t *testing.T) {
	api := timelines(rpctest.Start(t, 1, rpctest.Options{}).Leader())
	send := func(request *pb.AppendRequest) time.Time {
		time.Sleep(time.Second) // activity is a time, and work takes none in a bubble
		return must(api.Append(within(t), request))(t).GetServerTime().AsTime()
	}
	sent := map[string]time.Time{}
	for _, id := range []string{"trimmed", "redacted", "edited", "silent", "expired", "quiet"} {
		request := &pb.AppendRequest{Timeline: id, MessageId: "m"}
		switch id {
		case "expired":
			request.TimerSeconds = new(uint32(5))
		case "redacted":
			request.FanOut = &pb.FanOut{Inboxes: []string{"inbox/ann"}}
		}
		sent[id] = send(request)
	}
	sent["inbox/ann"] = sent["redacted"]
	send(&pb.AppendRequest{Timeline: "silent", MessageId: "s", Attributes: map[string]string{tidemark.SilentAttribute: "true"}})
	for _, id := range []string{"redacted", "trimmed"} {
		must(api.Revise(within(t), &pb.ReviseRequest{
			Timeline: id, SeqId: 1, MessageId: "r", Change: &pb.ReviseRequest_Redact{Redact: true},
		}))(t)
	}
	must(api.Revise(within(t), &pb.ReviseRequest{
		Timeline: "edited", SeqId: 1, MessageId: "r",
		Change: &pb.ReviseRequest_Content{Content: &pb.RevisedContent{Payload: []byte("edited")}},
	}))(t)
	must(api.Trim(within(t), &pb.TrimRequest{Timeline: "trimmed", FirstSeqId: 2}))(t)
	wait.Until(t, 5*time.Minute, "the message expires", func() bool {
		return must(api.GetTimeline(within(t), &pb.GetTimelineRequest{Timeline: "expired"}))(t).GetTimeline().GetLastSeqId() == 2
	})

	var got []string
	request := &pb.ListTimelinesRequest{Order: pb.TimelineOrder_TIMELINE_ORDER_ACTIVITY, PageSize: 2}
	for more := true; more; more = request.PageToken != "" {
		page := must(api.ListTimelines(within(t), request))(t)
		request.PageToken = page.GetNextPageToken()
		for _, timeline := range page.GetTimelines() {
			id, active := timeline.GetTimeline(), timeline.GetActiveAt()
			got = append(got, id)
			if (active == nil) != (id == "trimmed") || (active != nil && !active.AsTime().Equal(sent[id])) {
				t.Errorf("%s is active at %v; its message is of %v", id, active, sent[id])
			}
			if id != "quiet" && !timeline.GetLastServerTime().AsTime().After(sent["quiet"]) {
				t.Errorf("%s has no later entry", id)
			}
		}
	}
	if want := "[quiet expired silent edited inbox/ann redacted trimmed]"; fmt.Sprint(got) != want {
		t.Errorf("the order is %v, want %s", got, want)
	}
}

// The bounds of all but one timeline are too high, and there are more timelines than are sorted at a time.
func TestTheMostActiveAmongManyRedactions(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		api := timelines(rpctest.Start(t, 1, rpctest.Options{}).Leader())
		batch := &pb.AppendBatchRequest{}
		for i := range 300 {
			batch.Items = append(batch.Items, &pb.AppendRequest{Timeline: fmt.Sprint("room/", i), MessageId: "m"})
		}
		must(api.AppendBatch(within(t), batch))(t)
		time.Sleep(time.Second)
		must(api.Append(within(t), &pb.AppendRequest{Timeline: "room/2x", MessageId: "m"}))(t)
		time.Sleep(time.Second)
		for _, item := range batch.Items {
			must(api.Revise(within(t), &pb.ReviseRequest{
				Timeline: item.Timeline, SeqId: 1, MessageId: "r", Change: &pb.ReviseRequest_Redact{Redact: true},
			}))(t)
		}
		request := &pb.ListTimelinesRequest{Order: pb.TimelineOrder_TIMELINE_ORDER_ACTIVITY, PageSize: 1}
		if first := must(api.ListTimelines(within(t), request))(t).GetTimelines()[0]; first.GetTimeline() != "room/2x" {
			t.Errorf("the first is %v", first)
		}
	})
}
