//go:build !race

package fsm

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"os"
	"reflect"
	"regexp"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

const level15Fixture = "testdata/level-15.snapshot"

var writeLevel15 = flag.Bool("write-level-15", false, "write "+level15Fixture+" if it is missing")

var (
	level15Owner    = tidemark.History{Cluster: tidemark.ClusterID{1}, Epoch: 1}
	level15Stranger = tidemark.History{Cluster: tidemark.ClusterID{2}, Epoch: 1}
)

// fillLevel15 writes each kind of record that the level has added. It returns the object of the run that is given up.
func fillLevel15(b *archiveBench) (lost query.Object) {
	b.do(RaiseLevel{Level: 15}.Encode(), NameCluster{ID: level15Owner.Cluster}.Encode(),
		TendArchive{Claim: query.OwnerName(level15Owner), Homes: []string{"n1/7"}, Intend: 5}.Encode(),
		TendArchive{Begin: true, Seal: 5, Location: 6, Grace: time.Hour}.Encode(),
		TendArchive{Adopt: query.OwnerName(level15Stranger), Foreign: true}.Encode(),
		TendArchive{Intend: 7, Listed: 1, ComparedIn: 8, Missing: 9}.Encode())
	for _, id := range []string{"conv/lost", "conv/dropped"} {
		for i := range 3 {
			fanOut := tidemark.FanOut{Inboxes: []tidemark.TimelineID{"inbox/ann"}}
			b.do(Append{Draft: draft(id, fmt.Sprint("m", i), "text"), FanOut: fanOut}.Encode())
		}
		b.archive(tidemark.TimelineID(id))
		for object := range b.contents {
			if lost == (query.Object{}) {
				lost = object
			}
		}
	}
	b.do(Thaw{Object: lost.String(), Lost: true}.Encode(), DeleteTimeline{Timeline: "conv/dropped"}.Encode())
	b.do(Settle{Index: b.machine.Applied().Index, Timeline: "inbox/ann", Next: 2}.Encode())

	change := func(c tidemark.ParticipantChange) []byte {
		return SetParticipants{Timeline: "conv/left", Change: c}.Encode()
	}
	b.do(change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}), appendOf("conv/left", "m", "text"),
		change(tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}}))

	// One step of a deletion leaves two of these cursors, and the new one lies behind them.
	commands := [][]byte{appendOf("news", "m", "")}
	for i := range 10_002 {
		commands = append(commands, readUpTo(fmt.Sprintf("u%05d", i), "news", 1))
	}
	b.do(commands...)
	b.do(DeleteTimeline{Timeline: "news"}.Encode(), appendOf("news", "m", ""), readUpTo("zoe", "news", 2))
	return lost
}

func (b *bench) succeed(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

// storedIn returns a machine on a fixture. With write, it makes a missing one of today's store.
func storedIn(t *testing.T, fixture string, write bool, today *bench) *bench {
	stream, err := os.ReadFile(fixture)
	if os.IsNotExist(err) && write {
		today.succeed(today.store.Erase(t.Context())) // the deleted cursors would be most of the file
		snapshot, failed := today.store.OpenSnapshot()
		today.succeed(failed)
		defer snapshot.Close()
		stream, err = io.ReadAll(snapshot)
		today.succeed(err)
		err = os.WriteFile(fixture, stream, 0o644)
	}
	today.succeed(err)
	b := newArchiveBench(t).bench
	in, err := b.store.Receive()
	b.succeed(err)
	_, err = io.Copy(in, bytes.NewReader(stream))
	b.succeed(err)
	_, err = in.Finish()
	b.succeed(err)
	b.succeed(b.store.Install(in))
	b.reopen()
	return b
}

// What was stored at feature level 15 opens, its pending work goes on, and the same log still makes the same records.
func TestLevel15Fixture(t *testing.T) {
	t.Parallel()
	today := newArchiveBench(t)
	today.makeRoom()
	lost := fillLevel15(today)
	b := storedIn(t, level15Fixture, *writeLevel15, today.bench)
	// The applied record also says whether its store was installed from a snapshot.
	records := func(b *bench) string { return regexp.MustCompile(`(?m)^01 = .*`).ReplaceAllString(b.dump(), "") }
	if got, want := records(b), records(today.bench); got != want {
		t.Errorf("the stored records are\n%s\nand today's\n%s", got, want)
	}
	b.check()

	state, err := b.store.Archive().State()
	b.succeed(err)
	wantState := query.ArchiveState{
		Generation: 1, Swept: 1, Begun: 1e9, Garbage: 2, Name: level15Owner, NamedIn: level15Owner,
		Owners: []query.ArchiveOwner{{History: level15Stranger, Adopted: 1e9, Foreign: true}, {History: level15Owner}},
		Homes:  []string{"n1/7"}, Seal: 5, NextSeal: 7, Location: 6, Listed: 1, Compared: 1e9, ComparedIn: 8, Missing: 9,
	}
	if grace := b.store.Applied().ArchiveGrace; !reflect.DeepEqual(state, wantState) || grace != time.Hour {
		t.Errorf("the archive has the grace %v, and the state %+v", grace, state)
	}
	if run, isLost, err := b.store.Archive().RunOf(lost); err != nil || !isLost || run.Entries() != 2 {
		t.Errorf("the run that was given up is %v, %v, %v", run, isLost, err)
	}
	if search, err := b.store.Search(); err != nil || search != (query.Search{Index: 10, Timeline: "inbox/ann", Next: 2}) {
		t.Errorf("the search is at %+v, %v", search, err)
	}
	if left := b.remains(); len(left.Timelines) != 1 || len(left.Runs) != 1 || left.Runs[0].Entries() != 2 {
		t.Errorf("the remains are %+v", left)
	}
	for _, wantSteps := range []int{1, 0} {
		page, err := b.store.CursorsByTimeline("news", 0, "", 10)
		if err != nil || len(page.Cursors) != 1 || page.Cursors[0].Reader != "zoe" || page.Cursors[0].Read != 2 {
			t.Errorf("the cursors are %+v, %v", page.Cursors, err)
		}
		if steps := b.cleanUp(); steps != wantSteps {
			t.Errorf("%d steps were left, want %d", steps, wantSteps)
		}
	}
	b.next(Revise{Draft: draft("conv/left", "r", ""), SeqID: 1, Redact: true}.Encode())
	if m := b.lastOf("inbox/bob"); m.Revises == nil || !m.Revises.Redacted {
		t.Errorf("a redaction does not reach the former participant, whose inbox ends with %+v", m)
	}
}
