package web

import (
	"testing"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func TestRoutesShowWhatTheReaderMaySee(t *testing.T) {
	bubble.Run(t, testRoutesShowWhatTheReaderMaySee)
}
func testRoutesShowWhatTheReaderMaySee(t *testing.T) {
	s := alone(t)
	s.append("a", "before")
	s.call("SetParticipants", `{"timeline": "a", "add": [{"user": "bob"}]}`)
	s.append("a", "after")
	s.do("GET /v1/timelines/a/message?seq_id=1", "").want(200, &pb.GetResponse{})
	s.do("GET /v1/timelines/a/message?seq_id=2&reader=bob", "").want(200, &pb.GetResponse{})
	s.do("GET /v1/timelines/a/message?seq_id=1&reader=bob", "").problem(404, "MESSAGE_NOT_FOUND")
	for _, path := range []string{"/v1/timelines/a/events?reader=bob", "/v1/events?timeline=a&reader=bob%23phone"} {
		events := s.follow(path)
		if events.next("trimmed", &pb.TimelineMark{}); events.message() != "after" {
			t.Errorf("%s has another first message than the one after the join", path)
		}
	}
}
