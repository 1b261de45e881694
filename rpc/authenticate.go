package rpc

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/tap"

	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/pki"
	"tidemark/internal/overload"
)

const (
	authorizationKey = "authorization"
	// callerKey has the credential of a call that a member passes on. The caller's secret stays behind.
	callerKey = "tidemark-caller-bin"
	// maxHeaderBytes has room for the largest token and the headers of proxies.
	maxHeaderBytes = 4 * authn.MaxTokenBytes
)

// authenticating returns the options by which the server knows its connections and, if it must, its callers.
// They must come before all other interceptors.
func (s *Server) authenticating() []grpc.ServerOption {
	options := []grpc.ServerOption{
		grpc.Creds(connections{authenticates: s.options.Auth != nil, budget: s.service.Memory()}),
		grpc.ReadBufferSize(0), // meteredConn has the buffer
		grpc.InTapHandle(s.begin),
		grpc.ChainStreamInterceptor(s.meterStream),
	}
	if s.options.Auth != nil {
		options = append(options, grpc.ChainStreamInterceptor(authenticateStream))
	}
	return options
}

// authenticate is the part of begin that finds the caller. It returns ctx with that or its refusal, or with an
// identifyKey.
func (s *Server) authenticate(ctx context.Context, connection connectionInfo, info *tap.Info) context.Context {
	// A header that is given twice becomes one that is not valid.
	proof := authn.Proof{
		Authorization: strings.Join(info.Header[authorizationKey], ","),
		Forwarded:     strings.Join(info.Header[callerKey], ","),
	}
	method := info.FullMethodName
	if strings.HasPrefix(method, healthPrefix) {
		if proof != (authn.Proof{}) || connection.Certificate != nil {
			if known := s.identify(ctx, connection.Connection, proof, method); refusalOf(known) == nil {
				return known
			}
		}
		return s.admitStranger(ctx, connection.strangers, method)
	}
	if !s.options.Auth.MustVerify(connection.Connection, proof) || connection.unverified.Load() >= maxUnverified {
		return s.identify(ctx, connection.Connection, proof, method)
	}
	connection.unverified.Add(1)
	leave := sync.OnceFunc(func() { connection.unverified.Add(-1) })
	stop := context.AfterFunc(ctx, leave) // a call of an unknown method reaches no handler
	return context.WithValue(ctx, identifyKey{}, func(ctx context.Context) context.Context {
		defer leave()
		stop()
		return s.identify(ctx, connection.Connection, proof, method)
	})
}

// maxUnverified bounds the calls of a connection whose token waits for verification, and so the memory of their
// requests. Beyond it the connection's reader verifies, which slows the sender down, and all users of that connection.
const maxUnverified = 256

// identifyKey has what is left of authenticate for the goroutine of a call. A signature that the connection's only
// reader checks holds up the calls of all other users on it.
type identifyKey struct{}

// authenticated returns ctx with the caller or its refusal. Each call must pass it once, before anything else.
func authenticated(ctx context.Context) context.Context {
	if identify, ok := ctx.Value(identifyKey{}).(func(context.Context) context.Context); ok {
		return identify(ctx)
	}
	return ctx
}

func authenticateStream(srv any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
	return handler(srv, clientStream{stream, authenticated(stream.Context())})
}

// identify returns ctx with the caller or its refusal.
func (s *Server) identify(
	ctx context.Context, connection *authn.Connection, proof authn.Proof, fullMethod string,
) context.Context {
	caller, err := s.options.Auth.Authenticate(connection, proof)
	if err == nil {
		err = connection.CountFor(caller)
	}
	if err == nil {
		return authn.WithCaller(ctx, caller)
	}
	return context.WithValue(ctx, refusalKey{}, s.refuse(fullMethod, err))
}

var healthPrefix = "/" + grpc_health_v1.Health_ServiceDesc.ServiceName + "/"

type refusalKey struct{}

// refusalOf returns the status with which authenticate has refused a call, or nil.
func refusalOf(ctx context.Context) error {
	refusal, _ := ctx.Value(refusalKey{}).(error)
	return refusal
}

// guarded registers services whose unary calls are refused before their request is read. An interceptor would
// come too late for that. Streams read nothing before Server.callStream.
type guarded struct{ server *Server }

// RegisterService implements grpc.ServiceRegistrar.
func (g guarded) RegisterService(service *grpc.ServiceDesc, implementation any) {
	own := *service
	own.Methods = slices.Clone(service.Methods)
	for i, method := range service.Methods {
		fullMethod := "/" + service.ServiceName + "/" + method.MethodName
		own.Methods[i].Handler = func(
			server any, ctx context.Context, decode func(any) error, interceptor grpc.UnaryServerInterceptor,
		) (any, error) {
			ctx = authenticated(ctx)
			if err := refusalOf(ctx); err != nil {
				return nil, err
			}
			return g.server.meterUnary(ctx, fullMethod, decode, func(decode func(any) error) (any, error) {
				return method.Handler(server, ctx, decode, interceptor)
			})
		}
	}
	g.server.grpc.RegisterService(&own, implementation)
}

// onBehalfOf returns ctx for a call to the leader that is judged as one of the holder of a credential.
func onBehalfOf(ctx context.Context, c *authn.Credential) context.Context {
	return metadata.AppendToOutgoingContext(ctx, callerKey, c.Encode())
}

// connections tell gRPC what the listeners know of each connection. The listeners do the TLS.
type connections struct {
	authenticates bool
	budget        *overload.Budget
}

// connectionInfo is the credentials.AuthInfo of a connection.
type connectionInfo struct {
	*authn.Connection
	meter *meteredConn
	// unverified counts the calls that have an identifyKey and have not used it.
	unverified *atomic.Int32
	strangers  *strangers
}

func (connectionInfo) AuthType() string { return "tidemark" }

// ofMember is a connection of raftnode.Node.APIListener.
type ofMember interface{ Peer() string }

// ServerHandshake implements credentials.TransportCredentials.
func (known connections) ServerHandshake(conn net.Conn) (_ net.Conn, _ credentials.AuthInfo, err error) {
	c := &authn.Connection{From: conn.RemoteAddr().String(), Claim: overload.ClaimOf(conn)}
	meter := newMeteredConn(conn, known.budget)
	switch special := conn.(type) {
	case *pki.Conn:
		if known.authenticates {
			c.Certificate, err = special.Handshake()
		}
	case ofMember:
		c.OfMember = true
	}
	return meter, connectionInfo{c, meter, new(atomic.Int32), new(strangers)}, err
}

// ClientHandshake implements credentials.TransportCredentials, as do the methods below.
func (connections) ClientHandshake(context.Context, string, net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return nil, nil, errors.ErrUnsupported
}

func (connections) Info() credentials.ProtocolInfo {
	return credentials.ProtocolInfo{SecurityProtocol: "tls"}
}
func (c connections) Clone() credentials.TransportCredentials { return c }
func (connections) OverrideServerName(string) error           { return nil }
