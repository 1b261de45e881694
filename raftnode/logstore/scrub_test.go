package logstore

import (
	"bytes"
	"errors"
	"os"
	"testing"

	"github.com/hashicorp/raft"

	"tidemark"
)

// firstInFiles returns the first of the entries up to last whose data is in a file.
func firstInFiles(t *testing.T, dir string, last uint64) uint64 {
	t.Helper()
	files := readFiles(t, dir)
	for _, entry := range testEntries(1, last, 1) {
		for _, content := range files {
			if len(entry.Data) >= 8 && bytes.Contains(content, entry.Data) {
				return entry.Index
			}
		}
	}
	return 0
}

// Deleted entries leave the files, in a sealed segment and in the last one. The others stay, also after a start.
func TestScrub(t *testing.T) {
	t.Parallel()
	forKinds(t, func(t *testing.T, o Options) {
		o.Durable = func() uint64 { return 400 }
		s := mustOpen(t, o)
		mustAppend(t, s, 1, 400, 1)
		for _, first := range []uint64{50, 390} {
			noError(t, s.Log().DeleteRange(1, first-1))
			if firstInFiles(t, o.Dir, 400) == first {
				t.Fatal("the deletion has left nothing to scrub")
			}
			if before, err := s.Scrub(); before != first || err != nil {
				t.Fatalf("scrubbed before %d, %v; want %d", before, err, first)
			}
			if left := firstInFiles(t, o.Dir, 400); left != first {
				t.Errorf("the files have entry %d; the log begins at %d", left, first)
			}
			s = reopen(t, s)
			mustHold(t, s, first, 400, term(1))
		}
		mustAppend(t, s, 401, 420, 1)
		mustHold(t, reopen(t, s), 390, 420, term(1))
	})
}

// With zeros in it, the last append would count as torn at the next start.
func TestScrubSparesTheLastAppend(t *testing.T) {
	t.Parallel()
	o := testOptions(t, WAL)
	o.Durable = func() uint64 { return 10 }
	s := mustOpen(t, o)
	mustAppend(t, s, 1, 5, 1)
	noError(t, s.Log().StoreLogs(testEntries(6, 10, 1)))
	noError(t, s.Log().DeleteRange(1, 9))
	if before, err := s.Scrub(); before != 6 || err != nil || firstInFiles(t, o.Dir, 10) != 6 {
		t.Fatalf("scrubbed before %d, %v", before, err)
	}
	s = reopen(t, s)
	mustHold(t, s, 10, 10, term(1))
	mustAppend(t, s, 11, 11, 1)
	if before, err := s.Scrub(); before != 10 || err != nil || firstInFiles(t, o.Dir, 11) != 10 {
		t.Fatalf("scrubbed before %d, %v", before, err)
	}
	mustHold(t, reopen(t, s), 10, 11, term(1))
}

// A start does not read the applied part of a long log. Damage there ends the process later, and is never returned.
func TestOldSegmentsAreCheckedAfterTheStart(t *testing.T) {
	t.Parallel()
	o := testOptions(t, WAL)
	o.checkedAtOnce = 1
	o.Durable = func() uint64 { return 900 }
	s := mustOpen(t, o)
	mustAppend(t, s, 1, 1000, 1)
	s = reopen(t, s)
	mustHold(t, s, 1, 1000, term(1))
	noError(t, s.Close())
	damaged := func(index uint64) Options {
		o := o
		o.Dir = copyDir(t, o.Dir)
		path, at := fileWith(t, o.Dir, testEntry(index, 1, sizeOf(index)).Data)
		alter(t, path, func(b []byte) { b[at] ^= 1 })
		return o
	}
	if _, err := Open(damaged(901)); !errors.Is(err, tidemark.ErrCorrupt) {
		t.Errorf("with damage in an entry that is not applied: %v", err)
	}
	missing := damaged(301)
	path, _ := frameOf(t, missing.logPath(), 301)
	noError(t, os.Remove(path))
	if _, err := Open(missing); !errors.Is(err, tidemark.ErrCorrupt) {
		t.Errorf("without an old segment: %v", err)
	}
	old, fatals := damaged(301), newFatals()
	old.Fatal = fatals.hook
	if err := Read(old, func(*raft.Log) error { return nil }); !errors.Is(err, tidemark.ErrCorrupt) {
		t.Errorf("Read: %v", err)
	}
	mustOpen(t, old)
	if err := fatals.wait(t); !errors.Is(err, tidemark.ErrCorrupt) {
		t.Errorf("with damage in an old entry: %v", err)
	}
}
