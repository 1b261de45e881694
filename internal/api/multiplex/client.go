package multiplex

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/failstop/pause"
)

// reopenPause follows the end of a stream, and refusedPause a node that does not offer or allow such streams.
const reopenPause, refusedPause = time.Second, 30 * time.Second

// Credentials say how the calls of an SDK sign in.
type Credentials interface {
	// Token returns that of a call, or nil if it has none. An error is the status of the call.
	Token(ctx context.Context, method string) (*string, error)
	// AreOwn reports whether a call signs in as the client itself, as a stream does.
	AreOwn(ctx context.Context) bool
	// PerCall returns how many credentials.PerRPCCredentials of each connection Token stands for.
	PerCall() int
}

// Client has a stream for each connection that it has seen a call on. Its methods are safe for concurrent use.
type Client struct {
	// Nodes returns a connection to each node that seems to work. Set it before the first call. Without it, the nodes
	// confirm all reads.
	Nodes func() []*grpc.ClientConn

	// A gateway has a tokenKey, and any other client has credentials.
	tokenKey    any
	credentials Credentials
	// opens says that streams are worth opening. An SDK waits for a call that succeeds with no more than a stream has:
	// a node records each stream that it refuses.
	opens   atomic.Bool
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup

	mu sync.Mutex
	// streams has nil for a connection whose stream is being opened, or has just ended.
	streams map[*grpc.ClientConn]*stream
}

// New returns the client of an SDK. Close must follow.
func New(credentials Credentials) *Client {
	c := &Client{credentials: credentials, streams: map[*grpc.ClientConn]*stream{}}
	c.ctx, c.stop = context.WithCancel(context.Background())
	return c
}

// NewClient returns the client of a gateway, for the calls whose context has a user's token as a string under a key. It
// opens its streams with the credentials of the connection. Close must follow.
func NewClient(tokenKey any) *Client {
	c := New(nil)
	c.tokenKey = tokenKey
	c.opens.Store(true)
	return c
}

// Option returns the client.Option by which an SDK uses and closes the client of a gateway. Package client sets it.
var Option func(*Client) any

func (c *Client) isGateway() bool { return c.credentials == nil }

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
	codec, known := codecOf(callOptions)
	if !c.carries(ctx, method) || (!known && !c.isGateway()) {
		return invoke(ctx, method, request, reply, conn, callOptions...)
	}
	response, err := c.do(ctx, c.streamOf(conn), method, request)
	switch {
	case err == ErrNotBegun && method == ReadsMethod:
		return errNoReads
	case err == ErrNotBegun:
		err = invoke(ctx, method, request, reply, conn, callOptions...)
		if err == nil && !c.opens.Load() && c.isLikeStream(ctx, conn) {
			c.opens.Store(true)
		}
		return err
	case err != nil:
		return err
	case codec == nil:
		o, _ := ctx.Value(optionsKey{}).(Options)
		return Decode(response, reply.(proto.Message), o.Undecoded && o.Reply == reply)
	case codec.Unmarshal(mem.BufferSlice{mem.SliceBuffer(response)}, reply) != nil:
		return errUndecodable
	}
	return nil
}

// isLikeStream reports whether a gRPC call of an SDK signs in as a stream would. Any header could be its credential.
func (c *Client) isLikeStream(ctx context.Context, conn *grpc.ClientConn) bool {
	headers, _ := metadata.FromOutgoingContext(ctx)
	return c.credentials.AreOwn(ctx) && new(call).takeHeaders(headers, true) &&
		addsNothing(conn, c.credentials.PerCall())
}

// carries reports whether a call is for a stream. The calls of operators ask for the state of one node or connection.
func (c *Client) carries(ctx context.Context, method string) bool {
	if c.isGateway() {
		_, ofUser := ctx.Value(c.tokenKey).(string)
		return ofUser
	}
	return strings.HasPrefix(method, "/tidemark.v1.TimelineService/") ||
		strings.HasPrefix(method, "/tidemark.v1.AccessService/") ||
		strings.HasPrefix(method, "/tidemark.v1.SessionService/")
}

// do returns the response to a call, or ErrNotBegun if the call must go the usual way. s may be nil.
func (c *Client) do(ctx context.Context, s *stream, method string, request any) ([]byte, error) {
	if s == nil {
		return nil, ErrNotBegun
	}
	for read := readOf(s, request); ; read = multiplexpb.Read_READ_REPEATED {
		if read == multiplexpb.Read_READ_PLAIN && s.avoids(request) {
			return nil, ErrNotBegun
		}
		pending, err := c.prepare(ctx, s, method, request)
		// A gateway must not let one device take the stream from the others.
		if err == ErrNotBegun && read == multiplexpb.Read_READ_PLAIN && !c.isGateway() {
			s.avoid(request)
		}
		if err != nil {
			return nil, err
		}
		if pending.Read = read; read == multiplexpb.Read_READ_PLAIN && s.leads.Load() && isLinearizable(request) {
			if p := c.planFor(s); len(p.witnesses) > 0 {
				pending.Read, pending.plan = multiplexpb.Read_READ_UNCONFIRMED, p
			}
		}
		switch ended := s.do(ctx, pending); {
		case ended.err == errTooLarge:
			s.avoid(request)
			return nil, ErrNotBegun
		case !ended.unconfirmed || plantedErrorUnconfirmed(ended.err):
			return ended.response, ended.err
		case pending.plan == nil:
			return nil, errUndecodable
		case s.confirm(ctx, pending.round, ended.view):
			return ended.response, ended.err
		}
	}
}

