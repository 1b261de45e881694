//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark/internal/auth/pki"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// deployedSites is a cluster with an archive, and with the certificates of `deploy write`.
type deployedSites struct{ *testCluster }

func (s deployedSites) cert(name string) string {
	return filepath.Join(s.dir, "deployment", "certs", name)
}

// write returns what `deploy write` prints. The nodes run on loopback, whatever the file says.
func (s deployedSites) write(nodes string, machines ...string) string {
	text := "cluster: chat\nnodes:\n  certificate-hosts: 127.0.0.1\n" + nodes + "machines:\n"
	for _, name := range machines {
		text += fmt.Sprintf("  %s: 10.0.0.%s\n", name, name[1:])
	}
	file := filepath.Join(s.dir, "chat.yaml")
	orFail(s.t, os.WriteFile(file, []byte(text), 0o600))
	return s.offline("deploy", "write", file)
}

func (s deployedSites) offline(args ...string) string {
	s.t.Helper()
	r := tidemark(s.t, "", args...)
	if r.status != 0 {
		s.t.Fatalf("%v: %+v", args, r)
	}
	return r.stdout + r.stderr
}

// equip gives a node its settings. Its revocation list is a copy, as on a machine of its own.
func (s deployedSites) equip(node *localcluster.Node) {
	list := filepath.Join(s.dir, node.ID+".crl")
	orFail(s.t, os.WriteFile(list, must.Get(os.ReadFile(s.cert("ca.crl"))), 0o600))
	node.Credentials = s.credentials
	node.Args = append(node.Args, "--tls-cert", s.cert("node-"+node.ID+".crt"), "--tls-key", s.cert("node-"+node.ID+".key"),
		"--tls-ca", s.cert("ca.crt"), "--tls-crl", list,
		"--archive", "file://"+filepath.Join(s.dir, "archive"), "--retention-interval", "100ms")
}

// advised returns the arguments of each command in a text that matches a pattern. There must be one.
func advised(t *testing.T, text, pattern string) (commands [][]string) {
	t.Helper()
	for _, match := range regexp.MustCompile("tidemark ("+pattern+")").FindAllStringSubmatch(text, -1) {
		commands = append(commands, strings.Fields(match[1]))
	}
	if commands == nil {
		t.Fatalf("no advice matches %q:\n%s", pattern, text)
	}
	return commands
}

// wantSuperseded starts a node of the old site, and fails unless it stops within ten seconds of serving.
func wantSuperseded(t *testing.T, old *localcluster.Node) {
	t.Helper()
	before := len(old.Log())
	orFail(t, old.Start())
	status, err := old.Wait(testContext(t, 2*patience))
	log := old.Log()[before:]
	if status != 3 || !strings.Contains(log, "a promoted standby has replaced") {
		t.Fatalf("the old node ends with status %d (%v):\n%s", status, err, log)
	}
	// It may end before it serves.
	if times := regexp.MustCompile(`time=(\S+) .*msg=(?:serving|"the node ends)`).FindAllStringSubmatch(log, -1); len(times) != 1 {
		served, ended := must.Get(time.Parse(time.RFC3339, times[0][1])), must.Get(time.Parse(time.RFC3339, times[1][1]))
		if ended.Sub(served) > 10*time.Second {
			t.Errorf("the old node has served for %v", ended.Sub(served))
		}
	}
}

