//go:build linux

package nemesis

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"sync"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/disk"
	"tidemark/jepsen/history"
	"tidemark/jepsen/host"
)

func installs() []Nemesis {
	narrow := []host.Feature{host.FeatureCut, host.FeatureBandwidth}
	return []Nemesis{
		{
			Name: "install", Lane: Processes,
			What:   "one node is away until it needs a snapshot, and is killed again and again while it is sent one",
			Inject: install,
		},
		absence{
			name: "install-cut", needs: narrow, how: "cut off", slow: true,
			leave:  func(w *World, n host.Node) error { return w.Cluster.Partition(alone(w, n.ID())...) },
			comeIn: func(w *World, _ host.Node) error { return w.Cluster.Partition(ids(w.Cluster.Nodes())) },
		}.nemesis("one node is cut off until it needs a snapshot, and gets it slowly, without being started again"),
		absence{
			name: "install-paused", needs: narrow, how: "paused", slow: true,
			leave:  func(_ *World, n host.Node) error { return n.Pause() },
			comeIn: func(_ *World, n host.Node) error { return n.Resume() },
		}.nemesis("one node is paused until it needs a snapshot, and gets it slowly, without being started again"),
		absence{
			name: "install-backup", needs: []host.Feature{host.FeatureDisk}, how: "paused", backups: true,
			leave:  func(_ *World, n host.Node) error { return n.Pause() },
			comeIn: func(_ *World, n host.Node) error { return n.Resume() },
		}.nemesis("one node is paused until it needs a snapshot, and backups are made of it while it installs that, " +
			"on a slow disk"),
	}
}

// absence is a way in which a node misses what the others no longer have in their logs,
// and comes back in the same process.
type absence struct {
	name, how string
	needs     []host.Feature
	// slow lets the snapshot take longer than anything is kept for it, and backups has
	// the node open snapshots of its own meanwhile.
	slow, backups bool
	leave, comeIn func(*World, host.Node) error
}

func (a absence) nemesis(what string) Nemesis {
	return Nemesis{Name: a.name, Lane: Processes, Needs: a.needs, What: what, Inject: onLeader(a.inject)}
}

const (
	// transferTime is about how long a slow transfer takes: longer than nodes keep their
	// logs, and than it is until the leader takes a snapshot of its own.
	transferTime = 8 * time.Second
	// minBandwidth leaves room for what else the node is sent. With less, even heartbeats
	// come too late, and the transfer is given up.
	minBandwidth = 128 << 10
	// swapTime holds an install up where it replaces the store's file CURRENT. It outlasts the sending of a backup
	// on a busy host, so that the next backup is opened during the swap.
	swapTime = 2 * time.Second
	// snapshotPause is how long after a snapshot of its own a node is asked for the next one.
	snapshotPause = time.Second
	// transferPatience bounds a transfer, and catchUpPatience what is left to do after it.
	transferPatience, catchUpPatience = 90 * time.Second, 45 * time.Second
	// outrunPatience is longer than a leader keeps its log after the last transfer.
	outrunPatience = 2 * transferPatience
	// watchPoll is how often a node is asked how it is. The answer takes some of its bandwidth.
	watchPoll = 250 * time.Millisecond
)

func (a absence) inject(ctx context.Context, w *World, leader host.Node) (Harm, error) {
	victim := anyBut(w, leader)
	harm := Harm{Target: string(victim.ID()), Detail: a.how, Heal: func() error {
		err := w.Cluster.Heal()
		if control, ok := victim.Disk().(disk.Control); ok {
			control.Heal()
		}
		return errors.Join(err, startAll([]host.Node{victim}))
	}}
	// From here on, it is a while until the leader takes a snapshot by itself: it must not
	// try to send one before the node is back, because it keeps the log for that.
	if err := takeSnapshot(ctx, w, leader); err != nil {
		return harm, err
	}
	if err := a.leave(w, victim); err != nil {
		return harm, err
	}
	left, err := leader.Stats(ctx)
	if err != nil || !pause.For(ctx, between(w, 3500*time.Millisecond, 4500*time.Millisecond)) {
		return harm, err
	}
	if err := a.hinder(w, leader, victim, &harm); err != nil {
		return harm, err
	}
	shorten := func() error { return takeSnapshot(ctx, w, leader) }
	if err := outrun(ctx, leader, left.LastLogIndex, shorten); err != nil || ctx.Err() != nil {
		harm.Detail = a.how + ", and away until the end: no snapshot was needed yet"
		return harm, err
	}
	before, err := standing(ctx, leader, victim)
	if err != nil {
		return harm, err
	}
	if err := a.comeIn(w, victim); err != nil {
		return harm, err
	}
	watching, cancel := context.WithCancel(ctx)
	defer a.meanwhile(watching, w, leader, victim)()
	defer cancel()
	return a.watch(ctx, w, leader, victim, before, harm)
}

// outrun calls shorten until the leader's log begins after index, or ctx ends. Time alone does not bring that about: a
// leader keeps what a member lacks up to --trailing-bytes, and everything for a while after a transfer.
func outrun(ctx context.Context, leader host.Node, index uint64, shorten func() error) error {
	var err error
	ended := pollUntil(ctx, snapshotPause, outrunPatience, func() bool {
		var stats host.Stats
		if err = shorten(); err == nil {
			stats, err = leader.Stats(ctx)
		}
		return err != nil || stats.FirstLogIndex > index
	})
	switch {
	case ctx.Err() != nil:
		return nil
	case !ended:
		return fmt.Errorf("no snapshot is needed: %s still has entry %d after %v", leader.ID(), index, outrunPatience)
	}
	return err
}

