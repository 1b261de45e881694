package web

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tidemark/docs"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func TestAppendIsIdempotent(t *testing.T) { bubble.Run(t, testAppendIsIdempotent) }
func testAppendIsIdempotent(t *testing.T) {
	c := rpctest.Start(t, 3, rpctest.Options{})
	leader, follower := open(t, c.Leader(), Options{}), open(t, c.Followers()[0], Options{})
	const post = "POST /v1/timelines/conv/1/messages"
	first, again := &pb.AppendResponse{}, &pb.AppendResponse{}
	created := follower.do(post+"?sender=alice", "hi", asText, KeyHeader+": m1").want(http.StatusCreated, first)
	leader.do(post, `{"sender": "alice", "payload": "aGk="}`, asJSON, KeyHeader+`: "m1"`).want(http.StatusOK, again)
	if first.GetSeqId() != 1 || again.GetSeqId() != 1 || first.GetDuplicate() || !again.GetDuplicate() ||
		!strings.Contains(created.body, `"seq_id":"1"`) {
		t.Errorf("got %s, and then %v", created.body, again)
	}
	p := follower.do(post+"?sender=alice", "ho", asText, KeyHeader+": m1").problem(422, "MESSAGE_ID_CONFLICT")
	if p.GetMetadata()["differs"] != "payload" || p.GetType() != "/docs/errors.md#message_id_conflict" {
		t.Errorf("got %v", p)
	}
	follower.do(post+"?expected_last_seq_id=0", "", asText, KeyHeader+": m2").problem(409, "SEQUENCE_CONFLICT")
	got := &pb.GetResponse{}
	session := "&position=" + base64.StdEncoding.EncodeToString(first.GetPosition())
	follower.do("GET "+created.Header.Get("Location")+session, "").want(http.StatusOK, got)
	if m := got.GetMessage(); m.GetMessageId() != "m1" || m.GetSender() != "alice" || string(m.GetPayload()) != "hi" {
		t.Errorf("the location has %v", got)
	}
}

// No id is taken for another one, or for a part of the route.
func TestOddTimelineIDs(t *testing.T) { bubble.Run(t, testOddTimelineIDs) }
func testOddTimelineIDs(t *testing.T) {
	s := alone(t)
	ids := []string{"../a", "/a", "100%", "a", "a b?c#d", "a//b", "a/b", "a/events", "a/messages", "潮"}
	for _, id := range ids {
		s.append(id, "m")
	}
	s.do("POST /v1/timelines/a//b/messages", "m", asText, KeyHeader+": m").want(http.StatusOK, nil)
	listed := &pb.ListTimelinesResponse{}
	s.do("GET /v1/timelines", "").want(http.StatusOK, listed)
	var got []string
	for _, timeline := range listed.GetTimelines() {
		got = append(got, timeline.GetTimeline())
	}
	if !slices.Equal(got, ids) {
		t.Errorf("the timelines are %q", got)
	}
}

func TestBadRequestsNameTheirField(t *testing.T) { bubble.Run(t, testBadRequestsNameTheirField) }
func testBadRequestsNameTheirField(t *testing.T) {
	s := alone(t)
	const messages, key = "/v1/timelines/a/messages", KeyHeader + ": m"
	for _, c := range []struct {
		status     int
		field      string
		line, body string
		headers    []string
	}{
		{400, KeyHeader, "POST " + messages, "x", []string{asText}},
		{400, KeyHeader, "POST " + messages, "x", []string{asText, key, key}},
		{400, KeyHeader, "POST " + messages, "x", []string{asText, KeyHeader + ": \xff"}},
		{400, KeyHeader, "POST " + messages, `{"message_id": "other"}`, []string{asJSON, key}},
		{400, "timeline", "POST " + messages, `{"timeline": "b"}`, []string{asJSON, key}},
		{400, "sender", "POST " + messages + "?sender=a", `{"sender": "b"}`, []string{asJSON, key}},
		{400, "body", "POST " + messages, `{"text": "hi"}`, []string{asJSON, key}},
		{400, "body", "POST " + messages, "{\"sender\": \"\xff", []string{asJSON, key}},
		{400, "payload", "POST " + messages, strings.Repeat("x", 256<<10+1), []string{asText, key}},
		{415, "Content-Type", "POST " + messages, "x", []string{key}},
		{415, "Content-Type", "POST /v1/acks", "{}", []string{asText}},
		{415, "Content-Encoding", "POST " + messages, "x", []string{asText, key, "Content-Encoding: gzip"}},
		{400, HistoryHeader, "POST " + messages, "x", []string{asText, key, HistoryHeader + ": !"}},
		{400, "timeline", "POST /v1/timelines/_audit/admin/messages", "x", []string{asText, key}},
		{400, "body", "GET /v1/events?timeline=a", "x", nil},
		{405, "method", "DELETE " + messages, "", nil},
		{404, "path", "GET /v1/timelines/messages", "", nil},
		{400, "timeline", "GET /v1/timelines/%ff/messages", "", nil},
		{400, "timeline", "GET /v1/timelines/a%00/messages", "", nil},
		{400, "query", "GET " + messages + "?%ff=1", "", nil},
		{400, "query", "GET " + messages + "?limit=1;x", "", nil},
		{400, "reader", "GET " + messages + "?reader=%ff", "", nil},
		{400, "limit", "GET " + messages + "?limit=0&limit=2", "", nil},
		{400, "limit", "GET " + messages + "?limit=1001", "", nil},
		{400, "limit", "GET " + messages + "?limit=4294967297", "", nil},
		{400, "from_seq_id", "GET " + messages + "?from_seq_id=-1", "", nil},
		{400, "newest", "GET " + messages + "?from_seq_id=1&newest=true", "", nil},
		{400, "from_time", "GET " + messages + "?from_time=today", "", nil},
		{400, "direction", "GET " + messages + "?direction=up", "", nil},
		{400, "consistency", "GET " + messages + "?consistency=eventual", "", nil},
		{400, "max_staleness_millis", "GET " + messages + "?max_staleness_millis=1", "", nil},
		{400, "timeline", "GET /v1/events", "", nil},
		{400, "timeline", "GET /v1/events?timeline=a&timeline=a", "", nil},
		{400, "timeline", "GET /v1/events?timeline=", "", nil},
		{400, "after_seq_id", "GET /v1/events?timeline=a&timeline=b&after_seq_id=1", "", nil},
		{400, ResumeHeader, "GET /v1/events?timeline=a", "", []string{ResumeHeader + ": 1,2"}},
		{400, ResumeHeader, "GET /v1/events?timeline=a", "", []string{ResumeHeader + ": 1.AA"}},
	} {
		p := s.do(c.line, c.body, c.headers...).problem(c.status, "INVALID_ARGUMENT")
		if p.GetMetadata()["field"] != c.field {
			t.Errorf("%s with %q: got %v, want the field %s", c.line, c.headers, p, c.field)
		}
	}
	s.do("GET "+messages, "").problem(404, "TIMELINE_NOT_FOUND")
}

