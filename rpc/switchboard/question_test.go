package switchboard

import (
	"testing"
	"testing/synctest"
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

func TestADistantGatewayIsSilentOnlyOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := New(0)
		g := attach(t, b, &pb.AttachRequest{})
		for _, want := range []int{1, 0, 0} {
			listed := make(chan *pb.ListSessionsResponse, 1)
			go func() { listed <- b.ListSessions(t.Context(), &pb.ListSessionsRequest{Limit: 1}) }()
			var questions []*pb.SessionsQuestion
			for len(questions) == 0 {
				questions = (<-g.responses).GetQuestions()
			}
			time.Sleep(600 * time.Millisecond)
			g.requests <- &pb.AttachRequest{Answers: []*pb.SessionsAnswer{{Id: questions[0].GetId()}}}
			synctest.Wait()
			if silent := (<-listed).GetSilentGateways(); len(silent) != want {
				t.Errorf("%d gateways are silent; want %d", len(silent), want)
			}
		}
	})
}
