package engine

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/testbed/depth"
)

// newStore opens a store with a key of 500 bytes, committed at an index.
func newStore(t testing.TB, fs FS, index uint64) *DB {
	t.Helper()
	db := open(t, testOptions(t, fs))
	t.Cleanup(func() { mustClose(t, db) })
	db.commitPairs(t, index, ordered("a"), strings.Repeat("x", 500))
	return db
}

// streamOf returns the whole stream of a snapshot, read in pieces of random size.
func streamOf(t *testing.T, s *DB) []byte {
	t.Helper()
	snapshot, err := s.OpenSnapshot()
	if err != nil {
		t.Fatal(err)
	}
	if s.Metrics().OpenSnapshots != 1 {
		t.Error("the open snapshot is not counted")
	}
	var stream []byte
	for rng := rand.New(rand.NewPCG(1, 1)); ; {
		piece := make([]byte, 1+rng.IntN(300))
		n, err := snapshot.Read(piece)
		stream = append(stream, piece[:n]...)
		if err == io.EOF {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if int64(len(stream)) != snapshot.Size() {
		t.Errorf("the stream has %d bytes; Size said %d", len(stream), snapshot.Size())
	}
	if err := errors.Join(snapshot.Close(), snapshot.Close()); err != nil {
		t.Error(err)
	}
	if _, err := s.fs.Stat(snapshot.dir); err == nil {
		t.Error("the closed snapshot's files are still there")
	}
	return stream
}

// receive writes a stream in pieces, and reports the error that refuses it.
func receive(t *testing.T, s *DB, stream []byte, piece int) error {
	t.Helper()
	in, err := s.Receive()
	if err != nil {
		t.Fatal(err)
	}
	for part := range slices.Chunk(stream, piece) {
		if _, err = in.Write(part); err != nil {
			break
		}
	}
	if err == nil {
		_, err = in.Finish()
	}
	if err == nil {
		err = s.Install(in)
	}
	if abort := errors.Join(in.Abort(), in.Abort()); abort != nil {
		t.Errorf("abort: %v", abort)
	}
	if err != nil && s.Install(in) == nil {
		t.Error("an aborted snapshot was installed")
	}
	return err
}

// TestStreamInPieces: the stream means the same however it is cut.
func TestStreamInPieces(t *testing.T) {
	t.Parallel()
	stream := streamOf(t, newStore(t, vfs.NewMem(), 7))
	for _, piece := range []int{1, 7, 4096, len(stream)} {
		s := newStore(t, vfs.NewMem(), 5)
		if err := receive(t, s, stream, piece); err != nil {
			t.Fatalf("in pieces of %d: %v", piece, err)
		}
		if s.Index() != 7 || s.DurableIndex() != 7 {
			t.Errorf("in pieces of %d: index %d, durable %d", piece, s.Index(), s.DurableIndex())
		}
		if got := s.value(t, ordered("a")); len(got) != 500 {
			t.Errorf("in pieces of %d: the value is %s", piece, got)
		}
	}
}

// TestLateSyncOfOldGeneration: a sync that ends after a snapshot of an earlier index
// was installed says nothing about the new generation.
func TestLateSyncOfOldGeneration(t *testing.T) {
	t.Parallel()
	stream := streamOf(t, newStore(t, vfs.NewMem(), 3))
	s := newStore(t, vfs.NewMem(), 5)
	old := s.generation
	if err := old.sync(); err != nil {
		t.Fatal(err)
	}
	if err := receive(t, s, stream, 1000); err != nil {
		t.Fatal(err)
	}
	if err := s.noteDurable(old); err != nil {
		t.Fatal(err)
	}
	c, found, err := readCurrent(s.fs, s.dir, 3)
	if err != nil || !found || c.durable != 3 || c.generation != s.generation.number {
		t.Errorf("CURRENT says %+v, %t, %v; want index 3 of generation %d", c, found, err, s.generation.number)
	}
}

// TestDamagedStream cuts a stream at each byte, flips a bit of each, and adds one. Each is refused, and leaves nothing behind.
func TestDamagedStream(t *testing.T) {
	t.Parallel()
	stream := streamOf(t, newStore(t, vfs.NewMem(), 7))
	fs := vfs.NewMem()
	s := newStore(t, fs, 5)
	refuse := func(what string, at int, damaged []byte) {
		t.Helper()
		err := receive(t, s, damaged, 1<<10)
		if !errors.Is(err, tidemark.ErrCorrupt) && !errors.Is(err, tidemark.ErrNewerFormat) {
			t.Fatalf("%s at byte %d of %d: got %v, want ErrCorrupt", what, at, len(stream), err)
		}
		if _, err := VerifySnapshot(struct{ io.Reader }{bytes.NewReader(damaged)}, testLayout().Index); !errors.Is(err, tidemark.ErrCorrupt) && !errors.Is(err, tidemark.ErrNewerFormat) {
			t.Fatalf("%s at byte %d of %d is verified: %v", what, at, len(stream), err)
		}
	}
	for at := range depth.Points(len(stream)) {
		refuse("cut", at, stream[:at])
		damaged := bytes.Clone(stream)
		damaged[at] ^= 1 << (at % 8)
		refuse("flip", at, damaged)
	}
	refuse("more", len(stream), append(bytes.Clone(stream), 0))
	if s.Index() != 5 {
		t.Errorf("index %d is in force, want 5", s.Index())
	}
	names, err := fs.List("store")
	if err != nil || len(names) != 2 {
		t.Errorf("left behind: %v, %v", names, err)
	}
}

// forge makes a stream of arbitrary files that is whole as far as its checksums go.
func forge(record []byte, names []string, contents map[string][]byte) []byte {
	files := make([]streamFile, len(names))
	for i, name := range names {
		files[i] = streamFile{name: name, size: uint64(len(contents[name]))}
	}
	b := appendStreamHeader(nil, &streamHeader{total: streamSize(record, files), files: uint32(len(files)), record: record})
	for i := range files {
		b = appendFileHeader(b, &files[i])
		b = append(b, contents[files[i].name]...)
		b = appendCRC(b, contents[files[i].name])
	}
	sum := sha256.Sum256(b)
	return append(b, sum[:]...)
}

// TestHostileStream: names that lead elsewhere, twice the same, or none, are refused
// before a file is made.
func TestHostileStream(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	s := newStore(t, fs, 5)
	if err := fs.MkdirAll("outside", 0o755); err != nil {
		t.Fatal(err)
	}
	for _, names := range [][]string{
		{"../CURRENT"}, {"../../outside/x"}, {"/outside/x"}, {"a/b"}, {".."}, {"."}, {""}, {".hidden"}, {"a\x00b"}, {`a\b`}, {"a:b"}, {"é"},
		{strings.Repeat("x", maxStreamName+1)}, {"b", "a"}, {"a", "a"}, {},
	} {
		err := receive(t, s, forge(recordOf(9), names, nil), 100)
		if !errors.Is(err, tidemark.ErrCorrupt) {
			t.Errorf("%q: got %v, want ErrCorrupt", names, err)
		}
	}
	for dir, want := range map[string]int{"store": 2, "outside": 0} {
		if found, err := fs.List(dir); err != nil || len(found) != want {
			t.Errorf("%s holds %v, %v", dir, found, err)
		}
	}
}

// TestForgedStream: a stream that is whole, but not of a sound store, is refused by
// what is in it.
func TestForgedStream(t *testing.T) {
	t.Parallel()
	source := newStore(t, vfs.NewMem(), 7)
	rng := rand.New(rand.NewPCG(1, 2))
	for i := range 10 {
		body := make([]byte, 5000) // together more than a block
		for at := range body {
			body[at] = byte(rng.Uint32())
		}
		source.commitPairs(t, 7, ordered(fmt.Sprint(i)), string(body))
	}
	stream := streamOf(t, source)
	names, contents := takeApart(t, stream)
	if !bytes.Equal(forge(recordOf(7), names, contents), stream) {
		t.Fatal("the forger does not make the store's own stream")
	}
	s := newStore(t, vfs.NewMem(), 5)
	refuse := func(what string, forged []byte, want error, word string) {
		t.Helper()
		if err := receive(t, s, forged, 1000); !errors.Is(err, want) || !strings.Contains(err.Error(), word) {
			t.Errorf("%s: got %v, want %v that says %q", what, err, want, word)
		}
	}
	refuse("index that is not held", forge(recordOf(8), names, contents), tidemark.ErrCorrupt, "index 7")
	refuse("malformed record", forge([]byte("x"), names, contents), tidemark.ErrCorrupt, "record")
	newer := forge(recordOf(7), names, contents)
	binary.BigEndian.PutUint32(newer[len(streamMagic):], streamFormat+1)
	refuse("newer format", newer, tidemark.ErrNewerFormat, "format 2")

	tables := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.HasSuffix(name, ".sst") })
	table := slices.MaxFunc(tables, func(a, b string) int { return len(contents[a]) - len(contents[b]) })
	rotten := bytes.Clone(contents[table])
	rotten[25_000] ^= 1 // in a block of bodies, which opening the store does not read
	sound := contents[table]
	contents[table] = rotten
	forged := forge(recordOf(7), names, contents)
	refuse("table that was damaged at its source", forged, tidemark.ErrCorrupt, table)
	if _, err := VerifySnapshot(struct{ io.Reader }{bytes.NewReader(forged)}, testLayout().Index); err != nil {
		t.Errorf("the stream itself is whole: %v", err)
	}
	if _, err := VerifySnapshot(bytes.NewReader(forged), testLayout().Index); !errors.Is(err, tidemark.ErrCorrupt) || !strings.Contains(err.Error(), table) {
		t.Errorf("a table in a file that was damaged at its source: %v", err)
	}
	verified, err := VerifySnapshot(bytes.NewReader(stream), testLayout().Index)
	header, headerErr := ReadSnapshotHeader(bytes.NewReader(stream))
	if err := errors.Join(err, headerErr); err != nil || !bytes.Equal(verified, recordOf(7)) || !bytes.Equal(header, recordOf(7)) {
		t.Errorf("a sound stream: %x and %x, %v", verified, header, err)
	}
	contents[table] = sound
	refuse("missing table", forge(recordOf(7), slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == table }), contents), tidemark.ErrCorrupt, "000")
	if s.Index() != 5 {
		t.Errorf("index %d is in force, want 5", s.Index())
	}
}

