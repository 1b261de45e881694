package client

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strings"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/socket"
	pb "tidemark/rpc/tidemarkv1"
)

// WithTLS encrypts all connections. Set RootCAs of the configuration to the authorities of the cluster,
// and Certificates to sign in with a certificate. Nil trusts the authorities of the system. Without this
// option, connections are not encrypted.
func WithTLS(config *tls.Config) Option {
	if config == nil {
		config = &tls.Config{MinVersion: tls.VersionTLS13}
	}
	return func(o *options) { o.tls = config }
}

// WithToken signs in with an API key or a JSON Web Token. It needs [WithTLS], and overrides a certificate.
func WithToken(token string) Option {
	return WithTokenSource(func(context.Context) (string, error) { return token, nil })
}

// TokenSource returns the current API key or JSON Web Token. It is called concurrently, for each attempt
// of a call and each stream, so it should keep a token until shortly before it expires. Its error ends
// a call with [tidemark.ErrUnauthenticated]. Tails, change feeds and appends, which share a stream, pause and ask
// again instead. An append has that error if its context ends first.
type TokenSource func(context.Context) (string, error)

// WithTokenSource is [WithToken] for tokens that change. When the token of a stream expires, the client
// continues on a new stream with a new token.
func WithTokenSource(source TokenSource) Option {
	return func(o *options) { o.tokens = source }
}

// credentials returns the options of gRPC by which connections are encrypted and calls signed in.
func (o *options) credentials() []grpc.DialOption {
	if o.tls == nil {
		return []grpc.DialOption{grpc.WithTransportCredentials(cheapSockets{insecure.NewCredentials()})}
	}
	dial := []grpc.DialOption{grpc.WithTransportCredentials(cheapSockets{credentials.NewTLS(o.tls)})}
	if o.tokens != nil {
		dial = append(dial, grpc.WithPerRPCCredentials(bearer{o.tokens}))
	}
	return dial
}

// cheapSockets puts package socket below a connection. A dialer could do that too, but gRPC then uses no proxy.
type cheapSockets struct {
	credentials.TransportCredentials
}

func (c cheapSockets) ClientHandshake(
	ctx context.Context, authority string, raw net.Conn,
) (net.Conn, credentials.AuthInfo, error) {
	return c.TransportCredentials.ClientHandshake(ctx, authority, socket.Wrap(raw))
}

// bearer implements credentials.PerRPCCredentials.
type bearer struct{ source TokenSource }

func (bearer) RequireTransportSecurity() bool { return true }

func (b bearer) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	if ctx.Value(callerBearer{}) != nil {
		return nil, nil
	}
	token, err := b.source(ctx)
	if err != nil {
		return nil, sourceFailed(ctx, err)
	}
	return authorization(token)
}

func authorization(token string) (map[string]string, error) {
	if err := checkToken(token); err != nil {
		return nil, err
	}
	return map[string]string{"authorization": "Bearer " + token}, nil
}

func checkToken(token string) error {
	if token == "" || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return unauthenticated("UNAUTHENTICATED", nil,
			"the token is empty, or has spaces or characters that are not ASCII")
	}
	return nil
}

func init() {
	multiplex.Option = func(shared *multiplex.Client) any { return Option(func(o *options) { o.shared = shared }) }
}

// streamCredentials implements multiplex.Credentials. It decides as bearer and callerBearer do.
type streamCredentials struct{ *options }

func (s streamCredentials) Token(ctx context.Context, method string) (_ *string, err error) {
	token, ofCaller := ctx.Value(callerBearer{}).(string)
	if !ofCaller {
		if s.tokens == nil {
			return nil, nil
		}
		ctx = credentials.NewContextWithRequestInfo(ctx, credentials.RequestInfo{Method: method})
		if token, err = s.tokens(ctx); err != nil {
			return nil, sourceFailed(ctx, err)
		}
	}
	return new(token), checkToken(token)
}

func (streamCredentials) AreOwn(ctx context.Context) bool { return ctx.Value(callerBearer{}) == nil }

func (s streamCredentials) PerCall() int {
	if s.tokens != nil {
		return 1 + len(s.callerCredentials())
	}
	return len(s.callerCredentials())
}

// tokenSourceKey marks the metadata of a CREDENTIALS_ENDED that stands for errNoToken.
const tokenSourceKey = "token_source"

// errNoToken is the failure of a stream whose token source has failed. That may pass.
var errNoToken = errors.Join(tidemark.ErrUnauthenticated, tidemark.ErrCredentialsEnded)

// sourceFailed returns the status of the call or stream for which the token source has failed.
func sourceFailed(ctx context.Context, err error) error {
	message := "the token source failed: " + err.Error()
	switch request, _ := credentials.RequestInfoFromContext(ctx); request.Method {
	case pb.TimelineService_Tail_FullMethodName, pb.TimelineService_Changes_FullMethodName,
		pb.TimelineService_AppendStream_FullMethodName:
		return unauthenticated("CREDENTIALS_ENDED", errorMetadata{tokenSourceKey: "failed"}, message)
	}
	return unauthenticated("UNAUTHENTICATED", nil, message)
}

// unauthenticated returns the status that a node would. The call was not sent.
func unauthenticated(reason string, metadata errorMetadata, message string) error {
	plain := status.New(codes.Unauthenticated, message)
	info := &errdetails.ErrorInfo{Reason: reason, Domain: errorDomain, Metadata: metadata}
	if full, err := plain.WithDetails(info); err == nil {
		return full.Err()
	}
	return plain.Err()
}
