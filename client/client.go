package client

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// Client is a connection to a cluster. Its methods may be called concurrently, and a process
// usually needs one Client. Close it when done.
type Client struct {
	options options
	nodes   *endpoints
	search  searchServers
	appends *pipeline
	seen    atomic.Pointer[seen]
	lines   lines

	// closing ends when Close begins. It ends tails and change feeds, which never end by
	// themselves.
	closing context.Context
	close   context.CancelFunc
	// ctx ends when Close stops waiting for calls.
	ctx    context.Context
	cancel context.CancelFunc
	// mu guards closed, and orders calls.Add before calls.Wait.
	mu     sync.RWMutex
	closed bool
	calls  sync.WaitGroup
	// meet runs with the first call, so that the client learns the members.
	meet sync.Once
}

// New returns a client of the cluster that the endpoints belong to. Each endpoint is the client
// address of a node, as HOST:PORT or as a target of gRPC. One is enough, because the client learns
// the other members from it; several let it start while a node is down. An endpoint may also be a TCP balancer in
// front of the nodes: the client connects to it again when its node cannot serve.
//
// New does not connect: the first call does. Its error wraps [tidemark.ErrInvalid] and names the
// invalid endpoint or option.
func New(endpoints []string, opts ...Option) (*Client, error) {
	c := &Client{options: defaultOptions(), lines: lines{byKey: map[lineKey]*line{}}}
	c.seen.Store(new(seen))
	for _, option := range opts {
		option(&c.options)
	}
	if err := c.options.validate(); err != nil {
		return nil, err
	}
	nodes, err := newEndpoints(endpoints, &c.options)
	if err != nil {
		return nil, err
	}
	c.nodes = nodes
	if err := c.search.open(c.options.searchEndpoints, nodes.dial); err != nil {
		c.search.close()
		nodes.close()
		return nil, err
	}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	nodes.silence.nodes, nodes.silence.closed = nodes, c.ctx
	context.AfterFunc(c.ctx, nodes.silence.kick)
	c.closing, c.close = context.WithCancel(c.ctx)
	c.appends = newPipeline(c)
	go c.appends.run()
	return c, nil
}

// Close refuses new calls, ends tails and change feeds, and waits up to the drain timeout for calls
// in progress; see [WithDrainTimeout]. Calls that take longer fail with [ErrClosed]. If such a call
// is an append that may have been applied, its error is an [*UnknownOutcomeError] that wraps
// ErrClosed. Close always returns nil.
func (c *Client) Close() error {
	c.mu.Lock()
	first := !c.closed
	c.closed = true
	c.mu.Unlock()
	if !first {
		<-c.ctx.Done()
		return nil
	}
	c.close()
	c.appends.close()
	drain := time.AfterFunc(c.options.drainTimeout, c.cancel)
	<-c.appends.ended
	c.calls.Wait()
	drain.Stop()
	c.cancel()
	c.nodes.close()
	c.search.close()
	return nil
}

// begin registers a call. The caller must call calls.Done after it.
func (c *Client) begin() error {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if c.closed {
		return ErrClosed
	}
	c.calls.Add(1)
	c.meet.Do(c.nodes.meet)
	return nil
}

// connect waits until there is a connection to the node, for at most the connect timeout.
func (c *Client) connect(ctx context.Context, node *endpoint) error {
	if node.connected() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, c.nodes.connectPatience(node))
	defer cancel()
	return node.ready(ctx)
}

// sleep waits for d. It returns sooner if ctx ends, the client closes, or early is closed. early
// may be nil.
func (c *Client) sleep(ctx context.Context, d time.Duration, early <-chan struct{}) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-early:
	case <-ctx.Done():
	case <-c.ctx.Done():
	}
}
