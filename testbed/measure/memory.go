package measure

import (
	"context"
	"io"
)

// Memory is what a node's process holds.
type Memory struct {
	// Live is the heap after a garbage collection, and the stacks. Resident is what the operating
	// system counts.
	Live     int64 `json:"live_bytes"`
	Resident int64 `json:"resident_bytes"`
}

// collections is the number of garbage collections before memory is measured: the second frees what
// finalizers and pools held.
const collections = 2

// ReadMemory has the node at the HTTP address collect its garbage, and reads its metrics.
func (t *Target) ReadMemory(ctx context.Context, address string) (Memory, error) {
	for range collections {
		if err := t.get(ctx, address, "/debug/pprof/heap?gc=1", func(r io.Reader) error {
			_, err := io.Copy(io.Discard, r)
			return err
		}); err != nil {
			return Memory{}, err
		}
	}
	m, err := t.ReadMetrics(ctx, address)
	if err != nil {
		return Memory{}, err
	}
	live, err := m.sum("go_memstats_heap_alloc_bytes", "go_memstats_stack_inuse_bytes")
	if err != nil {
		return Memory{}, err
	}
	resident, err := m.Value(MetricResident)
	return Memory{Live: int64(live), Resident: int64(resident)}, err
}
