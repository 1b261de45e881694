//go:build linux

package run

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/disk"
	"tidemark/jepsen/history"
	"tidemark/jepsen/host"
)

const (
	// spikeTime is how long the fsync of a spike takes, or a fifteenth of a short run. A leader
	// whose log waits for a quarter of a second more resigns, and on a machine where several
	// runs are under way at a time a wait takes that much longer.
	spikeTime = 2 * time.Second
	// spikeCalm is the mean time between two spikes, or less in a short run.
	spikeCalm = 6 * time.Second
)

// spikes are the names of the faults, in the order of the parts of the run.
var spikes = []string{"sync-spike-leader", "sync-spike-follower", "sync-spike-all"}

// spike lets single fsyncs take two seconds: of the leader in the first third of the run,
// then of a follower, and then of all nodes at once.
func (r *run) spike(ctx context.Context) error {
	random := rand.New(rand.NewPCG(r.Seed, 1<<34))
	part := r.Duration / time.Duration(len(spikes))
	for _, name := range spikes {
		within, cancel := context.WithTimeout(ctx, part)
		err := r.spikesOf(within, name, min(spikeCalm, part/4), random)
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *run) spikesOf(ctx context.Context, name string, calm time.Duration, random *rand.Rand) error {
	for {
		pause.For(ctx, calm/2+time.Duration(random.Int64N(int64(calm))))
		if ctx.Err() != nil {
			return nil
		}
		leader, ok := r.host.Leader(ctx)
		if !ok {
			continue
		}
		if err := r.spikeOnce(ctx, name, spiked(name, leader, r.host.Nodes(), random)); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
}

// spiked are the nodes that a spike hits.
func spiked(name string, leader host.Node, nodes []host.Node, random *rand.Rand) []host.Node {
	switch name {
	case spikes[0]:
		return []host.Node{leader}
	case spikes[1]:
		var followers []host.Node
		for _, n := range nodes {
			if n.ID() != leader.ID() {
				followers = append(followers, n)
			}
		}
		return []host.Node{followers[random.IntN(len(followers))]}
	}
	return nodes
}

// spikeOnce has the next fsync of each of the nodes take spikeTime, and waits a little longer.
func (r *run) spikeOnce(ctx context.Context, name string, nodes []host.Node) error {
	stall := min(spikeTime, r.Duration/15)
	fault := history.Fault{Name: name, From: r.recorder.Now(), Detail: fmt.Sprintf("one fsync takes %v", stall)}
	for _, n := range nodes {
		control, ok := n.Disk().(disk.Control)
		if !ok {
			return fmt.Errorf("node %s has no disk that can be harmed", n.ID())
		}
		spike, err := control.Stall(disk.Rule{Ops: disk.OpsSync, Count: 1}, stall)
		if err != nil {
			return err
		}
		// A fsync that waits when the rule ends goes on at once.
		defer spike.Heal()
		fault.Target += string(n.ID()) + " "
	}
	r.faultBegun(fault)
	pause.For(ctx, stall+stall/4)
	fault.To = r.recorder.Now()
	r.faultEnded(fault)
	return nil
}
