//go:build e2e

package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	tm "tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/verify"
	"tidemark/testbed/localcluster"
)

// A node names a damaged file and refuses to use it, at the start or at the first read. The cluster
// keeps working, and the documented command rebuilds the node.
func TestDamagedNode(t *testing.T) {
	for _, logStore := range []string{"wal", "boltdb"} {
		t.Run(logStore, func(t *testing.T) { testDamagedNode(t, logStore) })
	}
}

func testDamagedNode(t *testing.T, logStore string) {
	t.Parallel()
	c := start(t, 3, "--log-store", logStore)
	cl := c.client()
	l := startLoad(c, 8)
	for _, damage := range []struct {
		name, file string
		change     func(t *testing.T, path string)
		// named is the file that errors name; empty means the damaged file itself. A log that was
		// cut short is valid up to its end, and what is missing has no file.
		named string
	}{
		{"flipped bit in a table", "store/*/*.sst", flipStart, ""},
		{"truncated table", "store/*/*.sst", truncate, ""},
		{"flipped bit in the log", "raft/log.*", flipPayload, ""},
		{"truncated log", "raft/log.*", truncate, "raft/log." + logStore},
	} {
		victim := c.follower(cl)
		l.waitFor(300)
		if strings.HasPrefix(damage.file, "store/") {
			// Opening the store again writes the memtable to a table.
			restart(t, victim)
			l.waitFor(300)
			restart(t, victim)
		}
		if err := victim.Stop(testContext(t, patience)); err != nil {
			t.Fatal(err)
		}
		file := largest(t, filepath.Join(victim.DataDir, damage.file))
		damage.change(t, file)
		name := filepath.Base(file)
		if damage.named != "" {
			name = damage.named
		}
		t.Logf("%s: %s of %s", damage.name, strings.TrimPrefix(file, c.dir), victim.ID)

		wantRefused(t, c, victim, name)
		wantFailure(t, tidemark(t, "", "check", "--data-dir", victim.DataDir), 3, name, "tidemark rebuild")
		if strings.HasPrefix(damage.file, "raft/") {
			wantFailure(t, tidemark(t, "", "log", "--data-dir", victim.DataDir), 3, name, "tidemark rebuild")
		}
		l.waitFor(300)

		c.cli("", "rebuild", "--data-dir", victim.DataDir)
		moved, err := filepath.Glob(victim.DataDir + ".damaged-*")
		if err != nil || len(moved) == 0 {
			t.Fatalf("the damaged directory was not moved aside: %v", err)
		}
		rejoin(t, c, cl, victim, logStore)
		l.verifyWhileWriting(c, victim)
	}
	l.end()
	l.verify(c, c.Nodes...)
	c.stopAll()
	checkStopped(t, c.Nodes...)
}

func restart(t *testing.T, node *localcluster.Node) {
	t.Helper()
	if err := node.Stop(testContext(t, patience)); err != nil {
		t.Fatal(err)
	}
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	if err := node.WaitReady(testContext(t, patience)); err != nil {
		t.Fatal(err)
	}
}

// rejoin starts a node with an empty directory and waits until it is a voter again.
func rejoin(t *testing.T, c *testCluster, cl *client.Client, node *localcluster.Node, logStore string) {
	t.Helper()
	var others []string
	for _, other := range c.Nodes {
		if other != node {
			others = append(others, other.Listen)
		}
	}
	node.Args = []string{"--join", strings.Join(others, ","), "--log-store", logStore}
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	c.waitVoter(cl, node.ID)
	if err := node.WaitReady(testContext(t, patience)); err != nil {
		t.Fatal(err)
	}
}

// wantRefused starts the node. The process must end with status 3 and name the file, at the start
// or when it reads the damaged data.
func wantRefused(t *testing.T, c *testCluster, node *localcluster.Node, file string) {
	t.Helper()
	before := len(node.Log())
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	deadline := time.After(patience)
	for {
		select {
		case <-node.Exited():
			status, _ := node.Wait(testContext(t, patience))
			log := node.Log()[before:]
			if status != 3 || !strings.Contains(log, file) || !strings.Contains(log, "tidemark rebuild") {
				t.Errorf("exit status %d, want 3, %s and what to do:\n%s", status, file, log)
			}
			return
		case <-deadline:
			t.Fatalf("%s serves damaged data", node.ID)
		case <-time.After(100 * time.Millisecond):
		}
		readEverything(t, c, node)
	}
}

// readEverything reads everything that the load wrote and ignores errors, because the node may end
// meanwhile.
func readEverything(t *testing.T, c *testCluster, node *localcluster.Node) {
	ctx := testContext(t, 5*time.Second)
	for i := range loadTimelines {
		_, _ = verify.Read(ctx, c.only(node), tm.TimelineID(fmt.Sprintf("load/%d", i)), client.Local(0))
	}
}

// largest returns the largest file among or below the paths that the pattern matches.
func largest(t *testing.T, pattern string) string {
	t.Helper()
	roots, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatal(err)
	}
	var name string
	var size int64
	for _, root := range roots {
		err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			info, err := entry.Info()
			if err == nil && info.Size() > size {
				name, size = path, info.Size()
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if name == "" {
		t.Fatalf("there is no file %s", pattern)
	}
	return name
}

// flipStart flips a bit in the first block.
func flipStart(t *testing.T, path string) {
	t.Helper()
	flip(t, path, func(data []byte) []int { return []int{min(100, len(data)/2)} })
}

// flipPayload flips a bit in each copy of one message. bbolt leaves former copies in free pages, which nobody reads.
func flipPayload(t *testing.T, path string) {
	t.Helper()
	flip(t, path, func(data []byte) (places []int) {
		text := regexp.MustCompile(` message \d+ of writer \d+,`).Find(data)
		if text == nil {
			return nil
		}
		for _, found := range regexp.MustCompile(string(text)).FindAllIndex(data, -1) {
			places = append(places, found[0])
		}
		return places
	})
}

func flip(t *testing.T, path string, where func([]byte) []int) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	places := where(data)
	if len(places) == 0 {
		t.Fatalf("%s holds no message", path)
	}
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, at := range places {
		_, failed := file.WriteAt([]byte{data[at] ^ 0x10}, int64(at))
		err = errors.Join(err, failed)
	}
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
}

// truncate cuts the file in the middle of its contents.
func truncate(t *testing.T, path string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(path, int64(len(bytes.TrimRight(data, "\x00"))/2)); err != nil {
		t.Fatal(err)
	}
}
