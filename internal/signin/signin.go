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
}

// String keeps the token out of whatever prints the credentials.
func (Credentials) String() string { return "credentials" }

// Client is client.New with the credentials.
func (c Credentials) Client(endpoints []string, options ...client.Option) (*client.Client, error) {
	var own []client.Option
	if c.TLS != nil {
		own = append(own, client.WithTLS(c.TLS))
	}
	if c.Token != "" {
		own = append(own, client.WithToken(c.Token))
	}
	return client.New(endpoints, append(own, options...)...)
}

// Dial is grpc.NewClient with the credentials.
func (c Credentials) Dial(target string, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	transport := insecure.NewCredentials()
	if c.TLS != nil {
		transport = credentials.NewTLS(c.TLS)
	}
	own := []grpc.DialOption{grpc.WithTransportCredentials(transport)}
	if c.Token != "" {
		own = append(own, grpc.WithPerRPCCredentials(bearer(c.Token)))
	}
	return grpc.NewClient(target, append(own, options...)...)
}

// bearer implements credentials.PerRPCCredentials.
type bearer string

func (bearer) RequireTransportSecurity() bool { return true }

func (b bearer) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return map[string]string{"authorization": "Bearer " + string(b)}, nil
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
