package gateway

import (
	"slices"
	"testing"
	"time"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func TestTheScreenIsReadBeforeTheInboxWhileTheListHasFurtherPages(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		for _, hasMore := range []bool{true, false} {
			var q sendQueue
			inbox, open := &subscription{timeline: "inbox/ann", isInbox: true}, &subscription{screen: &screen{}}
			q.lineup.noteList(&pb.SyncDialogsResponse{HasMore: hasMore})
			order := []*subscription{inbox, open}
			for _, sub := range order {
				q.await(sub)
				q.lineup.expect(sub, time.Now())
			}
			if hasMore {
				slices.Reverse(order)
			}
			for turn, sub := range order {
				if got := q.nextToCatchUp(); !slices.Equal(got, []*subscription{sub}) {
					t.Errorf("has_more %v: turn %d does not begin only %q", hasMore, turn, sub.timeline)
				}
				q.forget(sub)
			}
		}
	})
}

func TestTheInboxDoesNotWaitLongForAScreenAndAList(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.append("inbox/ann", 3, 1)
		site := w.gateway(nil)
		d := site.dialWithCredit("b")
		s, began := site.sessionsOf("ann")[0], time.Now()
		s.mu.Lock()
		s.out.lineup.noteList(&pb.SyncDialogsResponse{HasMore: true}) // the device never asks for the rest
		s.out.lineup.expect(&subscription{screen: &screen{}}, began)  // the cluster never answers for it
		s.mu.Unlock()
		d.ask(`"subscribe": {"timelines": [{"timeline": "inbox/ann"}]}`)
		for d.next().GetMessages() == nil {
		}
		if took := time.Since(began); took < screenTime || took > screenTime*11/10 {
			t.Errorf("the backlog came after %v", took)
		}
	})
}
