//go:build linux

package nemesis

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/disk"
	"tidemark/jepsen/host"
)

const (
	eioPower = "eio-power"
	// eioSkip bounds how many syncs of the log pass before the first one fails. With
	// small segments, one that ends a segment is among a few.
	eioSkip = 60
	// eioPatience is how long a node may take to meet its failed sync, and to end.
	eioPatience = 10 * time.Second
)

// WantSmallSegments reports whether one of the nemeses with the names is about what
// happens at the end of a segment of the log.
func WantSmallSegments(names []string) bool {
	chosen, err := Choose(names, func(host.Feature) bool { return true })
	return err == nil && slices.ContainsFunc(chosen, func(n Nemesis) bool { return n.Name == eioPower })
}

// failThenPower is what brings out entries of the log that a process found in the page
// cache and took for stored: the kernel does not write them again after a sync that
// failed. What is acknowledged behind them must outlive the power.
func failThenPower(ctx context.Context, w *World) (Harm, error) {
	victim := shuffled(w.Cluster.Nodes(), w.Rand)[0]
	control, err := controlOf(victim)
	if err != nil {
		return Harm{}, err
	}
	harm := Harm{Target: string(victim.ID()), Heal: func() error {
		control.Heal()
		return settle(victim)
	}}
	skip := w.Rand.IntN(eioSkip)
	harm.Detail = fmt.Sprintf("EIO from fsync %d of the log on", skip+1)
	fault, err := control.Fail(disk.Rule{Ops: disk.OpSync, Path: "*.wal", Skip: skip}, syscall.EIO)
	if err != nil {
		return harm, err
	}
	ended := eventually(ctx, eioPatience, func() bool { return !victim.Running() })
	fault.Heal()
	if !ended {
		if harm.Missed = fault.Hits() == 0; harm.Missed {
			harm.Detail += ", but too few came"
		}
		return harm, nil
	}
	if err := victim.Start(); err != nil {
		return harm, err
	}
	ready, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	if err := victim.WaitReady(ready); err != nil {
		return harm, fmt.Errorf("after a failed fsync: %w", err)
	}
	if !pause.For(ctx, writing(w)) {
		return harm, nil
	}
	loss, err := losePower(w, victim, control)
	harm.Detail += fmt.Sprintf("; started again, then lost power and %d unsynced sectors",
		loss.Sectors+loss.SectorsBetween)
	return harm, err
}

// losePower kills the node and takes all that it had not synced, or some of it.
func losePower(w *World, n host.Node, control disk.Control) (disk.Loss, error) {
	if err := w.Cluster.Kill(n.ID()); err != nil {
		return disk.Loss{}, err
	}
	if w.Rand.IntN(3) > 0 {
		return control.LoseUnsynced()
	}
	return control.PowerFailure(w.Rand.Uint64())
}
