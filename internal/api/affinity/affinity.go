// Package affinity lets a server ask the SDK to send related reads to one node. That node alone then verifies the
// user's token and caches its dialogs, and calls that leave together share a read index.
package affinity

import (
	"context"
	"hash/crc32"
)

type key struct{}

// With returns the context of reads that belong to a name, such as a user. All processes choose alike for it.
func With(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, key{}, crc32.ChecksumIEEE([]byte(name)))
}

// Choose returns which of n nodes a read should try first, or false if any will do. n must be positive.
func Choose(ctx context.Context, n int) (int, bool) {
	sum, ok := ctx.Value(key{}).(uint32)
	return int(sum % uint32(n)), ok
}
