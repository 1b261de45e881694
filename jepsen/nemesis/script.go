//go:build linux

package nemesis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/disk"
	"tidemark/jepsen/host"
)

// scripts are exact in what they do one after the other, and so run alone, not as part
// of "all". The first two find acknowledgements that came before a majority had fsynced.
func scripts() []Nemesis {
	return []Nemesis{
		{Name: "part-kill", Lane: Processes, Needs: []host.Feature{host.FeatureCut},
			What: "a minority is cut off; one of the majority loses power; then it and the stale minority are " +
				"the majority",
			Inject: partKill},
		{Name: "pause-kill", Lane: Processes,
			What: "a minority is paused; one of the majority loses power; then it and the stale minority are the " +
				"majority, the others being paused",
			Inject: pauseKill},
		{Name: "usurp", Lane: Processes, Needs: []host.Feature{host.FeatureCut},
			What: "a node is elected without the leader knowing, which learns of that by a heartbeat alone, and is " +
				"written to",
			Inject: usurp},
	}
}

// roles are who does what in a script: the minority misses writes; the victim, one of
// the rest, crashes; then minority and victim are a majority, without the others.
type roles struct {
	minority, others []host.Node
	victim           host.Node
}

func cast(w *World) (roles, error) {
	nodes := shuffled(w.Cluster.Nodes(), w.Rand)
	if len(nodes) < 3 {
		return roles{}, fmt.Errorf("needs three nodes; there are %d", len(nodes))
	}
	k := (len(nodes) - 1) / 2
	return roles{minority: nodes[:k], victim: nodes[k], others: nodes[k+1:]}, nil
}

const (
	// actEntries is how many entries an act must commit: more than a leader writes by itself, and more than it
	// has sent to a paused node, which reads them when it goes on.
	actEntries = 20
	// actPatience bounds the wait for them. It has room for an election, and for clients that wait for a paused node.
	actPatience = 15 * time.Second
	// actPoll is the time between two questions to the victim, which shares the processors with the load.
	actPoll = 50 * time.Millisecond
	// syncPatience bounds the wait for the victim's next fsync of its log.
	syncPatience = 5 * time.Second
	// ackTime is what a node gets to acknowledge entries while their fsync hangs.
	ackTime = 200 * time.Millisecond
)

// act lets clients write, and goes on until the victim knows that entries are committed which it did not have
// before. An act in which that does not happen proves nothing, so the harm tells of it.
func (r roles) act(ctx context.Context, w *World, harm *Harm, when string) {
	if !pause.For(ctx, writing(w)) {
		return
	}
	var goal uint64
	committed := false
	pollUntil(ctx, actPoll, actPatience, func() bool {
		stats, err := r.victim.Stats(ctx)
		if err != nil || stats.Term == 0 {
			return !r.victim.Running()
		}
		if goal == 0 {
			goal = stats.LastLogIndex + actEntries
		}
		committed = stats.CommitIndex >= goal
		return committed
	})
	if !committed {
		tell(harm, "too little was committed "+when)
	}
}

// tell adds to the detail of a harm.
func tell(harm *Harm, detail string) {
	if harm.Detail != "" {
		harm.Detail += "; "
	}
	harm.Detail += detail
}

// crash takes the victim's power while an fsync of its log hangs, and with it all that is not synced. At a random
// time the log may have nothing to lose. A victim without a disk is killed.
func (r roles) crash(ctx context.Context, w *World, harm *Harm) error {
	if r.victim.Disk() == nil {
		tell(harm, "SIGKILL")
		return w.Cluster.Kill(r.victim.ID())
	}
	control, err := controlOf(r.victim)
	if err != nil {
		return err
	}
	stall, err := control.Stall(disk.Rule{Ops: disk.OpSync, Path: "*.wal"}, 0)
	if err != nil {
		return err
	}
	defer stall.Heal()
	if !eventually(ctx, syncPatience, func() bool { return stall.Hits() > 0 }) {
		tell(harm, "no fsync of the log came")
	}
	pause.For(ctx, ackTime)
	if err := w.Cluster.Kill(r.victim.ID()); err != nil {
		return err
	}
	loss, err := control.LoseUnsynced()
	tell(harm, fmt.Sprintf("power failure, %d unsynced sectors lost", loss.Sectors))
	return err
}

// writing is how long clients write in each act.
func writing(w *World) time.Duration { return between(w, 1500*time.Millisecond, 3*time.Second) }

func partKill(ctx context.Context, w *World) (Harm, error) {
	r, err := cast(w)
	if err != nil {
		return Harm{}, err
	}
	harm := Harm{
		Target: fmt.Sprintf("minority %s, victim %s", names(r.minority), r.victim.ID()),
		Heal:   func() error { return errors.Join(w.Cluster.Heal(), startAll([]host.Node{r.victim})) },
	}
	rest := append(ids(r.others), r.victim.ID())
	if err := w.Cluster.Partition(ids(r.minority), rest); err != nil {
		return harm, err
	}
	r.act(ctx, w, &harm, "before the crash")
	if ctx.Err() != nil {
		return harm, nil
	}
	if err := r.crash(ctx, w, &harm); err != nil {
		return harm, err
	}
	if err := w.Cluster.Partition(append(ids(r.minority), r.victim.ID()), ids(r.others)); err != nil {
		return harm, err
	}
	if err := r.victim.Start(); err != nil {
		return harm, err
	}
	r.act(ctx, w, &harm, "after the crash")
	return harm, nil
}

func pauseKill(ctx context.Context, w *World) (Harm, error) {
	r, err := cast(w)
	if err != nil {
		return Harm{}, err
	}
	harm := Harm{
		Target: fmt.Sprintf("minority %s, victim %s", names(r.minority), r.victim.ID()),
		Heal:   func() error { return startAll(w.Cluster.Nodes()) },
	}
	if err := pauseAll(r.minority); err != nil {
		return harm, err
	}
	r.act(ctx, w, &harm, "before the crash")
	if ctx.Err() != nil {
		return harm, nil
	}
	if err := r.crash(ctx, w, &harm); err != nil {
		return harm, err
	}
	if err := pauseAll(r.others); err != nil {
		return harm, err
	}
	if err := startAll(append(r.minority, r.victim)); err != nil {
		return harm, err
	}
	r.act(ctx, w, &harm, "after the crash")
	return harm, nil
}

func pauseAll(nodes []host.Node) error {
	var errs []error
	for _, n := range nodes {
		errs = append(errs, n.Pause())
	}
	return errors.Join(errs...)
}
