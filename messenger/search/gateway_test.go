package search

import (
	"crypto/x509"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"tidemark"
	"tidemark/internal/auth/signin"
	"tidemark/messenger/gateway"
	"tidemark/testbed/rpctest"
)

// The gateway's own key may read everything.
func TestAGatewaySearchesWithTheRightsOfItsUser(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	must(w.Access().Grant(w.ctx, tidemark.Grant{Subject: "bob", Verbs: tidemark.VerbRead, Scope: "conv/open"}))
	w.say("conv/open", "plan")
	w.say("conv/secret", "plan")
	bob := must(w.Access().CreateKey(w.ctx, "bob", "bob", 0)).Key
	own := signin.Credentials{TLS: w.admin.TLS, Token: must(w.Access().CreateKey(w.ctx, "own", "admin", 0)).Key}
	s := w.open(w.options())
	encrypted := httptest.NewUnstartedServer(s)
	encrypted.EnableHTTP2 = true
	encrypted.StartTLS()
	t.Cleanup(encrypted.Close)
	trusted := x509.NewCertPool()
	trusted.AddCert(encrypted.Certificate())
	start := func(url string, authorities func() *x509.CertPool) (address string) {
		o := gateway.DefaultOptions()
		o.Endpoints = w.cluster.Addresses()
		o.Credentials = own
		o.Search = []string{url}
		o.SearchAuthorities = authorities
		g := must(gateway.New(w.ctx, o))
		front := httptest.NewServer(g)
		t.Cleanup(front.Close)
		t.Cleanup(g.Close)
		return front.Listener.Addr().String()
	}
	plain := start("http://"+listen(t, s), nil)
	const plan = `{"query": "plan"}`
	for _, c := range []struct {
		gateway, token, body, want string
		status                     int
	}{
		{plain, bob, plan, "conv/open", http.StatusOK},
		{plain, "wrong", plan, "unauthenticated", http.StatusUnauthorized},
		{plain, "", plan, "unauthenticated", http.StatusUnauthorized},
		{plain, bob, `{"page_size": 101}`, "limit is 100", http.StatusBadRequest},
		{start(encrypted.URL, func() *x509.CertPool { return trusted }), bob, plan, "conv/open", http.StatusOK},
		{start(encrypted.URL, nil), bob, plan, "does not answer", http.StatusServiceUnavailable},
	} {
		status, answer, _ := post(t, c.gateway, c.body, "Authorization", "Bearer "+c.token)
		if status != c.status || !strings.Contains(answer, c.want) || strings.Contains(answer, "secret") {
			t.Errorf("got %d %s, want %d %s", status, answer, c.status, c.want)
		}
	}
	conn, _, err := websocket.Dial(w.ctx, "ws://"+plain+"/v1/connect", nil)
	check(err)
	defer conn.CloseNow()
	check(conn.Write(w.ctx, websocket.MessageText, []byte(`{"hello": {"device": "d", "token": "`+bob+`"}}`)))
	check(conn.Write(w.ctx, websocket.MessageText, []byte(`{"id": 9, "search": `+plan+`}`)))
	answer := ""
	for !strings.Contains(answer, `"id":"9"`) {
		_, frame, err := conn.Read(w.ctx)
		answer = string(must(frame, err))
	}
	if !strings.Contains(answer, "conv/open") || strings.Contains(answer, "secret") {
		t.Errorf("a frame finds %s", answer)
	}
}
