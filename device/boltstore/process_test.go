//go:build linux

package boltstore

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"tidemark/device"
)

// These variables make the test binary a writer: they have the path of the store, and the most bytes of a file.
const pathVariable, limitVariable = "BOLTSTORE_TEST_PATH", "BOLTSTORE_TEST_LIMIT"

func TestMain(m *testing.M) {
	if path := os.Getenv(pathVariable); path != "" {
		err := writeOn(path)
		fmt.Printf("damaged=%v: %v\n", errors.Is(err, device.ErrCorrupt), err)
		return
	}
	m.Run()
}

// batchesIn returns how many batches a store has had.
func batchesIn(s *Store) (batches int, err error) {
	err = s.Scan("number", "number", func(_ string, value []byte) error {
		last, err := strconv.Atoi(string(value))
		batches = last + 1
		return err
	})
	return batches, err
}

// writeOn commits the next batches until one fails, and prints how many the store has after each.
func writeOn(path string) error {
	if limit, err := strconv.ParseUint(os.Getenv(limitVariable), 10, 64); err == nil {
		if err := syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: limit, Max: limit}); err != nil {
			return err
		}
	}
	s, err := Open(path)
	if err != nil {
		return err
	}
	batches, err := batchesIn(s)
	for ; err == nil; batches++ {
		fmt.Println(batches)
		err = s.Commit(batchOf(batches))
	}
	return err
}

func writer(t *testing.T, path, limit string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), pathVariable+"="+path, limitVariable+"="+limit)
	return cmd
}

// wantBatches checks that a store has exactly the first batches, and no fewer than were acknowledged.
func wantBatches(t *testing.T, path, acknowledged string) {
	t.Helper()
	least, err := strconv.Atoi(acknowledged)
	check(t, err)
	s, want := open(t, path), model{}
	defer s.Close()
	batches, err := batchesIn(s)
	check(t, err)
	for number := range batches {
		want.apply(batchOf(number))
	}
	if batches < least || batches > least+1 || !want.isIn(t, s) {
		t.Fatalf("%d batches were acknowledged; the store has %d, or a part of one", least, batches)
	}
}

func TestKilledWhileItWrites(t *testing.T) {
	path := newPath(t)
	for range 25 {
		cmd := writer(t, path, "")
		pipe, err := cmd.StdoutPipe()
		check(t, err)
		check(t, cmd.Start())
		out := bufio.NewReader(pipe)
		_, err = out.Peek(1)
		check(t, err)
		// The writer does nothing but commit, so any moment is one of a write.
		time.AfterFunc(rand.N(5*time.Millisecond), func() { _ = cmd.Process.Kill() })
		printed, err := io.ReadAll(out)
		check(t, err)
		_ = cmd.Wait() // it was killed
		lines := strings.Fields(string(printed))
		wantBatches(t, path, lines[len(lines)-1])
	}
}

// A limit on the size of files stands for a full disk.
func TestFullDisk(t *testing.T) {
	path := newPath(t)
	printed, err := writer(t, path, strconv.Itoa(16*os.Getpagesize())).Output()
	check(t, err)
	lines := strings.Split(strings.TrimSpace(string(printed)), "\n")
	if end := lines[len(lines)-1]; !strings.HasPrefix(end, "damaged=false") || !strings.Contains(end, "too large") {
		t.Fatalf("the writer ends with %q", end)
	}
	wantBatches(t, path, lines[len(lines)-2])
	check(t, open(t, path).Commit(batchOf(0)))
}
