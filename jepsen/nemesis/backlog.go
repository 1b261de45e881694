//go:build linux

package nemesis

import (
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/jepsen/disk"
	"tidemark/jepsen/host"
)

// Backlog names the nemesis that holds up a node's applying. It needs memtables of 1 MiB.
const Backlog = "backlog"

// backlogs has a lane of its own, so that members change and processes end during a backlog.
func backlogs() []Nemesis {
	return []Nemesis{{
		Name: Backlog, Lane: Stores, Needs: []host.Feature{host.FeatureDisk}, Inject: slowStore,
		What: "the store of one node flushes so slowly that entries wait to be applied; its log is as fast as ever",
	}}
}

// slowStore delays each sync of a store. Applying waits when one memtable is full and the one before is not flushed.
func slowStore(ctx context.Context, w *World) (Harm, error) {
	victim := shuffled(w.Cluster.Nodes(), w.Rand)[0]
	control, err := controlOf(victim)
	if err != nil {
		return Harm{}, err
	}
	d := between(w, 700*time.Millisecond, 1500*time.Millisecond).Round(time.Millisecond)
	stall, err := control.Stall(disk.Rule{Ops: disk.OpsSync, Path: "**/store/**"}, d)
	if err != nil {
		return Harm{}, err
	}
	fillMemtables(ctx, w)
	outcome := "it did not tell its backlog"
	return Harm{
		Target: string(victim.ID()), Detail: fmt.Sprintf("an fsync of the store takes %v", d), Outcome: &outcome,
		Whole: without(w, victim.ID()),
		Heal: func() error {
			defer stall.Heal()
			if s, err := victim.Stats(context.WithoutCancel(ctx)); err == nil && s.LastLogIndex > 0 {
				outcome = fmt.Sprintf("%d entries waited", s.LastLogIndex-min(s.LastLogIndex, s.AppliedIndex))
			}
			return nil
		},
	}, nil
}

// fillMemtables writes more than two of them hold, which the workloads may take many seconds to do. It deletes the
// messages again, since backups and snapshots would grow. A failure leaves the filling to the workloads.
func fillMemtables(ctx context.Context, w *World) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	const timeline = "nemesis/backlog"
	payload := make([]byte, tidemark.MaxPayloadBytes)
	for range 10 {
		_, _ = w.Operator.Append(ctx, client.Draft{Timeline: timeline, Sender: Backlog, Payload: payload})
	}
	_, _ = w.Operator.DeleteTimeline(ctx, timeline)
}
