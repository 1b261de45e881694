package backup

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/increment"
)

// A backup says what it holds. Each missing or changed byte is damage, which is not the damage of a
// node's own data.
func TestFiles(t *testing.T) {
	t.Parallel()
	header := increment.Header{History: tidemark.History{Cluster: tidemark.ClusterID{1}, Epoch: 1}, After: 4, To: 5, Time: 7}
	var encoder increment.Encoder
	whole := encoder.Header(nil, &header)
	whole = encoder.Entry(whole, &raftlog.Entry{Index: 5, Term: 1, Kind: raftlog.EntryCommands, Data: []byte("x")})
	whole = encoder.End(whole)
	name := filepath.Join(t.TempDir(), "increment")
	write := func(content []byte) {
		t.Helper()
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(whole)
	want := File{Name: name, History: header.History, After: 4, To: 5, Time: 7, Bytes: int64(len(whole))}
	var progress atomic.Int64
	verifyFile := func(name string) (File, error) { return VerifyFile(name, &progress) }
	for what, read := range map[string]func(string) (File, error){"Open": Open, "VerifyFile": verifyFile} {
		if got, err := read(name); err != nil || got != want {
			t.Errorf("%s: %+v, %v; want %+v", what, got, err, want)
		}
	}
	if progress.Load() != want.Bytes {
		t.Errorf("counted %d of %d bytes", progress.Load(), want.Bytes)
	}
	// A byte of the format's number may also make it a newer format.
	found := func(err error) bool { return errors.Is(err, ErrDamaged) || errors.Is(err, tidemark.ErrNewerFormat) }
	for i := range whole {
		flipped := bytes.Clone(whole)
		flipped[i] ^= 1
		for _, damaged := range [][]byte{whole[:i], flipped} {
			write(damaged)
			if _, err := VerifyFile(name, nil); !found(err) || errors.Is(err, tidemark.ErrCorrupt) {
				t.Fatalf("byte %d: %v, want ErrDamaged", i, err)
			}
			if _, err := Verify(bytes.NewReader(damaged)); !found(err) {
				t.Fatalf("byte %d of a stream: %v, want ErrDamaged", i, err)
			}
		}
	}
	if _, err := Open(filepath.Dir(name)); err == nil || errors.Is(err, ErrDamaged) {
		t.Errorf("a directory: %v", err)
	}
}