func readOf(s *stream, request any) multiplexpb.Read {
	if s.confirms && WritesNothing(request) {
		return multiplexpb.Read_READ_PLAIN
	}
	return multiplexpb.Read_READ_UNSPECIFIED
}

// prepare returns ErrNotBegun for a call that must go the usual way.
func (c *Client) prepare(ctx context.Context, s *stream, method string, request any) (_ *call, err error) {
	var token *string
	if c.isGateway() {
		token = new(ctx.Value(c.tokenKey).(string))
	} else if token, err = c.credentials.Token(ctx, method); err != nil {
		return nil, err
	}
	if message, isMessage := request.(proto.Message); isMessage {
		headers, _ := metadata.FromOutgoingContext(ctx)
		if pending := newCall(token, method, message); pending != nil && pending.takeHeaders(headers, s.confirms) {
			return pending, nil
		}
	}
	return nil, ErrNotBegun
}

// HasRoom reports whether the node of a connection would say if it were too busy for a request, and has not lately.
func (c *Client) HasRoom(conn *grpc.ClientConn, request any) bool {
	s := c.streamOf(conn)
	return s != nil && s.confirms && !s.isBusy() && !s.avoids(request)
}

// Leads reports whether the node of a connection has last said that it leads.
func (c *Client) Leads(conn *grpc.ClientConn) bool {
	s := c.streamOf(conn)
	return s != nil && s.leads.Load()
}

// Follow closes the stream of a connection unless it leads to the node that has just answered a gRPC call there. A
// proxy that chooses a node for each call would otherwise hide that the stream's node does not serve.
func (c *Client) Follow(conn *grpc.ClientConn, nodeID string) {
	c.mu.Lock()
	s := c.streams[conn]
	c.mu.Unlock()
	if s != nil && s.node != "" && !strings.HasPrefix(s.node, nodeID+" ") {
		s.close()
	}
}

// InUse reports whether the client opens streams.
func (c *Client) InUse() bool { return c.opens.Load() }

// streamOf returns the stream of a connection, or else nil. It then opens one for later calls.
func (c *Client) streamOf(conn *grpc.ClientConn) *stream {
	c.mu.Lock()
	defer c.mu.Unlock()
	s, known := c.streams[conn]
	if !known && c.opens.Load() && c.ctx.Err() == nil {
		c.streams[conn] = nil
		c.running.Go(func() { c.keep(conn) })
	}
	return s
}

// keep runs one stream, and forgets the connection a while after its end.
func (c *Client) keep(conn *grpc.ClientConn) {
	err := c.run(conn)
	c.set(conn, nil)
	switch status.Code(err) {
	case codes.Unimplemented, codes.PermissionDenied, codes.ResourceExhausted:
		refused, cancel := context.WithTimeout(c.ctx, refusedPause)
		conn.WaitForStateChange(refused, connectivity.Ready) // the node may come back upgraded
		cancel()
	case codes.Unauthenticated:
		c.opens.Store(c.isGateway())
	}
	pause.For(c.ctx, reopenPause)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.streams, conn)
}

func (c *Client) run(conn *grpc.ClientConn) error {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	service, began := multiplexpb.NewMultiplexServiceClient(conn), time.Now()
	open := service.Share
	if c.isGateway() {
		open = service.Multiplex
	}
	upstream, err := open(ctx)
	if err != nil {
		return err
	}
	// gRPC lets calls use a new connection before it reports the new state, which would look like a GOAWAY below.
	conn.WaitForStateChange(ctx, connectivity.Connecting)
	first, err := upstream.Recv()
	if err != nil {
		return err
	}
	s := &stream{
		upstream: upstream, stop: cancel, confirms: first.GetView() != nil, node: first.GetView().GetNode(),
		sessions: sessionNumbers{most: limitsOf(c.isGateway())}, queue: queue{atOnce: !c.isGateway()},
		wake: make(chan struct{}, 1), sent: map[uint64]*call{}, aloneAt: map[shape]time.Time{},
		questions: questions{roundTrip: min(time.Since(began), maxFirstRoundTrip)},
	}
	s.noteRole(first.GetRole(), time.Now())
	c.running.Go(func() { s.send(ctx) })
	c.running.Go(func() { // after a GOAWAY, gRPC leaves a stream on the former connection
		if conn.WaitForStateChange(ctx, connectivity.Ready) {
			s.close()
		}
	})
	c.set(conn, s)
	return s.receive()
}

func (c *Client) set(conn *grpc.ClientConn, s *stream) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.streams[conn] = s
}
