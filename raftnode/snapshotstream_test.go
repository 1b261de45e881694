package raftnode

import (
	"errors"
	"fmt"
	"io"
	"testing"
	"testing/iotest"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
)

func TestStreamsHoldTheLogAndAreReleased(t *testing.T) {
	t.Parallel()
	now := time.Unix(1000, 0)
	f := forgetfulAdapter(&now)
	_, one, err := f.store.Open(currentID)
	if err != nil {
		t.Fatal(err)
	}
	_, two, err := f.store.Open(currentID)
	if err != nil {
		t.Fatal(err)
	}
	f.apply([]*raft.Log{commandLog(9, 2, 2, "d")})
	now = now.Add(10 * time.Second)
	f.apply([]*raft.Log{commandLog(10, 2, 2, "e")})
	if got := f.retention.deletable(100); got != 4 {
		t.Fatalf("deletable up to %d while a snapshot of 5 is being read, whose term the next entries need", got)
	}
	if !f.store.sending() || f.machine.(*fakeMachine).open != 2 {
		t.Fatal("two streams are not open")
	}
	if err := errors.Join(one.Close(), one.Close(), two.Close()); err != nil {
		t.Fatal(err)
	}
	if f.store.sending() || f.machine.(*fakeMachine).open != 0 {
		t.Fatal("streams are left open")
	}
	now = now.Add(holdTime + time.Second)
	if got := f.retention.deletable(100); got != 10 {
		t.Fatalf("deletable up to %d long after", got)
	}
}

// The log is kept from before the checkpoint is taken until the receiver has installed it, which may
// take much longer than to read it, and has had the time to ask for what comes after it.
func TestLogIsKeptWhileASnapshotIsOpenedAndInstalled(t *testing.T) {
	t.Parallel()
	now := time.Unix(1000, 0)
	f := forgetfulAdapter(&now)
	f.retention.observe(9, 100)
	now = now.Add(10 * time.Second)
	f.retention.observe(10, 100)
	opening := uint64(10)
	f.machine.(*fakeMachine).snapshotReader = func(r io.Reader) io.Reader {
		now = now.Add(2 * holdTime) // a slow checkpoint
		opening = f.retention.deletable(100)
		return r
	}
	_, stream, err := f.store.Open(currentID)
	if err != nil {
		t.Fatal(err)
	}
	if opening != 4 {
		t.Errorf("deletable up to %d while a snapshot of 5 is opened", opening)
	}
	now = now.Add(10 * holdTime)
	if _, err := io.Copy(io.Discard, stream); err != nil {
		t.Fatal(err)
	}
	now = now.Add(100 * holdTime)
	if got := f.retention.deletable(100); got != 4 {
		t.Errorf("deletable up to %d while a snapshot takes long to install", got)
	}
	if err := stream.Close(); err != nil {
		t.Fatal(err)
	}
	now = now.Add(100 * holdTime)
	if got := f.retention.deletable(100); got != 4 {
		t.Errorf("deletable up to %d when a snapshot that took long is installed", got)
	}
	now = now.Add(100 * holdTime)
	if got := f.retention.deletable(100); got != 10 {
		t.Errorf("deletable up to %d long after a snapshot was installed", got)
	}
}

// A node whose disk is nearly full gives a receiver that stopped reading no more time than it took
// to read.
func TestLogIsNotKeptForASlowReceiverOnAFullDisk(t *testing.T) {
	t.Parallel()
	now := time.Unix(1000, 0)
	f := forgetfulAdapter(&now)
	f.retention.diskLow = true
	_, stream, err := f.store.Open(currentID)
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Close()
	f.retention.observe(9, 100)
	now = now.Add(10 * holdTime)
	f.retention.observe(10, 100)
	if _, err := io.Copy(io.Discard, stream); err != nil {
		t.Fatal(err)
	}
	now = now.Add(9 * holdTime)
	if got := f.retention.deletable(100); got != 4 {
		t.Errorf("deletable up to %d while the receiver has its time", got)
	}
	now = now.Add(2 * holdTime)
	if got := f.retention.deletable(100); got != 10 {
		t.Errorf("deletable up to %d long after the receiver stopped reading", got)
	}
	if err := stream.Close(); err != nil {
		t.Fatal(err)
	}
	if got := f.retention.deletable(100); got != 10 {
		t.Errorf("deletable up to %d when the receiver answers, and the entries are gone", got)
	}
}

// A snapshot that cannot be opened holds no log.
func TestLogIsNotKeptForASnapshotThatWasNotOpened(t *testing.T) {
	t.Parallel()
	f := sourceAdapter()
	m := f.machine.(*fakeMachine)
	m.state.Applied.Membership = []byte("no members")
	if _, _, err := f.store.Open(currentID); err == nil {
		t.Fatal("a snapshot without members was opened")
	}
	if len(f.retention.holds) != 0 || m.open != 0 {
		t.Errorf("%d holds and %d snapshots are left", len(f.retention.holds), m.open)
	}
}

// A leader whose disk has damaged a table does not try forever to send it.
func TestDamagedSnapshotEndsItsSender(t *testing.T) {
	t.Parallel()
	f := sourceAdapter()
	damage := fmt.Errorf("%w: file 000007.sst", tidemark.ErrCorrupt)
	f.machine.(*fakeMachine).snapshotReader = func(io.Reader) io.Reader { return iotest.ErrReader(damage) }
	_, stream, err := f.store.Open(currentID)
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Close()
	defer func() {
		if end, _ := recover().(fatalPanic); !errors.Is(end.err, damage) {
			t.Errorf("ended with %v", end.err)
		}
	}()
	_, _ = io.Copy(io.Discard, stream)
}
