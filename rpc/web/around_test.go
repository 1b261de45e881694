package web

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"testing"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func TestAPageAroundAMessageLinksBothWays(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := alone(t)
		for n := 1; n <= 9; n++ {
			s.call("Append", fmt.Sprintf(`{"timeline": "room", "message_id": "m%d", "client_time": "2026-03-01T10:00:0%[1]dZ"}`, n))
		}
		s.call("Revise", `{"timeline": "room", "message_id": "r", "target_message_id": "m8", "redact": true}`)
		link := regexp.MustCompile(`<(.+)>; rel="(\w+)"`)
		get := func(address string) (ids []string, links map[string]string) {
			page, links := &pb.MessagePage{}, map[string]string{}
			for _, value := range s.do("GET "+address, "").want(http.StatusOK, page).Header.Values("Link") {
				parts := link.FindStringSubmatch(value)
				links[parts[2]] = must.Get(must.Get(url.Parse(address)).Parse(parts[1])).String()
			}
			for _, m := range page.GetMessages() {
				ids = append(ids, m.GetMessageId())
			}
			return ids, links
		}
		for query, want := range map[string]string{
			"without_redacted=true":                 "[m1 m2 m3] [m4 m5 m6] [m7 m9]",
			"from_client_time=2026-03-01T10:00:02Z": "[m2 m3] [m4 m5 m6] [m7 m8 m9]",
		} {
			middle, links := get("/v1/timelines/room/messages?around_message_id=m5&limit=3&" + query)
			before, _ := get(links["prev"])
			after, _ := get(links["next"])
			if got := fmt.Sprint(before, middle, after); got != want {
				t.Errorf("%s: got %s, want %s", query, got, want)
			}
		}
	})
}
