//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	tm "tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/must"
)

// TestHTTPConsole runs the commands of docs/build/http.md as TestReadmeConsole runs those of the README.
func TestHTTPConsole(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		missing(t, "curl")
	}
	start(t, 3).runConsole("docs/build/http.md", 10)
}

// missing skips a test that needs a program, except where nobody would read that: .ci/run sets the variable.
func missing(t *testing.T, program string) {
	if os.Getenv("TIDEMARK_REQUIRE_BROWSER") != "" {
		t.Fatalf("there is no %s", program)
	}
	t.Skipf("there is no %s on this machine", program)
}

// A real browser, on a page of another origin, follows a timeline by the code of docs/build/http.md. Its node is
// killed and started again.
func TestBrowserResumesItsEvents(t *testing.T) {
	browser, err := exec.LookPath("chromium")
	if err != nil {
		missing(t, "Chromium")
	}
	_, script, _ := strings.Cut(readRoot(t, "docs/build/http.md"), "```js\n")
	script, _, _ = strings.Cut(script, "```")
	shown, pages := make(chan string, 100), http.NewServeMux()
	site := httptest.NewServer(pages)
	defer site.Close()
	c := start(t, 3, "--http-origins", site.URL)
	node, sdk, ctx := c.Nodes[0], c.client(), testContext(t, 4*patience)
	pages.HandleFunc("POST /shown", func(_ http.ResponseWriter, r *http.Request) { shown <- r.URL.RawQuery })
	pages.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `<!doctype html><script>const node = "http://%s"; let last;
			const show = (m) => last = Promise.resolve(last).then(
				() => fetch("/shown?" + atob(m.payload), {method: "POST"}));
			%s</script>`, node.HTTPListen, script)
	})
	send := func(texts ...string) {
		for _, text := range texts {
			must.Get(sdk.Append(ctx, client.Draft{Timeline: "conv/42", Payload: []byte(text)}))
		}
	}
	see := func(texts ...string) {
		for _, want := range texts {
			select {
			case got := <-shown:
				if got != want {
					t.Fatalf("the browser shows %q, want %q", got, want)
				}
			case <-ctx.Done():
				t.Fatalf("the browser does not show %q", want)
			}
		}
	}
	send("before")
	browse(ctx, t, browser, site.URL)
	see("before")
	send("live")
	see("live")
	if err := node.Kill(); err != nil {
		t.Fatal(err)
	}
	send("away", "still-away")
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	see("away", "still-away")
	send("back")
	see("back")
}

// browse keeps a page open until the test ends.
func browse(ctx context.Context, t *testing.T, browser, address string) {
	profile := must.Get(os.MkdirTemp("", "chromium"))
	cmd := exec.CommandContext(ctx, browser, "--headless", "--no-sandbox", "--disable-gpu", "--no-first-run",
		"--disable-background-networking", "--disable-component-update", "--no-proxy-server",
		"--remote-debugging-port=0", "--user-data-dir="+profile, address)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
		_ = os.RemoveAll(profile) // its helpers may still write
	})
}

// The grants hold over HTTP, also for what a follower passes on, and a revocation ends an event stream.
func TestHTTPObeysGrants(t *testing.T) {
	c := startSecure(t, 3)
	admin, ctx := c.client().Access(), testContext(t, 2*patience)
	const verbs = tm.VerbRead | tm.VerbTail | tm.VerbAppend
	must.Get(admin.Grant(ctx, tm.Grant{Subject: "alice", Verbs: verbs, Scope: "inbox/{sub}"}))
	key := must.Get(admin.CreateKey(ctx, "alice", "alice", 0)).Key
	ask := func(token, address, line, body string) *http.Response {
		method, path, _ := strings.Cut(line, " ")
		request := must.Get(http.NewRequestWithContext(ctx, method, "https://"+address+path, strings.NewReader(body)))
		request.Header.Set("Content-Type", "application/json")
		response := must.Get(signin.Credentials{TLS: c.credentials.TLS, Token: token}.HTTPClient(nil).Do(request))
		t.Cleanup(func() { response.Body.Close() })
		return response
	}
	for _, node := range c.Nodes {
		from := func(sender string) string { return `{"message_id": "` + node.ID + `", "sender": "` + sender + `"}` }
		for _, call := range []struct {
			want              int
			token, line, body string
		}{
			{201, key, "POST /v1/timelines/inbox/alice/messages", from("alice")},
			{403, key, "POST /v1/timelines/inbox/alice/messages", from("bob")},
			{403, key, "POST /v1/timelines/inbox/bob/messages", from("alice")},
			{200, key, "GET /v1/timelines/inbox/alice/messages", ""},
			{403, key, "GET /v1/timelines/inbox/bob/messages", ""},
			{403, key, "GET /v1/events?timeline=inbox/alice&timeline=inbox/bob", ""},
			{403, key, "POST /tidemark.v1.TimelineService/DeleteTimeline", `{"timeline": "inbox/alice"}`},
			{401, "", "GET /v1/timelines", ""},
			{401, "", "GET /v1/events?timeline=inbox/alice", ""},
			{401, "", "POST /tidemark.v1.ClusterService/Status", "{}"},
		} {
			if got := ask(call.token, node.HTTPListen, call.line, call.body); got.StatusCode != call.want {
				t.Errorf("%s at %s: got %s %s", call.line, node.ID, got.Status, must.Get(io.ReadAll(got.Body)))
			}
		}
	}
	events := ask(key, c.Nodes[0].HTTPListen, "GET /v1/events?timeline=inbox/alice", "")
	must.Get(admin.RevokeKey(ctx, "alice"))
	if got := string(must.Get(io.ReadAll(events.Body))); !strings.Contains(got, "CREDENTIALS_ENDED") {
		t.Errorf("the stream ends with %s", got)
	}
}
