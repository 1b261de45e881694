package rpc

import (
	"context"
	"io"
	"strings"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/overload"
	"tidemark/rpc/tidemarkv1"
)

// InProcess returns a connection to the server for another door of the same process. Its calls are validated,
// authorized, admitted, forwarded, traced and counted like those from the network. That door authenticates: it
// puts the caller into the context of each call (authn.WithCaller), and passes on only metadata that a client may set.
//
// Call options and Options.ServerOptions have no effect on these calls. The payload of an append is not copied, so
// the door must not change it afterwards.
func (s *Server) InProcess() grpc.ClientConnInterface { return s.inProcess }

type inProcess struct {
	server  *Server
	codec   codec
	unary   map[string]grpc.MethodDesc
	streams map[string]grpc.StreamDesc

	// cut ends when Shutdown waits no longer.
	cut    context.Context
	cutOff context.CancelFunc
	// mu guards closed, and orders calls.Add before calls.Wait.
	mu     sync.RWMutex
	closed bool
	calls  sync.WaitGroup
}

func newInProcess(s *Server) *inProcess {
	c := &inProcess{
		server: s, codec: newCodec(), unary: map[string]grpc.MethodDesc{}, streams: map[string]grpc.StreamDesc{},
	}
	c.cut, c.cutOff = context.WithCancel(context.Background())
	for _, service := range services {
		for _, method := range service.Methods {
			c.unary["/"+service.ServiceName+"/"+method.MethodName] = method
		}
		for _, stream := range service.Streams {
			c.streams["/"+service.ServiceName+"/"+stream.StreamName] = stream
		}
	}
	return c
}

// drain refuses new calls, and waits for those in flight.
func (c *inProcess) drain() {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.calls.Wait()
}

// begin turns the context of a client into that of a handler. end must follow a success.
func (c *inProcess) begin(ctx context.Context, method string) (_ context.Context, end func(), err error) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if c.closed {
		return nil, nil, toStatus(tidemark.ErrStopping).Err()
	}
	c.calls.Add(1)
	if given, ok := metadata.FromOutgoingContext(ctx); ok {
		ctx = metadata.NewIncomingContext(metadata.NewOutgoingContext(ctx, nil), given)
	}
	ctx, cancel := context.WithCancel(grpc.NewContextWithServerTransportStream(ctx, namedCall(method)))
	stop := context.AfterFunc(c.cut, cancel)
	return ctx, func() {
		stop()
		cancel()
		c.calls.Done()
	}, nil
}

// Invoke implements grpc.ClientConnInterface.
func (c *inProcess) Invoke(ctx context.Context, method string, request, reply any, _ ...grpc.CallOption) error {
	if method == tidemarkv1.TimelineService_Append_FullMethodName {
		return c.append(ctx, request.(*tidemarkv1.AppendRequest), reply.(*tidemarkv1.AppendResponse))
	}
	if strings.HasPrefix(method, "/tidemark.v1.SearchService/") {
		return status.Error(codes.Unimplemented,
			`nodes do not search; call a server of "tidemark search serve", or search at a gateway with --search`)
	}
	desc, ok := c.unary[method]
	if !ok {
		return status.Errorf(codes.Unimplemented, "unknown method %s", method)
	}
	sent, err := encodeRequest(request)
	if err != nil {
		return err
	}
	ctx, end, err := c.begin(ctx, method)
	if err != nil {
		return err
	}
	defer end()
	answer, err := desc.Handler(c.server, ctx, func(into any) error { return c.codec.Unmarshal(sent, into) }, c.around)
	if err != nil {
		return err
	}
	// Replies hold pages that are encoded already, so they cannot be copied field by field.
	encoded, err := c.codec.Marshal(answer)
	if err != nil {
		return err
	}
	return c.decodeReply(ctx, encoded, reply)
}

var appendInfo = &grpc.UnaryServerInfo{FullMethod: tidemarkv1.TimelineService_Append_FullMethodName}

// append is Invoke for the most frequent call, without encoding its request and reply. The codec has nothing to
// add here: validation checks all text of an append, and of its parts only the fan-out and the time are messages.
func (c *inProcess) append(
	ctx context.Context, request *tidemarkv1.AppendRequest, reply *tidemarkv1.AppendResponse,
) error {
	ctx, end, err := c.begin(ctx, appendInfo.FullMethod)
	if err != nil {
		return err
	}
	defer end()
	answer, err := c.around(ctx, request, appendInfo, func(ctx context.Context, _ any) (any, error) {
		return c.server.Append(ctx, request)
	})
	if err == nil {
		reply.Reset()
		proto.Merge(reply, answer.(*tidemarkv1.AppendResponse))
	}
	return err
}

