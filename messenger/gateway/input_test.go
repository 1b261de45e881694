package gateway

import (
	"bufio"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"tidemark"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// More deleted timelines than may catch up at a time come before one with a message.
func TestDeletedTimelinesBlockNoOthers(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(nil)
	var follows []string
	for i := range maxCatchingUp + 1 {
		id := tidemark.TimelineID(fmt.Sprint("gone/", i))
		w.append(id, 5, 1)
		must.Get(w.sdk.DeleteTimeline(within(t), id))
		follows = append(follows, fmt.Sprintf(`{"timeline": %q, "after_seq_id": %d}`, id, 5-i%2*2))
	}
	w.append("a", 1, 1)
	for _, user := range []string{"first", "one that finds shared feeds"} {
		d := s.connect(`"user": %q, "device": "d", "subscribe": [%s, {"timeline": "a"}]`,
			user, strings.Join(follows, ","))
		trimmed := map[string]uint64{}
		for range len(follows) + 1 {
			f := d.next()
			for ; f.GetCaughtUp() == nil; f = d.next() {
				trimmed[f.GetTrimmed().GetTimeline()] = f.GetTrimmed().GetSeqId()
			}
			mark := f.GetCaughtUp()
			if mark.GetTimeline() != "a" && (mark.GetSeqId() != 5 || trimmed[mark.GetTimeline()] != 6) {
				t.Errorf("%s: got %v after %v", user, mark, trimmed)
			}
		}
	}
	lines := bufio.NewScanner(s.request("GET /v1/timelines/gone/0/events?after_seq_id=3", "").Body)
	if id, all := events(t, lines, "caught_up"); id != "5" || !strings.Contains(all, "event: trimmed") {
		t.Errorf("got %s", all)
	}
}

func TestAPushGoesToNoOtherUsersInbox(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(nil)
	for _, to := range []string{`"users": ["bob", "al/ice"]`, `"devices": ["al/ice#phone"]`} {
		for _, kind := range []string{`"message_id": "m"`, `"ephemeral": true`} {
			s.want(http.StatusBadRequest, "POST /v1/push", "{"+to+", "+kind+"}")
		}
	}
	if _, err := w.sdk.Timeline(within(t), pushTimeline); !errors.Is(err, tidemark.ErrTimelineNotFound) {
		t.Errorf("got %v", err)
	}
}

func TestNamesInAHello(t *testing.T) {
	t.Parallel()
	s := newWorld(t, 1, rpctest.Options{}).gateway(nil)
	d := s.dial(JSONProtocol)
	if f := d.ask(`"hello": {"user": "u", "device": "phone\n"}`); f.GetGoodbye().GetMetadata()["field"] != "device" {
		t.Errorf("got %v", f)
	}
	s.want(http.StatusBadRequest, "HEAD /v1/events?timeline=", "")
	for given, want := range map[string]string{
		"1.2 (345)": "1.2 (345)", "a\"\n": "a\"_", "v" + strings.Repeat("é", 99): "v" + strings.Repeat("é", 15),
	} {
		s.connect(`"user": "u", "device": "d", "app_version": %q`, given)
		// A HEAD request in the name of the device does not replace its session.
		s.want(http.StatusOK, "HEAD /v1/events?timeline=a&user=u&device=d", "")
		if got := s.sessionsOf("u")[0].describe(nil).GetAppVersion(); got != want {
			t.Errorf("%q: got %q, want %q", given, got, want)
		}
	}
	s.want(http.StatusMethodNotAllowed, "GET /v1/push", "")
	s.want(http.StatusMethodNotAllowed, "POST "+connectPath, "")
}

func TestRequestsThatNoNodeWouldReceive(t *testing.T) {
	t.Parallel()
	s := newWorld(t, 1, rpctest.Options{}).gateway(nil)
	payload := `"payload": "` + base64.StdEncoding.EncodeToString(make([]byte, 6_000_000)) + `"`
	const calls, tooLarge = "POST /tidemark.v1.TimelineService/", "payload has 6000000 bytes; limit is 262144 bytes"
	for _, c := range []struct{ line, body, want string }{
		{"POST /v1/timelines/a/messages", `{"message_id": "m", ` + payload + `}`, tooLarge},
		{"POST /v1/push", `{"message_id": "m", "users": ["u"], ` + payload + `}`, tooLarge},
		{calls + "Revise", `{"content": {` + payload + `}}`, tooLarge},
		{calls + "AppendBatch", `{"items": [{}, {` + payload + `}]}`, "items[1]." + tooLarge},
		{calls + "Read", `{"timeline": "` + strings.Repeat("x", 6_000_000) + `"}`, "request has 6000"},
	} {
		if got := s.want(http.StatusBadRequest, c.line, c.body); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s", c.line, got)
		}
	}
}

func TestOffersOfCompressionThatAreNotValid(t *testing.T) {
	t.Parallel()
	s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.Compress = true })
	for offer, accepted := range map[string]bool{
		"permessage-deflate; unknown=1":                     false,
		"permessage-deflate; client_max_window_bits=7":      false,
		"permessage-deflate; unknown=1, permessage-deflate": true,
	} {
		response := s.request("GET "+connectPath, "", "Upgrade: websocket", "Connection: Upgrade",
			"Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
			"Sec-WebSocket-Extensions: "+offer)
		response.Body.Close()
		agreed := response.Header.Get("Sec-WebSocket-Extensions")
		if response.StatusCode != http.StatusSwitchingProtocols || (agreed != "") != accepted {
			t.Errorf("%s: got %s with %q", offer, response.Status, agreed)
		}
	}
}

func TestDevicesMayCloseWithRegisteredCodes(t *testing.T) {
	t.Parallel()
	s := newWorld(t, 1, rpctest.Options{}).gateway(nil)
	for _, code := range []websocket.StatusCode{1012, 1013, 1014} {
		d := s.connect(`"user": "u", "device": "d"`)
		session := s.sessionsOf("u")[0]
		_ = d.conn.Close(code, "") // the library expects its own code back
		eventually(t, "the session has ended", func() bool { return len(s.allSessions()) == 0 })
		if bye := session.goodbye; bye == nil || bye.code != 1000 {
			t.Errorf("%d: got %v", code, bye)
		}
	}
}
