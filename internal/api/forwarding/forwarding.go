// Package forwarding has what a gateway needs of the SDK beyond its public API.
package forwarding

import (
	"context"
	"time"

	"google.golang.org/grpc"
)

type readKey struct{}

// Read returns a context with which Client.Forward takes any method, as a read. Only the gateway may choose that
// method, never a device.
func Read(ctx context.Context) context.Context { return context.WithValue(ctx, readKey{}, true) }

// IsRead reports whether ctx comes from Read.
func IsRead(ctx context.Context) bool { return ctx.Value(readKey{}) != nil }

// Route is where the SDK would send a write now, for a caller that makes the first attempt itself. No method blocks.
type Route interface {
	Conn() *grpc.ClientConn
	// Timeout is the longest that the attempt may take.
	Timeout() time.Duration
	// GivesUp is called regularly while the attempt has no answer, and reports whether it should end now.
	GivesUp(waited time.Duration) bool
	// Succeeded follows a success, and a Forward with After follows a failure.
	Succeeded()
}

// RouteOf returns the route of a *client.Client. Package client sets it.
var RouteOf func(client any) Route

// Attempt is a first attempt that has failed with a status. Its route is nil for a read.
type Attempt struct {
	Route Route
	Err   error
}

type attemptKey struct{}

// After returns a context with which Client.Forward goes on as if it had made the attempt itself: it returns a final
// error at once, and remembers an unknown outcome.
func After(ctx context.Context, route Route, err error) context.Context {
	return context.WithValue(ctx, attemptKey{}, &Attempt{route, err})
}

// AttemptOf returns the attempt of After, or nil.
func AttemptOf(ctx context.Context) *Attempt {
	attempt, _ := ctx.Value(attemptKey{}).(*Attempt)
	return attempt
}
