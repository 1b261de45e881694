package backup

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore/storetest"
)

// The names and the time must be the server's, or the checker of the archive would judge other objects.
func TestParseReadsRuns(t *testing.T) {
	store := storetest.Open(t, nil)
	machine := fsm.New(store, fsm.Options{Fatal: func(err error) { panic(err) }})
	index := int64(0)
	apply := func(command []byte) {
		index++
		machine.ApplyBatch([]raftlog.Entry{{
			Index: uint64(index), Term: 1, Kind: raftlog.EntryCommands,
			Data: fsm.AppendEntry(nil, time.Unix(index, 0), [][]byte{command}),
		}})
	}
	apply(fsm.RaiseLevel{Level: fsm.Level}.Encode())
	apply(fsm.NameCluster{ID: cluster}.Encode())
	apply(fsm.TendArchive{Begin: true}.Encode())
	for n := range 30 {
		apply(fsm.Append{Draft: tidemark.Draft{Timeline: "a", ID: tidemark.MessageID(fmt.Sprint("m", n))}}.Encode())
	}
	policy := &tidemark.Policy{ArchiveAfter: time.Second, KeepHot: 5}
	plan, err := store.Archive().Plan("a", policy, tidemark.Time(time.Hour), 3)
	if err != nil {
		t.Fatal(err)
	}
	object := plan.Run.Object
	object.Owner, object.Generation, object.Random = store.Applied().History, 1, 0xabc
	apply(fsm.Archive{Object: object.String(), First: plan.Run.First, Hash: plan.Run.Hash, Stored: 300}.Encode())
	snapshot, err := store.OpenSnapshot()
	if err != nil {
		t.Fatal(err)
	}
	stream, err := io.ReadAll(snapshot)
	b, damage := Parse(stream)
	if err := errors.Join(err, damage, snapshot.Close()); err != nil {
		t.Fatal(err)
	}
	want := []Run{{Object: object.String(), Timeline: "a", First: 3, Last: 25}}
	if !slices.Equal(b.Runs, want) || !b.Time.Equal(time.Unix(index, 0)) {
		t.Errorf("runs %v at %v; want %v at %v", b.Runs, b.Time, want, time.Unix(index, 0))
	}
}
