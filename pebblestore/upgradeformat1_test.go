package pebblestore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/testbed/crashfs"
)

// asFormat1 deletes from a closed store what format 1 did not have.
func asFormat1(t *testing.T, fsys vfs.FS) {
	t.Helper()
	changeDatabase(t, fsys, func(batch *pebble.Batch) error {
		return errors.Join(
			batch.DeleteRange([]byte{tableSender}, []byte{tableEnd}, nil),
			batch.Set(keyFormat, binary.BigEndian.AppendUint32(nil, 1), nil),
		)
	})
	lines := strings.Split(readCurrent(t, fsys), "\n")
	lines[0] = "tidemark store 1"
	text := strings.Join(lines[:3], "\n") + "\n"
	text += fmt.Sprintf("crc32c %08x\n", crc32.Checksum([]byte(text), crc32.MakeTable(crc32.Castagnoli)))
	file, err := fsys.Create("store/CURRENT", vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	_, err = file.Write([]byte(text))
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		t.Fatal(err)
	}
}

func readCurrent(t *testing.T, fsys vfs.FS) string {
	t.Helper()
	file, err := fsys.Open("store/CURRENT")
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(file)
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A store of format 1 is brought to the present one when it is opened, also after a
// crash in the middle, and counts what is unread as if it had been so from the start.
func TestFormat1IsBroughtToThePresentOne(t *testing.T) {
	t.Parallel()
	fsys := crashfs.New()
	s, err := Open("store", testOptions(fsys))
	if err != nil {
		t.Fatal(err)
	}
	const messages = 60
	for i := range messages {
		b := s.NewBatch()
		id := tidemark.TimelineID(fmt.Sprint("conv/", i%3))
		h, exists, err := b.Head(id)
		if err != nil {
			t.Fatal(err)
		}
		if !exists {
			h = b.CreateTimeline(id, 1)
		}
		m := tidemark.Message{
			Draft: tidemark.Draft{Timeline: id, ID: tidemark.MessageID(fmt.Sprint("m", i)), Sender: fmt.Sprintf("user%d#%d", i%2, i%5), ClientTime: tidemark.NoTime},
			SeqID: h.Last + 1, ServerTime: 1,
		}
		content := m.Hash(tidemark.HashPayload(nil))
		m.Digest = tidemark.NextDigest(h.Digest, m.SeqID, m.ServerTime, m.ID, content)
		b.PutMessage(h.Number, &m, content)
		h.Last, h.Digest, h.Bytes = m.SeqID, m.Digest, h.Bytes+uint64(m.Size())
		b.PutHead(h)
		b.PutCursor(h.Number, tidemark.Cursor{Reader: "user0#tablet", UpdatedTime: 1})
		b.SetApplied(raftlog.Applied{Index: uint64(i + 1), Term: 1})
		if err := b.Commit(); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	asFormat1(t, fsys)
	clone := fsys.CrashClone(vfs.CrashCloneCfg{})
	for name, fsys := range map[string]vfs.FS{"as it was": fsys, "after a crash": clone} {
		s, err := Open("store", testOptions(fsys))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if _, err := s.Check(nil); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if s.Level() != FirstLevel || s.Applied().Index != messages {
			t.Errorf("%s: level %d, index %d", name, s.Level(), s.Applied().Index)
		}
		page, err := s.CursorsByReader("user0#tablet", 0, 10)
		if err != nil || len(page.Unread) != 3 || page.Unread[0] != 10 || page.Unread[1] != 10 || page.Unread[2] != 10 {
			t.Errorf("%s: unread is %v, %v; want ten of twenty in each", name, page.Unread, err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if text := readCurrent(t, fsys); !strings.HasPrefix(text, fmt.Sprintf("tidemark store %d\n", storeFormat)) {
			t.Errorf("%s: CURRENT says %q", name, text)
		}
	}
}

// What is flushed right after a migration is in force when a sync has returned, though
// what was migrated is in memory still.
func TestFlushBehindAMigration(t *testing.T) {
	t.Parallel()
	fsys := crashfs.New()
	s, err := Open("store", testOptions(fsys))
	if err != nil {
		t.Fatal(err)
	}
	apply := func(index uint64) {
		t.Helper()
		b := s.NewBatch()
		h := b.CreateTimeline(tidemark.TimelineID(fmt.Sprint("conv/", index)), 1)
		m := tidemark.Message{Draft: tidemark.Draft{ID: "m", Sender: "alice", ClientTime: tidemark.NoTime}, SeqID: 1, ServerTime: 1}
		content := m.Hash(tidemark.HashPayload(nil))
		m.Digest = tidemark.NextDigest(h.Digest, m.SeqID, m.ServerTime, m.ID, content)
		b.PutMessage(h.Number, &m, content)
		h.Last, h.Digest = m.SeqID, m.Digest
		b.PutHead(h)
		b.SetApplied(raftlog.Applied{Index: index, Term: 1})
		if err := errors.Join(b.Commit(), s.Sync()); err != nil {
			t.Fatal(err)
		}
	}
	apply(1)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	asFormat1(t, fsys)
	if s, err = Open("store", testOptions(fsys)); err != nil {
		t.Fatal(err)
	}
	apply(2)
	left, err := Open("store", testOptions(fsys.CrashClone(vfs.CrashCloneCfg{})))
	if err != nil {
		t.Fatal(err)
	}
	if left.Applied().Index != 2 {
		t.Errorf("index %d is left, want 2", left.Applied().Index)
	}
	if err := errors.Join(left.Close(), s.Close()); err != nil {
		t.Fatal(err)
	}
}