// anyBut is one of the nodes that do not lead.
func anyBut(w *World, leader host.Node) host.Node {
	for _, n := range shuffled(w.Cluster.Nodes(), w.Rand) {
		if n.ID() != leader.ID() {
			return n
		}
	}
	return leader
}

func takeSnapshot(ctx context.Context, w *World, n host.Node) error {
	ctx, cancel := context.WithTimeout(ctx, operatorTimeout)
	defer cancel()
	_, _, err := w.Operator.Cluster().At(n.Endpoint()).TakeSnapshot(ctx)
	return err
}

// hinder makes what comes next take time.
func (a absence) hinder(w *World, leader, victim host.Node, harm *Harm) error {
	if a.slow {
		size, err := storeSize(leader)
		if err != nil {
			return err
		}
		rate := max(minBandwidth, uint64(float64(size)/transferTime.Seconds()))
		harm.Detail += fmt.Sprintf(", then gets %d KiB/s", rate>>10)
		return w.Cluster.Bandwidth(victim.ID(), rate)
	}
	control, err := controlOf(victim)
	if err != nil {
		return err
	}
	d := between(w, 20*time.Millisecond, 100*time.Millisecond).Round(time.Millisecond)
	harm.Detail += fmt.Sprintf(", then backed up, with an fsync that takes %v and a swap that takes %v", d, swapTime)
	_, errAll := control.Stall(disk.Rule{Ops: disk.OpsSync}, d)
	_, errSwap := control.Stall(disk.Rule{Ops: disk.OpsSync, Path: "**/store/CURRENT*"}, swapTime)
	return errors.Join(errAll, errSwap)
}

// storeSize is what the node's state takes on its disk, and so about what a snapshot has.
func storeSize(n host.Node) (total int64, err error) {
	err = filepath.WalkDir(filepath.Join(n.DataDir(), "store"), func(_ string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // the node removes files all the time
		}
		if err != nil || entry.IsDir() {
			return err
		}
		if info, err := entry.Info(); err == nil {
			total += info.Size()
		}
		return nil
	})
	return total, err
}

// meanwhile has the nodes do, until ctx ends, what a transfer must stand: the victim is
// backed up again and again, or the leader takes snapshots of its own. The returned
// function waits for the end of that. What fails says nothing: the victim's state is
// swapped, and a snapshot without anything new is refused.
func (a absence) meanwhile(ctx context.Context, w *World, leader, victim host.Node) (done func()) {
	var group sync.WaitGroup
	again := func(every time.Duration, do func()) {
		group.Go(func() {
			for pause.For(ctx, every) {
				do()
			}
		})
	}
	if a.backups {
		// Any other backup waits until the node has caught up, and so opens its snapshot only after the install.
		at := w.Operator.Cluster().At(victim.Endpoint())
		again(time.Millisecond, func() { _, _ = at.BackupStale(ctx, nil, io.Discard) })
		return group.Wait
	}
	again(snapshotPause, func() { _ = takeSnapshot(ctx, w, leader) })
	return group.Wait
}

// stand is how far a transfer has come.
type stand struct {
	term, applied, leaderApplied uint64
	installed, opened            uint64
	leads                        bool
}

func standing(ctx context.Context, leader, victim host.Node) (stand, error) {
	of, errLeader := leader.Stats(ctx)
	at, errVictim := victim.Stats(ctx)
	return stand{
		term: of.Term, leaderApplied: of.AppliedIndex, opened: of.SnapshotsOpened, leads: of.Leads,
		applied: at.AppliedIndex, installed: at.SnapshotsInstalled,
	}, errors.Join(errLeader, errVictim)
}

// watch waits until the node is back where the others are, and judges how it got there:
// while one node leads, it takes one snapshot.
func (a absence) watch(ctx context.Context, w *World, leader, victim host.Node, before stand, harm Harm) (Harm, error) {
	var now stand
	var err error
	until := func(patience time.Duration, condition func() bool) bool {
		return pollUntil(ctx, watchPoll, patience, func() bool {
			now, err = standing(ctx, leader, victim)
			return !victim.Running() || err == nil && condition()
		})
	}
	begun := time.Now()
	installed := until(transferPatience, func() bool {
		return now.installed > before.installed || now.applied >= before.leaderApplied
	})
	harm.Detail += fmt.Sprintf("; %d snapshot after %v", now.installed-before.installed,
		time.Since(begun).Round(time.Second))
	if a.slow {
		if err := w.Cluster.Bandwidth(victim.ID(), 0); err != nil {
			return harm, err
		}
	}
	target := now.leaderApplied
	caughtUp := installed && until(catchUpPatience, func() bool { return now.applied >= target })
	if ctx.Err() != nil || !victim.Running() {
		return harm, nil // a node that ended is an anomaly of its own
	}
	took, opened := now.installed-before.installed, now.opened-before.opened
	harm.Detail += fmt.Sprintf(", %d in all", took)
	if !caughtUp {
		harm.Violations = append(harm.Violations, history.Violation{Checker: "standstill", Summary: fmt.Sprintf(
			"%s was %s once and has applied up to %d, %v after it was back; %s had applied %d", victim.ID(), a.how,
			now.applied,
			time.Since(begun).Round(time.Second), leader.ID(), target)})
	}
	// The leader may have begun one before the node was back, which came through after all.
	if took > 1 && opened > 1 && now.leads && now.term == before.term {
		harm.Violations = append(harm.Violations, history.Violation{Checker: "snapshots-for-ever", Summary: fmt.Sprintf(
			"%s was %s once, and took %d snapshots until it followed the log of %s, which led all the time",
			victim.ID(), a.how, took, leader.ID())})
	}
	return harm, nil
}
