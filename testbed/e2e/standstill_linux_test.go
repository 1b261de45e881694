//go:build e2e

package e2e

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"tidemark/testbed/localcluster"
)

// pipeLog replaces the node's log by a pipe. Only drain reads from it, and full fills it so that
// the next line hangs.
type pipeLog struct {
	t    *testing.T
	path string
	pipe *os.File
}

func newPipeLog(t *testing.T) *pipeLog {
	t.Helper()
	path := filepath.Join(t.TempDir(), "log")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	// Open it for reading and writing, so that neither side waits for the other.
	fd, err := syscall.Open(path, syscall.O_RDWR|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	pipe := os.NewFile(uintptr(fd), path)
	t.Cleanup(func() { pipe.Close() })
	return &pipeLog{t, path, pipe}
}

// fill writes to the pipe until it is full.
func (p *pipeLog) fill() {
	p.t.Helper()
	raw, err := p.pipe.SyscallConn()
	if err != nil {
		p.t.Fatal(err)
	}
	err = raw.Control(func(fd uintptr) {
		for size := 4096; size > 0; {
			_, err := syscall.Write(int(fd), make([]byte, size))
			switch {
			case errors.Is(err, syscall.EAGAIN):
				size /= 2
			case err != nil && !errors.Is(err, syscall.EINTR):
				p.t.Fatal(err)
			}
		}
	})
	if err != nil {
		p.t.Fatal(err)
	}
}

// Nobody reads the log of a node any longer, and Raft's main loop hangs in a log line. The node
// reports that it is stuck. It ends although its last line hangs too, and leaves the stacks in a
// file. The other nodes continue.
func TestNodeWhoseLogHangsEnds(t *testing.T) {
	t.Parallel()
	c := describe(t, 3, "--standstill-limit", "12s")
	victim := c.Nodes[0]
	log, usual := newPipeLog(t), victim.LogPath
	victim.LogPath = log.path
	c.startAll()
	victim.LogPath = usual // where it is looked for
	l := startLoad(c, 16)
	l.waitFor(200)

	log.fill()
	// Raft's main loop logs a line when it loses contact with all others.
	for _, node := range c.Nodes[1:] {
		if err := node.Kill(); err != nil {
			t.Fatal(err)
		}
	}
	waitUnready(t, victim, "stands still: no progress of raft_loop")
	if status, body, err := victim.HTTPGet(context.Background(), "/metrics"); err != nil || status != 200 ||
		!strings.Contains(body, `tidemark_raft_standstill_seconds{what="raft_loop"}`) || strings.Contains(body, `tidemark_raft_standstill_seconds{what="raft_loop"} 0`) {
		t.Errorf("its metrics do not tell of it: %d, %v", status, err)
	}
	if r := tidemark(t, "", "status", "--endpoints", victim.Listen, "--output", "json"); !strings.Contains(r.stdout, "stands still: no progress of raft_loop") {
		t.Errorf("its status does not tell of it: %+v", r)
	}
	for _, node := range c.Nodes[1:] {
		if err := node.Start(); err != nil {
			t.Fatal(err)
		}
	}
	l.waitFor(200)
	status, err := victim.Wait(testContext(t, patience))
	if err != nil || status != 5 {
		t.Fatalf("it ended with status %d, %v", status, err)
	}
	stacks, err := os.ReadFile(filepath.Join(victim.DataDir, "standstill.txt"))
	if err != nil || !strings.Contains(string(stacks), "hashicorp/raft.(*Raft).run") {
		t.Errorf("the stacks do not show Raft's main loop: %v\n%.2000s", err, stacks)
	}
	l.waitFor(200)

	startAgain(t, victim)
	l.waitFor(200)
	l.end()
	l.verify(c, c.Nodes...)
	c.stopAll()
	checkStopped(t, c.Nodes...)
}

func startAgain(t *testing.T, node *localcluster.Node) {
	t.Helper()
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	if err := node.WaitReady(testContext(t, patience)); err != nil {
		t.Fatal(err)
	}
	if status, body, err := node.HTTPGet(context.Background(), "/metrics"); err != nil || status != 200 ||
		!strings.Contains(body, `tidemark_raft_standstill_seconds{what="apply"} 0`) || !strings.Contains(body, `what="store_write_lock"`) {
		t.Errorf("its metrics say nothing of a standstill: %d, %v", status, err)
	}
}
