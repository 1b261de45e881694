//go:build e2e

package e2e

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The commands of the page print what it shows, for the sample files of the readers.
func TestMovingInPage(t *testing.T) {
	t.Parallel()
	samples := filepath.Join(root, "internal", "exchange")
	dir := t.TempDir()
	for _, from := range []string{"rows", "chats"} {
		if err := os.CopyFS(dir, os.DirFS(filepath.Join(samples, from, "testdata"))); err != nil {
			t.Fatal(err)
		}
	}
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	if err := w.AddFS(os.DirFS(filepath.Join(dir, "slack"))); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "slack.zip"), archive.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	replace := []string{"tidemark ", program + " "}
	for _, name := range []string{"messages.csv", "members.csv", "slack.zip", "result.json", "bulk.jsonl"} {
		replace = append(replace, name, filepath.Join(dir, name))
	}
	c := start(t, 1)
	shell := c.shell(replace...)
	commands := transcripts(readRoot(t, "docs/build/importing.md") + readRoot(t, "internal/exchange/DESIGN.md"))
	if len(commands) < 10 {
		t.Fatalf("found only %d commands", len(commands))
	}
	speed := regexp.MustCompile(`in \S+ \(\d+ messages/s\)`)
	for _, command := range commands {
		printed, err := shell(command.line)
		if err != nil || settled(speed.ReplaceAllString(printed, "in …")) != settled(command.output) {
			t.Errorf("$ %s\nprints (%v)\n%s\nand the page shows\n%s", command.line, err, printed, command.output)
		}
	}

	// The comparison above ignores times.
	if got := c.cli("", "read", "conv/7"); !strings.Contains(got, "2024-03-05T10:16:02.000Z") {
		t.Errorf("the dates are not kept:\n%s", got)
	}
}

// The grants that docs/reference/importing.md names are enough.
func TestMovingInWithFewGrants(t *testing.T) {
	t.Parallel()
	c := startSecure(t, 1)
	const export = "../../internal/exchange/chats/testdata/slack"
	verbsAndFlags := map[string][]string{"keeper": {"import"}, "appender": {"append,append-as", "--keep-times=false"}}
	verbsAndFlags["renewer"] = []string{"import,trim", "--keep-times", "--anew"}
	for principal, flags := range verbsAndFlags {
		c.cli("", "grant", principal, "read,recipients,ack-any,"+flags[0], principal+"/")
		key := filepath.Join(t.TempDir(), "key")
		writeFile(t, key, []byte(c.cli("", "key", "create", principal, "--principal", principal)))
		args := slices.Concat([]string{"import", "--from", "slack", export}, flags[1:], c.flags,
			[]string{"--prefix", principal + "/", "--token-file", key, "--endpoints", c.Endpoints()[0]})
		if r := tidemark(t, "", args...); r.status != 0 || !strings.Contains(r.stdout, "4 participants added") {
			t.Errorf("%s: %+v", principal, r)
		}
		if r := tidemark(t, "", args...); r.status != 0 {
			t.Errorf("%s, the second time: %+v", principal, r)
		}
		// The key is the one in use.
		wantFailure(t, tidemark(t, "", append(args, "--prefix", "other/")...), 1, "other/")
	}
}
