//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	tm "tidemark"
	"tidemark/client"
	"tidemark/testbed/localcluster"
)

// smallDisk mounts a separate file system for the node's data.
func smallDisk(t *testing.T, node *localcluster.Node, megabytes int) {
	t.Helper()
	node.DataDir = filepath.Join(mountSmall(t, megabytes), node.ID)
	t.Cleanup(func() {
		if err := node.Kill(); err != nil {
			t.Error(err)
		}
	})
}

// mountSmall mounts a file system until the test ends.
func mountSmall(t *testing.T, megabytes int) (mount string) {
	t.Helper()
	if os.Getuid() != 0 {
		t.Skip("only root can mount a small file system")
	}
	mount = filepath.Join(t.TempDir(), "disk")
	if err := os.MkdirAll(mount, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("tmpfs", mount, "tmpfs", 0, fmt.Sprintf("size=%dm", megabytes)); err != nil {
		t.Skipf("cannot mount a small file system here: %v", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(mount, 0); err != nil {
			t.Error(err)
		}
	})
	return mount
}

// A backup that does not fit on its disk fails with a clear error, leaves nothing there, and does
// not affect the cluster.
func TestBackupToAFullDisk(t *testing.T) {
	t.Parallel()
	small := mountSmall(t, 1)
	c := start(t, 1)
	bulk(t, c, "bulk", 10, 400, 16<<10)
	for range 2 {
		wantFailure(t, c.tryCLI("", "backup", filepath.Join(small, "backup")), 4, "no space left on device", "Make room")
		if left, err := os.ReadDir(small); err != nil || len(left) > 0 {
			t.Errorf("left are %v, %v", left, err)
		}
		c.cli("", "append", "conv/1", "it goes on")
	}
}

// fill writes a file next to the node's data that leaves the given space free. It returns a
// function that removes the file.
func fill(t *testing.T, node *localcluster.Node, leave uint64) (remove func()) {
	t.Helper()
	dir := filepath.Dir(node.DataDir)
	var stat syscall.Statfs_t
	if err := syscall.Statfs(dir, &stat); err != nil {
		t.Fatal(err)
	}
	free := stat.Bavail * uint64(stat.Bsize)
	if free < leave {
		t.Fatalf("only %d MiB are free", free>>20)
	}
	name := filepath.Join(dir, "big file")
	file, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	chunk := make([]byte, 1<<20)
	for left := free - leave; left > 0; {
		n := min(left, uint64(len(chunk)))
		written, err := file.Write(chunk[:n])
		left -= uint64(written)
		if errors.Is(err, syscall.ENOSPC) {
			// Another process took the rest.
			break
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := file.Close(); err != nil {
		t.Fatal(err)
	}
	return func() {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
}

// takeAllRoom shrinks the node's file system to what it holds, and returns a function that gives the room
// back. That takes no time, whereas fill takes seconds on a busy machine.
func takeAllRoom(t *testing.T, node *localcluster.Node) (giveBack func()) {
	t.Helper()
	dir := filepath.Dir(node.DataDir)
	var stat syscall.Statfs_t
	resize := func(blocks uint64) error {
		return syscall.Mount("", dir, "", syscall.MS_REMOUNT, fmt.Sprint("size=", blocks*uint64(stat.Bsize)))
	}
	eventually(t, patience, func() error { // the node may write between the two calls
		if err := syscall.Statfs(dir, &stat); err != nil {
			return err
		}
		return resize(stat.Blocks - stat.Bfree)
	})
	return func() {
		if err := resize(stat.Blocks); err != nil {
			t.Fatal(err)
		}
	}
}

// The leader's disk fills up. The leader steps aside before the disk is full and reports it, the
// others continue, and it returns by itself when there is space.
func TestFullDiskStepsAside(t *testing.T) {
	t.Parallel()
	c := describe(t, 3, "--disk-reserve", "64MiB")
	victim := c.Nodes[0]
	smallDisk(t, victim, 512)
	c.startAll()
	cl := c.client()
	if c.leader(cl) != victim {
		c.cli("", "leader", "transfer", victim.ID)
	}
	c.cli("", "append", "note", "hello")
	l := startLoad(c, 16)
	l.waitFor(500)
	l.longestPause()

	remove := fill(t, victim, 40<<20)
	waitUnready(t, victim, "disk is full")
	pid := victim.PID()
	l.waitFor(1000)
	t.Logf("longest pause of appends while the leader stepped aside: %v", l.longestPause().Round(time.Millisecond))
	if leader := c.leader(cl); leader == victim {
		t.Error("the node with the full disk leads")
	}
	if status, _, err := victim.HTTPGet(context.Background(), "/livez"); err != nil || status != http.StatusOK {
		t.Errorf("/livez of a node that waits for room: %d, %v", status, err)
	}
	alone := func(args ...string) result {
		return tidemark(t, "", append(args, "--endpoints", victim.Listen, "--timeout", "2s")...)
	}
	if r := alone("read", "note", "--consistency", "local"); r.status != 0 || !strings.Contains(r.stdout, "hello") {
		t.Errorf("a local read of it: status %d, %s%s", r.status, r.stdout, r.stderr)
	}
	if r := alone("status"); r.status != 1 || !strings.Contains(r.stdout, "disk is full") {
		t.Errorf("its status: status %d, %s%s", r.status, r.stdout, r.stderr)
	}

	remove()
	if err := victim.WaitReady(testContext(t, patience)); err != nil {
		t.Fatal(err)
	}
	if victim.PID() != pid {
		t.Error("it is another process")
	}
	l.waitFor(500)
	l.end()
	l.verify(c, c.Nodes...)
	c.stopAll()
	checkStopped(t, c.Nodes...)
}

// The disk is full to the last byte before the node can step aside. The process ends with the exit
// status for that, waits for space when it is started again, and has lost nothing.
func TestFullDiskWithoutReserve(t *testing.T) {
	t.Parallel()
	c := describe(t, 3, "--log-segment-bytes", "4MiB")
	victim := c.Nodes[0]
	smallDisk(t, victim, 384)
	reserve := victim.Args
	victim.Args = append(victim.Args[:len(victim.Args):len(victim.Args)], "--disk-reserve", "0")
	c.startAll()
	l := startLoad(c, 16)
	l.waitFor(500)

	remove := takeAllRoom(t, victim)
	// The log has its room in advance. On a busy machine the load alone would not use that up.
	bulk(t, c, "bulk", 10, 640, 16<<10)
	status, err := victim.Wait(testContext(t, patience))
	if err != nil {
		t.Fatal(err)
	}
	if log := victim.Log(); status != 4 || !strings.Contains(log, "no space left on device") || !strings.Contains(log, "Make room") {
		t.Errorf("exit status %d, want 4 and what to do", status)
	}
	l.waitFor(500)

	victim.Args = append(reserve, "--disk-reserve", "16MiB")
	if err := victim.Start(); err != nil {
		t.Fatal(err)
	}
	waitUnready(t, victim, "waiting for room")
	l.waitFor(500)
	remove()
	if err := victim.WaitReady(testContext(t, patience)); err != nil {
		t.Fatal(err)
	}
	l.waitFor(500)
	l.end()
	l.verify(c, c.Nodes...)
	c.stopAll()
	checkStopped(t, c.Nodes...)
}

// Every disk fills up with the cluster's own data. Appends are rejected while reads and deletions
// continue, and a deletion makes space for appends again without anyone touching the disks.
func TestFullClusterHelpsItself(t *testing.T) {
	t.Parallel()
	c := describe(t, 3, "--disk-reserve", "64MiB", "--store-buffer", "4MiB", "--log-segment-bytes", "4MiB", "--trailing-bytes", "64MiB")
	for _, node := range c.Nodes {
		smallDisk(t, node, 384)
	}
	c.startAll()
	for _, node := range c.Nodes {
		fill(t, node, 300<<20) // of which 192 are to be left
	}
	c.cli("", "append", "small", "hello")
	c.cli("", "ack", "small", "--reader", "bob", "--delivered", "1")
	cl := c.client()
	payload := make([]byte, 128<<10)
	appendSome := func(timeline tm.TimelineID) error {
		var drafts []client.Draft
		for range 8 {
			for i := range payload {
				payload[i] = byte(rand.Uint32())
			}
			drafts = append(drafts, client.Draft{Timeline: timeline, Payload: slices.Clone(payload)})
		}
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		_, err := cl.AppendBatch(ctx, drafts)
		return err
	}
	// Slowly, because a node checks its disk once a second: what is written in between must not use
	// up the reserve.
	//
	// One refusal does not mean that the disks stay full. Within five seconds, the time limit of a call, a
	// node with a nearly full disk drops the log that it keeps for others, and may then have room again. If
	// the next call is refused too, the nodes have freed all that they can without a deletion.
	for appended, refusalsInARow := 0, 0; refusalsInARow < 2; appended++ {
		err := appendSome("large")
		if appended > 400 {
			t.Fatalf("the disks do not fill up; the last append ended with %v", err)
		}
		var refusal *client.NotSentError
		switch {
		case !errors.As(err, &refusal): // accepted, or interrupted by the time limit
			refusalsInARow = 0
		case errors.Is(err, tm.ErrDiskFull) && !errors.Is(err, tm.ErrOutcomeUnknown):
			refusalsInARow++
		default:
			t.Fatalf("appends ended with %v", err)
		}
		time.Sleep(100 * time.Millisecond)
	}
	wantFailure(t, c.tryCLI("", "status"), 1, "takes no appends if it leads")
	if out := c.cli("", "read", "small"); !strings.Contains(out, "hello") {
		t.Errorf("read: %s", out)
	}
	c.cli("", "ack", "small", "--reader", "bob", "--read", "1") // It only moves a mark of a stored cursor.
	c.cli("", "delete", "large", "--yes")
	eventually(t, patience, func() error { return appendSome("next") })
	for _, node := range c.Nodes {
		if strings.Contains(node.Log(), "stepping aside") {
			t.Errorf("%s had to step aside", node.ID)
		}
	}
	c.stopAll()
	checkStopped(t, c.Nodes...)
}

// Another program fills all disks at once, to the last byte. The nodes use their reserves to keep
// processing deletions, and accept appends again when there is space.
func TestFullDisksEverywhere(t *testing.T) {
	t.Parallel()
	// A node looks at its disk once a second. A snapshot before that look would find no room, and end it.
	c := describe(t, 3, "--disk-reserve", "64MiB", "--log-segment-bytes", "4MiB", "--snapshot-interval", "1h")
	for _, node := range c.Nodes {
		smallDisk(t, node, 384)
	}
	c.startAll()
	c.cli("", "append", "note", "hello")
	c.cli("", "append", "old", "hello")
	pids := make(map[string]int)
	for _, node := range c.Nodes {
		pids[node.ID] = node.PID()
		eventually(t, patience, func() error {
			ballast, err := os.Stat(filepath.Join(node.DataDir, "ballast"))
			if err == nil && ballast.Size() == 0 {
				err = errors.New("the ballast has no room yet")
			}
			return err
		})
	}
	var removals []func()
	for _, node := range c.Nodes {
		removals = append(removals, takeAllRoom(t, node))
	}
	eventually(t, patience, func() error {
		if r := c.tryCLI("", "append", "note", "too much", "--timeout", "1s"); !strings.Contains(r.stderr, "disk is full") {
			return fmt.Errorf("append: status %d, %s", r.status, r.stderr)
		}
		return nil
	})
	if out := c.cli("", "read", "note"); !strings.Contains(out, "hello") {
		t.Errorf("read: %s", out)
	}
	c.cli("", "delete", "old", "--yes")
	c.cli("", "policy", "set", "note", "--partial", "--max-messages", "1", "--yes")
	for _, remove := range removals {
		remove()
	}
	eventually(t, patience, func() error {
		if r := c.tryCLI("", "append", "note", "again", "--timeout", "1s"); r.status != 0 {
			return errors.New(r.stderr)
		}
		return nil
	})
	for _, node := range c.Nodes {
		if node.PID() != pids[node.ID] {
			t.Errorf("%s is another process", node.ID)
		}
	}
	c.stopAll()
	checkStopped(t, c.Nodes...)
}
