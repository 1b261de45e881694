package growth

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"

	"tidemark/bench/process"
	"tidemark/internal/testbed/measure"
)

// Space is what the data of a step takes on disk and in memory.
type Space struct {
	// Store is the size of a node's database on disk with its own log: the mean of all nodes, right
	// after the fill.
	Store           float64 `json:"store_bytes"`
	StorePerMessage float64 `json:"store_bytes_per_message"`
	// Resident and Live are the memory of the largest node after the appends, Live after a garbage
	// collection. Peak is the largest resident memory of a node's process so far, also during the
	// measurement of Times; 0 if the system does not report it.
	Resident int64 `json:"resident_bytes"`
	Live     int64 `json:"live_bytes"`
	Peak     int64 `json:"peak_resident_bytes"`
}

// storePerMessage is 0 for a step without a fill. Only a fill ends with a flush, so the appends of the step before are
// then still in the memtable.
func (s *Step) storePerMessage() float64 {
	if s.Fill.Messages <= 0 {
		return 0
	}
	return s.Space.StorePerMessage
}

// stored returns the mean size of the nodes' databases.
func (g *growing) stored() (mean float64, err error) {
	for _, node := range g.cluster.Nodes {
		bytes, err := bytesBelow(filepath.Join(node.DataDir, "store"))
		if err != nil {
			return 0, err
		}
		mean += float64(bytes) / float64(len(g.cluster.Nodes))
	}
	return mean, nil
}

// bytesBelow adds up the sizes of all files. Files may disappear meanwhile.
func bytesBelow(dir string) (bytes int64, err error) {
	err = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil && entry.Type().IsRegular() {
			if info, err = entry.Info(); err == nil {
				bytes += info.Size()
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	return bytes, err
}

// memory reads the memory of the largest node, before and after a garbage collection.
func (g *growing) memory(ctx context.Context, space *Space) error {
	for _, address := range g.HTTP {
		resident, err := g.number(ctx, address, measure.MetricResident)
		if err != nil {
			return err
		}
		collected, err := g.ReadMemory(ctx, address)
		if err != nil {
			return err
		}
		space.Resident, space.Live = max(space.Resident, int64(resident)), max(space.Live, collected.Live)
	}
	space.Peak = g.peak()
	return nil
}

// peak is the largest resident memory of any node since its start.
func (g *growing) peak() (most int64) {
	for _, node := range g.cluster.Nodes {
		most = max(most, process.PeakMemory(node.PID()))
	}
	return most
}
