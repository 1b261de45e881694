package gateway

import (
	"testing"

	"tidemark"
	"tidemark/internal/api/blockset"
	"tidemark/internal/api/textstream"
	pb "tidemark/rpc/tidemarkv1"
)

// The leader names only the sessions that it knows. Each of those needs the blocks, wherever the others stand.
func TestBlocksReachExactlyTheSessionsThatTheLeaderNames(t *testing.T) {
	t.Parallel()
	sessions := []*session{{id: 1}, {id: 2}, {id: 3}, {id: 4}}
	a := &attachment{Gateway: &Gateway{users: map[string][]*session{"ann": sessions}}}
	a.takeBlocks(&pb.UserBlocks{User: "ann", Sessions: []uint64{2, 4}, Hashes: blockset.Of([]tidemark.Principal{"bob"})})
	for _, s := range sessions {
		named := s.id%2 == 0
		if knows, blocks := s.signals.stream == a.stream(), s.signals.blocked.Has("bob"); knows != named || blocks != named {
			t.Errorf("session %d knows its blocks: %t, and blocks bob: %t", s.id, knows, blocks)
		}
	}
}

func TestADeviceGetsEachByteOfAStreamOnce(t *testing.T) {
	t.Parallel()
	sub := &subscription{timeline: "c", first: 1}
	for _, step := range []struct{ sent, want string }{
		{"5 0 one", "5 0 one"},
		{"5 3 two", "5 3 two"},
		{"5 0 onetwothree", "5 6 three"},
		{"5 0 onetwo", ""},
		{"5 12 after a gap", ""},
	} {
		signal := &pb.SignalRequest{Timelines: []string{"c"}, Type: textstream.Type, Payload: []byte(step.sent)}
		got := ""
		if f := sub.newPartOf(signalFrame("c", signal)); f != nil {
			got = string(f.content.GetSignal().GetPayload())
		}
		if got != step.want {
			t.Errorf("of %q the device gets %q, want %q", step.sent, got, step.want)
		}
	}
}
