package search

import (
	"context"
	"errors"
	"fmt"
	"net/netip"

	"tidemark"
	"tidemark/internal/overload"
)

// The limits of the queries that run at once. Only the nodes know whose a token is, so a query counts for its token
// first, and also for its user once they have answered. The share of a network also holds in a cluster without tokens.
const (
	maxQueries        = 64
	maxTokenQueries   = 16
	maxUserQueries    = maxTokenQueries
	maxNetworkQueries = 32
)

func newQueryPool() *overload.Pool {
	return overload.NewPool(maxQueries, overload.Caps{Principal: maxTokenQueries, Network: maxNetworkQueries})
}

func newUserPool() *overload.Pool {
	return overload.NewPool(maxQueries, overload.Caps{Principal: maxUserQueries})
}

type networkKey struct{}

// from returns the context of queries from an address HOST:PORT.
func from(ctx context.Context, address string) context.Context {
	return context.WithValue(ctx, networkKey{}, overload.NetworkOf(address))
}

// admit counts a query of the caller of ctx until done is called. It returns ErrOverloaded beyond a limit.
func (s *Server) admit(ctx context.Context) (done func(), err error) {
	var caller overload.Client
	caller.Principal, _ = ctx.Value(tokenKey{}).(string)
	caller.Network, _ = ctx.Value(networkKey{}).(netip.Prefix)
	const refusal = "%w: this search server already runs %d queries%s"
	switch err := s.queries.TryTake(caller, 1); {
	case errors.Is(err, overload.ErrPrincipalShare):
		return nil, fmt.Errorf(refusal, tidemark.ErrOverloaded, maxTokenQueries, " with this token")
	case errors.Is(err, overload.ErrNetworkShare):
		return nil, fmt.Errorf(refusal, tidemark.ErrOverloaded, maxNetworkQueries, " from this network")
	case err != nil:
		return nil, fmt.Errorf(refusal, tidemark.ErrOverloaded, maxQueries, "")
	}
	return func() { s.queries.Release(caller, 1) }, nil
}

// admitUser counts an admitted query for the holder of its token until done is called. The user is empty in a cluster
// without certificates.
func (s *Server) admitUser(ctx context.Context) (user tidemark.Principal, done func(), err error) {
	if !s.cluster.secure {
		return "", func() {}, nil
	}
	who, err := s.cluster.callers.Access().WhoAmI(ctx)
	if err != nil {
		return "", nil, told(err)
	}
	caller := overload.Client{Principal: who.GetPrincipal()}
	if s.userQueries.TryTake(caller, 1) != nil {
		const refusal = "%w: this search server already runs %d queries of this user"
		return "", nil, fmt.Errorf(refusal, tidemark.ErrOverloaded, maxUserQueries)
	}
	return tidemark.Principal(caller.Principal), func() { s.userQueries.Release(caller, 1) }, nil
}