// around is the chain of the server's unary interceptors.
func (c *inProcess) around(
	ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler,
) (any, error) {
	s := c.server
	if s.options.Tracer == nil {
		return s.callUnary(ctx, request, info, handler)
	}
	return s.traceUnary(ctx, request, info, func(ctx context.Context, request any) (any, error) {
		return s.callUnary(ctx, request, info, handler)
	})
}

func encodeRequest(request any) (mem.BufferSlice, error) {
	encoded, err := proto.Marshal(request.(proto.Message))
	if err != nil {
		return nil, toStatus(errUndecodable).Err()
	}
	return mem.BufferSlice{mem.SliceBuffer(encoded)}, nil
}

// replyCopies is about how often a reply exists while another door decodes it, and encodes it again as JSON.
const replyCopies = 4

// decodeReply charges the reply to the account of ctx, whose door releases it as it writes.
func (c *inProcess) decodeReply(ctx context.Context, encoded mem.BufferSlice, reply any) error {
	defer encoded.Free()
	overload.AccountOf(ctx).Set(overload.Working, replyCopies*int64(encoded.Len()))
	return c.codec.pooledCodec.Unmarshal(encoded, reply)
}

// NewStream implements grpc.ClientConnInterface.
func (c *inProcess) NewStream(
	ctx context.Context, _ *grpc.StreamDesc, method string, _ ...grpc.CallOption,
) (grpc.ClientStream, error) {
	desc, ok := c.streams[method]
	if !ok {
		return nil, status.Errorf(codes.Unimplemented, "unknown method %s", method)
	}
	ctx, end, err := c.begin(ctx, method)
	if err != nil {
		return nil, err
	}
	p := &pipe{
		inProcess: c, ctx: ctx, requests: make(chan mem.BufferSlice), replies: make(chan mem.BufferSlice),
		ended: make(chan struct{}),
	}
	s, info := c.server, &grpc.StreamServerInfo{FullMethod: method}
	serve := func(_ any, stream grpc.ServerStream) error { return s.callStream(s, stream, info, desc.Handler) }
	go func() {
		defer end()
		defer close(p.ended)
		if s.options.Tracer == nil {
			p.err = serve(s, serverEnd{p})
		} else {
			p.err = s.traceStream(s, serverEnd{p}, info, serve)
		}
	}()
	return clientEnd{p}, nil
}

// pipe is a stream within the process. It buffers nothing: each side waits for the other.
type pipe struct {
	*inProcess
	ctx               context.Context
	requests, replies chan mem.BufferSlice
	// ended is closed when the handler has returned err.
	ended chan struct{}
	err   error
}

func (p *pipe) Context() context.Context { return p.ctx }

// clientEnd implements grpc.ClientStream.
type clientEnd struct{ *pipe }

func (clientEnd) Header() (metadata.MD, error) { return nil, nil }
func (clientEnd) Trailer() metadata.MD         { return nil }
func (c clientEnd) CloseSend() error           { close(c.requests); return nil }

func (c clientEnd) SendMsg(request any) error {
	encoded, err := encodeRequest(request)
	if err != nil {
		return err
	}
	select {
	case c.requests <- encoded:
		return nil
	case <-c.ended:
		return io.EOF
	}
}

func (c clientEnd) RecvMsg(reply any) error {
	select {
	case encoded := <-c.replies:
		return c.decodeReply(c.ctx, encoded, reply)
	case <-c.ended:
		if c.err != nil {
			return c.err
		}
		return io.EOF
	}
}

// serverEnd implements grpc.ServerStream.
type serverEnd struct{ *pipe }

func (serverEnd) SetHeader(metadata.MD) error  { return nil }
func (serverEnd) SendHeader(metadata.MD) error { return nil }
func (serverEnd) SetTrailer(metadata.MD)       {}

func (s serverEnd) SendMsg(reply any) error {
	encoded, err := s.codec.Marshal(reply)
	if err != nil {
		return err
	}
	account, charge := overload.AccountOf(s.ctx), memoryOf(encoded)
	account.Add(overload.Streamed, charge)
	defer account.Add(overload.Streamed, -charge)
	select {
	case s.replies <- encoded:
		return nil
	case <-s.ctx.Done():
		err = s.ctx.Err()
	case <-s.server.draining: // a client that does not read must not hold Shutdown up
		err = tidemark.ErrStopping
	}
	encoded.Free()
	return err
}

func (s serverEnd) RecvMsg(request any) error {
	select {
	case encoded, more := <-s.requests:
		if !more {
			return io.EOF
		}
		return s.codec.Unmarshal(encoded, request)
	case <-s.ctx.Done():
		return s.ctx.Err()
	}
}

// namedCall implements grpc.ServerTransportStream, for grpc.Method.
type namedCall string

func (n namedCall) Method() string             { return string(n) }
func (namedCall) SetHeader(metadata.MD) error  { return nil }
func (namedCall) SendHeader(metadata.MD) error { return nil }
func (namedCall) SetTrailer(metadata.MD) error { return nil }
