package client

import (
	"context"
	"errors"
	"sync"

	"google.golang.org/grpc"

	pb "tidemark/rpc/tidemarkv1"
)

// errMoved ends calls and streams on a connection that another one has replaced.
var errMoved = errors.New("the address now leads to another node")

// link is one connection to an address. If the address is that of a balancer, each link may lead to another node.
type link struct {
	*grpc.ClientConn
	// retired ends when another link has replaced this one.
	retired context.Context
	retire  context.CancelFunc
	// calls counts the calls and streams in flight.
	calls sync.WaitGroup
}

func newLink(address string, dial []grpc.DialOption) (*link, error) {
	conn, err := grpc.NewClient(target(address), dial...)
	if err != nil {
		return nil, err
	}
	l := &link{ClientConn: conn}
	l.retired, l.retire = context.WithCancel(context.Background())
	return l, nil
}

// isRetired reports whether the link was replaced. Its failures then say nothing about the address.
func (l *link) isRetired() bool { return l.retired.Err() != nil }

// closeWhenIdle closes a retired link after its last call, or when ctx ends.
func (l *link) closeWhenIdle(ctx context.Context) {
	idle, done := context.WithCancel(ctx)
	go func() {
		l.calls.Wait()
		done()
	}()
	<-idle.Done()
	_ = l.Close() // fails only if it is already closed
}

// channel makes the calls of an endpoint on its current link.
type channel struct {
	// mu guards current, and orders link.calls.Add before link.calls.Wait.
	mu      sync.RWMutex
	current *link
}

func (c *channel) link() *link {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.current
}

// use returns the link for one call. The caller must call calls.Done after it.
func (c *channel) use() *link {
	c.mu.RLock()
	defer c.mu.RUnlock()
	c.current.calls.Add(1)
	return c.current
}

// replace makes next the current link. It retires the former one, and returns it.
func (c *channel) replace(next *link) (former *link) {
	c.mu.Lock()
	defer c.mu.Unlock()
	former, c.current = c.current, next
	former.retire()
	return former
}

// Close closes the current link.
func (c *channel) Close() error { return c.link().Close() }

// Invoke implements grpc.ClientConnInterface.
func (c *channel) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	l := c.use()
	defer l.calls.Done()
	if to := addresseeOf(ctx); to != nil {
		return to.invoke(ctx, l, method, request, reply, options)
	}
	return l.Invoke(ctx, method, request, reply, options...)
}

// NewStream implements grpc.ClientConnInterface. The caller must end ctx after the stream. A stream ends when its link
// retires, and its owner resumes it on the next one. A backup cannot be resumed, so it continues.
func (c *channel) NewStream(
	ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	l := c.use()
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(l.retired, func() {
		if method != pb.ClusterService_Backup_FullMethodName {
			cancel(errMoved)
		}
	})
	context.AfterFunc(ctx, func() {
		stop()
		l.calls.Done()
	})
	return l.NewStream(ctx, desc, method, options...)
}
