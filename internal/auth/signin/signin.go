// Package signin lets the programs of this module use one set of credentials on all ports of a node: through
// the SDK, through gRPC itself, and through HTTP.
package signin

import (
	"context"
	"crypto/tls"
	"net/http"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"tidemark/client"
)

// Credentials are how a program signs in. The zero value is for a cluster without TLS.
type Credentials struct {
	TLS *tls.Config `json:"-"`
	// Token is an API key or a JSON Web Token; empty for none. It is sent only over TLS.
	Token string `json:"-"`
	// files is set by Open. TLS and Token keep what the files had then.
	files *files
}

// String keeps the token out of whatever prints the credentials.
func (Credentials) String() string { return "credentials" }

// CurrentToken returns Token, or what has replaced it in its file.
func (c Credentials) CurrentToken() string {
	if c.files == nil || c.files.token == nil {
		return c.Token
	}
	return *c.files.token.Current()
}

// Client is client.New with the credentials.
func (c Credentials) Client(endpoints []string, options ...client.Option) (*client.Client, error) {
	own := c.tlsOptions()
	if c.Token != "" {
		own = append(own, client.WithTokenSource(func(context.Context) (string, error) {
			return c.CurrentToken(), nil
		}))
	}
	return client.New(endpoints, append(own, options...)...)
}

// OnBehalf returns the options of a client that forwards calls. A call whose context has a string for tokenKey sends
// that token, even an empty one: without the header, a node would go by the certificate of the connection. Other
// calls sign in with the credentials. Without TLS there are no options.
func (c Credentials) OnBehalf(tokenKey any) []client.Option {
	if c.TLS == nil {
		return nil
	}
	return append(c.tlsOptions(), client.WithDialOptions(grpc.WithPerRPCCredentials(bearer{c, tokenKey})))
}

func (c Credentials) tlsOptions() []client.Option {
	if c.TLS == nil {
		return nil
	}
	options := []client.Option{client.WithTLS(c.TLS)}
	if c.files != nil {
		options = append(options, client.WithDialOptions(grpc.WithTransportCredentials(c.transport())))
	}
	return options
}

// Dial is grpc.NewClient with the credentials.
func (c Credentials) Dial(target string, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	own := []grpc.DialOption{grpc.WithTransportCredentials(c.transport())}
	if c.Token != "" {
		own = append(own, grpc.WithPerRPCCredentials(bearer{own: c}))
	}
	return grpc.NewClient(target, append(own, options...)...)
}

func (c Credentials) transport() credentials.TransportCredentials {
	switch {
	case c.TLS == nil:
		return insecure.NewCredentials()
	case c.files == nil:
		return credentials.NewTLS(c.TLS)
	}
	return renewing{credentials.NewTLS(c.TLS), c}
}

// bearer implements credentials.PerRPCCredentials.
type bearer struct {
	own Credentials
	// tokenKey is that of OnBehalf, or nil.
	tokenKey any
}

func (bearer) RequireTransportSecurity() bool { return true }

func (b bearer) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	token, forwarded := ctx.Value(b.tokenKey).(string)
	if !forwarded {
		if token = b.own.CurrentToken(); token == "" {
			return nil, nil
		}
	}
	return map[string]string{"authorization": "Bearer " + token}, nil
}

// HTTPClient returns a client for the HTTP ports of nodes. With TLS it sends each request by https, whatever
// scheme the request names. It takes the transport over; nil stands for one without connections that last.
func (c Credentials) HTTPClient(transport *http.Transport) *http.Client {
	if transport == nil {
		transport = &http.Transport{DisableKeepAlives: true}
	}
	if c.TLS == nil {
		return &http.Client{Transport: transport}
	}
	transport.TLSClientConfig = c.TLS
	return &http.Client{
		Transport: secured{transport, c.Token},
		// The token would go wherever a redirect leads.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

type secured struct {
	http.RoundTripper
	token string
}

func (s secured) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.URL.Scheme = "https"
	if s.token != "" {
		r.Header.Set("Authorization", "Bearer "+s.token)
	}
	return s.RoundTripper.RoundTrip(r)
}
