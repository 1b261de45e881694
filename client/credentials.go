package client

import (
	"context"
	"crypto/tls"
	"strings"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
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
// the call with [tidemark.ErrUnauthenticated].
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
	token, err := b.source(ctx)
	switch {
	case err != nil:
		return nil, unauthenticated("the token source failed: " + err.Error())
	case token == "" || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }):
		return nil, unauthenticated("the token is empty, or has spaces or characters that are not ASCII")
	}
	return map[string]string{"authorization": "Bearer " + token}, nil
}

// unauthenticated returns the status that a node would: the call was not sent, and is not repeated.
func unauthenticated(message string) error {
	plain := status.New(codes.Unauthenticated, message)
	if full, err := plain.WithDetails(&errdetails.ErrorInfo{Reason: "UNAUTHENTICATED",
		Domain: errorDomain}); err == nil {
		return full.Err()
	}
	return plain.Err()
}
