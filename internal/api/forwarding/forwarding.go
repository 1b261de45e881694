// Package forwarding has what a gateway needs of the SDK beyond its public API.
package forwarding

import "context"

type readKey struct{}

// Read returns a context with which Client.Forward takes any method, as a read. Only the gateway may choose that
// method, never a device.
func Read(ctx context.Context) context.Context { return context.WithValue(ctx, readKey{}, true) }

// IsRead reports whether ctx comes from Read.
func IsRead(ctx context.Context) bool { return ctx.Value(readKey{}) != nil }
