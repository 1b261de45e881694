package client

import (
	"context"
	"crypto/tls"
	"errors"
	"strings"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"tidemark"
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
		return []grpc.DialOption{grpc.WithTransportCredentials(insecure.NewCredentials())}
	}
	dial := []grpc.DialOption{grpc.WithTransportCredentials(credentials.NewTLS(o.tls))}
	if o.tokens != nil {
		dial = append(dial, grpc.WithPerRPCCredentials(bearer{o.tokens}))
	}
	return dial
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
	if token == "" || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return nil, unauthenticated("UNAUTHENTICATED", nil,
			"the token is empty, or has spaces or characters that are not ASCII")
	}
	return map[string]string{"authorization": "Bearer " + token}, nil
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
