package gateway

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"tidemark"
	"tidemark/internal/auth/signin"
	"tidemark/internal/overload"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// secureWorld lets everybody read, follow and append in its own inbox and below conv/.
func secureWorld(t *testing.T, nodes int) *world {
	w := newWorld(t, nodes, rpctest.Options{Secure: true})
	const verbs = tidemark.VerbRead | tidemark.VerbTail | tidemark.VerbAppend
	for _, scope := range []string{"inbox/{sub}", "conv/"} {
		w.grant(tidemark.Grant{Subject: tidemark.Everyone.Subject(), Verbs: verbs, Scope: scope})
	}
	return w
}

func (w *world) grant(g tidemark.Grant) { must.Get(w.sdk.Access().Grant(within(w.t), g)) }

func (w *world) key(name string, user tidemark.Principal, lifetime time.Duration) string {
	return must.Get(w.sdk.Access().CreateKey(within(w.t), name, user, lifetime)).Key
}

// The gateway signs in as an admin, by certificate. No device gets any of that.
func TestDevicesHaveOnlyTheirOwnRights(t *testing.T) {
	bubble.Run(t, testDevicesHaveOnlyTheirOwnRights)
}

func testDevicesHaveOnlyTheirOwnRights(t *testing.T) {
	w := secureWorld(t, 3)
	s, alice := w.gateway(nil), w.key("a", "alice", 0)
	for _, hello := range []string{`"user": "admin"`, `"token": "wrong"`, `"token": "a\nb"`} {
		d := s.dial(JSONProtocol)
		d.send(`"hello": {"device": "d", %s}`, hello)
		d.goodbye("UNAUTHENTICATED", 4002)
	}
	posing := s.dial(JSONProtocol)
	posing.send(`"hello": {"device": "d", "user": "bob", "token": %q}`, alice)
	posing.goodbye("PERMISSION_DENIED", 1008)

	// Bob's feed is there already, and the gateway may follow it.
	s.connect(`"token": %q, "device": "d", "subscribe": [{"timeline": "inbox/bob"}]`, w.key("b", "bob", 0)).next()
	d := s.dial(ProtobufProtocol, "Cookie: tidemark_token="+alice)
	d.ask(`"hello": {"device": "d", "subscribe": [{"timeline": "inbox/bob"}, {"timeline": "inbox/alice"}]}`)
	if p := d.next().GetEnded(); p.GetTitle() != "PERMISSION_DENIED" || p.GetMetadata()["timeline"] != "inbox/bob" {
		t.Errorf("got %v", p)
	}
	for _, request := range []string{
		`"read": {"timeline": "inbox/bob"}`, `"append": {"timeline": "conv/1", "message_id": "m", "sender": "bob"}`,
	} {
		if f := d.ask("%s", request); f.GetProblem().GetTitle() != "PERMISSION_DENIED" {
			t.Errorf("%s: got %v", request, f)
		}
	}
	d.next() // her inbox has caught up
	for _, id := range []tidemark.TimelineID{"inbox/bob", broadcastTimeline, "inbox/alice"} {
		w.append(id, 1, 1)
	}
	if got := d.next().GetMessages().GetMessages(); len(got) != 1 || got[0].GetTimeline() != "inbox/alice" {
		t.Errorf("got %v", got)
	}

	const push = `{"message_id": "m", "sender": "alice", "users": ["bob"]}`
	for _, wrong := range []string{"", "Bearer", "Basic x", "Bearer x"} {
		header := "Authorization: " + wrong
		s.want(http.StatusUnauthorized, "POST /v1/push", push, header)
		s.want(http.StatusUnauthorized, "GET /v1/timelines/inbox/bob/messages", "", header)
		s.want(http.StatusUnauthorized, "GET /v1/events?timeline=conv/1", "", header)
	}
	asAlice := "Authorization: Bearer " + alice
	s.want(http.StatusForbidden, "POST /v1/push", push, asAlice)
	s.want(http.StatusForbidden, "GET /v1/events?timeline=conv/1&timeline=inbox/bob", "", asAlice)
}

// Even a call that has slipped through without a token is not made with the gateway's certificate.
func TestNoCallFallsBackToTheGateway(t *testing.T) {
	bubble.Run(t, testNoCallFallsBackToTheGateway)
}

func testNoCallFallsBackToTheGateway(t *testing.T) {
	s := secureWorld(t, 1).gateway(nil)
	if who, err := s.cluster.whoIs(within(t), ""); err == nil {
		t.Errorf("nobody is taken for %v", who)
	}
}

func TestCallsOfOneUserAreBounded(t *testing.T) { bubble.Run(t, testCallsOfOneUserAreBounded) }
func testCallsOfOneUserAreBounded(t *testing.T) {
	w := secureWorld(t, 1)
	s, alice, bob := w.gateway(nil), w.key("a", "alice", 0), w.key("b", "bob", 0)
	reading := overload.Client{Class: overload.History, Principal: "alice"}
	for range maxCallsOfToken * 5 / 8 {
		must.Get(s.cluster.calls.enter(t.Context(), reading))
	}
	s.want(http.StatusTooManyRequests, "GET /v1/timelines", "", "Authorization: Bearer "+alice)
	s.want(http.StatusTooManyRequests, "GET /v1/timelines", "", "Authorization: Bearer "+w.key("a2", "alice", 0))
	s.want(http.StatusOK, "GET /v1/timelines", "", "Authorization: Bearer "+bob)
	s.cluster.calls.leave(reading)
	s.want(http.StatusOK, "GET /v1/timelines", "", "Authorization: Bearer "+alice)
}

