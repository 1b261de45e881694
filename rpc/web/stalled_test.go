package web

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"sync"
	"testing"
	"time"

	"tidemark/testbed/rpctest"
)

// stalledClient takes the beginning of an event stream, and then reads nothing. A write that it holds up fails as soon
// as its deadline is near, so the test does not wait for that.
type stalledClient struct {
	*httptest.ResponseRecorder
	stalled, near chan struct{}
	once          sync.Once
}

func (c *stalledClient) SetWriteDeadline(at time.Time) error {
	if time.Until(at) < writePatience/10 {
		c.once.Do(func() { close(c.near) })
	}
	return nil
}

func (c *stalledClient) Write(p []byte) (int, error) {
	if c.Body.Len() == 0 {
		return c.ResponseRecorder.Write(p)
	}
	close(c.stalled)
	<-c.near
	return 0, os.ErrDeadlineExceeded
}

func TestAClientThatDoesNotReadEventsDelaysNoShutdown(t *testing.T) {
	t.Parallel()
	node := rpctest.Start(t, 1, rpctest.Options{}).Leader()
	s := open(t, node, Options{})
	client := &stalledClient{
		ResponseRecorder: httptest.NewRecorder(), stalled: make(chan struct{}), near: make(chan struct{}),
	}
	served := make(chan struct{})
	go func() {
		defer close(served)
		s.door.ServeHTTP(client, httptest.NewRequest(http.MethodGet, "/v1/timelines/a/events", nil))
	}()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	select {
	case <-client.stalled:
	case <-ctx.Done():
		t.Fatal("no event was written")
	}
	node.Stop()
	select {
	case <-served:
	case <-ctx.Done():
		t.Fatal("the handler still waits for its client")
	}
}
