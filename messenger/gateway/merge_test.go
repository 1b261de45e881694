package gateway

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/overload"
	"tidemark/messenger/gateway/internal/crew"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// notebook is a link that notes the SeqIds of its messages.
type notebook struct {
	link
	seqs []uint64
}

func (n *notebook) write(frames []*frame) (int, error) {
	for _, f := range frames {
		for _, m := range must.Get(f.decoded()).GetMessages().GetMessages() {
			n.seqs = append(n.seqs, m.GetSeqId())
		}
	}
	return 0, nil
}

// The test plays the tail, so that feeds are live at different SeqIds: a real one rarely leaves them so for long.
func TestFeedsMergeOnlyAtTheSameSeqID(t *testing.T) {
	bubble.Run(t, testFeedsMergeOnlyAtTheSameSeqID)
}

func testFeedsMergeOnlyAtTheSameSeqID(t *testing.T) {
	sdk := must.Get(client.New([]string{"127.0.0.1:1"}, client.WithDialOptions(bubble.DialOption(t))))
	defer sdk.Close()
	h := &hub{}
	s := h.shardBeside(nil)
	s.init(must.Get(sdk.Tail()))
	send := func(f *feed, seq tidemark.SeqID) {
		s.dispatch(&client.TailEvent{Subscription: f.upstream, Messages: []client.Message{{SeqID: seq}}})
	}
	g := &Gateway{memory: overload.NewBudget(overload.DefaultBudget, overload.Shares{})}
	g.writers = crew.New(1)
	follow := func(after tidemark.SeqID) (*subscription, *feed) {
		sub := &subscription{session: g.newSession(&notebook{}, ""), timeline: "a", shard: s}
		sub.from.seq = after
		h.start(sub)
		f := sub.feed
		s.dispatch(&client.TailEvent{Subscription: f.upstream, CaughtUp: true, Last: after})
		return sub, f
	}
	first, shared := follow(2)
	behind, ofBehind := follow(1)
	ahead, ofAhead := follow(3)
	last, ofLast := follow(5)
	send(ofBehind, 2) // it reaches the shared feed
	send(shared, 3)   // which reaches the one ahead
	send(ofBehind, 3) // late events of feeds that have ended
	send(ofAhead, 4)
	send(shared, 4)
	if len(s.feeds) != 2 {
		t.Errorf("there are %d feeds, want 2", len(s.feeds))
	}
	for _, sub := range []*subscription{first, behind, ahead} {
		h.end(sub)
	}
	if send(ofLast, 6); s.shared[feedKey{timeline: "a"}] != ofLast {
		t.Error("the last feed has not become the shared one")
	}
	for sub, want := range map[*subscription]string{first: "[3 4]", behind: "[2 3 4]", ahead: "[4]", last: "[6]"} {
		eventually(t, "all is written", func() bool {
			sub.session.mu.Lock()
			defer sub.session.mu.Unlock()
			return !sub.session.writing
		})
		if got := fmt.Sprint(sub.session.link.(*notebook).seqs); got != want {
			t.Errorf("from %d: got %s, want %s", sub.from.seq, got, want)
		}
	}
}
