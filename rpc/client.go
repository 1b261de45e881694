package rpc

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"

	"tidemark/internal/api/requests"
	"tidemark/internal/auth/authn"
	"tidemark/internal/overload"
	"tidemark/rpc/service"
)

// ofClient returns the context of a call with who makes it. The address of a member that passes a call on says
// nothing about that.
func ofClient(ctx context.Context, method string) context.Context {
	c := overload.Client{Class: requests.ClassByMethod[method]}
	if caller := authn.CallerOf(ctx); caller != nil {
		if c.Network = overload.NetworkOf(caller.From); caller.Method != authn.Anonymous {
			c.Principal = caller.Who()
		}
	} else if from, ok := peer.FromContext(ctx); ok && !isForwarded(ctx) {
		c.Network = overload.NetworkOfAddr(from.Addr)
	}
	if c.Class > overload.Write { // the replies of writes are small, and never wait for room
		if account := accountOf(ctx); account != nil {
			ctx = overload.WithAccount(ctx, account)
		}
	}
	return service.WithClient(ctx, c)
}

// clientStream is a stream with another context, such as that of ofClient.
type clientStream struct {
	grpc.ServerStream
	ctx context.Context
}

func (s clientStream) Context() context.Context { return s.ctx }
