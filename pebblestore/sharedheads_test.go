package pebblestore

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/raftlog"
)

func mustView(t *testing.T, s *Store) *view {
	t.Helper()
	v, err := s.view()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(v.close)
	return v
}

// wantStoredHead fails unless the view shows the head that is in its records, and takes it from the writer or not.
func wantStoredHead(t *testing.T, v *view, id tidemark.TimelineID, shared bool) {
	t.Helper()
	stored, _, err := (&view{rows: rows{iter: v.iter}}).anyHead(id)
	if err != nil {
		t.Fatal(err)
	}
	if got, _, err := v.anyHead(id); err != nil || got != stored {
		t.Errorf("got %+v, %v\nwant %+v", got, err, stored)
	}
	if _, _, found := v.store.shared.find(id, v.engine.Record()); found != shared {
		t.Errorf("the head comes from the writer: %v, want %v", found, shared)
	}
}

func TestSharedHeadsAreThoseOfTheView(t *testing.T) {
	t.Parallel()
	s := newStore(t, vfs.NewMem(), 5)
	before := mustView(t, s)
	wantStoredHead(t, before, "a", true)

	appendOne(t, s, "second", nil, 5) // another commit with the same index
	after := mustView(t, s)
	wantStoredHead(t, before, "a", false)
	wantStoredHead(t, after, "a", true)

	b := s.NewBatch()
	b.CreateTimeline("b", 1)
	wantStoredHead(t, after, "b", false)
	b.Discard()
	wantStoredHead(t, after, "b", false)
}

// The record of a timeline that was deleted while empty, and created again, has no trimmed digest.
func TestSharedHeadOfARecreatedTimeline(t *testing.T) {
	t.Parallel()
	s := newStore(t, vfs.NewMem(), 5)
	b := s.NewBatch()
	defer b.Discard()
	h := b.CreateTimeline("b", 1)
	if _, _, err := b.DeleteTimeline(&h, 1); err != nil {
		t.Fatal(err)
	}
	b.PutHead(h)
	b.CreateTimeline("b", 2)
	b.SetApplied(raftlog.Applied{Index: 6, Term: 1})
	if err := b.Commit(); err != nil {
		t.Fatal(err)
	}
	wantStoredHead(t, mustView(t, s), "b", true)
}

// A head from an earlier commit would make the writer give a SeqID twice.
func TestALateReadWarmsNoHead(t *testing.T) {
	t.Parallel()
	s := newStore(t, vfs.NewMem(), 5)
	if err := s.Sync(); err != nil {
		t.Fatal(err)
	}
	late := mustView(t, s)
	appendOne(t, s, "second", nil, 6)
	s.writer.forget()
	now := mustView(t, s)
	for _, v := range []*view{late, now} {
		v.coldHeads = lookupsBeforeWarming
		s.warmFor(v) // the new head is not flushed, so neither view may bring one
		wantStoredHead(t, now, "a", false)
	}
}
