//go:build e2e

package e2e

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// filesWith returns an error that names a file below dir with one of the texts.
func filesWith(dir string, texts ...string) error {
	return filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		for _, text := range texts {
			if bytes.Contains(content, []byte(text)) {
				return fmt.Errorf("%s has %s", path, text)
			}
		}
		if os.IsNotExist(err) { // a running node has removed it
			return nil
		}
		return err
	})
}

// removeTexts writes texts, has them flushed to tables, and removes each in another way. It returns their middles:
// those do not compress, while a text's first or last letter may become part of a repeat.
func (c *testCluster) removeTexts() (removed []string, kept string) {
	c.t.Helper()
	random := rand.NewChaCha8([32]byte{})
	send := func(timeline string) (middle string) {
		noise := make([]byte, 30)
		_, _ = random.Read(noise)
		text := "t" + base64.RawURLEncoding.EncodeToString(noise)
		c.cli("", "append", "conv/"+timeline, text)
		return text[12:28]
	}
	for _, timeline := range []string{"redacted", "edited", "trimmed", "deleted", "expired"} {
		removed = append(removed, send(timeline))
	}
	kept = send("trimmed")
	for _, text := range removed {
		eventually(c.t, patience, func() error {
			if filesWith(c.Search.Dir, text) == nil {
				return fmt.Errorf("no file of the index has %s", text)
			}
			return nil
		})
	}
	cl := c.client()
	for _, node := range c.Nodes {
		eventually(c.t, patience, func() error {
			if _, _, err := cl.Cluster().At(node.Listen).TakeSnapshot(testContext(c.t, patience)); err != nil {
				return err
			}
			if filesWith(filepath.Join(node.DataDir, "store"), kept) == nil {
				return fmt.Errorf("no table of %s has the last text", node.ID)
			}
			return nil
		})
	}
	c.cli("", "update", "conv/expired", "--lifetime", "1s", "--yes")
	eventually(c.t, patience, func() error {
		if out := c.cli("", "read", "conv/expired"); !strings.Contains(out, "No messages") {
			return fmt.Errorf("the message has not expired: %s", out)
		}
		return nil
	})
	c.cli("", "redact", "conv/redacted", "1")
	c.cli("", "revise", "conv/edited", "1", "corrected")
	c.cli("", "trim", "conv/trimmed", "--first", "2")
	c.cli("", "delete", "conv/deleted", "--yes")
	return removed, kept
}

// Nobody writes after the removals, and all servers are killed twice. The simulated clock of the packages' tests
// shows that erasure keeps its deadline; this one shows that it reaches every file.
func TestRemovedTextLeavesEveryFile(t *testing.T) {
	t.Parallel()
	c := start(t, 3, "--erase-within", "8s", "--log-segment-bytes", "1MiB")
	c.startSearch("--erase-within", "8s")
	removed, kept := c.removeTexts()
	for range 2 {
		if err := errors.Join(c.Search.Kill(), c.KillAll()); err != nil {
			t.Fatal(err)
		}
		c.startAll()
		c.startSearch("--erase-within", "8s")
	}
	eventually(t, patience, func() error { return filesWith(c.Search.Dir, removed...) })
	for _, node := range c.Nodes {
		eventually(t, patience, func() error { return filesWith(node.DataDir, removed...) })
		eventually(t, patience, func() error {
			_, metrics, err := node.HTTPGet(testContext(t, patience), "/metrics")
			if err == nil && !strings.Contains(metrics, "\ntidemark_erasure_pending_seconds 0\n") {
				err = fmt.Errorf("%s says that an erasure is pending", node.ID)
			}
			return err
		})
	}
	if out := c.cli("", "read", "conv/trimmed"); !strings.Contains(out, kept) {
		t.Errorf("the kept message is gone: %s", out)
	}
	c.stopAll()
	checkStopped(t, c.Nodes...)
}

// When the command returns, the text is gone. It names a member that it could not reach.
func TestErase(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"wal", "boltdb"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			c := start(t, 3, "--log-store", kind, "--log-segment-bytes", "1MiB")
			c.startSearch()
			removed, _ := c.removeTexts()
			if filesWith(c.Nodes[0].DataDir, removed...) == nil {
				t.Fatal("the texts are gone before their time")
			}
			if out := c.cli("", "erase", "--search-url", "http://"+c.Search.Listen); strings.Count(out, "yes") != 4 {
				t.Errorf("erase says:\n%s", out)
			}
			if err := filesWith(c.Search.Dir, removed...); err != nil {
				t.Error(err)
			}
			for _, node := range c.Nodes {
				if err := filesWith(node.DataDir, removed...); err != nil {
					t.Error(err)
				}
			}
			away := c.follower(c.client())
			if err := away.Kill(); err != nil {
				t.Fatal(err)
			}
			if r := c.tryCLI("", "erase"); r.status == 0 || !strings.Contains(r.stderr, "member "+away.ID) {
				t.Errorf("without %s: %+v", away.ID, r)
			}
		})
	}
}
