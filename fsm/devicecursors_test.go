//go:build !race

package fsm

import (
	"reflect"
	"testing"

	"tidemark"
)

func (b *bench) marksOf(reader tidemark.ReaderID, id tidemark.TimelineID) [3]tidemark.SeqID {
	page, err := b.store.CursorsIn(reader, []tidemark.TimelineID{id})
	b.succeed(err)
	return [3]tidemark.SeqID{page.Cursors[0].Delivered, page.Cursors[0].Read, page.Cursors[0].Floor}
}

func TestEarlierMarksOfADeviceHoldUntilItsUserPassesThem(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelMoves)
	b.next(joinOf("conv/1", "bob"), fanOutTo("conv/1", "1"), fanOutTo("conv/1", "2"), fanOutTo("conv/1", "3"),
		readUpTo("bob#phone", "conv/1", 2), floorOf("bob#phone", "conv/1", 2), readUpTo("bob", "conv/1", 1))
	want := func(user, phone [3]tidemark.SeqID) {
		t.Helper()
		if got, ofPhone := b.marksOf("bob", "conv/1"), b.marksOf("bob#phone", "conv/1"); got != user || ofPhone != phone {
			t.Errorf("bob has %v and the phone %v, want %v and %v", got, ofPhone, user, phone)
		}
	}
	b.next(RaiseLevel{Level: LevelViews}.Encode())
	want([3]tidemark.SeqID{1, 1, 0}, [3]tidemark.SeqID{2, 2, 2})
	b.next(readUpTo("bob#laptop", "conv/1", 3), floorOf("bob", "conv/1", 3))
	want([3]tidemark.SeqID{3, 3, 3}, [3]tidemark.SeqID{2, 3, 3})
}

func TestRetentionWaitsForNoMessageBelowTheFloorOfADevicesUser(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelViews)
	b.next(joinOf("conv/1", "bob"), fanOutTo("conv/1", "1"), readUpTo("bob#phone", "conv/1", 1),
		fanOutTo("conv/1", "2"), fanOutTo("conv/1", "3"), readUpTo("bob", "conv/1", 3), floorOf("bob", "conv/1", 3))
	if point, err := b.store.TrimPoint("conv/1", &tidemark.Policy{AckedByAll: true}, 9e9); err != nil || point.First != 3 {
		t.Errorf("a trim keeps from %d, want 3; %v", point.First, err)
	}
}

func TestADeviceCountsCollapsedRepliesAsItsUserDoes(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelViews)
	collapse := SetParticipants{Timeline: "conv/1", Change: tidemark.ParticipantChange{CollapsedThreads: new(true)}}
	reply := Append{Draft: draft("conv/1", "reply", "")}
	reply.Draft.Sender = "ann"
	reply.Draft.Attributes = tidemark.Attributes{{Key: tidemark.TagsAttribute, Value: tidemark.ThreadTag(1) + "\n@bob"}}
	b.next(joinOf("conv/1", "ann", "bob"), collapse.Encode(), fanOutTo("conv/1", "root"), reply.Encode(),
		fanOutTo("conv/1", "later"))
	for unread, item := range []AckItem{{Read: seq(3)}, {MainRead: 3}} {
		item.Timeline = "conv/1"
		b.next(rewindOf("bob", "conv/1", 0), Ack{Reader: "bob#phone", Items: []AckItem{item}}.Encode())
		user, err := b.store.CursorsByReader("bob", 0, 1)
		b.succeed(err)
		phone, err := b.store.CursorsByReader("bob#phone", 0, 1)
		if b.succeed(err); user.Unread[0] != uint64(unread) || !reflect.DeepEqual(phone.Unread, user.Unread) {
			t.Errorf("bob counts %+v and the phone %+v, want %d unread", user.Unread, phone.Unread, unread)
		}
	}
}