func TestAnOldSiteStopsAfterEveryAdviceWasFollowed(t *testing.T) {
	t.Parallel()
	s := deployedSites{describe(t, 1)}
	s.write("  machines: [n1]\n  standby: [n2]\n", "n1", "n2")
	admin := pki.Files{CA: s.cert("ca.crt"), Cert: s.cert("client-admin.crt"), Key: s.cert("client-admin.key")}
	s.credentials.TLS = must.Get(admin.ClientConfig())
	s.flags = []string{"--ca", admin.CA, "--cert", admin.Cert, "--cert-key", admin.Key}
	old := s.Nodes[0]
	s.equip(old)
	s.startAll()
	var history strings.Builder
	for i := range 200 {
		fmt.Fprintf(&history, `{"timeline":"conv/a","message_id":"m%d","sender":"admin","body":"old %[1]d"}`+"\n", i)
	}
	s.cli(history.String(), "import", "-")
	s.cli("", "policy", "set", "conv/a", "--partial", "--archive-after", "1s", "--keep-hot", "5")
	s.cli("", "append", "conv/gone", "deleted at the new site")
	s.cli("", "append", "conv/same", "unchanged")
	eventually(t, patience, func() error {
		if entries := s.archivedChatStatus().Entries; entries != 195 {
			return fmt.Errorf("%d entries are archived", entries)
		}
		return nil
	})
	far := must.Get(s.Join())
	s.equip(far)
	far.Args = append(far.Args, "--standby")
	s.startReady(far)
	awaitText(t, filepath.Join(far.DataDir, "CAUGHTUP"), "incarnation")
	awaitText(t, filepath.Join(old.DataDir, "STANDBYS"), far.ID)

	// The recall makes garbage of the object that has the new site's old messages.
	orFail(t, far.Kill())
	s.cli("", "redact", "conv/a", "5")
	s.cli("", "append", "conv/a", "stranded in an old timeline")
	s.cli("", "append", "conv/b", "stranded in a new timeline")
	orFail(t, old.Kill())

	said := s.offline("recover", "--standby", "--yes", "--data-dir", far.DataDir)
	s.startReady(far)
	written := s.write("  machines: [n2, n3, n4]\n", "n2", "n3", "n4")
	for _, revoke := range advised(t, written, "cert revoke [^`]*") {
		s.offline(revoke...)
	}
	s.write("  machines: [n2, n3, n4]\n", "n2", "n3", "n4")
	orFail(t, os.WriteFile(filepath.Join(s.dir, "n2.crl"), must.Get(os.ReadFile(s.cert("ca.crl"))), 0o600))
	for range 2 {
		node := must.Get(s.Join())
		s.equip(node)
		s.startReady(node)
		awaitText(t, filepath.Join(node.DataDir, "PROMOTED"), old.RaftListen)
	}
	s.cli("", "delete", "conv/gone", "--yes")
	s.cli("", "append", "conv/a", "at the new site")
	s.cli("", "backup", filepath.Join(s.dir, "new.tmb"))
	for _, command := range advised(t, said, `archive (?:verify|claim|adopt \S+)`) {
		if command[1] != "verify" {
			command = append(command, "--yes")
		}
		eventually(t, patience, func() error { // the leader may not know the new voters' clocks yet
			if r := s.tryCLI("", command...); r.status != 0 {
				return fmt.Errorf("%v: %+v", command, r)
			}
			return nil
		})
	}

	// The old site returns while the new one is down, and its garbage is due.
	newSite := s.Nodes[1:]
	orFail(t, s.KillAll())
	usual := old.Args
	old.Args = append(slices.Clone(usual), "--archive-grace", "1s")
	wantSuperseded(t, old)
	// An operator lets it start again, although the new site runs.
	for _, node := range newSite {
		orFail(t, node.Start())
	}
	for _, node := range newSite {
		orFail(t, node.WaitReady(testContext(t, patience)))
	}
	old.Args = usual
	orFail(t, os.Remove(filepath.Join(old.DataDir, "SUPERSEDED")))
	wantSuperseded(t, old)
	s.cli("", "archive", "verify")

	lost := filepath.Join(s.dir, "lost.jsonl")
	for _, text := range []string{said, old.Log()} {
		export := advised(t, text, "export --only-in OLD-DATA-DIR lost.jsonl")[0]
		s.cli("", append(export[:2], old.DataDir, lost)...)
	}
	// The third line is the recall.
	if text := string(must.Get(os.ReadFile(lost))); strings.Count(text, "\n") != 3 || strings.Count(text, "stranded") != 2 {
		t.Errorf("the old site's own writes are\n%s", text)
	}
	if !strings.Contains(s.cli("", "export"), `"old 4"`) {
		t.Error("the new site has lost the message that only the old site has recalled")
	}
	s.cli("", "import", lost)
	all := s.cli("", "export")
	if strings.Contains(all, `"old 4"`) {
		t.Error("the import has not repeated the recall")
	}
	for _, want := range []string{`"old 3"`, "at the new site", "stranded in an old timeline", "stranded in a new timeline"} {
		if strings.Count(all, want) != 1 {
			t.Errorf("the new site has %q %d times", want, strings.Count(all, want))
		}
	}
}

func TestANameIsNoIdentity(t *testing.T) {
	t.Parallel()
	c := start(t, 1)
	standby := c.addStandby()
	orFail(t, standby.Kill())
	former := standby.DataDir + ".former"
	orFail(t, os.Rename(standby.DataDir, former))
	orFail(t, standby.Start())
	awaitText(t, standby.LogPath, "run `tidemark member remove n2`, and this node joins by itself")
	c.cli("", "member", "remove", standby.ID)
	orFail(t, standby.WaitReady(testContext(t, patience)))
	eventually(t, patience, func() error {
		if members := must.Get(c.only(c.Nodes[0]).Cluster().Members(t.Context())); !members[1].GetReachable() {
			return fmt.Errorf("the members are %v", members)
		}
		return nil
	})
	wantFailure(t, c.tryCLI("", "rebuild", "--data-dir", former), 1, "this directory is not that member's")
}
