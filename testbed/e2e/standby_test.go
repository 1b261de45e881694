//go:build e2e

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
	"testing"

	tm "tidemark"
	"tidemark/client"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// addStandby returns a standby that keeps up, and that all voters know.
func (c *testCluster) addStandby(args ...string) *localcluster.Node {
	c.t.Helper()
	voters := c.Nodes
	standby := must.Get(c.Join())
	standby.Args = slices.Concat(standby.Args, args, []string{"--standby"})
	c.startReady(standby)
	awaitText(c.t, filepath.Join(standby.DataDir, "CAUGHTUP"), "incarnation")
	for _, voter := range voters {
		awaitText(c.t, filepath.Join(voter.DataDir, "STANDBYS"), standby.ID)
	}
	return standby
}

func (c *testCluster) startReady(node *localcluster.Node) {
	c.t.Helper()
	orFail(c.t, node.Start())
	orFail(c.t, node.WaitReady(testContext(c.t, patience)))
}

func orFail(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// untilAllAnswer repeats a command that needs every member. On a busy machine, one can miss the short time limit.
func untilAllAnswer(t *testing.T, command func() result) {
	t.Helper()
	var r result
	eventually(t, 2*patience, func() error {
		if r = command(); strings.Contains(r.stderr, client.ErrMemberUnreachable.Error()) {
			return errors.New(r.stderr)
		}
		return nil
	})
	if r.status != 0 {
		t.Fatalf("exit status %d\n%s%s", r.status, r.stdout, r.stderr)
	}
}

// awaitText waits until a file contains a text.
func awaitText(t *testing.T, name, text string) {
	t.Helper()
	eventually(t, patience, func() error {
		if content, _ := os.ReadFile(name); !strings.Contains(string(content), text) {
			return fmt.Errorf("%s lacks %q:\n%s", name, text, content)
		}
		return nil
	})
}

func TestAStandbyAnswersOnlyOperators(t *testing.T) {
	t.Parallel()
	c := start(t, 1)
	standby := c.addStandby()
	orFail(t, standby.Stop(testContext(t, patience)))
	standby.Args = slices.DeleteFunc(standby.Args, func(arg string) bool { return arg == "--standby" })
	c.startReady(standby)

	ctx := testContext(t, 5*patience)
	sdk := c.clientOf([]string{standby.Listen, c.Nodes[0].Listen}, client.WithObserver(func(a client.Attempt) {
		if a.Endpoint == standby.Listen && a.Err == nil {
			t.Errorf("the standby has answered %s", a.Operation)
		}
	}))
	c.cli("", "append", "conv/1", "hello", "--sender", "ann")
	for range 4 {
		for _, err := range sdk.Messages(ctx, "conv/1") {
			orFail(t, err)
		}
	}
	voter := c.only(c.Nodes[0])
	eventually(t, patience, func() error {
		m := must.Get(voter.Cluster().Members(ctx))[1]
		if !m.GetStandby() || m.GetClientAddress() != "" || m.GetStandbyAddress() != standby.Listen ||
			m.GetStandbyLag() == nil {
			return fmt.Errorf("the member is %v", m)
		}
		return nil
	})
	eventually(t, patience, func() error {
		refusal, status := c.tryCLI("", "member", "promote", standby.ID), c.tryCLI("", "status")
		if refusal.status != 1 || !strings.Contains(refusal.stderr, "never gets a vote") || status.status != 0 {
			return fmt.Errorf("member promote: %+v\nstatus: %+v", refusal, status)
		}
		return nil
	})
	untilAllAnswer(t, func() result { return c.tryCLI("", "audit", "--state") })
	erased, err := voter.Cluster().Erase(ctx, nil)
	for errors.Is(err, client.ErrMemberUnreachable) {
		erased, err = voter.Cluster().Erase(ctx, nil)
	}
	if err != nil || !erased[1].Done {
		t.Errorf("erasing: %+v, %v", erased, err)
	}
	orFail(t, standby.Kill())
	if erased, err := voter.Cluster().Erase(ctx, nil); err == nil || !erased[0].Done || erased[1].Err == nil {
		t.Errorf("erasing without the standby: %+v, %v", erased, err)
	}
}

func TestAPromotionNoticesASiteThatReturnsDuringItsQuestion(t *testing.T) {
	t.Parallel()
	c := start(t, 1)
	old, standby := c.Nodes[0], c.addStandby()
	orFail(t, standby.Kill())
	orFail(t, old.Kill())
	output := must.Get(os.Create(filepath.Join(c.dir, "recover.log")))
	defer output.Close()
	ctx := testContext(t, 3*patience)
	promote := exec.CommandContext(ctx, program, "recover", "--standby", "--data-dir", standby.DataDir)
	promote.Stdout, promote.Stderr = output, output
	answer := must.Get(promote.StdinPipe())
	orFail(t, promote.Start())
	awaitText(t, output.Name(), "will it stay down?")
	c.startReady(old)
	must.Get(fmt.Fprintln(answer, "y"))
	if promote.Wait() == nil {
		t.Fatal("the standby was promoted beside its voter")
	}
	awaitText(t, output.Name(), "the old site still answers")
	c.startReady(standby)
	untilAllAnswer(t, func() result { return c.tryCLI("", "audit", "--state") })
}

// The servers keep running here, and have the standby among their endpoints.
func TestServersNameAPromotionAndGoOn(t *testing.T) {
	t.Parallel()
	c := describe(t, 1)
	orFail(t, c.Secure())
	c.credentials = c.Certificates.AsAdmin
	c.startAll()
	old, standby := c.Nodes[0], c.addStandby()
	ctx, ports := testContext(t, 10*patience), must.Get(localcluster.FreeAddresses(5))
	gateway := must.Get(c.StartGateway(ctx, ports[0], ports[1]))
	orFail(t, c.StartSearch(ctx, ports[2], ports[3], "--prefix", "conv/"))
	backend := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer backend.Close()
	secret := filepath.Join(c.dir, "hooks.secret")
	orFail(t, os.WriteFile(secret, []byte("whsec_"+strings.Repeat("abcd", 11)), 0o600))
	hooks := must.Get(child.Start("hooks", filepath.Join(c.dir, "hooks.log"), exec.Command(program, "hooks", "serve",
		"--name", "backend", "--url", backend.URL, "--secret-file", secret, "--prefix", "conv/",
		"--hooks-admin-listen", ports[4], "--endpoints", strings.Join(c.Endpoints(), ","),
		"--ca", c.Certificates.Files().CA, "--token-file", c.Certificates.KeyFile()), nil))
	defer hooks.Kill()
	allReady := func() {
		for _, admin := range []string{gateway.AdminListen, c.Search.AdminListen, ports[4]} {
			eventually(t, patience, func() error { return localcluster.Ready(ctx, http.DefaultClient, admin) })
		}
	}
	allReady()
	must.Get(c.only(standby).Access().Can(ctx, "", "")) // it is linearizable, so the standby has the servers' key

	promote := []string{"recover", "--standby", "--data-dir", standby.DataDir}
	wantFailure(t, tidemark(t, "y\n", promote...), 1, "in use by another process")
	orFail(t, standby.Kill())
	wantFailure(t, tidemark(t, "", append(promote, "--yes")...), 1, "the old site still answers")
	must.Get(c.only(old).Access().Grant(ctx, tm.Grant{Subject: "lost", Scope: "conv/", Verbs: tm.VerbRead}))
	orFail(t, old.Kill())
	wantFailure(t, tidemark(t, "", promote...), 1, "not confirmed")
	if r := tidemark(t, "y\n", promote...); r.status != 0 || !strings.Contains(r.stdout, "Later ones may be lost") {
		t.Fatalf("the promotion: %+v", r)
	}
	wantFailure(t, tidemark(t, "y\n", promote...), 1, "promoted already")
	c.startReady(standby)
	for _, name := range []string{"g1", "search", "hooks"} {
		awaitText(t, filepath.Join(c.dir, name+".log"), "the cluster was recovered, and may have lost")
	}
	awaitText(t, filepath.Join(c.dir, "g1.log"), "closed all sessions")
	allReady()

	orFail(t, old.Start())
	if status, err := old.Wait(testContext(t, patience)); status != 3 ||
		!strings.Contains(old.Log(), "a promoted standby has replaced") {
		t.Errorf("the old voter ends with status %d: %v", status, err)
	}
}

func TestADrillOfTheStandbyHarmsNothing(t *testing.T) {
	s := startArchivedChat(t)
	s.archiveAll()
	schedule := slices.Concat([]string{"backup", s.backups(), "--full-every", "1h", "--keep-for", "1h"}, s.s3Flags)
	s.live.cli("", schedule...)
	standby := s.live.addStandby(s.serveFlags()...)

	orFail(t, standby.Stop(testContext(t, patience)))
	r := tidemark(t, "", "recover", "--standby", "--dry-run", "--data-dir", standby.DataDir)
	if r.status != 0 || strings.Count(r.stdout, " answers at ") != 3 {
		t.Errorf("the dry run: %+v", r)
	}
	s.live.startReady(standby)

	before, owners := objectNames(t, s.bucket, "backups/"), len(s.live.archivedChatStatus().Owners)
	drill := describe(t, 1, s.serveFlags()...)
	node := drill.Nodes[0]
	drill.cli(tidemark(t, "", "backup", "-", "--endpoints", standby.Listen).stdout, "restore", "-",
		"--node-id", node.ID, "--data-dir", node.DataDir, "--initial-cluster", node.ID+"="+node.RaftListen)
	drill.startAll()
	drill.cli("", "archive", "verify")
	drill.cli("", "delete", keptText.timeline, "--yes")
	drill.cli("", "archive", "collect")
	wantFailure(t, drill.tryCLI("", schedule...), 1, "choose a new folder")

	s.live.cli("", "archive", "verify")
	untilAllAnswer(t, func() result { return s.live.tryCLI("", "audit", "--state") })
	after := objectNames(t, s.bucket, "backups/")
	if !slices.Equal(before, after) || len(s.live.archivedChatStatus().Owners) != owners {
		t.Errorf("the archive has a new owner, or the backups %v have become %v", before, after)
	}
}
