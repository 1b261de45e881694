package engine

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/testbed/crashfs"
)

// commitIntoLog commits a key through the log of the database, synced. A stored directory may have such a log.
func (db *DB) commitIntoLog(t *testing.T, index uint64, key, value string) {
	t.Helper()
	g := db.generation
	batch := g.db.NewBatch()
	err := errors.Join(
		batch.LogData(recordOf(index-1), nil),
		batch.Set([]byte(key), []byte(value), nil),
		batch.Set(g.layout.CommitKey, recordOf(index), nil),
		batch.Commit(pebble.Sync),
	)
	if err != nil {
		t.Fatal(err)
	}
	g.last.Store(&commit{number: index, index: index, record: recordOf(index)})
	g.raiseDurable(g.last.Load())
	if err := db.noteDurable(g); err != nil {
		t.Fatal(err)
	}
}

// TestDamagedTableIsNotSent flips a bit of a table that nobody reads meanwhile. The sender of a snapshot finds
// it, and names the table.
func TestDamagedTableIsNotSent(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	s := newStore(t, fs, 7)
	s.commitPairs(t, 7, ordered("a"), strings.Repeat("x", 50_000))
	streamOf(t, s) // makes a table of it
	tables, err := liveTables(s.generation.db)
	if err != nil || len(tables) == 0 {
		t.Fatal(tables, err)
	}
	file, err := fs.OpenReadWrite(fs.PathJoin(s.generation.dir, tables[0]), vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	first := make([]byte, 1)
	_, err = file.ReadAt(first, 0)
	if err == nil {
		_, err = file.WriteAt([]byte{first[0] ^ 1}, 0)
	}
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
	snapshot, err := s.OpenSnapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer snapshot.Close()
	_, err = io.Copy(io.Discard, snapshot)
	if !errors.Is(err, tidemark.ErrCorrupt) || !strings.Contains(err.Error(), tables[0]) {
		t.Errorf("sent a damaged table: %v", err)
	}
}

// TestDamagedLog flips a bit in, cuts and removes the log that a dead process has left, all of
// it synced. The store is refused, and the log is named, unless nothing was lost.
func TestDamagedLog(t *testing.T) {
	t.Parallel()
	const last = 40
	fs := crashfs.New()
	db := open(t, testOptions(t, fs))
	defer mustClose(t, db)
	for index := range uint64(last) {
		db.commitIntoLog(t, index+1, ordered(fmt.Sprint(index)), strings.Repeat("x", 500))
	}
	sound := open(t, testOptions(t, fs.CrashClone(vfs.CrashCloneCfg{})))
	if got := sound.value(t, ordered("39")); sound.Index() != last || len(got) != 500 {
		t.Errorf("without damage the store holds index %d, and the last value is %s", sound.Index(), got)
	}
	mustClose(t, sound)
	damages := map[string]func(data []byte) []byte{
		"cut in the middle": func(data []byte) []byte { return data[:len(data)/2] },
		"cut to nothing":    func([]byte) []byte { return nil },
		"remove":            nil,
	}
	for at := 0.01; at <= 1; at += 0.07 {
		damages[fmt.Sprintf("flip at %.2f", at)] = func(data []byte) []byte {
			flipped := bytes.Clone(data)
			flipped[int(at*float64(len(data)))] ^= 0x10
			return flipped
		}
	}
	for name, damage := range damages {
		left := fs.CrashClone(vfs.CrashCloneCfg{})
		path := damageLog(t, left, damage)
		again, err := Open("store", testOptions(t, left))
		if err == nil {
			t.Errorf("%s: the store opened at index %d of %d", name, again.Index(), last)
			mustClose(t, again)
			continue
		}
		named := strings.Contains(err.Error(), filepath.Base(path)) || strings.HasPrefix(name, "remove") ||
			strings.HasPrefix(name, "cut to")
		if !errors.Is(err, tidemark.ErrCorrupt) || !named {
			t.Errorf("%s: got %v; want ErrCorrupt that names %s", name, err, filepath.Base(path))
		}
	}
}

// damageLog changes what was written of the log, or removes the log, and returns its path.
func damageLog(t *testing.T, fs FS, damage func([]byte) []byte) string {
	t.Helper()
	dir := "store/generation-000001"
	names, err := fs.List(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		path := fs.PathJoin(dir, name)
		if !strings.HasSuffix(name, ".log") {
			continue
		}
		file, err := fs.Open(path)
		if err != nil {
			t.Fatal(err)
		}
		data, err := io.ReadAll(file)
		if err := errors.Join(err, file.Close()); err != nil {
			t.Fatal(err)
		}
		if data = bytes.TrimRight(data, "\x00"); len(data) < 100 {
			continue
		}
		if damage == nil {
			err = fs.Remove(path)
		} else {
			err = writeFileSync(fs, path, damage(data))
		}
		if err != nil {
			t.Fatal(err)
		}
		return path
	}
	t.Fatal("there is no log")
	return ""
}
