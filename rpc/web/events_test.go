package web

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// The connection breaks after each message, and the client goes on at another node.
func TestEventsResumeExactly(t *testing.T) { bubble.Run(t, testEventsResumeExactly) }
func testEventsResumeExactly(t *testing.T) {
	c := rpctest.Start(t, 3, rpctest.Options{})
	var sites []*site
	for _, node := range c.Nodes() {
		sites = append(sites, open(t, node, Options{}))
	}
	sites[0].append("a", "a1", "a2", "a3")
	sites[1].append("b", "b1", "b2")
	const path = "/v1/events?timeline=a&timeline=b&timeline=c&after_seq_id=1&after_seq_id=0&after_seq_id=0"
	got, id := map[byte]string{}, ""
	for i := range 7 {
		events := sites[i%3].follow(path, ResumeHeader+": "+id)
		if i >= 4 { // these come live
			sites[0].append("abc"[i-4:i-3], fmt.Sprint("abc"[i-4:i-3], 9))
		}
		m := events.message()
		got[m[0]] += m
		id = events.id
		events.body.Close()
	}
	if got['a'] != "a2a3a9" || got['b'] != "b1b2b9" || got['c'] != "c9" {
		t.Errorf("got %q", got)
	}
}

// A stream from now has an id before it has an event. Otherwise "now" would move at a reconnection.
func TestEventsFromNowLoseNothing(t *testing.T) { bubble.Run(t, testEventsFromNowLoseNothing) }
func testEventsFromNowLoseNothing(t *testing.T) {
	s := alone(t)
	s.append("a", "old")
	const path = "/v1/events?timeline=a&timeline=b&newest=true"
	events := s.follow(path)
	if events.block(); events.id != "1,0" || events.retry == "" {
		t.Fatalf("the stream begins with id %q and retry %q", events.id, events.retry)
	}
	events.body.Close()
	s.append("b", "meanwhile")
	if got := s.follow(path, ResumeHeader+": "+events.id).message(); got != "meanwhile" {
		t.Errorf("got %q", got)
	}
}

func TestEventsTellOfTrimsAndOtherHistories(t *testing.T) {
	bubble.Run(t, testEventsTellOfTrimsAndOtherHistories)
}

func testEventsTellOfTrimsAndOtherHistories(t *testing.T) {
	s := alone(t)
	s.append("a", "1", "2", "3")
	s.append("b", "x", "y", "z")
	s.call("Trim", `{"timeline": "a", "first_seq_id": 3}`)
	events, mark := s.follow("/v1/timelines/a/events"), &pb.TimelineMark{}
	if events.next("trimmed", mark); mark.GetSeqId() != 3 || events.id != "2" || events.message() != "3" {
		t.Errorf("got %v, and then id %s", mark, events.id)
	}
	other := s.do("GET /v1/timelines/b/events", "", ResumeHeader+": "+events.id, "Accept: "+EventsType)
	if p := other.problem(409, "DIVERGED"); p.GetMetadata()["timeline"] != "b" {
		t.Errorf("got %v", p)
	}
	s.do("GET /v1/timelines/b/events?after_seq_id=4", "").problem(409, "DIVERGED")
	notices := s.follow("/v1/timelines/b/events?notify_only=true")
	if notices.next("notice", mark); mark.GetSeqId() != 3 || notices.id != "3" {
		t.Errorf("got %v with id %s", mark, notices.id)
	}
}

// A node that stops or is cut off says so, and when to come again. It never answers an EventSource with a status
// that would make it give up.
func TestEventsEndWithAHint(t *testing.T) { bubble.Run(t, testEventsEndWithAHint) }
func testEventsEndWithAHint(t *testing.T) {
	c := rpctest.Start(t, 3, rpctest.Options{})
	followers := c.Followers()
	for i, want := range []string{"STALE", "STOPPING"} {
		s := open(t, followers[i], Options{})
		events := s.follow("/v1/timelines/a/events")
		events.block()
		[]func(){followers[0].Isolate, followers[1].Stop}[i]()
		for _, events := range []*eventReader{events, nil} {
			if events == nil {
				events = s.follow("/v1/timelines/a/events", ResumeHeader+": 0")
			}
			p := &pb.Problem{}
			events.next("problem", p)
			if p.GetTitle() != want || events.retry != fmt.Sprint(p.GetRetryAfterMillis()) || events.id != "0" ||
				events.lines.Scan() {
				t.Errorf("got %v with retry %q and id %q, want %s", p, events.retry, events.id, want)
			}
		}
		a := s.do("GET /v1/timelines/a/events", "")
		if a.problem(503, want); a.Header.Get("Retry-After") != "1" {
			t.Errorf("the headers are %v", a.Header)
		}
		s.do("POST /v1/timelines/a/messages", "", asText, KeyHeader+": m", "Accept: "+EventsType).want(503, nil)
	}
}

func TestEventStreamsAreBounded(t *testing.T) { bubble.Run(t, testEventStreamsAreBounded) }
func testEventStreamsAreBounded(t *testing.T) {
	small := rpctest.Start(t, 1, rpctest.Options{Server: func(_ string, o *rpc.Options) {
		o.Limits.MaxTailSubscriptions = 1
	}})
	refused := &pb.Problem{}
	open(t, small.Leader(), Options{}).follow("/v1/events?timeline=a&timeline=b").next("problem", refused)
	if refused.GetTitle() != "OVERLOADED" || refused.GetRetryAfterMillis() == 0 {
		t.Errorf("got %v", refused)
	}
	s := alone(t)
	s.door.streams.Add(maxStreams - 1)
	s.follow("/v1/timelines/a/events").block()
	s.do("GET /v1/timelines/a/events", "").problem(429, "OVERLOADED")
	var many []string
	for i := range maxTimelines + 1 {
		many = append(many, fmt.Sprint("timeline=", i))
	}
	s.do("GET /v1/events?"+strings.Join(many, "&"), "").problem(400, "INVALID_ARGUMENT")
}

func FuzzEventID(f *testing.F) {
	f.Add("1,2.AAAAAAAAAAAAAAAAAAAAAA")
	f.Add("18446744073709551616,.")
	f.Fuzz(func(t *testing.T, id string) {
		first, second := Subscriptions{{}, {}}, Subscriptions{{}, {}}
		if first.resume(id) != nil {
			return
		}
		err := second.resume(string(first.EventID()))
		if err != nil || !slices.Equal(first.EventID(), second.EventID()) {
			t.Errorf("%q becomes %q, and then %q: %v", id, first.EventID(), second.EventID(), err)
		}
	})
}
