package measure

import (
	"context"
	"fmt"
	"time"

	"tidemark/testbed/load"
)

const (
	metricCompactions = "tidemark_store_compactions_running"
	metricFilters     = "tidemark_store_filters_loading"
	// calm is the number of successive looks without a compaction, lookEvery apart, that end the wait:
	// the next compaction begins soon after the last one.
	calm      = 3
	lookEvery = 250 * time.Millisecond
)

// AwaitCompactions waits until the nodes have merged what was written to them, and have filled their filters, but not
// longer than limit.
func (p *Plan) AwaitCompactions(ctx context.Context, limit time.Duration) error {
	begin := time.Now()
	for quiet := 0; quiet < calm; quiet++ {
		if time.Since(begin) > limit {
			p.Say("compactions go on after %v", limit)
			return nil
		}
		running, err := p.compactions(ctx)
		if err != nil {
			return err
		}
		if running > 0 {
			quiet = -1
		}
		if err := load.SleepUntil(ctx, time.Now().Add(lookEvery)); err != nil {
			return err
		}
	}
	return nil
}

// compactions returns how many run on all nodes, with the filters that are being filled.
func (p *Plan) compactions(ctx context.Context) (running float64, err error) {
	for _, address := range p.HTTP {
		m, err := p.ReadMetrics(ctx, address)
		if err != nil {
			return 0, err
		}
		n, err := m.sum(metricCompactions, metricFilters)
		if err != nil {
			return 0, fmt.Errorf("metrics of %s: %w", address, err)
		}
		running += n
	}
	return running, nil
}
