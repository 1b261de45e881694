package web

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/wait"
)

func TestNoCacheStoresTimedText(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, page := alone(t), &pb.MessagePage{}
		const route = "/v1/timelines/conv/1/messages?"
		post := func(id, query string) answer {
			return s.do("POST "+route+query, "text", asText, KeyHeader+": "+id)
		}
		later := "expires_at=" + time.Now().Add(time.Hour).UTC().Format(time.RFC3339)
		for i, query := range []string{"timer_seconds=0", "timer_seconds=2", later} {
			post(fmt.Sprint(i), query).want(http.StatusCreated, &pb.AppendResponse{})
		}
		for _, bad := range []string{"timer_seconds=-1", "timer_seconds=4294967296", "expires_at=1970-01-01T00:00:00Z", "timer_seconds=0&" + later} {
			post("bad", bad).problem(http.StatusBadRequest, "INVALID_ARGUMENT")
		}
		wait.Until(t, 10*time.Second, "the page has no expired message", func() bool {
			a := s.do("GET "+route+"without_expired=true", "").want(http.StatusOK, page)
			return len(page.GetMessages()) == 2 && a.Header.Get("Cache-Control") == "no-store"
		})
	})
}

func TestBlocksAndThreadsHaveRoutes(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, updated, blocks, threads := alone(t), &pb.UpdateBlocksResponse{}, &pb.ListBlocksResponse{}, &pb.ListThreadsResponse{}
		s.do("POST /v1/blocks", `{"user": "ann", "block": ["eve"]}`, asJSON).want(http.StatusOK, updated)
		s.do("GET /v1/blocks?user=ann", "").want(http.StatusOK, blocks)
		if fmt.Sprint(blocks.GetUsers()) != "[eve]" || blocks.GetVersion() != updated.GetAppliedIndex() {
			t.Errorf("got %v after %v", blocks, updated)
		}
		s.call("SetParticipants", `{"timeline": "conv/1", "messenger": true, "add": [{"user": "ann"}]}`)
		s.call("Append", `{"timeline": "conv/1", "message_id": "root", "sender": "ann"}`)
		s.call("Append", `{"timeline": "conv/1", "message_id": "reply", "sender": "bob", "attributes": {"tidemark.tags": "thread/1"}}`)
		s.do("GET /v1/threads?user=ann&with_previews=true", "").want(http.StatusOK, threads)
		if got := threads.GetThreads(); len(got) != 1 || got[0].GetRoot().GetMessageId() != "root" {
			t.Errorf("the threads are %v", got)
		}
		for _, bad := range []string{"blocks", "threads", "threads?user=ann&page_size=101"} {
			s.do("GET /v1/"+bad, "").problem(http.StatusBadRequest, "INVALID_ARGUMENT")
		}
	})
}
