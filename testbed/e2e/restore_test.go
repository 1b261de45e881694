//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"tidemark/testbed/localcluster"
)

// holdings is everything that a cluster holds, as the command line prints it: every timeline with
// its digest and attributes, cursors, recipients and policies, and the messages of the timelines
// with the prefix.
func (c *testCluster) holdings(prefix string) string {
	c.t.Helper()
	var b strings.Builder
	add := func(args ...string) string {
		out := c.cli("", append(args, "-o", "jsonl")...)
		fmt.Fprintf(&b, "%s:\n%s", strings.Join(args, " "), out)
		return out
	}
	add("timelines")
	add("policy", "list")
	for _, line := range strings.Split(strings.TrimSpace(add("timelines", "--prefix", prefix)), "\n") {
		var head struct{ Timeline string }
		parse(c.t, line, &head)
		add("cursors", "--timeline", head.Timeline)
		add("recipients", head.Timeline)
		add("read", head.Timeline, "--all")
	}
	return b.String()
}

// feedAfter returns the change feed of a prefix after a position, without positions, and the last
// position.
func (c *testCluster) feedAfter(prefix string, args ...string) (changes []string, last string) {
	c.t.Helper()
	for line := range strings.Lines(c.cli("", append([]string{"changes", "--prefix", prefix, "-o", "jsonl"}, args...)...)) {
		var change struct {
			Position, Timeline, Change string
			SeqID                      string `json:"seq_id"`
		}
		parse(c.t, line, &change)
		changes, last = append(changes, change.Timeline+" "+change.Change+" "+change.SeqID), change.Position
	}
	return changes, last
}

// elsewhere describes a cluster of three nodes with other names and addresses and restores backups
// on each.
func elsewhere(t *testing.T, files []string, args ...string) *testCluster {
	t.Helper()
	c := describe(t, 3)
	members := make([]string, len(c.Nodes))
	for i, node := range c.Nodes {
		node.ID = fmt.Sprintf("new-%d", i+1)
		node.DataDir, node.LogPath = filepath.Join(c.dir, node.ID), filepath.Join(c.dir, node.ID+".log")
		members[i] = node.ID + "=" + node.RaftListen
	}
	initial := []string{"--initial-cluster", strings.Join(members, ",")}
	var group sync.WaitGroup
	for _, node := range c.Nodes {
		node.Args = initial
		group.Go(func() {
			r := tidemark(t, "", append(append([]string{"restore", "--node-id", node.ID, "--data-dir", node.DataDir}, append(initial, args...)...), files...)...)
			if r.status != 0 {
				t.Errorf("restore on %s: exit status %d\n%s%s", node.ID, r.status, r.stdout, r.stderr)
			}
		})
	}
	group.Wait()
	if t.Failed() {
		t.FailNow()
	}
	return c
}

// A cluster is backed up while it is written to. Its machines are wiped, and it is restored
// completely on other machines. The test prints sizes and times; TIDEMARK_DRILL_MIB sets the amount
// of data.
func TestRestoreDrill(t *testing.T) {
	t.Parallel()
	mebibytes := 2
	if text := os.Getenv("TIDEMARK_DRILL_MIB"); text != "" {
		var err error
		if mebibytes, err = strconv.Atoi(text); err != nil {
			t.Fatal(err)
		}
	}
	const timelines, size = 50, 4 << 10
	messages := mebibytes << 20 / size
	took := func(what string, begin time.Time) { t.Logf("%s: %v", what, time.Since(begin).Round(time.Millisecond)) }
	// A large drill outlasts a round of retention, which would trim the inboxes in one cluster and not in the other.
	const noRetention = "--retention-interval=24h"
	c := start(t, 3, noRetention)
	bulk(t, c, "bulk", timelines, messages, size)
	mixture(c)
	seen, position := c.feedAfter("mixed/", "--limit", "2")

	l := startLoad(c, 8)
	l.waitFor(100)
	full, first, second := filepath.Join(c.dir, "full"), filepath.Join(c.dir, "first"), filepath.Join(c.dir, "second")
	begin := time.Now()
	c.cli("", "participants", "group/1", "--add", "alice", "--add", "bob", "--message", "created")
	c.cli("", "backup", full, "--timeout", "1m")
	took("full backup", begin)
	l.waitFor(100)
	c.cli("", "append", "mixed/1", "after the full backup", "--message-id", "late", "--sender", "alice", "--fan-out")
	c.cli("", "participants", "group/1", "--add", "carol", "--role", "moderator", "--remove", "bob")
	c.cli("", "backup", first, "--after", full)
	l.waitFor(100)
	l.end()
	begin = time.Now()
	c.cli("", "backup", second, "--after", first)
	took("increment", begin)
	files := []string{second, full, first}
	begin = time.Now()
	t.Logf("backups:\n%s", c.cli("", append([]string{"backup", "verify"}, files...)...))
	took("verified", begin)
	want := c.holdings("mixed/")
	rest, _ := c.feedAfter("mixed/", "--from", position)
	old, err := c.client().Cluster().Status(testContext(t, patience))
	if err != nil {
		t.Fatal(err)
	}
	if err := c.KillAll(); err != nil {
		t.Fatal(err)
	}
	for _, node := range c.Nodes {
		if err := os.RemoveAll(node.DataDir); err != nil {
			t.Fatal(err)
		}
	}

	begin = time.Now()
	restored := elsewhere(t, files)
	took("restored on three nodes", begin)
	for _, node := range restored.Nodes {
		node.Args = append(node.Args, noRetention)
	}
	ready := time.Now()
	restored.startAll()
	took("started until all are ready", ready)
	took("from wiped machines to a cluster that serves", begin)
	if got := restored.holdings("mixed/"); got != want {
		t.Errorf("it holds\n%s\nand held\n%s", got, want)
	}
	wantRestoredParticipants(restored)
	l.verify(restored, restored.Nodes...)
	verifyBulk(t, restored, "bulk", timelines, messages)
	if audit := restored.cli("", "audit", "--state", "-o", "jsonl"); strings.Contains(audit, "difference") {
		t.Errorf("audit: %s", audit)
	}
	if got, _ := restored.feedAfter("mixed/", "--from", position); strings.Join(got, ",") != strings.Join(rest, ",") || len(seen) != 2 {
		t.Errorf("the consumer goes on with %q, and had to with %q", got, rest)
	}
	status, err := restored.client().Cluster().Status(testContext(t, patience))
	if err != nil {
		t.Fatal(err)
	}
	if p := status.GetParent(); status.GetClusterId() == old.GetClusterId() || p.GetClusterId() != old.GetClusterId() || p.GetIndex() == 0 {
		t.Errorf("cluster %s was restored from %v, and the old one was %s", status.GetClusterId(), p, old.GetClusterId())
	}
	if table := restored.cli("", "status"); !strings.Contains(table, "restored from index") {
		t.Errorf("status does not say it:\n%s", table)
	}
	// The cluster recognizes the messages appended before, and continues after them.
	if got := restored.cli("", "append", "mixed/1", "after the full backup", "--message-id", "late", "--sender", "alice", "-o", "jsonl"); !strings.Contains(got, `"duplicate":true`) {
		t.Errorf("a retry: %s", got)
	}
	again := filepath.Join(restored.dir, "again")
	restored.cli("", "backup", again)
	wantFailure(t, restored.tryCLI("", "backup", filepath.Join(c.dir, "mixed up"), "--after", second), 1, "belongs to the history of cluster", "take a full backup")
	wantFailure(t, tidemark(t, "", "backup", "verify", full, again), 1, "name the files of one of them")
	refusedRestores(t, restored.Nodes[0], full, first)
}

