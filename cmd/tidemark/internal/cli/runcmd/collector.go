package runcmd

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

const (
	// The heap grows by at most mostGrowth percent between two collections, and by at least leastGrowth.
	leastGrowth, mostGrowth = 10, 50
	// leastRoom keeps the fixed cost of a collection small.
	leastRoom = 32 << 20
)

// collectEarly has the garbage collector run long before the heap has doubled, unless GOGC says otherwise.
var collectEarly = sync.OnceFunc(func() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(mostGrowth)
		paceCollector(mostGrowth)
	}
})

// paceCollector adjusts the collector, which is set to a percentage, now and after each collection.
func paceCollector(percent int) {
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/total:bytes"}}
	metrics.Read(heap)
	next := growthPercent(heap[0].Value.Uint64(), heap[1].Value.Uint64())
	if next != percent {
		debug.SetGCPercent(next)
	}
	// Nothing refers to this object, so the next collection runs its cleanup.
	runtime.AddCleanup(new(*byte), paceCollector, next)
}

// growthPercent returns how much a heap may grow before the next collection. That costs as much as there is to scan for
// pointers. Most of a node's heap is caches and memtables, which have none: room in proportion to them would be wasted.
func growthPercent(live, scanned uint64) int {
	room := max(scanned, leastRoom)
	return int(min(max(100*room/max(live, 1), leastGrowth), mostGrowth))
}
