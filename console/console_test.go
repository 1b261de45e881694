package console

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"
)

func serve(handler http.Handler, method, url string, header ...string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(method, url, nil), httptest.NewRecorder()
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	handler.ServeHTTP(w, r)
	return w
}

func TestPageHasAStrictPolicy(t *testing.T) {
	mux := http.NewServeMux()
	if err := Mount(mux, Options{SearchURL: "https://search.example.com:7442/below"}); err != nil {
		t.Fatal(err)
	}
	if to := serve(mux, "GET", "/console").Header().Get("Location"); to != Path {
		t.Errorf("/console leads to %q", to)
	}
	for _, name := range []string{"", "console.js", "console.css", "settings.json"} {
		w := serve(mux, "GET", Path+name)
		policy := w.Header().Get("Content-Security-Policy")
		if w.Code != http.StatusOK || strings.Contains(policy, "unsafe") ||
			!strings.Contains(policy, "connect-src 'self' https://search.example.com:7442;") {
			t.Errorf("%q: status %d with the policy %s", name, w.Code, policy)
		}
		if again := serve(mux, "GET", Path+name, "If-None-Match", w.Header().Get("ETag")); again.Body.Len() > 0 {
			t.Errorf("%q is sent again", name)
		}
	}
}

func TestBadOptionsAreRefused(t *testing.T) {
	for _, o := range []Options{
		{SearchURL: "search:7442"}, {SearchURL: "https://a;script-src"}, {SearchURL: "https://*"},
		{SearchURL: "https://me:secret@a"}, {Issuer: "https://id.example.com"}, {ClientID: "console"},
	} {
		if Mount(http.NewServeMux(), o) == nil {
			t.Errorf("%+v is taken", o)
		}
	}
}

func TestRemoteLendsNoCredentials(t *testing.T) {
	node := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.URL.Path, r.Header["Authorization"], r.Header["Cookie"], len(r.TLS.PeerCertificates))
	}))
	node.TLS = &tls.Config{ClientAuth: tls.RequestClientCert}
	node.StartTLS()
	defer node.Close()
	trust := node.Client().Transport.(*http.Transport).TLSClientConfig
	trust.Certificates = node.TLS.Certificates
	handler, err := Remote(Options{}, []string{node.URL}, trust)
	if err != nil {
		t.Fatal(err)
	}
	const call = "/nodes/0/tidemark.v1.ClusterService/Status"
	w := serve(handler, "POST", "http://127.0.0.1:7390"+call, "Authorization", "Bearer own", "Cookie", "a=b")
	if got, want := w.Body.String(), "/tidemark.v1.ClusterService/Status[Bearer own] [] 0"; got != want {
		t.Errorf("the node got %s, want %s", got, want)
	}
	for name, w := range map[string]*httptest.ResponseRecorder{
		"another site":   serve(handler, "POST", "http://localhost"+call, "Sec-Fetch-Site", "cross-site"),
		"a rebound name": serve(handler, "POST", "http://evil.example.com:7390"+call),
		"a profile":      serve(handler, "GET", "http://localhost/nodes/0/debug/pprof/"),
	} {
		if w.Code < http.StatusBadRequest {
			t.Errorf("%s gets status %d", name, w.Code)
		}
	}
}

func TestPageKnowsEveryAlert(t *testing.T) {
	rules, err := os.ReadFile("../deploy/prometheus/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("src/alerts.ts")
	if err != nil {
		t.Fatal(err)
	}
	judged, unjudged, _ := strings.Cut(string(source), "export const unjudged")
	alerts := regexp.MustCompile(`(?s)alert: (\w+).*?severity: (\w+).*?summary: ([^\n]+)`).
		FindAllStringSubmatch(string(rules), -1)
	for _, a := range alerts {
		if want := fmt.Sprintf("[%q, %q, %q,", a[1], a[2], a[3]); !strings.Contains(judged, want) &&
			!strings.Contains(unjudged, `"`+a[1]+`"`) {
			t.Errorf("src/alerts.ts lacks %s", want)
		}
	}
	if known := strings.Count(string(source), `"Tidemark`); known != len(alerts) {
		t.Errorf("src/alerts.ts has %d alerts, and rules.yaml %d", known, len(alerts))
	}
}
