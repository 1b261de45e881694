//go:build linux

package run

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/leak"
	"tidemark/testbed/plot"
)

const (
	// usageInterval is the time between two samples of a long run. The plots are drawn after each plotEvery of them.
	usageInterval = 3 * time.Second
	plotEvery     = 20
)

// longArgs are the settings of the nodes in a long run. The caches have fixed sizes, so that longLimits hold on any
// machine. With the default memtable, a node would be killed again before it has replayed its log. The filter
// holds 400 million message ids.
var longArgs = []string{
	"--store-cache=256MiB", "--store-buffer=32MiB", "--store-heads=32MiB", "--id-filter=1GiB", "--disk-reserve=384MiB",
	"--trailing-time=10s", "--trailing-bytes=2GiB",
}

// longLimits are what no node of a long run may exceed at any time.
var longLimits = leak.Usage{
	// The manual's formula for longArgs gives 2.5 GiB. The rest is for calls, and for catching up.
	MemoryBytes: 3 << 30,
	// A node runs about 450, and about 300 more while it is read slowly.
	Goroutines: 1000,
	// The store keeps at most 4,096 tables open.
	OpenFiles: 4096 + 512,
	// The log exceeds --trailing-bytes while a new member gets its snapshot. 100 million appends write 11 GiB.
	LogBytes: 5 << 30,
}

// watchUsage samples the nodes until ctx ends. It writes usage.jsonl and usage.svg as it goes, so that an aborted run
// leaves both. Unlike sample it needs no status, which a node answers late while it misses a member.
func (r *run) watchUsage(ctx context.Context) (err error) {
	file, err := os.Create(r.path("usage.jsonl"))
	if err != nil {
		return err
	}
	draw := func() error { return os.WriteFile(r.path("usage.svg"), plot.File(1, leak.Charts(r.usage)...), 0o644) }
	defer func() { err = errors.Join(err, file.Close(), draw()) }()
	for turn := 1; err == nil && pause.For(ctx, usageInterval); turn++ {
		for _, n := range r.host.Nodes() {
			stats, down := n.Stats(ctx)
			if down != nil {
				continue
			}
			u := leak.Usage{
				At: r.recorder.Now(), Node: string(n.ID()),
				MemoryBytes: stats.MemoryBytes, Goroutines: stats.Goroutines, OpenFiles: stats.FileDescriptors,
				LogBytes: stats.LogBytes, StoreBytes: stats.StoreBytes,
				HeapGoalBytes: stats.HeapGoalBytes, CacheBytes: stats.CacheBytes, ReplyBytes: stats.ReplyBytes,
			}
			r.usage = append(r.usage, u)
			err = errors.Join(err, json.NewEncoder(file).Encode(u))
		}
		if turn%plotEvery == 0 {
			err = errors.Join(err, draw())
		}
	}
	return err
}
