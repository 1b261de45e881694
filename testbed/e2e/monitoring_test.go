//go:build e2e

package e2e

import (
	"context"
	"encoding/hex"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	collector "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/rpc/tidemarkv1"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// Every metric that the rules, the dashboard and the runbooks name is one that real servers and commands export.
func TestMonitoringNamesRealMetrics(t *testing.T) {
	t.Parallel()
	c := startSecure(t, 3)
	c.cli("", "append", "conv/1", "hello")
	verdict := filepath.Join(t.TempDir(), "audit.prom")
	c.cli("", "audit", "--state", "--metrics-file", verdict)
	exported := "\n" + string(must.Get(os.ReadFile(verdict)))
	if !strings.Contains(exported, "\n"+`tidemark_comparison_difference{command="audit",timeline=""} 0`) {
		t.Errorf("the verdict of the audit is%s", exported)
	}
	c.startSearch()
	plain := signin.Credentials{}.HTTPClient(nil)
	_, ofSearch, err := localcluster.Get(testContext(t, patience), plain, c.Search.AdminListen, "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	exported += string(ofSearch) + c.metricsOfGateway() + c.metricsOfHooks() + metricsOfStandbyAndSchedule(t)
	used := readRoot(t, "deploy/prometheus/rules.yaml") + readRoot(t, "deploy/grafana/dashboard.json") +
		readRoot(t, "docs/runbooks.md")
	names := regexp.MustCompile(`[^:\w]((?:tidemark|process|go)_\w+)`).FindAllStringSubmatch(used, -1)
	if len(names) < 50 {
		t.Fatalf("found only %d names", len(names))
	}
	eventually(t, patience, func() error { // some appear with the first measurement
		_, page, err := c.leader(c.client()).HTTPGet(t.Context(), "/metrics")
		for _, name := range names {
			if !regexp.MustCompile(`\n` + name[1] + `[{ ]`).MatchString(exported + page) {
				return fmt.Errorf("nobody exports %s (%v)", name[1], err)
			}
		}
		if backups := `tidemark_rpc_calls_total{code="OK",method="Backup"} 0`; !strings.Contains(page, backups) {
			return fmt.Errorf("a cluster that never had a backup does not export %s", backups)
		}
		return nil
	})
}

// metricsWith waits until an admin port exports a metric, and returns all that it exports.
func (c *testCluster) metricsWith(admin, name string) (page string) {
	eventually(c.t, patience, func() error {
		_, body, err := localcluster.Get(c.t.Context(), http.DefaultClient, admin, "/metrics")
		if page = string(body); !strings.Contains(page, "\n"+name) {
			return fmt.Errorf("%s does not export %s (%v)", admin, name, err)
		}
		return nil
	})
	return page
}

// metricsOfStandbyAndSchedule returns those of a leader that has both.
func metricsOfStandbyAndSchedule(t *testing.T) string {
	c := start(t, 1)
	c.cli("", "backup", filepath.Join(t.TempDir(), "full.tmb"), "--every=1h")
	standby := must.Get(c.Join())
	standby.Args = append(standby.Args, "--standby")
	c.startAll()
	c.waitStatusSays(`(?s)n2 +standby .*The standby n2 is up to \S+ behind`)
	c.cli("", "status") // a standby serves no clients, and that is no failure
	return c.metricsWith(c.Nodes[0].HTTPListen, "tidemark_raft_standby_lag_seconds")
}

// metricsOfGateway returns those of a gateway that has had a session.
func (c *testCluster) metricsOfGateway() string {
	g := c.startGateway()
	must.Get(c.credentials.HTTPClient(nil).Get("http://" + g.Listen + "/v1/events?timeline=conv/1")).Body.Close()
	return c.metricsWith(g.AdminListen, "tidemark_gateway_closed_total")
}

func (c *testCluster) metricsOfHooks() string {
	admin, secret := must.Get(localcluster.FreeAddresses(1))[0], filepath.Join(c.t.TempDir(), "secret")
	backend := httptest.NewServer(http.NotFoundHandler())
	c.t.Cleanup(backend.Close)
	writeFile(c.t, secret, []byte("whsec_"+strings.Repeat("A", 32)))
	background(c.t, exec.Command(program, slices.Concat([]string{
		"hooks", "serve", "--name", "backend", "--url", backend.URL, "--secret-file", secret,
		"--hooks-admin-listen", admin, "--endpoints", strings.Join(c.Endpoints(), ","),
	}, c.flags)...))
	return c.metricsWith(admin, "tidemark_hooks_active")
}

func TestEveryAlertHasARunbookAndATest(t *testing.T) {
	rules, tests := readRoot(t, "deploy/prometheus/rules.yaml"), readRoot(t, "deploy/prometheus/rules_test.yaml")
	sections := strings.Split(readRoot(t, "docs/runbooks.md"), "\n## Tidemark")[1:]
	alerts := regexp.MustCompile(`alert: Tidemark(\w+)`).FindAllStringSubmatch(rules, -1)
	if len(alerts) != len(sections) {
		t.Fatalf("there are %d alerts and %d runbooks", len(alerts), len(sections))
	}
	for i, alert := range alerts {
		name := alert[1]
		if !strings.HasPrefix(sections[i], name+"\n") || !strings.Contains(sections[i], "`tidemark ") {
			t.Errorf("runbook %d is not that of %s, or names no command", i+1, name)
		}
		if !strings.Contains(rules, "docs/runbooks.md#tidemark"+strings.ToLower(name)+"\n") ||
			!strings.Contains(tests, name+" fires") || !strings.Contains(tests, name+" is quiet") {
			t.Errorf("%s lacks its link or a test", name)
		}
	}
}

// receiver takes traces by OTLP over gRPC.
type receiver struct {
	collector.UnimplementedTraceServiceServer
	mu    sync.Mutex
	spans []*otlp.Span
}

func (r *receiver) Export(
	_ context.Context, request *collector.ExportTraceServiceRequest,
) (*collector.ExportTraceServiceResponse, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, resource := range request.GetResourceSpans() {
		for _, scope := range resource.GetScopeSpans() {
			r.spans = append(r.spans, scope.GetSpans()...)
		}
	}
	return new(collector.ExportTraceServiceResponse), nil
}

// below describes the spans under a parent, in the order of their starts, as "a(b c)".
func (r *receiver) below(t *testing.T, parent []byte) string {
	var names []string
	for _, span := range r.spans {
		if !slices.Equal(span.GetParentSpanId(), parent) {
			continue
		}
		if span.GetEndTimeUnixNano() < span.GetStartTimeUnixNano() {
			t.Errorf("%s ends before it starts", span.GetName())
		}
		name := filepath.Base(span.GetName())
		if children := r.below(t, span.GetSpanId()); children != "" {
			name += "(" + children + ")"
		}
		names = append(names, name)
	}
	return strings.Join(names, " ")
}

// tracesOf returns the spans that a cluster exports while do uses it.
func tracesOf(t *testing.T, ratio string, do func(*testCluster)) *receiver {
	r, server, listener := new(receiver), grpc.NewServer(), must.Get(net.Listen("tcp", "127.0.0.1:0"))
	collector.RegisterTraceServiceServer(server, r)
	go server.Serve(listener)
	defer server.GracefulStop()
	c := start(t, 3, "--otlp-endpoint", "http://"+listener.Addr().String(), "--trace-ratio", ratio)
	do(c)
	c.stopAll() // sends the last spans
	r.mu.Lock()
	defer r.mu.Unlock()
	slices.SortStableFunc(r.spans, func(a, b *otlp.Span) int { return int(a.StartTimeUnixNano - b.StartTimeUnixNano) })
	return r
}

// The caller's trace goes on through a follower to the leader. Calls without one are not sampled.
func TestTraceOfAForwardedAppend(t *testing.T) {
	t.Parallel()
	const trace, parent = "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"
	r := tracesOf(t, "0", func(c *testCluster) {
		conn := must.Get(grpc.NewClient(c.follower(c.client()).Listen,
			grpc.WithTransportCredentials(insecure.NewCredentials())))
		defer conn.Close()
		api, ctx := tidemarkv1.NewTimelineServiceClient(conn), testContext(t, patience)
		must.Get(api.Append(ctx, &tidemarkv1.AppendRequest{Timeline: "conv/1", MessageId: "m1"}))
		ctx = metadata.AppendToOutgoingContext(ctx, "traceparent", "00-"+trace+"-"+parent+"-01")
		must.Get(api.Append(ctx, &tidemarkv1.AppendRequest{Timeline: "conv/1", MessageId: "m2"}))
	})
	const want = "Append(Append(queue replication apply))"
	if got := r.below(t, must.Get(hex.DecodeString(parent))); got != want || len(r.spans) != 5 {
		t.Errorf("of %d spans, the trace has %s; want %s", len(r.spans), got, want)
	}
}

func TestTracesOfTheSDK(t *testing.T) {
	t.Parallel()
	r := tracesOf(t, "1", func(c *testCluster) {
		sdk := c.client()
		var callers sync.WaitGroup
		for range 50 { // so many share a stream
			callers.Go(func() { must.Get(sdk.Append(testContext(t, patience), client.Draft{Timeline: "conv/1"})) })
		}
		callers.Wait()
		c.cli("", "trim", "conv/1", "--first", "2")
	})
	for _, want := range []string{"AppendStream group(queue replication apply)", "Trim(queue replication apply)"} {
		if got := r.below(t, nil); !strings.Contains(got, want) {
			t.Errorf("the traces are %s; want %s", got, want)
		}
	}
}

// The memory that docs/operate/sizing.md gives for a node holds only if its heap does not double between collections.
func TestNodeCollectsGarbageEarly(t *testing.T) {
	t.Setenv("GOGC", "")
	c := start(t, 1)
	_, page, err := c.Nodes[0].HTTPGet(t.Context(), "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	_, value, _ := strings.Cut(page, "\ngo_gc_gogc_percent ")
	var percent int
	if _, err := fmt.Sscan(value, &percent); err != nil || percent < 10 || percent > 50 {
		t.Errorf("the heap may grow by %d percent (%v); want 10 to 50", percent, err)
	}
}
