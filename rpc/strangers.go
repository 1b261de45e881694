package rpc

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"tidemark"
)

// maxStrangers bounds the health calls in flight that one connection makes without credentials, and so their memory.
// A stock channel holds one for as long as it is connected, and its interceptors add no key to that call.
const maxStrangers = 4

var errStrangers = fmt.Errorf("%w: one connection may have %d health calls without credentials",
	tidemark.ErrOverloaded, maxStrangers)

// strangers has the contexts of those calls. Connections share no bound, so none can crowd another out. Only the
// connection's reader uses it.
type strangers []context.Context

// admitStranger returns the context of a health call without credentials, with a refusal if its connection has too
// many. The call counts until ctx ends.
func (s *Server) admitStranger(ctx context.Context, calls *strangers, fullMethod string) context.Context {
	*calls = slices.DeleteFunc(*calls, func(call context.Context) bool { return call.Err() != nil })
	if len(*calls) < maxStrangers {
		*calls = append(*calls, ctx)
		return ctx
	}
	refusal := s.refuse(fullMethod, errStrangers)
	if fullMethod == grpc_health_v1.Health_Watch_FullMethodName {
		// A proxy may carry many channels on one connection. After this code they continue without a health check.
		// After any other, they would make no calls (gRPC's proposal A17).
		refusal = status.Error(codes.Unimplemented, errStrangers.Error())
	}
	return context.WithValue(ctx, refusalKey{}, refusal)
}
