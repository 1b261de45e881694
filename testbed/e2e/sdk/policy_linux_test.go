//go:build sdk

package sdk

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	healthpb "google.golang.org/grpc/health/grpc_health_v1"

	"tidemark"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/wait"
)

// stockPrograms returns the executables of examples/channels.
func stockPrograms(t *testing.T) []string {
	paths := strings.Fields(os.Getenv("TEST_STOCK_PROGRAMS"))
	if len(paths) == 0 {
		t.Fatal("TEST_STOCK_PROGRAMS names no program; run make test-sdks")
	}
	return paths
}

// appender is one of those programs.
type appender struct {
	*talker
	language       string
	sent, answered int
}

func manualPolicy(t *testing.T) string {
	return readFile(t, repository, "examples/frontend/tidemark.json")
}

func (p *production) writeChannelFiles(policy string) {
	p.write("tidemark.json", policy)
	p.write("timeline.proto", readFile(p.t, repository, "rpc/tidemarkv1/timeline.proto"))
	p.write("hosts", fmt.Sprintf("%[1]s1 db.test\n%[1]s2 db.test\n%[1]s3 db.test\n", p.network))
}

func (p *production) startAppenders(policy string) (all []*appender) {
	p.writeChannelFiles(policy)
	for _, path := range stockPrograms(p.t) {
		all = append(all, p.startAppender(path, "NODES_DNS=db.test:7400"))
	}
	return all
}

func (p *production) startAppender(path, variables string) *appender {
	language := filepath.Base(path)
	return &appender{talker: p.talkTo(language, fmt.Sprintf("export %s; exec '%s'", variables, path)), language: language}
}

func (a *appender) send(t *testing.T, n int) {
	for range n {
		a.sent++
		_, err := fmt.Fprintf(a, "append conv/%s id%d\n", a.language, a.sent)
		must(t, err)
	}
}

// sync makes a local read of timelines, each with a space before it, and checks how many have messages.
func (a *appender) sync(t *testing.T, timelines string, want int) {
	t.Helper()
	_, err := fmt.Fprintln(a, "sync"+timelines)
	must(t, err)
	a.prints(t, fmt.Sprint(want))
}

// await waits for the next n SeqIds. A lost or doubled message would shift them.
func (a *appender) await(t *testing.T, n int) {
	t.Helper()
	for range n {
		a.answered++
		a.prints(t, fmt.Sprint(a.answered))
	}
}

// Stock libraries with the manual's channel lose no append with the leader.
func TestChannelOfTheManual(t *testing.T) {
	t.Parallel()
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP} {
		t.Run(signal.String(), func(t *testing.T) {
			p := startProduction(t)
			appenders := p.startAppenders(manualPolicy(t))
			for _, a := range appenders {
				a.send(t, 10)
				a.await(t, 10)
			}
			leader := p.nodes[p.leader()]
			for _, a := range appenders {
				a.send(t, 40)
			}
			appenders[0].await(t, 2) // The others are in flight.
			must(t, leader.Signal(signal))
			for _, a := range appenders {
				a.send(t, 10)
			}
			for _, a := range appenders {
				a.await(t, a.sent-a.answered)
			}
		})
	}
}

// drainFollower drains a node, and returns a function that describes how many calls of a method that node has had.
func (p *production) drainFollower() (calls func(method string) string) {
	leader := p.leader()
	drained := productionNodes[slices.IndexFunc(productionNodes, func(id string) bool { return id != leader })]
	must(p.t, eventually(func() error {
		return p.shell("tidemark member drain " + drained + " --config deployment/admin.yaml").Run()
	}))
	p.awaitNotServing(drained) // The node announces it a moment after it has heard of it.
	return func(method string) string {
		counter := regexp.MustCompile(`tidemark_rpc_calls_total\{.*method="[\w./]*` + method + `".*`)
		_, page, err := localcluster.Get(p.t.Context(), p.credentials.HTTPClient(nil), p.host(drained)+":7402", "/metrics")
		must(p.t, err)
		return strings.Join(counter.FindAllString(string(page), -1), " ")
	}
}

