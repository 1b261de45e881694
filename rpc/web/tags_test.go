package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// tagged returns a site whose conv/1 has one message of ann for each tag.
func tagged(t *testing.T, tags ...string) *site {
	s := alone(t)
	for i, tag := range tags {
		attributes := fmt.Sprintf(`"tidemark.tags": %q`, tag)
		if strings.HasPrefix(tag, "react/") {
			attributes += `, "tidemark.silent": ""`
		}
		s.call("Append", fmt.Sprintf(`{"timeline": "conv/1", "message_id": "%d", "sender": "ann", "attributes": {%s}}`,
			i, attributes))
	}
	return s
}

func TestTagsAreCounted(t *testing.T) { bubble.Run(t, testTagsAreCounted) }
func testTagsAreCounted(t *testing.T) {
	s, got := tagged(t, "a,&b", "thread/1", "react/1/x"), &pb.CountTagsResponse{}
	const route = "GET /v1/timelines/conv/1/tags"
	s.do(route+"?tags=a,%26b&tags=none&seq_ids=1&seq_ids=2&reader=bob", "").want(http.StatusOK, got)
	want := &pb.CountTagsResponse{
		Counts: []*pb.TagCount{{Tag: "a,&b", Count: 1, LastSeqId: 1, Unread: 1, FirstUnreadSeqId: 1}, {Tag: "none"}},
		Summaries: []*pb.MessageSummary{{
			SeqId: 1, Reactions: []*pb.ReactionCount{{Key: "x", Count: 1}},
			Replies: &pb.TagCount{Count: 1, LastSeqId: 2, Unread: 1, FirstUnreadSeqId: 2},
		}},
		LastSeqId: 3, Position: got.GetPosition(), AppliedIndex: got.GetAppliedIndex(),
	}
	if !proto.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	for _, bad := range []string{"", "tags=", "tags=%ff", "tags=thread/0", "seq_ids=0", strings.Repeat("tags=a&", 101)} {
		s.do(route+"?"+bad, "").problem(http.StatusBadRequest, "INVALID_ARGUMENT")
	}
	s.do("GET /v1/timelines/conv/2/tags?tags=a", "").problem(http.StatusNotFound, "TIMELINE_NOT_FOUND")
}

func TestFilteredPagesLinkToTheNext(t *testing.T) { bubble.Run(t, testFilteredPagesLinkToTheNext) }
func testFilteredPagesLinkToTheNext(t *testing.T) {
	s := tagged(t, "a&b", "thread/1", "c", "react/1/x", "a&b", "thread/1", "c")
	// Each page has its SeqIds, a star for each summary, and the start that its link has.
	for start, want := range map[string]string{
		"tags=a%26b&tags=c":                                      "13, from 5: 57",
		"tags=a%26b&tags=c&newest=true":                          "57, before 4: 13",
		"without_replies=true":                                   "13, from 4: 45, from 7: 7",
		"without_reactions=true&with_summaries=true&newest=true": "67, before 6: 35, before 3: 12*",
	} {
		got := ""
		for next := []string{"", "/v1/timelines/conv/1/messages?limit=2&" + start}; next != nil && len(got) < 99; {
			page := &pb.MessagePage{}
			a := s.do("GET "+next[1], "").want(http.StatusOK, page)
			for _, word := range []string{"from", "before"} {
				if seq := a.Request.URL.Query().Get(word + "_seq_id"); seq != "" {
					got += fmt.Sprintf(", %s %s: ", word, seq)
				}
			}
			for _, m := range page.GetMessages() {
				got += fmt.Sprint(m.GetSeqId())
			}
			got += strings.Repeat("*", len(page.GetSummaries()))
			if rule := a.Header.Get("Cache-Control"); rule != "no-store" {
				t.Errorf("%s: a cache may keep the page: %s", start, rule)
			}
			if next = nextLink.FindStringSubmatch(a.Header.Get("Link")); (next == nil) != (page.GetNextSeqId() == 0) {
				t.Errorf("%s: the link is %q, and next_seq_id %d", start, next, page.GetNextSeqId())
			}
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", start, got, want)
		}
	}
}
