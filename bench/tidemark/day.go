package tidemark

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"tidemark/bench/process"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// day measures the day of a messenger with so many users. `tidemark bench mixed` does it, so that anyone can repeat it
// on any cluster.
func (c *Servers) day(ctx context.Context, users int, l load.Load) (measure.Run, error) {
	var metrics []string
	for _, node := range c.Nodes {
		metrics = append(metrics, node.HTTPListen)
	}
	out, err := process.Output(ctx, c.Driver, "bench", "mixed", "--output", "json",
		"--endpoints", strings.Join(c.Endpoints(), ","), "--http", strings.Join(metrics, ","),
		"--users", fmt.Sprint(users), "--callers", fmt.Sprint(l.Callers), "--rate", fmt.Sprint(l.Rate),
		"--warmup", l.Warmup.String(), "--duration", l.Duration.String())
	if err != nil {
		return measure.Run{}, err
	}
	var report struct {
		Runs []measure.Run `json:"runs"`
	}
	if err := json.Unmarshal(out, &report); err != nil {
		return measure.Run{}, fmt.Errorf("the report of tidemark bench mixed: %w", err)
	}
	if len(report.Runs) != 1 {
		return measure.Run{}, fmt.Errorf("tidemark bench mixed reports %d runs", len(report.Runs))
	}
	return report.Runs[0], nil
}