// takeApart returns the files of a sound stream.
func takeApart(t *testing.T, stream []byte) (names []string, contents map[string][]byte) {
	t.Helper()
	h, rest, err := parseStreamFixed(stream[:streamFixed])
	if err != nil {
		t.Fatal(err)
	}
	contents = make(map[string][]byte)
	at, last := streamFixed+rest, ""
	for range h.files {
		size := 2 + int(binary.BigEndian.Uint16(stream[at:])) + 8 + 4
		f, err := parseFileHeader(stream[at:at+size], last)
		if err != nil {
			t.Fatal(err)
		}
		at += size
		contents[f.name] = stream[at : at+int(f.size)]
		at += int(f.size) + 4
		names, last = append(names, f.name), f.name
	}
	if at+streamTrailer != len(stream) {
		t.Fatalf("the files end at %d of %d", at, len(stream))
	}
	return names, contents
}

// FuzzReceive: arbitrary bytes after a sound beginning never panic, and are never installed.
func FuzzReceive(f *testing.F) {
	f.Add([]byte{}, uint16(0))
	f.Add(forge(recordOf(1), []string{"a"}, map[string][]byte{"a": []byte("x")}), uint16(0))
	f.Add([]byte{0, 1, 'a'}, uint16(100))
	s := open(f, testOptions(f, vfs.NewMem()))
	sound := forge(recordOf(1), []string{"a", "b"}, map[string][]byte{"a": []byte("hello")})
	f.Fuzz(func(t *testing.T, tail []byte, keep uint16) {
		stream := append(bytes.Clone(sound[:min(int(keep), len(sound))]), tail...)
		if err := receive(t, s, stream, 64); err == nil {
			t.Error("it was installed")
		}
		_, _ = VerifySnapshot(bytes.NewReader(stream), testLayout().Index)
		_, _ = ReadSnapshotHeader(bytes.NewReader(stream))
	})
}
