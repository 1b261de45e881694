package rpc

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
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
func (s *Server) authenticating() []grpc.ServerOption {
	if s.options.Auth == nil {
		return []grpc.ServerOption{grpc.Creds(connections{})}
	}
	return []grpc.ServerOption{grpc.Creds(connections{authenticates: true}), grpc.InTapHandle(s.authenticate)}
}

// authenticate runs when the headers of a call have come. It must not wait: the connection is not read meanwhile.
//
// A refusal goes into the context. If it were the result, gRPC (v1.85) would never stop the timer of the call's
// deadline, and a stranger could fill the memory with timers.
func (s *Server) authenticate(ctx context.Context, info *tap.Info) (context.Context, error) {
	from, _ := peer.FromContext(ctx)
	connection := from.AuthInfo.(connectionInfo).Connection
	// A header that is given twice becomes one that is not valid.
	proof := authn.Proof{
		Authorization: strings.Join(info.Header[authorizationKey], ","),
		Forwarded:     strings.Join(info.Header[callerKey], ","),
	}
	isHealth := strings.HasPrefix(info.FullMethodName, healthPrefix)
	if isHealth && proof == (authn.Proof{}) && connection.Certificate == nil {
		return s.strangers.admit(ctx), nil
	}
	caller, err := s.options.Auth.Authenticate(connection, proof)
	if err == nil {
		err = connection.CountFor(caller)
	}
	switch {
	case err == nil:
		return authn.WithCaller(ctx, caller), nil
	case isHealth:
		return s.strangers.admit(ctx), nil
	}
	told := toStatus(err)
	if method := s.metrics.methods[info.FullMethodName]; method != nil {
		s.metrics.calls.WithLabelValues(method.name, told.Code().String()).Inc()
	}
	return context.WithValue(ctx, refusalKey{}, told.Err()), nil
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
type guarded struct{ *grpc.Server }

// RegisterService implements grpc.ServiceRegistrar.
func (g guarded) RegisterService(service *grpc.ServiceDesc, implementation any) {
	own := *service
	own.Methods = slices.Clone(service.Methods)
	for i, method := range service.Methods {
		own.Methods[i].Handler = func(
			server any, ctx context.Context, decode func(any) error, interceptor grpc.UnaryServerInterceptor,
		) (any, error) {
			if err := refusalOf(ctx); err != nil {
				return nil, err
			}
			return method.Handler(server, ctx, decode, interceptor)
		}
	}
	g.Server.RegisterService(&own, implementation)
}

// onBehalfOf returns ctx for a call to the leader that is judged as one of the holder of a credential.
func onBehalfOf(ctx context.Context, c *authn.Credential) context.Context {
	return metadata.AppendToOutgoingContext(ctx, callerKey, c.Encode())
}

// connections tell gRPC what the listeners know of each connection. The listeners do the TLS.
type connections struct{ authenticates bool }

// connectionInfo is the credentials.AuthInfo of a connection.
type connectionInfo struct {
	*authn.Connection
	// client is nil for the connection of a member.
	client *clientConn
}

func (connectionInfo) AuthType() string { return "tidemark" }

// ofMember is a connection of raftnode.Node.APIListener.
type ofMember interface{ Peer() string }

// ServerHandshake implements credentials.TransportCredentials.
func (known connections) ServerHandshake(conn net.Conn) (_ net.Conn, _ credentials.AuthInfo, err error) {
	c := &authn.Connection{From: conn.RemoteAddr().String(), Claim: overload.ClaimOf(conn)}
	switch special := conn.(type) {
	case *pki.Conn:
		if known.authenticates {
			c.Certificate, err = special.Handshake()
		}
	case ofMember:
		c.OfMember = true
		return conn, connectionInfo{Connection: c}, nil
	}
	client := &clientConn{Conn: conn, opened: time.Now()}
	return client, connectionInfo{c, client}, err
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
