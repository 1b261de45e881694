package tidemark

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"tidemark/bench/process"
	"tidemark/bench/system"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/localcluster"
	"tidemark/internal/testbed/measure"
)

// simulate returns a function that simulates the day of an instant messenger.
func (c *cluster) simulate(work *system.Work) func(context.Context, load.Load) (measure.Run, error) {
	return func(ctx context.Context, l load.Load) (measure.Run, error) {
		return Day(ctx, c.binary, c.Cluster, work.Users, l)
	}
}

// Day measures the day of a messenger with so many users. `tidemark bench mixed` does it, so that anyone can repeat it
// on any cluster.
func Day(ctx context.Context, binary string, c *localcluster.Cluster, users int, l load.Load) (measure.Run, error) {
	var metrics []string
	for _, node := range c.Nodes {
		metrics = append(metrics, node.HTTPListen)
	}
	out, err := process.Output(ctx, binary, "bench", "mixed", "--output", "json",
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
