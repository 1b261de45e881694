package console

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/testbed/must"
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
	if err := Mount(mux, Options{
		SearchURLs: []string{"https://search.example.com:7442/below", "https://b"},
		TraceURL:   `https://traces.example.com/explore?q={"index":{log_index}}#{from}`,
	}); err != nil {
		t.Fatal(err)
	}
	// The location is relative, because a proxy may have removed a path before it.
	if to := serve(mux, "GET", "/console?a=b").Header().Get("Location"); to != "console/?a=b" {
		t.Errorf("/console leads to %q", to)
	}
	for _, name := range []string{"", "console.js", "console.css", "settings.json", "runbooks.md"} {
		w := serve(mux, "GET", Path+name)
		policy := w.Header().Get("Content-Security-Policy")
		if w.Code != http.StatusOK || strings.Contains(policy, "unsafe") ||
			!strings.Contains(policy, "connect-src 'self' https://search.example.com:7442 https://b;") {
			t.Errorf("%q: status %d with the policy %s", name, w.Code, policy)
		}
		if again := serve(mux, "GET", Path+name, "If-None-Match", w.Header().Get("ETag")); again.Body.Len() > 0 {
			t.Errorf("%q is sent again", name)
		}
	}
}

func TestBadOptionsAreRefused(t *testing.T) {
	for _, o := range []Options{
		{SearchURLs: []string{"search:7442"}}, {SearchURLs: []string{"https://a", "https://a;script-src"}},
		{SearchURLs: []string{"https://*"}}, {SearchURLs: []string{"https://me:secret@a"}},
		{TraceURL: "javascript:alert({log_index})"}, {TraceURL: "https://a/traces"}, {TraceURL: "//a/{log_index}"},
		{TraceURL: "https://me:secret@a/{log_index}"}, {TraceURL: "?{log_index}"},
		{Issuer: "https://id.example.com"}, {ClientID: "console"}, {SignIn: SignIn{Audience: "chat"}},
		{Issuer: "https://a", ClientID: "c", SignIn: SignIn{Token: "refresh"}},
		{Issuer: "https://a", ClientID: "c", SignIn: SignIn{Token: "id", Scopes: []string{"chat"}}},
		{Issuer: "https://a", ClientID: "c", SignIn: SignIn{Resource: "chat"}},
		{Issuer: "https://a", ClientID: "c", SignIn: SignIn{Origins: []string{"https://b;script-src"}}},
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

func TestRemoteTellsThePageTheAddresses(t *testing.T) {
	handler, err := Remote(Options{}, []string{"http://127.0.0.1:1/", "https://localhost/n2"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	const want = `"node_addresses":["127.0.0.1:1","localhost/n2"]`
	if got := serve(handler, "GET", "http://localhost"+Path+"settings.json").Body.String(); !strings.Contains(got, want) {
		t.Errorf("the settings are %s", got)
	}
}

// An alert whose metric the page drops never fires, and the page then says that all is well.
func TestPageKeepsTheMetricsOfItsAlerts(t *testing.T) {
	overview := string(must.Get(os.ReadFile("src/pages/overview.tsx")))
	list := regexp.MustCompile(`(?s)const wanted = .*?\[(.*?)\]\.join`).FindStringSubmatch(overview)[1]
	patterns := strings.Join(regexp.MustCompile(`"[^"]+"`).FindAllString(list, -1), "|")
	wanted := regexp.MustCompile("^(" + strings.ReplaceAll(patterns, `"`, "") + ")$")
	used := regexp.MustCompile(`\b(metric|values|increase|p99|get)\([^"()]*"(\w+)"`).
		FindAllStringSubmatch(string(must.Get(os.ReadFile("src/alerts.ts"))), -1)
	if len(used) < 30 {
		t.Fatalf("found only %d uses of metrics", len(used))
	}
	for _, use := range used {
		name := use[2]
		if use[1] == "p99" {
			name += "_bucket"
		}
		if !wanted.MatchString(name) {
			t.Errorf("an alert needs %s, which is not wanted in src/pages/overview.tsx", name)
		}
	}
}

// thresholdsOf returns the numbers in an expression. It leaves out durations, truth values, and 1000 for milliseconds.
func thresholdsOf(expression string) []string {
	return slices.DeleteFunc(regexp.MustCompile(`\b\d[\w.]*`).FindAllString(expression, -1), func(n string) bool {
		return strings.ContainsAny(n, "mhd") || n == "0" || n == "1" || n == "1000"
	})
}

func TestPageKnowsEveryAlert(t *testing.T) {
	rules, err := os.ReadFile("../../../../deploy/prometheus/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("src/alerts.ts")
	if err != nil {
		t.Fatal(err)
	}
	judged, unjudged, _ := strings.Cut(string(source), "export const unjudged")
	const rule = `(?s)alert: (\w+)\s+expr:(.*?)\n +(?:for: \w+\s+)?labels: .severity: (\w+).*?summary: ([^\n]+)`
	alerts := regexp.MustCompile(rule).FindAllStringSubmatch(string(rules), -1)
	for _, a := range alerts {
		if strings.Contains(unjudged, `"`+a[1]+`"`) {
			continue
		}
		want := fmt.Sprintf("[%q, %q, %q,", a[1], a[3], a[4])
		_, check, found := strings.Cut(judged, want)
		check, _, _ = strings.Cut(check, "],\n")
		if got, limits := thresholdsOf(check), thresholdsOf(a[2]); !found || !slices.Equal(got, limits) {
			t.Errorf("src/alerts.ts must have %s with the thresholds %v; it has %v", want, limits, got)
		}
	}
	if known := strings.Count(string(source), `"Tidemark`); known != len(alerts) {
		t.Errorf("src/alerts.ts has %d alerts, and rules.yaml %d", known, len(alerts))
	}
}

func TestPageKnowsEveryVerb(t *testing.T) {
	source := string(must.Get(os.ReadFile("src/fields.ts")))
	list := regexp.MustCompile(`(?s)const verbs = \[(.*?)\]`).FindStringSubmatch(source)[1]
	got, want := regexp.MustCompile(`[\w-]+`).FindAllString(list, -1), (^tidemark.Verbs(0)).Names()
	if !slices.Equal(got, want) {
		t.Errorf("src/fields.ts has the verbs %v, want %v", got, want)
	}
}
