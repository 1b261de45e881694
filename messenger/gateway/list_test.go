package gateway

import (
	"fmt"
	"slices"
	"testing"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func TestSessionsArePagedAcrossGateways(t *testing.T) {
	bubble.Run(t, testSessionsArePagedAcrossGateways)
}

func testSessionsArePagedAcrossGateways(t *testing.T) {
	w := newWorld(t, 1, settlesSoon)
	sites, want := []*site{w.attached("a", nil), w.attached("b", nil)}, []string(nil)
	for i := range 14 {
		user, device := fmt.Sprint("u", i%5), fmt.Sprint("d", i)
		sites[i%3%2].connect(`"user": %q, "device": %q, "subscribe": [{"timeline": "conv/1"}]`, user, device).next()
		want = append(want, user+"#"+device)
	}
	slices.Sort(want)
	for _, request := range []*pb.ListSessionsRequest{{Limit: 3}, {Limit: 3, Timelines: []string{"conv/1"}}} {
		var got []string
		for more := true; more && len(got) < 30; {
			page := must.Get(w.sdk.Sessions().List(within(t), request))
			for _, s := range page.GetSessions() {
				request.AfterUser, request.AfterDevice = s.GetUser(), s.GetDevice()
				got = append(got, s.GetUser()+"#"+s.GetDevice())
			}
			more = page.GetTruncated()
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestGatewaysReportTheirFigures(t *testing.T) { bubble.Run(t, testGatewaysReportTheirFigures) }
func testGatewaysReportTheirFigures(t *testing.T) {
	w := newWorld(t, 1, settlesSoon)
	bob := w.attached("a", nil).connect(`"user": "bob", "device": "d", "subscribe": [{"timeline": "conv/1"}]`)
	bob.next()
	w.append("conv/1", 1, 10)
	bob.receive(0, 1)
	bob.ask(`"ack": {"reader": "bob#d", "items": [{"timeline": "conv/1", "delivered_seq_id": 1}]}`)
	eventually(t, "the message is pushed and delivered, and not read", func() bool {
		list := must.Get(w.sdk.Sessions().List(within(t), &pb.ListSessionsRequest{SlowOnly: true, WithFigures: true}))
		got := fmt.Sprint(len(list.GetSessions()))
		for _, f := range list.GetFigures() {
			got += fmt.Sprintf(" %s %d", f.GetGateway(), f.GetSessions())
			for _, s := range f.GetStages() {
				got += fmt.Sprintf(" %s %d %v", s.GetStage(), s.GetMessages(), s.GetBuckets()[len(deliveryBuckets)-1:])
			}
		}
		return got == "0 a 1 pushed 1 [1 1] delivered 1 [1 1] read 0 [0 0]"
	})
}
