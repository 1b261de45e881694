//go:build !race

package fsm

// With the race detector, Pebble checks itself at each step, and these tests would take minutes.

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/testbed/depth"
)

func (b *bench) makeRoom() {
	b.roomy = true
	b.reopen()
}

// cleanUp proposes steps as the leader does, and returns their number.
func (b *bench) cleanUp() (steps int) {
	b.t.Helper()
	for left := b.remains(); len(left.Timelines) > 0; left = b.remains() {
		if steps++; steps > 100 {
			b.t.Fatal("the steps come to no end")
		}
		b.next(CleanUp{Number: left.Timelines[0]}.Encode())
	}
	return steps
}

func readUpTo(reader string, timeline tidemark.TimelineID, last tidemark.SeqID) []byte {
	return Ack{Reader: tidemark.ReaderID(reader), Items: []AckItem{{Timeline: timeline, Read: &last}}}.Encode()
}

// The cursors of a deleted channel are gone at once for every read, although most are removed in later steps. Those
// of a channel with the same name are not touched, wherever they lie among them.
func TestCursorsOfAChannelAreRemovedInSteps(t *testing.T) {
	depth.Only(t)
	t.Parallel()
	b := benchAt(t, Level)
	b.makeRoom()
	b.next(appendOf("news", "m", ""), appendOf("other", "m", ""), readUpTo("u30400", "other", 1))
	var acks [][]byte
	for i := range 30_500 {
		acks = append(acks, readUpTo(fmt.Sprintf("u%05d", i), "news", 1))
	}
	b.next(acks...)
	want := func(readers ...tidemark.ReaderID) {
		t.Helper()
		page, err := b.store.CursorsByTimeline("news", 0, "", 10)
		var got []tidemark.ReaderID
		for _, c := range page.Cursors {
			got = append(got, c.Reader)
		}
		if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) || !reflect.DeepEqual(got, readers) {
			t.Fatalf("the readers are %v, %v; want %v", got, err, readers)
		}
		list, err := b.store.CursorsByReader("u30400", 0, 1)
		if err != nil || list.More || len(list.Cursors) != 1 || list.Cursors[0].Timeline != "other" {
			t.Fatalf("a former reader has %+v, %v", list, err)
		}
		b.check()
	}
	if result := b.next(DeleteTimeline{Timeline: "news"}.Encode())[0].(DeleteTimelineResult); !result.Left {
		t.Fatalf("one command has removed all cursors: %+v", result)
	}
	want()
	b.next(appendOf("news", "m", ""), readUpTo("u30300", "news", 2))
	want("u30300")
	b.next(DeleteTimeline{Timeline: "news"}.Encode(), appendOf("news", "m", ""))
	b.next(readUpTo("u00001", "news", 3), readUpTo("u25000", "news", 3), readUpTo("u30001", "news", 1))
	b.reopen()
	want("u00001", "u25000", "u30001")
	if steps := b.cleanUp(); steps != 2 {
		t.Errorf("%d steps after two deletions", steps)
	}
	want("u00001", "u25000", "u30001")
}

// The delivery lists of deleted messages are worked off, and those of later messages stay.
func TestReferencesToADeletedTimelineAreMarkedInSteps(t *testing.T) {
	t.Parallel()
	b := benchAt(t, Level)
	b.makeRoom()
	var fanOut tidemark.FanOut
	for i := range 1000 {
		fanOut.Inboxes = append(fanOut.Inboxes, tidemark.TimelineID(fmt.Sprintf("inbox/%03d", i)))
	}
	send := func(id int) { b.next(Append{Draft: draft("conv/1", fmt.Sprint(id), ""), FanOut: fanOut}.Encode()) }
	want := func(messages uint64) {
		t.Helper()
		if head, err := b.store.Head("inbox/999"); err != nil || head.Count() != messages {
			t.Fatalf("%d messages are left, %v; want %d", head.Count(), err, messages)
		}
	}
	for i := range 12 {
		send(i)
	}
	b.next(DeleteTimeline{Timeline: "conv/1"}.Encode())
	want(2)
	send(0)
	b.next(Tidy{Timeline: "inbox/999", First: 1, Last: 11}.Encode(), DeleteTimeline{Timeline: "inbox/000"}.Encode())
	b.check()
	if steps := b.cleanUp(); steps != 1 {
		t.Errorf("%d steps", steps)
	}
	want(1)
	if index, err := b.store.Unsettled(); err != nil || index != 0 {
		t.Errorf("all inboxes are to be searched since %d, %v", index, err)
	}
	b.next(Trim{Timeline: "conv/1", First: 14}.Encode())
	want(0)
}

// Runs that wait for a later step belong to no timeline: nothing reads, lists or thaws them.
func TestRunsOfADeletedTimelineAreDroppedInSteps(t *testing.T) {
	depth.Only(t)
	t.Parallel()
	const runs = 1002
	b := newArchiveBench(t)
	b.makeRoom()
	b.raise()
	for i := range runs + 1 {
		fanOut := tidemark.FanOut{Inboxes: []tidemark.TimelineID{"inbox"}[:i/(runs-1)]}
		b.do(Append{Draft: draft("conv/1", fmt.Sprint(i), "text"), FanOut: fanOut}.Encode())
		b.archive("conv/1")
	}
	b.do(DeleteTimeline{Timeline: "conv/1"}.Encode())
	for _, id := range []string{"1001", "next"} {
		b.do(appendOf("conv/1", id, "again"))
	}
	b.archive("conv/1")
	if state, err := b.store.Archive().State(); err != nil || state.Garbage != 1000 {
		t.Fatalf("%+v, %v", state, err)
	}
	if m, _, err := b.store.Get("inbox", 1); err != nil || !m.Source.Gone {
		t.Errorf("a reference shows %+v, %v", m, err)
	}
	if page, err := b.store.Archive().Runs("", query.RunPosition{}, 10); err != nil || len(page.Runs) != 1 {
		t.Errorf("the runs are %+v, %v", page.Runs, err)
	}
	late := Revise{Draft: draft("conv/1", "1000", ""), SeqID: 1}
	if result, _ := b.do(late.Encode()).(ReviseResult); !errors.Is(result.Err, tidemark.ErrMessageNotFound) {
		t.Errorf("an edit of a deleted message: %+v", result)
	}
	b.check()
	b.do(Trim{Timeline: "conv/1", First: runs + 3}.Encode())
	b.cleanUp()
	if state, err := b.store.Archive().State(); err != nil || state.Garbage != runs+1 || state.Runs != 0 {
		t.Errorf("%+v, %v", state, err)
	}
	if left := b.remains().Runs; len(left) != 1 || left[0].First != runs {
		t.Errorf("the runs with references are %+v", left)
	}
}
