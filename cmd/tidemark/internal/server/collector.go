package server

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"tidemark/internal/failstop/pause"
)

const (
	// A collection begins when the heap has grown by aheadPercent of what was live, and by at least aheadBytes.
	aheadPercent, aheadBytes = 50, 96 << 20
	// leastHeap is the size that the runtime assumes of a smaller heap.
	leastHeap = 4 << 20
	// The heap is looked at after each aheadPoll, and less often while it hardly grows.
	aheadPoll, idlePoll = 100 * time.Millisecond, time.Second
)

// collectAhead begins collections of garbage well before the runtime would, until ctx ends. GOGC turns it off.
//
// The runtime begins as late as it can. If it then falls behind, each goroutine that allocates has to help. With the
// stacks of many devices to scan, that holds up all deliveries for a tenth of a second and more. A collection that
// begins early has room, and stays in the background. A lower GOGC would not give it that. The runtime gets
// twice the room.
func collectAhead(ctx context.Context) {
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}}
	var before, paced uint64
	for wait := time.Duration(0); os.Getenv("GOGC") == "" && pause.For(ctx, wait); {
		metrics.Read(heap)
		live, used := max(heap[0].Value.Uint64(), 1), heap[1].Value.Uint64()
		room := max(live*aheadPercent/100, aheadBytes)
		if used > live+room {
			runtime.GC()
		} else if live != paced {
			paced = live
			debug.SetGCPercent(int(200 * room / max(live, leastHeap)))
		}
		if wait = aheadPoll; used-before < room/1000 {
			wait = idlePoll
		}
		before = used
	}
}