func TestChangesOfAccessReachSessions(t *testing.T) {
	bubble.Run(t, testChangesOfAccessReachSessions)
}

func testChangesOfAccessReachSessions(t *testing.T) {
	w := secureWorld(t, 3)
	s, admin, ctx := w.gateway(nil), w.sdk.Access(), within(t)
	const hello = `"token": %q, "device": "d", "subscribe": [{"timeline": "conv/1"}]`
	alice, bob, carol := s.connect(hello, w.key("a", "alice", 0)), s.connect(hello, w.key("b", "bob", 0)),
		s.connect(hello, w.key("c", "carol", 0))
	dora := bufio.NewScanner(
		s.request("GET /v1/events?timeline=conv/1", "", "Cookie: tidemark_token="+w.key("d", "dora", 0)).Body)
	carol.next()
	must.Get(admin.RevokePrincipal(ctx, "alice"))
	alice.goodbye("UNAUTHENTICATED", 4002)
	must.Get(admin.RevokeKey(ctx, "b"))
	bob.goodbye("UNAUTHENTICATED", 4002)
	// This one names no user.
	w.grant(tidemark.Grant{Subject: tidemark.Everyone.Subject(), Verbs: tidemark.VerbTail, Scope: "conv/1", Deny: true})
	if p := carol.next().GetEnded(); p.GetTitle() != "PERMISSION_DENIED" || carol.ask(`"ping": {}`).GetPong() == nil {
		t.Errorf("got %v", p)
	}
	events(t, dora, "PERMISSION_DENIED")
	eventually(t, "no feed", func() bool { return s.feeds() == 0 })
}

func TestTokensExpireUnlessRenewed(t *testing.T) { bubble.Run(t, testTokensExpireUnlessRenewed) }
func testTokensExpireUnlessRenewed(t *testing.T) {
	w := secureWorld(t, 1)
	s, lasting, bob := w.gateway(nil), w.key("lasting", "alice", 0), w.key("b", "bob", 0)
	const hello, lifetime = `"token": %q, "device": %q`, 15 * time.Second
	renewed := s.connect(hello, w.key("first", "alice", lifetime), "1")
	if f := renewed.ask(`"renew": %q`, bob); f.GetProblem().GetTitle() != "PERMISSION_DENIED" {
		t.Errorf("another user's token gives %v", f)
	}
	if f := renewed.ask(`"renew": %q`, lasting); f.GetWelcome() == nil || f.GetWelcome().ExpiresInMillis != nil {
		t.Errorf("got %v", f)
	}
	s.connect(hello, w.key("second", "alice", lifetime), "2").goodbye("CREDENTIALS_ENDED", 4002)
	f := renewed.ask(`"append": {"timeline": "conv/1", "message_id": "m", "sender": "alice"}`)
	if f.GetAppend() == nil {
		t.Errorf("after the end of the first token: %v", f)
	}
}

// A gateway that would not hear of revocations does not start, or ends.
func TestGatewayNeedsTheTrail(t *testing.T) { bubble.Run(t, testGatewayNeedsTheTrail) }
func testGatewayNeedsTheTrail(t *testing.T) {
	w := secureWorld(t, 1)
	o := w.options()
	o.Credentials = signin.Credentials{
		TLS: &tls.Config{RootCAs: w.credentials.TLS.RootCAs}, Token: w.key("g", "gateway", 0),
	}
	if _, err := New(within(t), o); !errors.Is(err, tidemark.ErrPermissionDenied) {
		t.Fatalf("got %v", err)
	}
	trail := tidemark.Grant{Subject: "gateway", Verbs: tidemark.VerbAudit}
	w.grant(trail)
	s := w.gateway(func(own *Options) { own.Credentials = o.Credentials })
	must.Get(w.sdk.Access().Revoke(within(t), trail))
	eventually(t, "the gateway fails", func() bool { return s.Failed().Err() != nil })
	if cause := context.Cause(s.Failed()); !strings.Contains(cause.Error(), "revocations") {
		t.Errorf("got %v", cause)
	}
}

func TestANewHistoryEndsAGatewayWithWholeTrails(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := secureWorld(t, 1)
		s := w.gateway(nil)
		recovered := s.cluster.own.Position()
		recovered.History.Epoch++
		s.cluster.own.Observe(recovered)
		w.grant(tidemark.Grant{Subject: "bob", Verbs: tidemark.VerbRead})
		eventually(t, "the gateway fails", func() bool { return s.Failed().Err() != nil })
		if cause := context.Cause(s.Failed()); !errors.Is(cause, ErrNewHistory) {
			t.Errorf("the cause is %v", cause)
		}
	})
}

// CORS does not guard a WebSocket, and a browser sends the cookie with it.
func TestSocketsOfOtherSites(t *testing.T) { bubble.Run(t, testSocketsOfOtherSites) }
func testSocketsOfOtherSites(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.Origins = []string{"https://app.example"} })
	s.dial(JSONProtocol, "Origin: https://app.example")
	s.dial(JSONProtocol, "Origin: "+s.server.URL)
	s.want(http.StatusForbidden, "GET /v1/events?timeline=a&device=phone", "", "Sec-Fetch-Site: cross-site")
	_, response, err := websocket.Dial(within(t), s.server.URL+connectPath, &websocket.DialOptions{
		HTTPClient: s.server.Client(), HTTPHeader: headerOf([]string{"Origin: https://evil.example"}),
	})
	if err == nil || response.StatusCode != http.StatusForbidden {
		t.Errorf("got %v", err)
	}
}
