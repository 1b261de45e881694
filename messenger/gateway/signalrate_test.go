package gateway

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/testbed/bubble"
)

func TestTheSignalRateOfAUser(t *testing.T) { bubble.Run(t, testTheSignalRateOfAUser) }
func testTheSignalRateOfAUser(t *testing.T) {
	w := secureWorld(t, 1)
	w.grant(tidemark.Grant{Subject: "shop", Verbs: tidemark.VerbAppendAs, Scope: "conv/"})
	s := w.gateway(func(o *Options) { o.SignalRate, o.SignalBurst = 0.1, 2 })
	const ring = `"signal": {"timelines": ["conv/1"], "sender": %q, "type": "call"}`
	token := w.key("b", "bob", 0)
	bob := s.connect(`"token": %q, "device": "d"`, token)
	push := func(status int, token, sender string) {
		t.Helper()
		s.want(status, "POST /v1/push", `{"ephemeral": true, "timeline": "conv/1", "sender": "`+sender+`"}`,
			"Authorization: Bearer "+token)
	}
	push(202, token, "bob")
	if f := bob.ask(ring, "bob#d"); f.GetProblem() != nil {
		t.Fatalf("got %v", f)
	}
	p := bob.ask(ring, "bob#other").GetProblem()
	if p.GetTitle() != "RATE_LIMITED" || p.GetRetryAfterMillis() < 9000 || p.GetRetryAfterMillis() > 10_000 {
		t.Errorf("got %v", p)
	}
	push(429, token, "bob")
	push(403, token, "alice")
	s.want(429, "POST /tidemark.v1.SessionService/Signal", `{"timelines": ["conv/1"], "sender": "bob"}`,
		"Authorization: Bearer "+token)

	// It holds up neither his messages, nor other users, nor a backend.
	if f := bob.ask(`"append": {"timeline": "conv/1", "sender": "bob", "message_id": "m"}`); f.GetAppend() == nil {
		t.Errorf("got %v", f)
	}
	push(202, w.key("a", "alice", 0), "alice")
	shop := w.key("s", "shop", 0)
	for range 3 {
		push(202, shop, "bob")
	}
	time.Sleep(time.Duration(p.GetRetryAfterMillis()+1) * time.Millisecond)
	push(202, token, "bob")
	if n := countOf(s.metrics.signalsLimited); n != 3 {
		t.Errorf("%d were beyond the rate", n)
	}
}
