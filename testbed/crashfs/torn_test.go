package crashfs

import (
	"bytes"
	"io"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func create(t *testing.T, fs *FS, name string) vfs.File {
	t.Helper()
	f, err := fs.Create(name, vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func contents(t *testing.T, fs *FS, name string) []byte {
	t.Helper()
	f, err := fs.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	all, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	if stat, err := fs.Stat(name); err != nil || stat.Size() != int64(len(all)) {
		t.Fatalf("the size of %d bytes: %v", len(all), err)
	}
	return all
}

// A file whose pages can tear returns the bytes that were written, at any offset and size.
func TestTornFilesAreFiles(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	fs := NewTorn()
	f := create(t, fs, "f")
	var want []byte
	for range 200 {
		piece := make([]byte, 1+random.IntN(3000))
		for i := range piece {
			piece[i] = byte(random.Uint32())
		}
		if random.IntN(2) == 0 || len(want) == 0 {
			if n, err := f.Write(piece); err != nil || n != len(piece) {
				t.Fatalf("wrote %d of %d: %v", n, len(piece), err)
			}
			want = append(want, piece...)
			continue
		}
		at := random.IntN(len(want))
		piece = piece[:min(len(piece), len(want)-at)]
		if _, err := f.WriteAt(piece, int64(at)); err != nil {
			t.Fatal(err)
		}
		copy(want[at:], piece)
	}
	if got := contents(t, fs, "f"); !bytes.Equal(got, want) {
		t.Fatalf("%d bytes read are not the %d that were written", len(got), len(want))
	}
	part := make([]byte, 700)
	r, err := fs.Open("f")
	if err != nil {
		t.Fatal(err)
	}
	if n, err := r.ReadAt(part, int64(len(want)-500)); n != 500 || err != io.EOF || !bytes.Equal(part[:n], want[len(want)-500:]) {
		t.Fatalf("read %d bytes at the end: %v", n, err)
	}
}

// After a crash, an overwritten page that was not synced is old, new, or a mix of old and new
// sectors. A page after the old end of the file can be there in part. If everything unsynced
// survives, so does the whole file.
func TestPagesTear(t *testing.T) {
	fs := NewTorn()
	root, err := fs.OpenDir("")
	if err != nil {
		t.Fatal(err)
	}
	f := create(t, fs, "f")
	old, fresh := bytes.Repeat([]byte("o"), blockSize), bytes.Repeat([]byte("n"), 2*blockSize)
	if _, err := f.Write(old); err != nil {
		t.Fatal(err)
	}
	for _, synced := range []vfs.File{f, root} {
		if err := synced.Sync(); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := f.WriteAt(fresh, 0); err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(2, 2))
	if got := contents(t, fs.CrashClone(vfs.CrashCloneCfg{}), "f"); !bytes.Equal(got, old) {
		t.Errorf("what was synced is %d bytes", len(got))
	}
	if got := contents(t, fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: random}), "f"); !bytes.Equal(got, fresh) {
		t.Errorf("all that was written is %d bytes", len(got))
	}
	tornPage, tornEnd := false, false
	for range 20 {
		got := contents(t, fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: random}), "f")
		for at := 0; at < len(got); at += sectorSize {
			sector := got[at:min(len(got), at+sectorSize)]
			if bytes.Count(sector, sector[:1]) != sectorSize || !bytes.Contains([]byte("on\x00"), sector[:1]) {
				t.Fatalf("the sector at %d is %q", at, sector)
			}
		}
		first := got[:blockSize]
		tornPage = tornPage || bytes.ContainsRune(first, 'o') && bytes.ContainsRune(first, 'n')
		tornEnd = tornEnd || len(got)%blockSize != 0 && bytes.IndexByte(got[blockSize:], 0) >= 0
	}
	if !tornPage || !tornEnd {
		t.Errorf("a page torn: %v, an end torn: %v", tornPage, tornEnd)
	}
}
