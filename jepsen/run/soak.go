//go:build linux

package run

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/history"
)

const (
	// fullLoadTime is for how long the full rate is measured, or a sixth of a short run.
	fullLoadTime = 30 * time.Second
	// choreCalm is the time between two chores, or a twentieth of a short run.
	choreCalm = 15 * time.Second
	// choreTimeout bounds one chore.
	choreTimeout = 3 * time.Minute
	// There are soakRestarts rolling restarts, each a soakPart-th of the soak after the one before.
	// Then the processes live for three quarters of it: memory rises for ten minutes while caches and
	// allocators fill, and one that is restarted by then cannot show whether it goes on.
	soakRestarts, soakPart = 2, 8
)

// chore is what an operator does to a cluster that is well. It must succeed.
type chore struct {
	name string
	do   func(ctx context.Context) error
	// whole are the nodes that it leaves alone, see history.Fault.
	whole [][]string
}

// soak measures how much the cluster takes, puts half of that on it, and does chores in
// turn until ctx ends.
func (r *run) soak(ctx context.Context) {
	measure := min(fullLoadTime, r.Duration/6)
	before := r.env.Tally.Loaded.Load()
	pause.For(ctx, measure)
	full := float64(r.env.Tally.Loaded.Load()-before) / measure.Seconds()
	r.env.LoadRate.Store(max(1, int64(full/2)))
	r.Logger.Info("soak", "full_rate", int(full), "rate", r.env.LoadRate.Load())
	var ids []string
	for _, n := range r.host.Nodes() {
		ids = append(ids, string(n.ID()))
	}
	all := [][]string{ids}
	chores := []chore{{"snapshot-all", r.snapshotAll, all}, {"backup", r.backup, all}, {"audit", r.auditAll, all}}
	restart := chore{"rolling-restart", r.restartAll, nil}
	begun, restarts := time.Now(), 0
	for {
		for _, next := range chores {
			if pause.For(ctx, min(choreCalm, r.Duration/20)); ctx.Err() != nil {
				return
			}
			r.chore(ctx, next)
		}
		// Between rounds, so that restarts that take long take no other chore's turn.
		if ctx.Err() == nil && restarts < soakRestarts &&
			time.Since(begun) > time.Duration(restarts+1)*r.Duration/soakPart {
			r.chore(ctx, restart)
			restarts++
		}
	}
}

// chore does one chore, and notes it as a fault of the history; that it fails is an anomaly.
func (r *run) chore(ctx context.Context, c chore) {
	// One that is under way is finished also when the soak ends.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), choreTimeout)
	defer cancel()
	fault := history.Fault{Name: c.name, From: r.recorder.Now(), Whole: c.whole}
	r.faultBegun(fault)
	err := c.do(ctx)
	fault.To = r.recorder.Now()
	if err != nil {
		fault.Detail = err.Error()
	}
	r.faultEnded(fault)
	r.troubles.note("chore-failed", c.name, err)
}

func (r *run) snapshotAll(ctx context.Context) error {
	var errs []error
	for _, n := range r.host.Nodes() {
		_, _, err := r.operator.Cluster().At(n.Endpoint()).TakeSnapshot(ctx)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// backup writes a backup to a file, compares its size, and removes it.
func (r *run) backup(ctx context.Context) (err error) {
	file, err := os.Create(r.path("backup"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close(), os.Remove(file.Name())) }()
	size, err := r.operator.Cluster().Backup(ctx, file)
	if err != nil {
		return err
	}
	if info, err := file.Stat(); err != nil || size == 0 || info.Size() != size {
		return fmt.Errorf("a backup of %d bytes is a file of %v (%w)", size, info, err)
	}
	return nil
}

func (r *run) auditAll(ctx context.Context) error {
	audited, err := r.operator.Cluster().Audit(ctx, nil)
	if err == nil && audited.Difference != nil {
		err = fmt.Errorf("replicas differ at index %d: %+v", audited.Index, *audited.Difference)
	}
	return err
}

// restartAll restarts the nodes one after the other, as an operator would.
func (r *run) restartAll(ctx context.Context) error {
	for _, n := range r.host.Nodes() {
		if err := n.Terminate(ctx); err != nil {
			return err
		}
		if err := r.revive(ctx, n); err != nil {
			return err
		}
		if !r.await(ctx, func() bool { return r.caughtUp(ctx) }) {
			return fmt.Errorf("the nodes did not catch up after a restart of %s: %w", n.ID(), ctx.Err())
		}
	}
	return nil
}
