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
		Context: ctx, Leave: following.Done(),
		Introduce: func(token string) multiplex.Session {
			proof := authn.Proof{Authorization: "Bearer " + token}
			return (&userSession{server: s, connection: connection, proof: proof}).call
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
}

// call is a multiplex.Session. It takes the steps that a call with its own stream takes.
func (u *userSession) call(ctx context.Context, method string, request []byte) ([]byte, error) {
	local := u.server.inProcess
	desc, ok := local.unary[method]
	if !ok {
		return nil, status.Errorf(codes.Unimplemented, "unknown method %.100q", method)
	}
	ctx, err := u.authenticate(grpc.NewContextWithServerTransportStream(ctx, namedCall(method)), method)
	if err != nil {
		return nil, err
	}
	decode := func(into any) error { return local.codec.Unmarshal(mem.BufferSlice{mem.SliceBuffer(request)}, into) }
	reply, err := desc.Handler(u.server, ctx, decode, local.around)
	if err != nil {
		return nil, err
	}
	encoded, err := local.codec.Marshal(reply)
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
	if caller := u.caller.Load(); caller != nil {
		if _, err := caller.Permissions(); err == nil {
			return authn.WithCaller(ctx, caller), nil
		}
	}
	ctx = u.server.identify(ctx, u.connection, u.proof, method)
	u.caller.Store(authn.CallerOf(ctx))
	return ctx, refusalOf(ctx)
}
