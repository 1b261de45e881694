package wire

import (
	"math/bits"
	"sync"
)

// Buffers holds the memory of encoded requests and replies between their uses.
var Buffers = new(BufferPool)

// BufferPool is a mem.BufferPool of gRPC whose buffers have all powers of two as their sizes. It is safe for
// concurrent use.
//
// gRPC's default pool has no size between 32 KiB and 1 MiB, so a page of 33 KiB takes thirty times the memory that
// admission counts for it. All of gRPC's public pools also clear a whole buffer before each use.
type BufferPool struct {
	// tiers has the buffers of 2^i bytes at index i.
	tiers [largestTier + 1]sync.Pool
}

const (
	// smallestTier is above 1 KiB, because gRPC returns no smaller buffer to its pool.
	smallestTier = 11
	// largestTier holds the largest request and the largest reply.
	largestTier = 24
)

func tierOf(length int) int { return bits.Len(uint(max(length, 1<<smallestTier) - 1)) }

// Get returns a buffer of that length. It contains data of other calls: the caller must overwrite every byte that
// it passes on.
func (p *BufferPool) Get(length int) *[]byte {
	tier := tierOf(length)
	if tier > largestTier {
		return new(make([]byte, length))
	}
	buffer, ok := p.tiers[tier].Get().(*[]byte)
	if !ok {
		return new(make([]byte, length, 1<<tier))
	}
	*buffer = (*buffer)[:length]
	return buffer
}

// Put takes a buffer that nobody uses any more. It need not come from Get.
func (p *BufferPool) Put(buffer *[]byte) {
	if tier := tierOf(cap(*buffer)); tier <= largestTier && cap(*buffer) == 1<<tier {
		p.tiers[tier].Put(buffer)
	}
}
