package client

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Caller makes calls with the token of one user, on the connections of a client. A backend checks its callers in that
// way, and searches with their rights. Appends and tails share streams, so they always sign in as the client.
type Caller struct {
	c     *Client
	token string
}

// As returns the caller who has an API key or a JSON Web Token. It costs nothing, and needs [WithTLS]. With an empty
// token, each call fails with [tidemark.ErrUnauthenticated]: it never signs in as the client.
func (c *Client) As(token string) *Caller { return &Caller{c, token} }

// callerBearer implements credentials.PerRPCCredentials, and is the key of the caller's token in a context.
type callerBearer struct{}

func (callerBearer) RequireTransportSecurity() bool { return true }

func (callerBearer) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	if token, ok := ctx.Value(callerBearer{}).(string); ok {
		return authorization(token)
	}
	return nil, nil
}

// callerCredentials must follow all other options. gRPC lets later credentials replace the header of earlier ones, so
// none of [WithDialOptions] can sign a caller's call in as the client.
func (o *options) callerCredentials() []grpc.DialOption {
	if o.tls == nil {
		return nil
	}
	return []grpc.DialOption{grpc.WithPerRPCCredentials(callerBearer{})}
}

// signIn returns the context of a call that has the caller's token.
func (u *Caller) signIn(ctx context.Context) (context.Context, error) {
	if u.c.options.tls == nil {
		return nil, tidemark.Invalid("As", "needs WithTLS: a token is never sent without encryption")
	}
	return context.WithValue(ctx, callerBearer{}, u.token), nil
}

// WhoAmI returns who the cluster takes the caller for. It fails with [tidemark.ErrUnauthenticated] if the token has
// expired, or is that of a device that is signed out.
func (u *Caller) WhoAmI(ctx context.Context) (*pb.WhoAmIResponse, error) {
	ctx, err := u.signIn(ctx)
	if err != nil {
		return nil, err
	}
	return u.c.Access().WhoAmI(ctx)
}

// Search is [Client.Search] among the timelines that the caller may read.
func (u *Caller) Search(ctx context.Context, request *pb.SearchRequest) (*pb.SearchResponse, error) {
	ctx, err := u.signIn(ctx)
	if err != nil {
		return nil, err
	}
	return u.c.Search(ctx, request)
}

// Forward is [Client.Forward] with the caller's rights. It takes each call that a device can make.
func (u *Caller) Forward(ctx context.Context, method string, request, reply proto.Message) error {
	ctx, err := u.signIn(ctx)
	if err != nil {
		return err
	}
	return u.c.Forward(ctx, method, request, reply)
}
