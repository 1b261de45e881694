//go:build e2e && raced && unix

package e2e

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"tidemark/internal/planted"
	"tidemark/messenger/hooks/signature"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// These tests need a binary with the race detector and the planted bugs. `make test-race-rush` builds one.

// lightRush is a load that servers with the detector carry on two cores. It outlasts the changes of the leader.
var lightRush = []string{
	"bench", "rush", "--text", chatSample, "--users", "60", "--conversations", "8", "--online", "30",
	"--starts", "0.2", "--warmup", "0s", "--rates", "15", "--duration", "50s", "--limit", "1m", "--timeout", "1m",
}

// No process reports a race while devices chat, hooks and search follow, and the leader changes.
func TestRacedRushHour(t *testing.T) {
	races := collectRaces(t)
	t.Cleanup(func() {
		if reports := races(); reports != "" {
			t.Errorf("the detector reports:\n%s", reports)
		}
	})
	r := startRacedRush(t)
	r.awaitLoad()
	r.transferLeadership()
	r.pauseLeader()
	r.cli("", "snapshot")
	r.cli("", "backup", filepath.Join(r.dir, "full.tmb"))
	if !r.load.Running() {
		t.Error("the load has ended before the changes of the leader")
	}
	r.awaitEnd()
}

// The same run finds a forgotten lock, so the binary has the detector and its reports reach the test.
func TestRacedRushHourFindsAPlantedRace(t *testing.T) {
	t.Setenv(planted.Variable, string(planted.UnlockedPool))
	races := collectRaces(t)
	startRacedRush(t)
	eventually(t, 3*patience, func() error {
		if reports := races(); !strings.Contains(reports, "plantedLooksFull") {
			return fmt.Errorf("the detector has not found %s:\n%s", planted.UnlockedPool, reports)
		}
		return nil
	})
}

// collectRaces has each process that starts from now on write its reports to a file. The result reads them all.
func collectRaces(t *testing.T) func() string {
	dir := t.TempDir()
	// The exit status stays as it is, since a process that is killed could not report by it.
	t.Setenv("GORACE", "exitcode=0 atexit_sleep_ms=0 log_path="+filepath.Join(dir, "race"))
	return func() string {
		var reports strings.Builder
		for _, file := range must.Get(os.ReadDir(dir)) {
			reports.Write(must.Get(os.ReadFile(filepath.Join(dir, file.Name()))))
		}
		return reports.String()
	}
}

// racedRush is a messenger under load: three nodes, a gateway, a hook server, a search server and the devices.
type racedRush struct {
	*testCluster
	load, hook *child.Process
	search     pb.SearchServiceClient
	// posts counts the requests of the hook.
	posts atomic.Int64
}

func startRacedRush(t *testing.T) *racedRush {
	// The nodes flush, compact and run their jobs within the minute.
	c, rushArgs := startRushDeployment(t, 3, "--store-buffer", "1MiB", "--retention-interval", "2s")
	r := &racedRush{testCluster: c, search: c.startSearch("--prefix", "conv/")}
	hookAdmin := r.startHook()
	r.load = r.startChild("rush", lightRush, rushArgs,
		[]string{"--hooks-http", hookAdmin, "--search-http", c.Search.AdminListen})
	return r
}

func (r *racedRush) startChild(name string, args ...[]string) *child.Process {
	log := filepath.Join(r.dir, name+".log")
	process := must.Get(child.Start(name, log, exec.Command(program, slices.Concat(args...)...), nil))
	r.t.Cleanup(func() {
		_ = process.Kill() // it may have ended
		if r.t.Failed() {
			r.t.Logf("the log of %s:\n%s", name, must.Get(os.ReadFile(log)))
		}
	})
	return process
}

// startHook returns the address of the hook server's metrics.
func (r *racedRush) startHook() string {
	backend := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { r.posts.Add(1) }))
	r.t.Cleanup(backend.Close)
	secret := filepath.Join(r.dir, "hooks.secret")
	writeFile(r.t, secret, []byte(signature.NewSecret()))
	admin := must.Get(localcluster.FreeAddresses(1))[0]
	r.hook = r.startChild("hooks", []string{
		"hooks", "serve", "--name", "rush", "--url", backend.URL, "--secret-file", secret, "--prefix", "conv/",
		"--events", "message,undelivered", "--undelivered-after", "2s", "--workers", "2",
		"--hooks-admin-listen", admin, "--endpoints", strings.Join(r.Endpoints(), ","),
	}, r.flags)
	eventually(r.t, patience, func() error { return localcluster.Ready(r.t.Context(), http.DefaultClient, admin) })
	return admin
}

// awaitLoad returns when the users write.
func (r *racedRush) awaitLoad() {
	eventually(r.t, 5*patience, func() error {
		if !r.load.Running() {
			r.t.Fatal("the load has ended")
		}
		if !strings.Contains(string(must.Get(os.ReadFile(r.load.LogPath))), "messages in flight") {
			return errors.New("the users do not write yet")
		}
		return nil
	})
}

func (r *racedRush) transferLeadership() {
	// An election on a busy machine can make a transfer fail.
	eventually(r.t, patience, func() error {
		if ran := r.tryCLI("", "leader", "transfer"); ran.status != 0 {
			return errors.New(ran.stderr)
		}
		return nil
	})
}

// pauseLeader stops the leader until the others have elected another one. Unlike a killed leader, it then has to step
// down with calls in flight.
func (r *racedRush) pauseLeader() {
	sdk := r.client()
	paused := r.leader(sdk)
	other := r.Nodes[(slices.Index(r.Nodes, paused)+1)%len(r.Nodes)]
	must.Get(0, paused.Signal(syscall.SIGSTOP))
	eventually(r.t, patience, func() error {
		status, err := r.status(sdk, other)
		if leader := status.GetLeaderId(); leader == "" || leader == paused.ID {
			return errors.Join(err, fmt.Errorf("%s names the leader %q", other.ID, leader))
		}
		return nil
	})
	must.Get(0, paused.Signal(syscall.SIGCONT))
}

// awaitEnd searches beside the indexing until the load has ended well, and then stops every server in order.
func (r *racedRush) awaitEnd() {
	found := 0
	eventually(r.t, 5*patience, func() error {
		answer, err := r.search.Search(r.t.Context(), &pb.SearchRequest{Query: "ubuntu"})
		found += len(answer.GetHits())
		if r.load.Running() {
			return errors.Join(err, errors.New("the load has not ended"))
		}
		return nil
	})
	ctx := testContext(r.t, patience)
	if err := errors.Join(r.load.WaitSuccess(ctx), r.hook.Stop(ctx), r.Stop(ctx)); err != nil {
		r.t.Error(err)
	}
	if found == 0 || r.posts.Load() == 0 {
		r.t.Errorf("search has found %d messages, and the hook has made %d requests", found, r.posts.Load())
	}
}
