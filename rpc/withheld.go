package rpc

import (
	"context"
	"slices"

	"google.golang.org/grpc/metadata"

	"tidemark/internal/api/wire"
	"tidemark/rpc/service"
)

// withAccepted returns the context of a call that returns messages, with what its header accepts. It ignores other
// values, which a later version may add.
func withAccepted(ctx context.Context) context.Context {
	if slices.Contains(metadata.ValueFromIncomingContext(ctx, wire.AcceptKey), wire.AcceptWithheld) {
		return service.AcceptWithheld(ctx)
	}
	return ctx
}
