//go:build linux

package run

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/internal/files/filesystem"
	"tidemark/jepsen/checker"
	"tidemark/jepsen/history"
	"tidemark/jepsen/host"
	"tidemark/jepsen/nemesis"
)

const (
	// roundTime is how long faults go on until all nodes must catch up. A snapshot starts over when its sender or
	// its receiver restarts, so a node that needs one of many GB would never return under endless faults.
	roundTime = 2 * time.Minute
	// catchUpTimeout bounds that wait. A new node needs minutes for its snapshot, and as long again for the log that
	// was written meanwhile.
	catchUpTimeout = 45 * time.Minute
	// catchUpPoll is the time between two checks, and statusTimeout bounds one question to a node.
	catchUpPoll, statusTimeout = 500 * time.Millisecond, 5 * time.Second
	// filtersPatience is how long a new node may fill its filters without a restart, which would begin that anew.
	filtersPatience = 5 * time.Minute
	// leastFree is the free space at which the load ends, so that the final check still has a cluster that serves.
	leastFree = 6 << 30
	// replacement names the fault.
	replacement = "replace"
)

// LongDefaults returns the options of a long run of tidemark selftest. The recorded workload is small, so that its
// history fits into memory.
func LongDefaults() Options {
	o := Defaults()
	o.Long, o.Secure, o.Duration, o.Args = true, true, 90*time.Minute, longArgs
	o.Mix = []string{"kill", "pause", "partition", "power", nemesis.Starve, nemesis.SlowReader}
	o.Calm, o.Hold = 12*time.Second, 3*time.Second
	o.Workloads, o.Rate, o.Porcupine = []string{"stream"}, 10, 0
	return o
}

// inThirds calls round with the time that it may take, until total has passed. It calls replace after the first and
// after the second third, however late that is. The first error ends it.
func inThirds(total time.Duration, round func(time.Duration) error, replace func() error) error {
	begun := time.Now()
	for third := range time.Duration(3) {
		if third > 0 {
			if err := replace(); err != nil {
				return err
			}
		}
		for end := begun.Add((third + 1) * total / 3); time.Now().Before(end); {
			if err := round(min(roundTime, time.Until(end))); err != nil {
				return err
			}
		}
	}
	return nil
}

// endure injects the faults of a long run. What ends it early is an anomaly, and the final check still follows.
func (r *run) endure(ctx context.Context) {
	watching, stop := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer stop()
	watcher.Go(func() { r.troubles.note("not-sampled", "pauses", r.watchServing(watching)) })
	random := rand.New(rand.NewPCG(r.Seed, 0))
	round := func(length time.Duration) error { return r.round(ctx, random.Uint64(), length) }
	replace := func() error { return r.replace(ctx, random) }
	if err := inThirds(r.Duration, round, replace); err != nil {
		r.Logger.Error("the load ends early", "error", err)
		r.troubles.note("ended-early", "after "+r.recorder.Now().Round(time.Second).String(), err)
	}
}

// checkLoad returns why the load cannot go on, or nil.
func (r *run) checkLoad() error {
	space, err := filesystem.SpaceOf(r.Out)
	if err != nil {
		return err
	}
	if space.Free < leastFree {
		return fmt.Errorf("only %d MiB of the disk are free; make room, or limit the rate", space.Free>>20)
	}
	if !r.selftest.Running() {
		return errors.New("tidemark selftest has exited")
	}
	return nil
}

// round injects faults for a time, and waits until all nodes have caught up.
func (r *run) round(ctx context.Context, seed uint64, length time.Duration) error {
	if err := r.checkLoad(); err != nil {
		return err
	}
	faulty, cancel := context.WithTimeout(ctx, length)
	defer cancel()
	schedule := r.schedule()
	schedule.Seed = seed
	if err := schedule.Run(faulty); err != nil {
		r.Logger.Warn("some faults were not healed at once", "error", err)
	}
	return r.catchUp(ctx)
}

