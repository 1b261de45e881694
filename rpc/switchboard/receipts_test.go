package switchboard

import (
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

func TestAWatchGetsTheNewestReceiptThatItHasMissedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(0)
		g := attach(t, b, online(0))
		b.Acked(&tidemark.Cursor{Timeline: "a", Reader: "early"}, Ack{LogIndex: 1})
		time.Sleep(time.Millisecond)
		for _, index := range []uint64{2, 4, 3} {
			b.Acked(&tidemark.Cursor{Timeline: "a", Reader: "bob"}, Ack{LogIndex: index})
		}
		for range 2 {
			g.requests <- &pb.AttachRequest{Watches: []*pb.WatchChange{{Timeline: "a", SinceMicros: new(b.clock())}}}
		}
		if got := g.heard().GetReceipts(); len(got) != 1 || got[0].GetLogIndex() != 4 {
			t.Errorf("got %v", got)
		}
	})
}

func TestRecentItemsAreBounded(t *testing.T) {
	r := recent[int]{life: time.Second}
	for i := range 100 {
		r.add(i, maxRecentBytes/10, 0)
	}
	if n, later := len(r.since(0, 0)), len(r.since(0, 2e6)); n != 9 || later != 0 {
		t.Errorf("%d are kept, and %d beyond their life", n, later)
	}
}

func TestAGatewayThatKeepsNoPrivacyGetsNoPrivateFloor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, first := New(0), bobAt("phone", 0)
		first.Watches = []*pb.WatchChange{{Timeline: "a"}}
		watching, other := attach(t, b, first), attach(t, b, bobAt("laptop", 0))
		own := &tidemark.Cursor{Timeline: "a", Reader: "bob", Floor: 5}
		b.AckedInPrivate(own, nil, Ack{OfUser: true})
		b.AckedInPrivate(own, &tidemark.Cursor{Timeline: "a", Reader: "bob"}, Ack{OfUser: true})
		if got := watching.heard().GetReceipts(); len(got) != 1 || got[0].GetFloorSeqId() != 0 {
			t.Errorf("the gateway with a watcher gets %v", got)
		}
		if got := other.heard().GetReceipts(); len(got) != 2 || got[0].GetFloorSeqId() != 5 {
			t.Errorf("the other gets %v", got)
		}
	})
}
