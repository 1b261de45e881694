package rpc

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/auth/authn"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/service"
)

// maxShares bounds the streams of SDKs on one connection. Only a proxy has more than one.
const maxShares = 16

// multiplexServer serves the streams on which the Go SDK sends its calls, and gateways those of their users.
type multiplexServer struct {
	multiplexpb.UnimplementedMultiplexServiceServer
	server *Server
	node   multiplex.Node
	// lastView is that of the last unconfirmed answer.
	lastView atomic.Pointer[convertedView]

	mu     sync.Mutex
	shares map[*authn.Connection]int
}

// Multiplex implements multiplexpb.MultiplexServiceServer.
func (m *multiplexServer) Multiplex(stream multiplexpb.MultiplexService_MultiplexServer) error {
	if err := m.server.service.AdmitGateway(stream.Context()); err != nil {
		return err
	}
	following, leave := m.server.service.Follow(stream.Context())
	defer leave()
	return m.serve(stream, multiplex.Handler{Leave: following.Done(), Write: m.writeTogether})
}

// Share implements multiplexpb.MultiplexServiceServer. A drain does not end the stream, and refuses each of its calls.
func (m *multiplexServer) Share(stream multiplexpb.MultiplexService_ShareServer) error {
	connection := connectionOf(stream.Context())
	defer m.countShares(connection, -1)
	if m.countShares(connection, 1) > maxShares {
		return fmt.Errorf("%w: a connection has at most %d shared streams; make unary calls", tidemark.ErrOverloaded,
			maxShares)
	}
	certified := &userSession{multiplexServer: m, connection: connection}
	return m.serve(stream, multiplex.Handler{Leave: m.server.draining, Certified: certified})
}

func connectionOf(ctx context.Context) *authn.Connection {
	from, _ := peer.FromContext(ctx)
	return from.AuthInfo.(connectionInfo).Connection
}

// countShares changes the number of streams on a connection, and returns it.
func (m *multiplexServer) countShares(connection *authn.Connection, by int) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.shares == nil {
		m.shares = map[*authn.Connection]int{}
	}
	if m.shares[connection] += by; m.shares[connection] == 0 {
		delete(m.shares, connection)
	}
	return m.shares[connection]
}

// serve completes the handler of a stream, and runs it.
func (m *multiplexServer) serve(stream multiplexpb.MultiplexService_MultiplexServer, h multiplex.Handler) error {
	// The calls inherit the connection and nothing else, so none can ever run as the caller that opened the stream.
	from, _ := peer.FromContext(stream.Context())
	agent := metadata.MD{"user-agent": metadata.ValueFromIncomingContext(stream.Context(), "user-agent")}
	ctx, cancel := context.WithCancel(metadata.NewIncomingContext(peer.NewContext(context.Background(), from), agent))
	defer cancel()
	defer context.AfterFunc(stream.Context(), cancel)()
	h.Context, h.View, h.Leads, h.Stopped = ctx, m.view, m.server.options.Node.IsLeader, m.server.draining
	h.Account, h.NoRoom = accountOf(ctx), m.noRoom
	h.Introduce = func(token string) multiplex.Session {
		proof := authn.Proof{Authorization: "Bearer " + token}
		return &userSession{multiplexServer: m, connection: connectionOf(ctx), proof: proof, ofGateway: h.Write != nil}
	}
	return m.node.Serve(stream, h)
}

// noRoom is multiplex.Handler.NoRoom. It drops the replies that meterUnary drops.
func (m *multiplexServer) noRoom(method string) error {
	if !isDispensable(method) {
		return nil
	}
	return m.server.toldError(m.server.metrics.nameOf(method), m.server.noRoom("reply"))
}

// view answers the question of a client. The view of a node that is no service.Witness counts for nothing.
func (m *multiplexServer) view() *multiplexpb.View {
	if node, ok := m.server.options.Node.(service.Witness); ok {
		return toView(new(node.View()))
	}
	return &multiplexpb.View{}
}

func toView(v *cluster.View) *multiplexpb.View {
	return &multiplexpb.View{
		History: v.History.Append(make([]byte, 0, 24)), Term: v.Term, Leader: v.Leader, Node: v.Node, Voters: v.Voters,
	}
}

type convertedView struct {
	from *cluster.View
	to   *multiplexpb.View
}

// convert is toView with the same result for the same view, which a stream then sends only once.
func (m *multiplexServer) convert(v *cluster.View) *multiplexpb.View {
	last := m.lastView.Load()
	if last == nil || last.from != v {
		last = &convertedView{v, toView(v)}
		m.lastView.Store(last)
	}
	return last.to
}

