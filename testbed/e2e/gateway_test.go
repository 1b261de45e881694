//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"tidemark/internal/auth/signin"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

func (c *testCluster) startGateway() *localcluster.Gateway {
	addresses := must.Get(localcluster.FreeAddresses(2))
	// curl notices the end of its pipe at the next heartbeat.
	return must.Get(c.StartGateway(testContext(c.t, patience), addresses[0], addresses[1], "--heartbeat", "2s"))
}

// TestGatewayConsole runs the commands of docs/reference/gateway.md.
func TestGatewayConsole(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		missing(t, "curl")
	}
	c := start(t, 1)
	c.startGateway()
	c.startGateway()
	nothingIsLost := c.startCrowd()
	c.runConsole("docs/reference/gateway.md", 8)
	nothingIsLost()
}

// A gateway of a secure cluster speaks TLS to devices, and takes their tokens.
func TestSecureGateway(t *testing.T) {
	c := startSecure(t, 1)
	g, ctx := c.startGateway(), testContext(t, patience)
	for token, want := range map[string]int{c.credentials.Token: 200, "": 401} {
		device := signin.Credentials{TLS: c.credentials.TLS, Token: token}.HTTPClient(nil)
		if status, body, err := localcluster.Get(ctx, device, g.Listen, "/v1/timelines"); status != want {
			t.Errorf("got %d %s %v, want %d", status, body, err, want)
		}
	}
	c.cli("", "grant", "gateway", "audit")
	c.cli("", "grant", "gateway", "read,tail", "--everywhere")
	c.cli("", "grant", "gateway", "append,append-as", "presence/")
	wantFailure(t, c.tryCLI("", "gateway", "--device-listen", "0.0.0.0:1"), 2, "in the clear")
	wantFailure(t, tidemark(t, "", "gateway", "--device-listen", "0.0.0.0:1"), 2, "any user")
}

// devGateway is a row that `tidemark dev` prints.
type devGateway struct {
	listen, admin string
	pid           int
}

func startDevWithGateways(t *testing.T) (gateways []devGateway) {
	// These ports are above those of startDev.
	port := strconv.Itoa(19_000 + 30*rand.IntN(30))
	cmd := exec.Command(program, "dev", "--data-dir", t.TempDir(), "--base-port", port, "--gateways", "3")
	out := must.Get(cmd.StdoutPipe())
	must.Get(0, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait()
	})
	row := regexp.MustCompile(`^g\d +http://(\S+) +http://(\S+) .* (\d+)$`)
	for lines := bufio.NewScanner(out); lines.Scan() && !strings.Contains(lines.Text(), "Ctrl-C"); {
		if found := row.FindStringSubmatch(lines.Text()); found != nil {
			gateways = append(gateways, devGateway{found[1], found[2], must.Get(strconv.Atoi(found[3]))})
		}
	}
	if len(gateways) != 3 {
		t.Fatalf("dev runs %v, want three gateways", gateways)
	}
	return gateways
}

// balancer sends each request to the first gateway that is ready.
func balancer(gateways []devGateway) http.Handler {
	dial := func(ctx context.Context, network, _ string) (conn net.Conn, err error) {
		for _, g := range gateways {
			if err = localcluster.Ready(ctx, signin.Credentials{}.HTTPClient(nil), g.admin); err == nil {
				return new(net.Dialer).DialContext(ctx, network, g.listen)
			}
		}
		return nil, err
	}
	return &httputil.ReverseProxy{
		Rewrite:   func(r *httputil.ProxyRequest) { r.Out.URL.Scheme, r.Out.URL.Host = "http", r.In.Host },
		Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true},
		// An EventSource comes again after a broken connection, but not after status 502.
		ErrorHandler: func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
	}
}

// A real browser follows an inbox by an EventSource, and by the WebSocket of docs/reference/gateway.md. While curl
// appends, its gateway is killed, and then the next one is drained. Both ways show each message once.
func TestBrowserOutlivesGateways(t *testing.T) {
	browser, err := exec.LookPath("chromium")
	if err != nil {
		missing(t, "Chromium")
	}
	gateways, ctx := startDevWithGateways(t), testContext(t, 4*patience)
	_, script, _ := strings.Cut(readRoot(t, "docs/reference/gateway.md"), "```js\n")
	script, _, _ = strings.Cut(script, "```")
	var mu sync.Mutex
	shown, pages := map[string]string{}, http.NewServeMux()
	pages.Handle("/v1/", balancer(gateways))
	pages.HandleFunc("/shown", func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		shown[r.FormValue("by")] += r.FormValue("id") + " "
	})
	pages.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `<!doctype html><script>const gateway = "ws://" + location.host; let told;
			const show = (m, by = "socket") => told = Promise.resolve(told).then(
				() => fetch("/shown?by=" + by + "&id=" + m.message_id, {method: "POST"}));
			new EventSource("/v1/events?timeline=inbox/alice").onmessage = (e) => show(JSON.parse(e.data), "events");
			%s</script>`, script)
	})
	site := httptest.NewServer(pages)
	t.Cleanup(site.Close) // after the browser has ended
	browse(ctx, t, browser, site.URL)
	sent, count := "", 0
	sendAndSee := func() {
		for range 10 {
			count++
			sent += fmt.Sprint("m", count, " ")
			must.Get(exec.CommandContext(ctx, "curl", "-fs", "-H", fmt.Sprint("Idempotency-Key: m", count), "-d",
				`{"users": ["alice"]}`, "http://"+gateways[2].listen+"/v1/push").Output())
		}
		eventually(t, patience, func() error {
			mu.Lock()
			defer mu.Unlock()
			if shown["socket"] != sent || shown["events"] != sent {
				return fmt.Errorf("the browser shows %q, want %q", shown, sent)
			}
			return nil
		})
	}
	sendAndSee()
	must.Get(0, syscall.Kill(gateways[0].pid, syscall.SIGKILL))
	sendAndSee()
	drained := tidemark(t, "", "gateway", "drain", "--admin-listen", gateways[1].admin, "--over", "1s")
	if drained.stdout != "closed 2 sessions\n" {
		t.Errorf("got %+v", drained)
	}
	sendAndSee()
}

func TestBenchDevices(t *testing.T) {
	measured := tidemark(t, "", "bench", "devices", "--local", "1", "--devices", "40", "--duration", "1s",
		"--rate", "100", "--device-tls", "-o", "json")
	var report struct {
		Runs []struct {
			PerSecond float64 `json:"per_second"`
		} `json:"runs"`
		RefusedAcks int `json:"refused_acks"`
	}
	parse(t, measured.stdout, &report)
	if len(report.Runs) != 8 || report.Runs[0].PerSecond <= 0 || report.Runs[6].PerSecond <= 0 || report.RefusedAcks > 0 {
		t.Errorf("%+v", measured)
	}
}
