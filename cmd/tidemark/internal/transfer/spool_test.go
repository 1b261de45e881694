package transfer

import (
	"bytes"
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"tidemark/internal/exchange"
)

// A timeline that is too long for memory goes through a file, in order, and the file is deleted.
func TestLongTimelineGoesThroughAFile(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	var s spool
	body := strings.Repeat("x", 1<<20)
	fill := func(from, to int) {
		t.Helper()
		for seq := from; seq <= to; seq++ {
			if err := s.add(&exchange.Record{Timeline: "a", SeqID: exchange.Uint64(seq), Body: &body}); err != nil {
				t.Fatal(err)
			}
		}
	}
	fill(1, 17)
	if s.file == nil {
		t.Fatal("17 MiB are in memory")
	}
	var out bytes.Buffer
	w, chunks := exchange.NewWriter(&out), 0
	if err := s.moveTo(w, func() { chunks++ }); err != nil {
		t.Fatal(err)
	}
	body = "short"
	fill(18, 18)
	if err := errors.Join(s.moveTo(w, func() {}), w.Close()); err != nil {
		t.Fatal(err)
	}
	lines := exchange.NewReader(&out)
	for seq := exchange.Uint64(1); seq <= 18; seq++ {
		if record, _, err := lines.NextRecord(); err != nil || record.SeqID != seq {
			t.Fatalf("got %d, %v; want %d", record.SeqID, err, seq)
		}
	}
	if _, _, err := lines.NextRecord(); err != io.EOF || chunks < 2 {
		t.Errorf("at the end: %v, after %d chunks", err, chunks)
	}
	if err := s.close(); err != nil {
		t.Error(err)
	}
	if left, err := os.ReadDir(os.TempDir()); err != nil || len(left) > 0 {
		t.Errorf("left are %v, %v", left, err)
	}
}
