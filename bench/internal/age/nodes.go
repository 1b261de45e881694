package age

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/bench/process"
	"tidemark/testbed/localcluster"
)

// This file asks the nodes about themselves.

// storeWork is what the stores of all nodes have done since their start.
type storeWork struct{ flushes, flushed, compacted, stalls, slowedSeconds float64 }

func (c *cluster) storeWork(ctx context.Context) (w storeWork, err error) {
	sums := map[string]*float64{
		"tidemark_store_flushes_total":              &w.flushes,
		"tidemark_store_flushed_bytes_total":        &w.flushed,
		"tidemark_store_compacted_bytes_total":      &w.compacted,
		"tidemark_store_write_stalls_total":         &w.stalls,
		"tidemark_store_write_slowed_seconds_total": &w.slowedSeconds,
	}
	for _, address := range c.Plan.HTTP {
		metrics, err := c.Plan.ReadMetrics(ctx, address)
		if err != nil {
			return w, err
		}
		for name, sum := range sums {
			value, err := metrics.Value(name)
			if err != nil {
				return w, err
			}
			*sum += value
		}
	}
	return w, nil
}

// debugPage returns a page below /debug of the first node.
func (c *cluster) debugPage(ctx context.Context, path string) ([]byte, error) {
	status, body, err := localcluster.Get(ctx, c.Plan.Credentials.HTTPClient(nil), c.Plan.HTTP[0], "/debug/"+path)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("/debug/%s has the status %d: %s", path, status, body)
	}
	return body, err
}

// profile saves a CPU profile of the first node beside the results. It takes the time d.
func (c *cluster) profile(ctx context.Context, d time.Duration) error {
	profile, err := c.debugPage(ctx, fmt.Sprintf("pprof/profile?seconds=%.0f", d.Seconds()))
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(c.Results, c.Build.Name+".pprof"), profile, 0o644)
}

// recordMemory records the highest peak of a node since its start.
func (c *cluster) recordMemory(ctx context.Context) error {
	var peak int64
	for _, node := range c.Nodes {
		peak = max(peak, process.PeakMemory(node.PID()))
	}
	config, err := c.debugPage(ctx, "config")
	if err != nil {
		return err
	}
	allowed, err := allowedMemory(config)
	if err != nil {
		return err
	}
	c.Record("peak memory of a node", suite.Bytes, float64(peak))
	c.Record("memory that its flags allow", suite.Bytes, allowed)
	c.Record(peakOverAllowed, suite.Number, float64(peak)/allowed)
	return nil
}

// allowedMemory is the sum of docs/operate/sizing.md for a node without an archive. It adds nothing for the program or
// calls.
func allowedMemory(config []byte) (float64, error) {
	var flags struct{ StoreCache, StoreBuffer, StoreHeads, IDFilter float64 }
	if err := json.Unmarshal(config, &flags); err != nil {
		return 0, fmt.Errorf("the configuration of a node: %w", err)
	}
	if flags.StoreBuffer == 0 {
		return 0, fmt.Errorf("the configuration of a node lacks its memory flags: %s", config)
	}
	return flags.StoreCache + 2*(flags.StoreBuffer+flags.StoreHeads+flags.IDFilter), nil
}
