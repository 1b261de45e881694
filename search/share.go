package search

import (
	"context"
	"errors"
	"fmt"
	"net/netip"

	"tidemark"
	"tidemark/internal/overload"
)

// The limits of the queries that run at once. Only the nodes know whose a token is, so a share goes by the token. The
// share of a network also holds for a caller with many tokens, and in a cluster without any.
const (
	maxQueries        = 64
	maxTokenQueries   = 16
	maxNetworkQueries = 32
)

func newQueryPool() *overload.Pool {
	return overload.NewPool(maxQueries, overload.Caps{Principal: maxTokenQueries, Network: maxNetworkQueries})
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
