package pebblestore_test

import (
	"bytes"
	"flag"
	"io"
	"os"
	"testing"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
)

// Each file in this package's own testdata is a transcript.
const level12Fixture = "storetest/testdata/level-12.snapshot"

var writeFixture = flag.Bool("write-level-12", false, "write "+level12Fixture+" if it is missing")

// fillLevel12 writes each kind of head that the level has: with and without a summary, trimmed, and deleted.
func fillLevel12(t *testing.T, s *pebblestore.Store) {
	sent := func(timeline tidemark.TimelineID, id, sender string) tidemark.Draft {
		d := draft(timeline, id, "text")
		d.Sender = sender
		return d
	}
	commit(t, s, 1, sent("before", "m1", "ann"), sent("across", "m9", "ann"))
	raiseToSummaries(t, s)
	commit(t, s, 3, sent("across", "m2", "bob"), sent("pair", "m1", "ann"),
		sent("pair", "m2", "a user with a long name"),
		sent("group", "m1", "ann"), sent("group", "m2", "bob"),
		sent("group", "an id that is longer than a ceiling", "eve"),
		sent("deleted", "m1", "ann"))
	b := s.NewBatch()
	remove(t, b, "group", nil, 1)
	remove(t, b, "deleted", nil, 0)
	b.SetUnsettled(4)
	b.SetApplied(raftlog.Applied{Index: 4, Term: 1})
	if err := b.Commit(); err != nil {
		t.Fatal(err)
	}
}

// What was stored at feature level 12 opens, and the same writes still make the same records.
func TestLevel12Fixture(t *testing.T) {
	t.Parallel()
	today := storetest.Open(t, nil)
	fillLevel12(t, today)
	stream, err := os.ReadFile(level12Fixture)
	if os.IsNotExist(err) && *writeFixture {
		snapshot, _ := today.OpenSnapshot()
		defer snapshot.Close()
		stream, _ = io.ReadAll(snapshot)
		err = os.WriteFile(level12Fixture, stream, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	stored := storetest.Open(t, nil)
	in, err := stored.Receive()
	if err == nil {
		_, err = io.Copy(in, bytes.NewReader(stream))
	}
	if err == nil {
		_, err = in.Finish()
	}
	if err == nil {
		err = stored.Install(in)
	}
	if err != nil {
		t.Fatal(err)
	}
	if stateDigest(t, stored) != stateDigest(t, today) {
		t.Error("the stored records differ from today's")
	}
}
