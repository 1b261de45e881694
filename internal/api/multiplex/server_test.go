package multiplex

import (
	"context"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"google.golang.org/grpc"

	"tidemark/internal/api/multiplex/multiplexpb"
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

func TestAnswersAreChargedWhileTheyWaitForTheClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const calls, token = 10, "12345"
		p := pipe{requests: make(chan *multiplexpb.MultiplexRequest), responses: make(chan *multiplexpb.MultiplexResponse)}
		var queued atomic.Int64
		ended := make(chan error)
		go func() {
			ended <- new(Node).Serve(p, Handler{
				Context: context.Background(), Stopped: t.Context().Done(), Certified: tokenSession(token),
				View: func() *multiplexpb.View { return &multiplexpb.View{} }, Leads: func() bool { return false },
				Queued: func(bytes int64) { queued.Add(bytes) },
			})
		}()
		<-p.responses
		for id := range uint64(calls) {
			p.requests <- &multiplexpb.MultiplexRequest{Calls: []*multiplexpb.Call{{Id: id, ByCertificate: true}}}
			synctest.Wait()
		}
		if got, want := queued.Load(), int64((calls-1)*len(token)); got != want { // the first one is being sent
			t.Errorf("%d bytes are charged, want %d", got, want)
		}
		close(p.requests)
		for answers := 0; answers < calls; {
			answers += len((<-p.responses).GetAnswers())
		}
		if err := <-ended; err != nil || queued.Load() != 0 {
			t.Errorf("the stream ends with %v, and %d bytes are charged", err, queued.Load())
		}
	})
}