// The retries would hide a health check that does nothing, so this test counts the calls of a node that is not ready.
func TestChannelOfTheManualAvoidsADrainedNode(t *testing.T) {
	p := startProduction(t)
	calls := p.drainFollower()
	for _, a := range p.startAppenders(manualPolicy(t)) {
		before := calls("Append")
		a.send(t, 6)
		a.await(t, 6)
		// The manual says that Node's library has no health check. It also shows that the counter counts.
		if after := calls("Append"); (before == after) != (a.language != "node") {
			t.Errorf("the calls of %s at the node were %q, and are %q", a.language, before, after)
		}
	}
}

// The largest Sync is beyond the default retry buffer of each library. Without the health check, a drained node
// refuses some calls.
func TestChannelOfTheManualRetriesLargeCalls(t *testing.T) {
	p := startProduction(t)
	calls := p.drainFollower()
	var timelines strings.Builder
	for i := range tidemark.MaxSyncPositions {
		fmt.Fprintf(&timelines, " conv/%0*d", tidemark.MaxTimelineIDBytes-len("conv/"), i)
	}
	for _, a := range p.startAppenders(regexp.MustCompile(`"healthCheckConfig".*`).ReplaceAllString(manualPolicy(t), "")) {
		before := calls("Sync")
		wait.Until(t, patience, "the drained node has refused a call of "+a.language, func() bool {
			a.sync(t, timelines.String(), 0)
			return calls("Sync") != before
		})
	}
}

func TestChannelOfTheManualReadsWithoutAMajority(t *testing.T) {
	p := startProduction(t)
	appenders := p.startAppenders(manualPolicy(t))
	for _, a := range appenders {
		a.send(t, 1)
		a.await(t, 1)
	}
	survivor := p.leader() // It has applied all appends.
	for id, node := range p.nodes {
		if id != survivor {
			must(t, node.Kill())
		}
	}
	p.awaitNotServing(survivor)
	for _, a := range slices.Concat(appenders, p.startAppenders(manualPolicy(t))) {
		a.sync(t, " conv/"+a.language, 1)
	}
}

// gRPC's own pauses grow by 60 %, so its sixth is about 10 seconds.
func TestChannelOfTheManualReconnectsSoon(t *testing.T) {
	p := startProduction(t)
	p.writeChannelFiles(manualPolicy(t))
	var listening sync.WaitGroup
	defer listening.Wait()
	for _, path := range stockPrograms(t) {
		down, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.ParseIP(p.host("n4"))})
		must(t, err)
		p.startAppender(path, fmt.Sprintf("NODES_DNS=%[1]s TIDEMARK_ENDPOINTS=%[1]s", down.Addr())).send(t, 1)
		listening.Go(func() {
			defer down.Close()
			for attempt, limit := 1, patience; attempt <= 7; attempt, limit = attempt+1, 6*time.Second {
				_ = down.SetDeadline(time.Now().Add(limit)) // Accept reports a broken listener.
				conn, err := down.Accept()
				if err != nil {
					t.Errorf("attempt %d of %s: %v", attempt, filepath.Base(path), err)
					return
				}
				conn.Close()
			}
		})
	}
}

// awaitNotServing waits until the gRPC health service of a node says that it does not serve.
func (p *production) awaitNotServing(id string) {
	conn, err := p.credentials.Dial(p.host(id) + ":7400")
	must(p.t, err)
	defer conn.Close()
	must(p.t, eventually(func() error {
		reply, err := healthpb.NewHealthClient(conn).Check(p.t.Context(), &healthpb.HealthCheckRequest{})
		if err == nil && reply.GetStatus() != healthpb.HealthCheckResponse_NOT_SERVING {
			return fmt.Errorf("%s is %v", id, reply.GetStatus())
		}
		return err
	}))
}
