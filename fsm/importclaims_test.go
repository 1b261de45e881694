package fsm

import (
	"errors"
	"testing"

	"tidemark"
	"tidemark/internal/testbed/crashfs"
)

func benchAt(t testing.TB, level uint32) *bench {
	b := newBench(t, crashfs.New())
	b.next(RaiseLevel{Level: level}.Encode())
	return b
}

func (b *bench) mustImport(c Import) {
	b.t.Helper()
	if result := b.next(c.Encode())[0].(ImportResult); result.Err != nil {
		b.t.Fatal(result.Err)
	}
}

// The original hash of an imported message cannot be verified. It must not make the message pass for a revision, also
// in the log of an older version.
func TestImportedHashOfARequestIsNoRevision(t *testing.T) {
	t.Parallel()
	for _, level := range []uint32{LevelRevisedImports, Level} {
		b := benchAt(t, level)
		redaction := Revise{Draft: draft(moved, "m1", ""), SeqID: 1, Redact: true}
		claim := &tidemark.Revision{Number: 1, Original: tidemark.RevisionRequestHash(1, true, &redaction.Draft)}
		b.mustImport(Import{Timeline: moved, First: 1, Items: []ImportItem{{Draft: draft("", "m1", ""), Revision: claim}}})
		if result := b.next(redaction.Encode())[0].(ReviseResult); !errors.Is(result.Err, tidemark.ErrMessageIDConflict) {
			t.Errorf("level %d: %+v", level, result)
		}
	}
}