var nextLink = regexp.MustCompile(`^<(.+)>; rel="next"$`)

func TestPagesLinkToTheNext(t *testing.T) { bubble.Run(t, testPagesLinkToTheNext) }
func testPagesLinkToTheNext(t *testing.T) {
	s := alone(t)
	s.append("conv/1", "1", "2", "3", "4", "5")
	for start, want := range map[string]string{
		"":                "12, 34, 5, ",
		"newest=true":     "45, 23, 1, ",
		"before_seq_id=9": "45, 23, 1, ",
		"from_seq_id=3&direction=DIRECTION_BACKWARD":       "23, 1, ",
		"from_time=2020-01-01T00:00:00Z&consistency=local": "12, 34, 5, ",
	} {
		got := ""
		for next := []string{"", "/v1/timelines/conv/1/messages?limit=2&" + start}; next != nil; {
			page := &pb.MessagePage{}
			a := s.do("GET "+next[1], "").want(http.StatusOK, page)
			for _, m := range page.GetMessages() {
				got += string(m.GetPayload())
			}
			if rule := a.Header.Get("Cache-Control"); rule != "no-store" {
				t.Errorf("%s: a cache may keep the page: %s", start, rule)
			}
			got, next = got+", ", nextLink.FindStringSubmatch(a.Header.Get("Link"))
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", start, got, want)
		}
	}
}

// An append leaves the ETag of a closed page alone. A redaction changes it, although it changes no digest.
func TestETagFollowsTheContent(t *testing.T) { bubble.Run(t, testETagFollowsTheContent) }
func testETagFollowsTheContent(t *testing.T) {
	s := alone(t)
	s.append("a", "secret", "2", "3")
	const get = "GET /v1/timelines/a/messages?limit=2"
	page := &pb.MessagePage{}
	etag := s.do(get, "").want(http.StatusOK, page).Header.Get("ETag")
	if !strings.HasPrefix(etag, fmt.Sprintf(`"%x.`, page.GetMessages()[1].GetDigest())) {
		t.Errorf("the ETag is %s", etag)
	}
	s.append("a", "4")
	same := s.do(get, "", "If-None-Match: "+etag).want(http.StatusNotModified, nil)
	if same.Header.Get(lastSeqIDHeader) != "4" {
		t.Errorf("the headers are %v", same.Header)
	}
	s.call("Revise", `{"timeline": "a", "seq_id": 1, "message_id": "r", "redact": true}`)
	s.do(get, "", "If-None-Match: "+etag).want(http.StatusOK, page)
	if len(page.GetMessages()[0].GetPayload()) > 0 {
		t.Errorf("got %v", page)
	}
}

func TestAckAndSync(t *testing.T) { bubble.Run(t, testAckAndSync) }
func testAckAndSync(t *testing.T) {
	s := alone(t)
	s.append("a", "1", "2")
	s.do("POST /v1/acks", `{"reader": "bob", "items": [{"timeline": "a", "readSeqId": 1}]}`, asJSON).want(200, nil)
	synced := &pb.SyncResponse{}
	s.do("POST /v1/sync", `{"reader": "bob"}`, asJSON).want(http.StatusOK, synced)
	if news := synced.GetTimelines(); len(news) != 1 || len(news[0].GetMessages()) != 1 ||
		news[0].GetMessages()[0].GetMessageId() != "2" || news[0].GetCursor().GetUnread() != 1 {
		t.Errorf("got %v", synced)
	}
}

func TestEachReasonHasItsAnchor(t *testing.T) { bubble.Run(t, testEachReasonHasItsAnchor) }
func testEachReasonHasItsAnchor(t *testing.T) {
	rows := regexp.MustCompile("(?m)^\\| `([A-Z_]+)` \\|.*$").FindAllStringSubmatch(docs.Errors, -1)
	for _, row := range rows {
		if !strings.Contains(row[0], `<a id="`+strings.ToLower(row[1])+`">`) {
			t.Errorf("docs/errors.md has no anchor for %s", row[1])
		}
	}
	page := serve(t, Options{}).do("GET "+errorsPage, "").want(200, nil)
	if len(rows) < 30 || page.body != docs.Errors {
		t.Errorf("the page has %d reasons, and %d bytes are served", len(rows), len(page.body))
	}
}
