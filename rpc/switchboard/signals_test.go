package switchboard

import (
	"fmt"
	"testing"
	"testing/synctest"

	pb "tidemark/rpc/tidemarkv1"
)

func TestTypingGoesOnlyToGatewaysWithAFollower(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := New(0)
		following := func(timeline string) *gateway {
			return attach(t, b, &pb.AttachRequest{ListsFollows: true, Follows: []*pb.WatchChange{{Timeline: timeline}}})
		}
		from, follower, other, released := following("a"), following("a"), following("b"), attach(t, b, &pb.AttachRequest{})
		reaches := func(want string, session uint64, timelines ...string) {
			t.Helper()
			passed := &pb.PassedSignal{Signal: &pb.SignalRequest{Timelines: timelines}, Session: session}
			from.requests <- &pb.AttachRequest{Signals: []*pb.PassedSignal{passed}}
			var counts []int
			for _, g := range []*gateway{from, follower, other, released} {
				heard := g.heard()
				counts = append(counts, len(heard.GetSignals())+len(heard.GetReturned()))
			}
			if got := fmt.Sprint(counts); got != want {
				t.Errorf("a signal for %q reaches %s, want %s", timelines, got, want)
			}
		}
		reaches("[0 1 0 1]", 0, "a")
		for _, invalid := range [][]string{nil, {""}, {"a", "b"}, {"inbox/bob"}, {"secret"}} {
			reaches("[0 0 0 0]", 1, invalid...)
		}
		follower.requests <- &pb.AttachRequest{Follows: []*pb.WatchChange{{Timeline: "a", Ended: true}}}
		synctest.Wait()
		reaches("[1 0 0 1]", 1, "a")
	})
}

// A gateway may pass on the streamed text of its sessions without asking a node.
func TestARestrictedGatewayGetsNoRoutedStreamOfAUser(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := New(0)
		restricted := func(first *pb.AttachRequest) *gateway {
			first.RestrictStreaming, first.UncheckedUsers = true, []string{"vip"}
			return attach(t, b, first)
		}
		from, early := attach(t, b, &pb.AttachRequest{}), restricted(&pb.AttachRequest{})
		late, request := restricted(&pb.AttachRequest{ListsFollows: true}), &pb.AttachRequest{}
		for _, s := range [][2]string{
			{"eve", "tidemark.stream"}, {"eve", "tidemark.stream\x00x"}, {"eve", "\ufeffTIDEMARK.stream\n"},
			{"eve", "tidemark.streams"}, {"vip#phone", "tidemark.stream"},
		} {
			signal := &pb.SignalRequest{Timelines: []string{"a"}, Sender: s[0], Type: s[1]}
			request.Signals = append(request.Signals, &pb.PassedSignal{Signal: signal})
		}
		from.requests <- request
		synctest.Wait()
		late.requests <- &pb.AttachRequest{Follows: []*pb.WatchChange{{Timeline: "a", SinceMicros: new(int64(0))}}}
		for name, g := range map[string]*gateway{"at once": early, "by replay": late} {
			var got []string
			for _, s := range g.heard().GetSignals() {
				got = append(got, s.GetSender()+" "+s.GetType())
			}
			if fmt.Sprint(got) != "[eve tidemark.streams vip#phone tidemark.stream]" {
				t.Errorf("%s, the gateway gets %q", name, got)
			}
		}
	})
}
