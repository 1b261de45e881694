//go:build sdk

package sdk

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	healthpb "google.golang.org/grpc/health/grpc_health_v1"

	"tidemark/internal/testbed/localcluster"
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

func (p *production) startAppenders() (all []*appender) {
	p.write("tidemark.json", readFile(p.t, repository, "examples/frontend/tidemark.json"))
	p.write("timeline.proto", readFile(p.t, repository, "rpc/tidemarkv1/timeline.proto"))
	p.write("hosts", fmt.Sprintf("%[1]s1 db.test\n%[1]s2 db.test\n%[1]s3 db.test\n", p.network))
	for _, path := range stockPrograms(p.t) {
		language := filepath.Base(path)
		script := fmt.Sprintf("export NODES_DNS=db.test:7400; exec '%s' conv/%s", path, language)
		all = append(all, &appender{talker: p.talkTo(language, script), language: language})
	}
	return all
}

func (a *appender) send(t *testing.T, n int) {
	for range n {
		a.sent++
		_, err := fmt.Fprintln(a, "id", a.sent)
		must(t, err)
	}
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
			appenders := p.startAppenders()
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

// The retries would hide a health check that does nothing, so this test counts the calls of a node that is not ready.
func TestChannelOfTheManualAvoidsADrainedNode(t *testing.T) {
	p := startProduction(t)
	leader := p.leader()
	drained := productionNodes[slices.IndexFunc(productionNodes, func(id string) bool { return id != leader })]
	must(t, eventually(func() error {
		return p.shell("tidemark member drain " + drained + " --config deployment/admin.yaml").Run()
	}))
	p.awaitNotServing(drained) // The node announces it a moment after it has heard of it.
	counter := regexp.MustCompile(`tidemark_rpc_calls_total\{.*method="[\w./]*Append".*`)
	appends := func() []string {
		_, page, err := localcluster.Get(t.Context(), p.credentials.HTTPClient(nil), p.host(drained)+":7402", "/metrics")
		must(t, err)
		return counter.FindAllString(string(page), -1)
	}
	for _, a := range p.startAppenders() {
		before := appends()
		a.send(t, 6)
		a.await(t, 6)
		// The manual says that Node's library has no health check. It also shows that the counter counts.
		if avoided := slices.Equal(before, appends()); avoided != (a.language != "node") {
			t.Errorf("%s has avoided the node: %v; its calls were %q, and are %q", a.language, avoided, before, appends())
		}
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