// wantRestoredParticipants looks for alice from the full backup, and for the changes from an increment.
func wantRestoredParticipants(c *testCluster) {
	c.t.Helper()
	got := c.cli("", "participants", "group/1", "-o", "jsonl")
	if !strings.Contains(got, `"user":"alice","role":"writer"`) || strings.Contains(got, "bob") ||
		!strings.Contains(got, `"user":"carol","role":"moderator","first_seq_id":"2"`) {
		c.t.Errorf("the participants are\n%s", got)
	}
	if got := c.cli("", "participants", "--user", "carol"); !strings.Contains(got, "group/1") {
		c.t.Errorf("the conversations of carol are\n%s", got)
	}
}

// mixture writes every kind of data that a cluster can hold.
func mixture(c *testCluster) {
	c.t.Helper()
	c.cli("", "recipients", "mixed/1", "--add", "mixed/inbox/bob", "--add", "mixed/inbox/carol")
	for i := range 6 {
		c.cli("", "append", "mixed/1", fmt.Sprint("message ", i), "--message-id", fmt.Sprint("m", i), "--sender", "alice", "--attribute", "lang=en", "--fan-out")
	}
	c.cli("", "revise", "mixed/1", "4", "edited", "--message-id", "e1", "--sender", "alice")
	c.cli("", "redact", "mixed/1", "5", "--message-id", "e2", "--sender", "alice")
	c.cli("", "trim", "mixed/1", "--first", "3")
	c.cli("", "ack", "mixed/1", "--reader", "bob#phone", "--read", "4", "--floor", "2")
	c.cli("", "ack", "mixed/inbox/bob", "--reader", "bob", "--delivered", "3")
	c.cli("", "update", "mixed/1", "--set", "topic=tides")
	c.cli("", "policy", "set", "mixed/", "--max-messages", "1000", "--yes")
	c.cli("", "append", "mixed/gone", "x")
	c.cli("", "delete", "mixed/gone", "--yes")
}

// refusedRestores tries the mistakes that people make at night.
func refusedRestores(t *testing.T, node *localcluster.Node, full, increment string) {
	t.Helper()
	restore := func(dir string, args ...string) result {
		return tidemark(t, "", append([]string{"restore", "--node-id", node.ID, "--data-dir", dir, "--initial-cluster", node.ID + "=" + node.RaftListen}, args...)...)
	}
	wantFailure(t, restore(node.DataDir, full), 1, "data directory", "in use")
	empty := filepath.Join(t.TempDir(), "data")
	wantFailure(t, restore(empty, increment), 1, "there is no full backup")
	wantFailure(t, restore(empty, full, "--to-index", "1"), 1, "add an earlier one")
	wantFailure(t, restore(empty, full, "--to-time", "2222-01-01T00:00:00Z"), 1, "the backups end at index")
	damaged := filepath.Join(t.TempDir(), "damaged")
	content, err := os.ReadFile(full)
	if err != nil {
		t.Fatal(err)
	}
	content[len(content)/2] ^= 1
	if err := os.WriteFile(damaged, content, 0o600); err != nil {
		t.Fatal(err)
	}
	wantFailure(t, restore(empty, damaged), 3, "backup is damaged", damaged)
	wantFailure(t, tidemark(t, "", "backup", "verify", damaged), 3, "backup is damaged", damaged)
	if r := restore(empty, full); r.status != 0 {
		t.Errorf("after all these: %s", r.stderr)
	}
	wantFailure(t, restore(empty, full), 1, "is not empty")
}
