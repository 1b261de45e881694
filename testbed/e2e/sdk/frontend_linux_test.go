//go:build sdk

package sdk

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tidemark/client"
)

const enter = "cd examples/frontend\n"

// The commands of the frontend's page print what it shows. Its tail then outlasts the death of each node, first that
// of the leader. A user who is removed meanwhile gets nothing more.
func TestFrontendPage(t *testing.T) {
	p, page, follow := beginFrontendPage(t, repository)
	run := func(line string) string { return p.run(p.exports + enter + line) }
	before, after, _ := strings.Cut(page, "Lose the leader\n")
	follow(before, 10)

	tail := p.talkTo("tail", enter+"exec "+blocks(page, "sh")[3])
	for line := range strings.Lines(run("python frontend.py sync bob tablet.last")) {
		tail.prints(t, strings.TrimSpace(line))
	}
	leader := p.leader()
	must(t, p.nodes[leader].Kill())
	follow(after, 1)
	tail.prints(t, "6 conv/tides text bob b'Still there?'")
	dead, seq := leader, 5
	for _, id := range productionNodes {
		if id == leader {
			continue
		}
		p.start(dead)
		p.awaitReady(productionNodes...)
		must(t, p.nodes[id].Kill())
		dead, seq = id, seq+1
		if got := run("python frontend.py send conv/tides bob " + id + " again"); got != fmt.Sprintln(seq) {
			t.Errorf("the message after the death of %s has the SeqId %s", id, got)
		}
		tail.prints(t, fmt.Sprint(seq+1, " conv/tides text bob b'again'"))
	}
	if log := readFile(t, tail.logPath); !strings.Contains(log, "reconnecting") {
		t.Errorf("the tail has never lost its node:\n%s", log)
	}

	p.checkLongAbsence(tail)
	p.checkRemoval(tail, blocks(page, "sh")[4])
	p.checkOtherHistory()
}

// The page and the program of the latest release work with no more than the upgrade steps of the changelog.
func TestFrontendPageOfTheLatestRelease(t *testing.T) {
	p, page, follow := beginFrontendPage(t, os.Getenv("TEST_RELEASED_TREE"))
	before, after, _ := strings.Cut(page, "Lose the leader\n")
	follow(before, 10)
	must(t, p.nodes[p.leader()].Kill())
	follow(after, 1)
}

// beginFrontendPage starts a cluster, and prepares the program of a source tree. follow runs the commands of a part of
// that tree's page.
func beginFrontendPage(t *testing.T, tree string) (p *production, page string, follow func(part string, least int)) {
	if !slices.ContainsFunc(stockPrograms(t), func(path string) bool { return filepath.Base(path) == "python" }) {
		t.Skip("SDKS lacks python")
	}
	p = startProduction(t)
	for _, name := range []string{"frontend.py", "channel.py", "tidemark.json"} {
		p.write("examples/frontend/"+name, readFile(t, tree, "examples/frontend", name))
	}
	p.write("rpc/tidemarkv1/timeline.proto", readFile(t, tree, "rpc/tidemarkv1/timeline.proto"))
	page = readFile(t, tree, "docs/start/frontend.md")
	_, generate, _ := strings.Cut(page, "pip install grpcio grpcio-tools\n")
	generate, _, _ = strings.Cut(generate, "```")
	p.run(generate)
	return p, page, func(part string, least int) {
		commands := strings.Split("\n"+strings.Join(blocks(part, "console"), ""), "\n$ ")[1:]
		if len(commands) < least {
			t.Fatalf("found only %d commands", len(commands))
		}
		for _, command := range commands {
			line, shown, _ := strings.Cut(command, "\n")
			if printed := p.run(p.exports + enter + line); strings.TrimSpace(printed) != strings.TrimSpace(shown) {
				t.Errorf("$ %s\nprints\n%s\nand the page shows\n%s", line, printed, shown)
			}
		}
	}
}

// frontend runs a command of the program.
func (p *production) frontend(args string) string {
	p.t.Helper()
	return p.run(p.exports + enter + "python frontend.py " + args)
}

// fails runs a line that must fail, and print nothing but a text with the reason.
func (p *production) fails(line, reason string) {
	p.t.Helper()
	var stderr strings.Builder
	cmd := p.shell(p.exports + enter + line)
	cmd.Stderr = &stderr
	if out, err := cmd.Output(); err == nil || len(out) > 0 || !strings.Contains(stderr.String(), reason) {
		p.t.Errorf("$ %s\nends with %v, want %s\n%s%s", line, err, reason, out, &stderr)
	}
}

// checkLongAbsence syncs more than fits into one answer, from before a trim.
func (p *production) checkLongAbsence(tail *talker) {
	t := p.t
	for i := range 120 {
		_, err := p.admin.Append(t.Context(), client.Draft{Timeline: "conv/tides", Type: "text"})
		must(t, err)
		tail.prints(t, fmt.Sprint(9+i, " conv/tides text - b''"))
	}
	p.run("tidemark trim inbox/bob --keep 110 --config deployment/admin.yaml")
	synced := p.frontend("sync bob tablet.last")
	if !strings.HasPrefix(synced, "trimmed before 19\n19 ") || strings.Count(synced, "\n") != 111 {
		t.Errorf("the sync prints\n%s", synced)
	}
}

// checkRemoval runs the page's commands, while Bob's tail is open.
func (p *production) checkRemoval(tail *talker, commands string) {
	t := p.t
	remove, refused, _ := strings.Cut(strings.TrimSpace(commands), "\n")
	p.run(p.exports + enter + remove)
	p.frontend("send conv/tides alice s1 SECRET")
	p.run(p.exports + "tidemark revise conv/tides 2 SECRET --sender alice")
	for _, line := range append(strings.Split(refused, "\n"),
		"python frontend.py history conv/tides eve 2",
		"python frontend.py send conv/tides eve e1 hello",
		"python frontend.py history conv/tides '' 2",
	) {
		p.fails(line, "PERMISSION_DENIED")
	}
	// A message of another conversation shows that the tail has passed the secrets.
	p.frontend("create conv/other alice bob")
	p.frontend("send conv/other alice o1 later")
	news := []string{
		"129 inbox/bob tidemark.participation - b''",
		"130 inbox/bob tidemark.participation - b''",
		"131 conv/other text alice b'later'",
	}
	for _, line := range news {
		tail.prints(t, line)
	}
	if got := p.frontend("sync bob tablet.last"); got != strings.Join(news, "\n")+"\n" {
		t.Errorf("the sync after the removal prints\n%s", got)
	}
	if got := p.frontend("history conv/tides alice 1000"); strings.Count(got, "SECRET") != 2 ||
		strings.Contains(got, "ello") {
		t.Errorf("Alice's history is\n%s", got)
	}
	p.frontend("create conv/tides bob")
	if got := p.frontend("history conv/tides bob 2"); got != "" {
		t.Errorf("Bob's history after his return is\n%s", got)
	}
}

// checkOtherHistory gives the program an app that has another message under a SeqId of the inbox, as after a restore.
func (p *production) checkOtherHistory() {
	p.write("examples/frontend/restored.last", "130 "+strings.Repeat("ab", 16))
	p.fails("python frontend.py sync bob restored.last", "the cluster was restored")
	p.fails("python frontend.py tail bob restored.last", "timeline differs")
}
