package node

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
)

// fakeVolume has the free space that a function returns.
type fakeVolume struct {
	Volume
	free func() (uint64, error)
}

func (v fakeVolume) Free() (uint64, error) { return v.free() }

func newDisk(reserve uint64, free func() (uint64, error)) *disk {
	return &disk{Volume: fakeVolume{free: free}, dir: "dir", reserve: reserve}
}

func TestFreeBytesOfADirectoryThatIsNotThereYet(t *testing.T) {
	dir := t.TempDir()
	want, err := VolumeOf(dir).Free()
	if err != nil || want == 0 {
		t.Fatal(want, err)
	}
	got, err := VolumeOf(filepath.Join(dir, "a", "b")).Free()
	if err != nil || got == 0 {
		t.Errorf("got %d, %v", got, err)
	}
}

func TestUsedBytes(t *testing.T) {
	dir := t.TempDir()
	for name, size := range map[string]int{"a": 10, "b/c": 20} {
		path := filepath.Join(dir, name)
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, make([]byte, size), 0o644))
		if err != nil {
			t.Fatal(err)
		}
	}
	if used, err := VolumeOf(dir).Used(); err != nil || used != 30 {
		t.Errorf("got %d, %v", used, err)
	}
}

func TestDiskUseBehindASymbolicLink(t *testing.T) {
	t.Parallel()
	dir, link := t.TempDir(), filepath.Join(t.TempDir(), "data")
	err := errors.Join(os.WriteFile(filepath.Join(dir, "table"), make([]byte, 1000), 0o600), os.Symlink(dir, link))
	if err != nil {
		t.Fatal(err)
	}
	if used, err := VolumeOf(link).Used(); used != 1000 || err != nil {
		t.Errorf("%d bytes are used (%v), want 1000", used, err)
	}
}

// A node that starts without disk space says why it does not serve, and serves within a second
// after there is space.
func TestWaitForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var free atomic.Uint64
		free.Store(99)
		d := newDisk(100, func() (uint64, error) { return free.Load(), nil })
		n := &Node{disk: d, logger: slog.New(slog.DiscardHandler)}
		done := make(chan error)
		go func() { done <- n.waitForRoom(t.Context(), 100) }()
		time.Sleep(time.Minute)
		if err := n.Ready(); !errors.Is(err, tidemark.ErrDiskFull) {
			t.Errorf("while it waits: %v", err)
		}
		free.Store(100)
		begin := time.Now()
		if err := <-done; err != nil || time.Since(begin) > diskInterval {
			t.Errorf("%v after %v", err, time.Since(begin))
		}
	})
}

func TestWaitForRoomEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk(100, func() (uint64, error) { return 0, nil })
		n := &Node{disk: d, logger: slog.New(slog.DiscardHandler)}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := n.waitForRoom(ctx, 100); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v", err)
		}
	})
}

// If the free space is unknown the node does not step aside, and with a reserve of 0 it never does.
func TestLow(t *testing.T) {
	broken := errors.New("no such file system")
	for _, test := range []struct {
		free, want uint64
		err        error
		low        bool
	}{
		{99, 100, nil, true},
		{100, 100, nil, false},
		{0, 0, nil, false},
		{0, 100, broken, false},
	} {
		d := newDisk(100, func() (uint64, error) { return test.free, test.err })
		if err := d.low(test.want); errors.Is(err, tidemark.ErrDiskFull) != test.low {
			t.Errorf("%+v: got %v", test, err)
		}
	}
	if d := newDisk(100, nil); d.resume() != 150 {
		t.Errorf("it comes back at %d", d.resume())
	}
}

// A backup whose flush would use the reserve is rejected before it flushes anything. The error says
// how much space is free, and how much is needed.
func TestBackupWithoutRoom(t *testing.T) {
	free, opened := uint64(0), 0
	d := newDisk(100<<20, func() (uint64, error) { return free, nil })
	open := d.withRoom(64<<20, func() (raftlog.SnapshotReader, error) { opened++; return nil, nil })
	free = 164<<20 - 1
	_, err := open()
	if !errors.Is(err, tidemark.ErrDiskFull) || opened != 0 {
		t.Fatalf("got %v, and it was opened %d times; want ErrDiskFull, and never", err, opened)
	}
	for _, part := range []string{"163 MiB free", "needs 164 MiB"} {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("%q does not say %q", err, part)
		}
	}
	free++
	if _, err := open(); err != nil || opened != 1 {
		t.Errorf("got %v, and it was opened %d times; want no error, and once", err, opened)
	}
}
