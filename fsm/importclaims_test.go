package fsm

import (
	"errors"
	"fmt"
	"testing"

	"tidemark"
	"tidemark/testbed/crashfs"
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
// in a log of a lower feature level.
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

// withArchivedIDs returns a timeline with the ids m1 to m20, of which all but the last are archived.
func withArchivedIDs(t *testing.T) *archiveBench {
	b := newArchiveBench(t)
	b.raise()
	for i := range 20 {
		b.do(appendOf(moved, fmt.Sprint("m", i+1), "first"))
	}
	if b.archive(moved); len(b.contents) != 1 {
		t.Fatal("nothing was archived")
	}
	return b
}

// muchLater is after the time for which an append recognizes the id of an archived message.
const muchLater = 700_000

func TestImportDoublesNoArchivedID(t *testing.T) {
	t.Parallel()
	b := withArchivedIDs(t)
	b.mustApply(entryOf(muchLater, CleanUp{}.Encode()))
	one := func(seq tidemark.SeqID, id string) []byte {
		item := ImportItem{Draft: draft("", id, "second"), ServerTime: muchLater * 1e9}
		return Import{Timeline: moved, First: seq, Items: []ImportItem{item}}.Encode()
	}
	if result, thaws := b.thawing(one(21, "a new one")); result.(ImportResult).Err != nil || thaws != 0 {
		t.Errorf("a new id: %+v after %d thaws", result, thaws)
	}
	if result, _ := b.thawing(one(22, "m7")); !errors.Is(result.(ImportResult).Err, tidemark.ErrMessageIDConflict) {
		t.Errorf("an archived id: %+v", result)
	}
}

// An append may take the id of an archived message. The export has it twice then, and can be imported.
func TestExportWithAnIDTwiceIsImported(t *testing.T) {
	t.Parallel()
	source := withArchivedIDs(t)
	source.mustApply(entryOf(muchLater, CleanUp{}.Encode(), appendOf(moved, "m7", "second")))
	for object, content := range source.contents {
		source.do(Thaw{Object: object.String(), Content: content}.Encode())
	}
	export := exportOf(t, source.bench)
	for _, split := range []int{1, 20} { // in one command, and in two
		target := benchAt(t, Level)
		rest := Import{Timeline: moved, First: tidemark.SeqID(split + 1), Items: export.Items[split:]}
		target.mustImport(Import{Timeline: moved, First: 1, Items: export.Items[:split]})
		target.mustImport(rest)
		target.mustImport(export)
		compareMoved(t, source.bench, target, false)
		target.next(Trim{Timeline: moved, First: 10}.Encode())
		target.mustImport(export)
		if m, _, err := target.store.GetByID(moved, "m7"); err != nil || m.SeqID != 21 {
			t.Errorf("the id is that of %d, %v", m.SeqID, err)
		}
	}
	export.Items[20].Digest = tidemark.Digest{}
	if err := benchAt(t, Level).next(export.Encode())[0].(ImportResult).Err; !errors.Is(err, tidemark.ErrMessageIDConflict) {
		t.Errorf("without the digest: %v", err)
	}
}
