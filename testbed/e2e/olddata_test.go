//go:build e2e

package e2e

import (
	"archive/tar"
	"compress/bzip2"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A node continues with the data directory that the version of commit 287ade4 left when it was killed.
// Two conversations have edits, a redaction, a trim, cursors, fan-outs and a deleted neighbour each. One of
// them is in tables, and the other one only in the Raft log.
func TestDataDirectoryOfOlderVersion(t *testing.T) {
	t.Parallel()
	c := describe(t, 1)
	node := c.Nodes[0]
	unpack(t, "testdata/data-directory-287ade4.tar.bz2", node.DataDir)
	if r := tidemark(t, "", "check", "--data-dir", node.DataDir); r.status != 0 {
		t.Fatalf("check: exit status %d\n%s%s", r.status, r.stdout, r.stderr)
	}
	c.startAll()
	digests := map[string]string{ // as the older version printed them
		"conv/flushed":  "4daf74947a8d8d4ae902f5e5016a5d78",
		"conv/replayed": "23d7afe5717cd0b174ac2eaf5a1f584e",
		"inbox/alice":   "929aa2c7b5fc0d9877b181554e7c5286",
		"inbox/bob":     "3d20f0768e9801d25d6e84118f17f60a",
	}
	for line := range strings.Lines(c.cli("", "timelines", "-o", "jsonl")) {
		var head struct{ Timeline, Digest string }
		parse(t, line, &head)
		if want := digests[head.Timeline]; head.Digest != want {
			t.Errorf("%s has digest %s, want %q", head.Timeline, head.Digest, want)
		}
		delete(digests, head.Timeline)
		c.cli("", "verify", head.Timeline)
	}
	if len(digests) > 0 {
		t.Errorf("missing: %v", digests)
	}

	var answer struct {
		MessageID  string `json:"message_id"`
		ClientTime string `json:"client_time"`
	}
	parse(t, c.cli("", "get", "conv/flushed", "--seq", "9", "-o", "jsonl"), &answer)
	var again struct {
		SeqID     string `json:"seq_id"`
		Duplicate bool
	}
	retry := []string{"append", "conv/flushed", "an answer", "--sender", "bob", "--type", "text/plain", "-o", "jsonl"}
	parse(t, c.cli("", append(retry, "--message-id", answer.MessageID, "--client-time", answer.ClientTime)...), &again)
	if again.SeqID != "9" || !again.Duplicate {
		t.Errorf("a retry of message 9 got %+v", again)
	}
	parse(t, c.cli("", retry...), &again)
	if again.SeqID != "12" || again.Duplicate {
		t.Errorf("a new message got %+v, want SeqId 12", again)
	}
	c.stopAll()
	if r := tidemark(t, "", "check", "--data-dir", node.DataDir); r.status != 0 {
		t.Fatalf("check afterwards: exit status %d\n%s%s", r.status, r.stdout, r.stderr)
	}
}

// unpack unpacks the only directory of an archive as dir.
func unpack(t *testing.T, archive, dir string) {
	t.Helper()
	file, err := os.Open(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	for reader := tar.NewReader(bzip2.NewReader(file)); ; {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		_, name, _ := strings.Cut(header.Name, "/")
		path := filepath.Join(dir, name)
		if header.Typeflag == tar.TypeDir {
			err = os.MkdirAll(path, 0o700)
		} else {
			var content []byte
			if content, err = io.ReadAll(reader); err == nil {
				err = os.WriteFile(path, content, 0o600)
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
