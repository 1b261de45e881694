package rpc

import (
	"context"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/auth/authn"
)

// multiplexServer serves the streams on which gateways send the calls of their users.
type multiplexServer struct {
	multiplexpb.UnimplementedMultiplexServiceServer
	server *Server
}

// Multiplex implements multiplexpb.MultiplexServiceServer.
func (m multiplexServer) Multiplex(stream multiplexpb.MultiplexService_MultiplexServer) error {
	s := m.server
	if err := s.service.AdmitGateway(stream.Context()); err != nil {
		return err
	}
	following, leave := s.service.Follow(stream.Context())
	defer leave()
	// The calls inherit the connection and nothing else, so none can ever run as the gateway.
	from, _ := peer.FromContext(stream.Context())
	agent := metadata.MD{"user-agent": metadata.ValueFromIncomingContext(stream.Context(), "user-agent")}
	ctx, cancel := context.WithCancel(metadata.NewIncomingContext(peer.NewContext(context.Background(), from), agent))
	defer cancel()
	defer context.AfterFunc(stream.Context(), cancel)()
	connection := from.AuthInfo.(connectionInfo).Connection
	return multiplex.Serve(stream, multiplex.Handler{
		Context: ctx, Leave: following.Done(), Write: m.writeTogether,
		Introduce: func(token string) multiplex.Session {
			proof := authn.Proof{Authorization: "Bearer " + token}
			return &userSession{server: s, connection: connection, proof: proof}
		},
	})
}

// userSession makes the calls that a gateway sends with one token.
type userSession struct {
	server     *Server
	connection *authn.Connection
	proof      authn.Proof
	// caller is nil until the token was accepted.
	caller atomic.Pointer[authn.Caller]
	// writer is the last result of asWriter, or nil.
	writer atomic.Pointer[context.Context]
}

// Do implements multiplex.Session. It takes the steps that a call with its own stream takes.
func (u *userSession) Do(ctx context.Context, call *multiplexpb.Call) ([]byte, error) {
	local, method := u.server.inProcess, call.GetMethod()
	if method == multiplex.ReadsMethod {
		return u.readTogether(ctx, call.GetRequest())
	}
	if _, ok := local.unary[method]; !ok {
		return nil, status.Errorf(codes.Unimplemented, "unknown method %.100q", method)
	}
	ctx, err := u.authenticate(ctx, method)
	if err != nil {
		return nil, err
	}
	return local.callEncoded(ctx, call, local.around)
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

// authenticate judges the token anew for each call. Only a refusal, or the first call, costs more than a comparison.
func (u *userSession) authenticate(ctx context.Context, method string) (context.Context, error) {
	if u.server.options.Auth == nil {
		return ctx, nil
	}
	if caller := u.caller.Load(); stillHolds(caller) {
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
