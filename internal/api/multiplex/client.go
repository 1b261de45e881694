package multiplex

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/failstop/pause"
)

const (
	// maxRequestBytes is the largest request on a stream. A larger one would hold up the calls behind it.
	maxRequestBytes = 64 << 10
	// reopenPause follows the end of a stream, and refusedPause a node that does not offer or allow such streams.
	reopenPause  = time.Second
	refusedPause = 30 * time.Second
)

// Client has a stream for each connection that it has seen a call on. Its methods are safe for concurrent use.
type Client struct {
	tokenKey any
	ctx      context.Context
	stop     context.CancelFunc
	running  sync.WaitGroup

	mu sync.Mutex
	// streams has nil for a connection whose stream is being opened, or has just ended.
	streams map[*grpc.ClientConn]*stream
}

// NewClient returns a client for the calls whose context has a user's token, as a string under a key. It opens its
// streams with the credentials of the connection. Close must follow.
func NewClient(tokenKey any) *Client {
	c := &Client{tokenKey: tokenKey, streams: map[*grpc.ClientConn]*stream{}}
	c.ctx, c.stop = context.WithCancel(context.Background())
	return c
}

// Close ends all streams.
func (c *Client) Close() {
	c.mu.Lock()
	c.stop()
	c.mu.Unlock()
	c.running.Wait()
}

// Options change how one call is made.
type Options struct {
	// Reply is that of the call. Other calls with the same context, such as a question about access, have no options.
	Reply any
	// Undecoded may leave the whole response in the unknown fields of the reply, for a caller that only encodes that.
	Undecoded bool
}

type optionsKey struct{}

// WithOptions returns the context of a call with options.
func WithOptions(ctx context.Context, o Options) context.Context {
	return context.WithValue(ctx, optionsKey{}, o)
}

// Intercept is a grpc.UnaryClientInterceptor, and must be the innermost one.
func (c *Client) Intercept(
	ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
	callOptions ...grpc.CallOption,
) error {
	o, _ := ctx.Value(optionsKey{}).(Options)
	if o.Reply != reply {
		o = Options{}
	}
	response, err := []byte(nil), ErrNotBegun
	if s, pending := c.prepare(ctx, conn, method, request); s != nil {
		response, err = s.do(ctx, pending)
	}
	switch {
	case err == ErrNotBegun && method == ReadsMethod:
		return errNoReads
	case err == ErrNotBegun:
		return invoke(ctx, method, request, reply, conn, callOptions...)
	case err != nil:
		return err
	}
	return Decode(response, reply.(proto.Message), o.Undecoded)
}

// prepare returns a nil stream for a call that must go the usual way.
func (c *Client) prepare(ctx context.Context, conn *grpc.ClientConn, method string, request any) (*stream, *call) {
	token, ofUser := ctx.Value(c.tokenKey).(string)
	message, isMessage := request.(proto.Message)
	if !ofUser || !isMessage {
		return nil, nil
	}
	headers, _ := metadata.FromOutgoingContext(ctx)
	s := c.streamOf(conn)
	if s == nil {
		return nil, nil
	}
	pending := newCall(token, method, message)
	if pending == nil || !pending.takeHeaders(headers) {
		return nil, nil
	}
	return s, pending
}

// streamOf returns the stream of a connection, or else nil. It then opens one for later calls.
func (c *Client) streamOf(conn *grpc.ClientConn) *stream {
	c.mu.Lock()
	defer c.mu.Unlock()
	s, known := c.streams[conn]
	if !known && c.ctx.Err() == nil {
		c.streams[conn] = nil
		c.running.Go(func() { c.keep(conn) })
	}
	return s
}

// keep runs one stream, and forgets the connection a while after its end.
func (c *Client) keep(conn *grpc.ClientConn) {
	rest := reopenPause
	if code := status.Code(c.run(conn)); code == codes.Unimplemented || code == codes.PermissionDenied {
		rest = refusedPause
	}
	c.set(conn, nil)
	pause.For(c.ctx, rest)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.streams, conn)
}

func (c *Client) run(conn *grpc.ClientConn) error {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	upstream, err := multiplexpb.NewMultiplexServiceClient(conn).Multiplex(ctx)
	if err != nil {
		return err
	}
	if _, err := upstream.Recv(); err != nil {
		return err
	}
	s := newStream(upstream)
	c.running.Go(func() { s.send(ctx) })
	c.set(conn, s)
	return s.receive()
}

func (c *Client) set(conn *grpc.ClientConn, s *stream) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.streams[conn] = s
}
