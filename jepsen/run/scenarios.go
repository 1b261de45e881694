//go:build linux

package run

import (
	"context"
	"fmt"
	"slices"
	"time"

	"tidemark/jepsen/history"
	"tidemark/jepsen/host"
	"tidemark/jepsen/internal/jsonfile"
	"tidemark/jepsen/internal/scenario"
	"tidemark/jepsen/nemesis"
)

// finishTimeout is how long the scenarios may take to read their final state.
const finishTimeout = time.Minute

// finishScenarios has them read their final state from the members that have caught up.
func (r *run) finishScenarios(ctx context.Context, members []host.Node) {
	if len(members) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, finishTimeout)
	defer cancel()
	var ids []string
	for _, n := range members {
		ids = append(ids, string(n.ID()))
	}
	r.troubles.note("not-recovered", "scenarios", r.env.Stage.Finish(ctx, ids, nemesis.Want(r.Mix, host.FeatureClock)))
}

// judgeScenarios saves and judges their record. It returns what a run that passes says of them.
func (r *run) judgeScenarios(h *history.History) string {
	record := &r.env.Stage.Record
	// Even an empty one replaces that of an earlier run in the folder.
	r.troubles.note("not-saved", "scenarios", jsonfile.Write(r.path(scenario.File), record))
	if *record == (scenario.Record{}) {
		return ""
	}
	verdict := scenario.Check(record, h.Faults)
	r.troubles.add(verdict.Anomalies...)
	// Faults can fill a short run of all workloads, so only those that were named must show something.
	if slices.ContainsFunc(r.Workloads, verdict.Counts.Idle) {
		r.troubles.note("nothing-done", "scenarios", fmt.Errorf("they had only %s", verdict.Counts))
	}
	return "; " + verdict.Counts.String()
}