// userSession makes the calls of a stream that have one token, or none.
type userSession struct {
	*multiplexServer
	connection *authn.Connection
	proof      authn.Proof
	// ofGateway has the session keep its caller, because a connection remembers too few for a gateway.
	ofGateway bool
	// caller is nil until the token was accepted.
	caller atomic.Pointer[authn.Caller]
	// writer is the last result of asWriter, or nil.
	writer atomic.Pointer[context.Context]
}

// Do implements multiplex.Session.
func (u *userSession) Do(ctx context.Context, call *multiplexpb.Call) *multiplexpb.Answer {
	if call.GetRead() == multiplexpb.Read_READ_REPEATED {
		u.server.metrics.repeatedReads.Inc()
	}
	node, ok := u.server.options.Node.(service.Witness)
	if !ok || call.GetRead() != multiplexpb.Read_READ_UNCONFIRMED {
		return multiplex.AnswerOf(u.do(ctx, call, nil))
	}
	unconfirmed := &service.Unconfirmed{Node: node}
	answer := multiplex.AnswerOf(u.do(ctx, call, unconfirmed))
	if unconfirmed.View != nil {
		u.server.metrics.unconfirmedReads.Inc()
		answer.Unconfirmed, answer.View = true, u.convert(unconfirmed.View)
	}
	return answer
}

// do takes the steps that a call with its own stream takes. unconfirmed is nil unless the client confirms the call.
func (u *userSession) do(
	ctx context.Context, call *multiplexpb.Call, unconfirmed *service.Unconfirmed,
) ([]byte, error) {
	local, method := u.server.inProcess, call.GetMethod()
	// It refuses each part that writes. Its answer grows without a charge, so it is only for gateways.
	if method == multiplex.ReadsMethod && u.ofGateway {
		return u.readTogether(service.WithUnconfirmed(ctx, unconfirmed), call.GetRequest())
	}
	if _, ok := local.unary[method]; !ok {
		return nil, status.Errorf(codes.Unimplemented, "unknown method %.100q", method)
	}
	ctx, err := u.authenticate(ctx, method)
	if err != nil {
		return nil, err
	}
	return local.callEncoded(ctx, call, func(
		ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler,
	) (any, error) {
		if unconfirmed != nil && multiplex.WritesNothing(request) {
			ctx = service.WithUnconfirmed(ctx, unconfirmed)
		}
		return local.around(ctx, request, info, handler)
	})
}

// callEncoded runs the handler of a known method, and returns the encoded response.
func (c *inProcess) callEncoded(
	ctx context.Context, call *multiplexpb.Call, around grpc.UnaryServerInterceptor,
) ([]byte, error) {
	ctx = grpc.NewContextWithServerTransportStream(ctx, namedCall(call.GetMethod()))
	request := mem.BufferSlice{mem.SliceBuffer(call.GetRequest())}
	decode := func(into any) error { return c.codec.Unmarshal(request, into) }
	reply, err := c.unary[call.GetMethod()].Handler(c.server, ctx, decode, around)
	if err != nil {
		return nil, err
	}
	encoded, err := c.codec.Marshal(reply)
	if err != nil {
		return nil, status.Errorf(codes.Internal, "the response cannot be encoded: %v", err)
	}
	defer encoded.Free()
	return encoded.Materialize(), nil
}

// authenticate judges the token anew for each call. Only a refusal, or the first call, checks a signature.
func (u *userSession) authenticate(ctx context.Context, method string) (context.Context, error) {
	if u.server.options.Auth == nil {
		return ctx, nil
	}
	if caller := u.caller.Load(); u.ofGateway && stillHolds(caller) {
		return authn.WithCaller(ctx, caller), nil
	}
	ctx = u.server.identify(ctx, u.connection, u.proof, method)
	u.caller.Store(authn.CallerOf(ctx))
	return ctx, refusalOf(ctx)
}

func stillHolds(caller *authn.Caller) bool {
	if caller == nil {
		return false
	}
	_, err := caller.Permissions()
	return err == nil
}

// mustVerify reports whether authenticate would check a signature.
func (u *userSession) mustVerify() bool {
	auth := u.server.options.Auth
	return auth != nil && u.caller.Load() == nil && auth.MustVerify(u.connection, u.proof)
}

// asWriter is authenticate for a write. ctx is that of the stream, so all writes of the session share the result.
func (u *userSession) asWriter(ctx context.Context, method string) (context.Context, error) {
	if last := u.writer.Load(); last != nil && (u.server.options.Auth == nil || stillHolds(authn.CallerOf(*last))) {
		return *last, nil
	}
	ctx, err := u.authenticate(ctx, method)
	if err != nil {
		return nil, err
	}
	writer := ofClient(ctx, u.server.metrics.nameOf(method))
	u.writer.Store(&writer)
	return writer, nil
}
