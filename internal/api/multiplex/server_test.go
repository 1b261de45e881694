package multiplex

import (
	"context"
	"io"
	"testing"
	"testing/synctest"

	"google.golang.org/grpc"

	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/overload"
)

// pipe is the node's end of a stream without buffers.
type pipe struct {
	grpc.ServerStream
	requests  chan *multiplexpb.MultiplexRequest
	responses chan *multiplexpb.MultiplexResponse
}

func (p pipe) Send(frame *multiplexpb.MultiplexResponse) error { p.responses <- frame; return nil }

func (p pipe) Recv() (*multiplexpb.MultiplexRequest, error) {
	if frame, more := <-p.requests; more {
		return frame, nil
	}
	return nil, io.EOF
}

// handlerOf returns the handler of a follower that does the calls of an SDK by a session.
func handlerOf(ctx context.Context, s Session) Handler {
	return Handler{
		Context: ctx, Stopped: ctx.Done(), Certified: s, Introduce: func(string) Session { return s },
		View: func() *multiplexpb.View { return &multiplexpb.View{} }, Leads: func() bool { return false },
	}
}

// heldSession answers a call with each value that it receives.
type heldSession chan string

func (s heldSession) Do(ctx context.Context, _ *multiplexpb.Call) *multiplexpb.Answer {
	select {
	case response := <-s:
		return AnswerOf([]byte(response), nil)
	case <-ctx.Done():
		return AnswerOf(nil, ctx.Err())
	}
}

func TestCallsAndAnswersAreChargedWhileTheyWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const calls, requestBytes, response = 10, 1000, "12345"
		p := pipe{requests: make(chan *multiplexpb.MultiplexRequest), responses: make(chan *multiplexpb.MultiplexResponse)}
		held, budget, ended := make(heldSession), overload.NewBudget(1, overload.Shares{}), make(chan error)
		h := handlerOf(t.Context(), held)
		h.Account = budget.Open(func() {})
		go func() { ended <- new(Node).Serve(p, h) }()
		<-p.responses
		for id := range uint64(calls) {
			p.requests <- &multiplexpb.MultiplexRequest{
				Calls: []*multiplexpb.Call{{Id: id, ByCertificate: true, Request: make([]byte, requestBytes)}},
			}
		}
		synctest.Wait()
		if got := budget.Charged(); got < calls*requestBytes {
			t.Errorf("%d bytes are charged for the requests", got)
		}
		for range calls {
			held <- response
			synctest.Wait()
		}
		if got, want := budget.Charged(), int64((calls-1)*len(response)); got != want { // the first one is being sent
			t.Errorf("%d bytes are charged for the answers, want %d", got, want)
		}
		close(p.requests)
		for answers := 0; answers < calls; {
			answers += len((<-p.responses).GetAnswers())
		}
		if err := <-ended; err != nil || budget.Charged() != 0 {
			t.Errorf("the stream ends with %v, and %d bytes are charged", err, budget.Charged())
		}
	})
}
