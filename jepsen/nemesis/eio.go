//go:build linux

package nemesis

import (
	"context"
	"fmt"
	"syscall"
	"time"

	"tidemark/jepsen/disk"
	"tidemark/jepsen/host"
)

const (
	// flushCalls is about how many syncs a flush makes: of its table, the folder and the manifest.
	flushCalls = 4
	// flushPatience bounds the call that causes a flush, which the SDK repeats while the node is gone. A node
	// that stays away for long gets a snapshot, which would hide what the failed flush has left.
	flushPatience = 300 * time.Millisecond
)

// failCalls has calls to the disk of one node return EIO. A node ends at the first one, and among
// all calls that is nearly always one of the log, which is written for each entry. So half of the
// faults spare the log and hit the store, which writes only when it flushes or merges.
func failCalls(ctx context.Context, w *World) (Harm, error) {
	victim := shuffled(w.Cluster.Nodes(), w.Rand)[0]
	control, err := controlOf(victim)
	if err != nil {
		return Harm{}, err
	}
	harm := Harm{Target: string(victim.ID()), Whole: without(w, victim.ID()), Heal: func() error {
		control.Heal()
		return settle(victim)
	}}
	if w.Rand.IntN(2) == 0 {
		harm.Detail, err = failFlush(ctx, w, victim, control)
		return harm, err
	}
	ops := []disk.Ops{disk.OpWrite, disk.OpsSync, disk.OpRead}[w.Rand.IntN(3)]
	harm.Detail = fmt.Sprintf("EIO for operations %#x", uint32(ops))
	_, err = control.Fail(disk.Rule{Ops: ops, Skip: w.Rand.IntN(50), Probability: 0.2}, syscall.EIO)
	return harm, err
}

// failFlush has the writes or the syncs of the store fail from a random one on, and makes the node flush.
func failFlush(ctx context.Context, w *World, n host.Node, control disk.Control) (detail string, err error) {
	call, rule := "write", disk.Rule{Ops: disk.OpWrite, Path: "**/store/**", Skip: w.Rand.IntN(flushCalls)}
	if w.Rand.IntN(2) == 0 {
		call, rule.Ops = "fsync", disk.OpsSync
	}
	detail = fmt.Sprintf("EIO from %s %d of the store on", call, rule.Skip+1)
	if _, err := control.Fail(rule, syscall.EIO); err != nil {
		return detail, err
	}
	ctx, cancel := context.WithTimeout(ctx, flushPatience)
	defer cancel()
	_ = takeSnapshot(ctx, w, n) // it begins with a flush, and is meant to fail
	return detail, nil
}