// catchUp waits until each node has applied what the leader had committed at first, and serves.
func (r *run) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	var committed uint64
	return r.waitCalmly(ctx, "all nodes to catch up", func() (bool, error) {
		all := true
		for _, n := range r.host.Nodes() {
			if !n.Running() {
				return false, r.revive(ctx, n)
			}
			asking, cancel := context.WithTimeout(ctx, statusTimeout)
			status, err := r.host.Status(asking, n.ID())
			cancel()
			if committed == 0 && status.GetLeaderId() == string(n.ID()) {
				committed = status.GetCommitIndex()
			}
			all = all && err == nil && status.GetNotServingReason() == "" &&
				committed > 0 && status.GetAppliedIndex() >= committed
		}
		return all, nil
	})
}

// waitCalmly polls until done reports true or fails, the load cannot go on, or ctx ends. The time counts as one
// without faults.
func (r *run) waitCalmly(ctx context.Context, what string, done func() (bool, error)) error {
	begun := time.Now()
	defer func() {
		r.waited += time.Since(begun)
		r.Logger.Info("waited without faults", "for", what, "took", time.Since(begun))
	}()
	for {
		ok, err := done()
		if !ok && err == nil {
			err = r.checkLoad()
		}
		if !ok && err == nil && !pause.For(ctx, catchUpPoll) {
			err = ctx.Err()
		}
		if err != nil {
			return fmt.Errorf("wait for %s: %w", what, err)
		}
		if ok {
			return nil
		}
	}
}

// replace removes a node and its data, and adds a new one. The new node begins to join under faults.
func (r *run) replace(ctx context.Context, random *rand.Rand) error {
	fault := history.Fault{Name: replacement, From: r.recorder.Now()}
	world := &nemesis.World{Cluster: r.host, Operator: r.operator, Rand: random}
	removed, added, err := nemesis.Swap(ctx, world)
	if err != nil {
		return err
	}
	fault.Target = fmt.Sprintf("%s %s", removed.ID(), added.ID())
	r.faultBegun(fault)
	err = r.admit(ctx, world, removed, added)
	fault.To, fault.Missed = r.recorder.Now(), err != nil
	fault.Detail = fmt.Sprintf("%s removed; %s joined", removed.ID(), added.ID())
	if err != nil {
		fault.Detail = err.Error()
	}
	r.faultEnded(fault)
	return err
}

// admit gives the disk space of the removed node to the added one, and waits until that votes and has its filters.
func (r *run) admit(ctx context.Context, world *nemesis.World, removed, added host.Node) error {
	if err := dropNodeData(r.Out, string(removed.ID())); err != nil {
		return err
	}
	if err := r.round(ctx, world.Rand.Uint64(), min(roundTime/2, r.Duration/6)); err != nil {
		return err
	}
	voting, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	err := r.waitCalmly(voting, "the new node to vote", func() (bool, error) {
		asking, cancel := context.WithTimeout(voting, statusTimeout)
		defer cancel()
		return nemesis.Votes(asking, r.operator, added) == nil, nil
	})
	if err != nil {
		return err
	}
	begun := time.Now()
	return r.waitCalmly(ctx, "the filters of the new node", func() (bool, error) {
		stats, _ := added.Stats(ctx)
		return stats.Goroutines > 0 && stats.FiltersLoading == 0 || time.Since(begun) > filtersPatience, nil
	})
}

// FaultCount is how often one kind of fault was injected.
type FaultCount struct {
	Kind  string `json:"kind"`
	Count int    `json:"count"`
}

// countFaults counts the injected faults of each kind, which is a mix or a nemesis. A kind without any is an anomaly.
func countFaults(h *history.History, kinds []string) (counts []FaultCount, missing []checker.Anomaly) {
	for _, kind := range kinds {
		count := FaultCount{Kind: kind}
		for _, f := range h.Injected() {
			if f.Name == kind || slices.Contains(nemesis.Mixes[kind], f.Name) {
				count.Count++
			}
		}
		counts = append(counts, count)
		if count.Count == 0 {
			missing = append(missing, checker.Anomaly{Checker: "fault-missing", Summary: "the run had no " + kind})
		}
	}
	return counts, missing
}
