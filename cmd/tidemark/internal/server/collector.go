package server

import (
	"context"
	"os"
	"runtime"
	"runtime/metrics"
	"time"
)

const (
	// A collection begins when the heap has grown by aheadPercent of what was live, and by at least aheadBytes.
	aheadPercent, aheadBytes = 50, 16 << 20
	aheadPoll                = 100 * time.Millisecond
)

// collectAhead begins collections of garbage well before the runtime would, until ctx ends. GOGC turns it off.
//
// The runtime begins as late as it can. If it then falls behind, each goroutine that allocates has to help. With the
// stacks of many devices to scan, that holds up all deliveries for a tenth of a second and more. A collection that
// begins early has room, and stays in the background. A lower GOGC would not give it that.
func collectAhead(ctx context.Context) {
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}}
	for tick := time.Tick(aheadPoll); os.Getenv("GOGC") == ""; {
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
		metrics.Read(heap)
		if live := heap[0].Value.Uint64(); heap[1].Value.Uint64() > live+max(live*aheadPercent/100, aheadBytes) {
			runtime.GC()
		}
	}
}
