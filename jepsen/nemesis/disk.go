//go:build linux

package nemesis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark/jepsen/disk"
	"tidemark/jepsen/host"
)

func disks() []Nemesis {
	needs := []host.Feature{host.FeatureDisk}
	var all []Nemesis
	for _, c := range choosers() {
		all = append(all, Nemesis{Name: "power-" + c.who, Lane: Processes, Needs: needs,
			What: "power failure of " + c.who +
				": SIGKILL, and what was not fsynced survives or not, sector by sector; started again when healed",
			Inject: onChosen(c, powerFailure)})
	}
	return append(all,
		diskFault("disk-full", "the disk of one node is nearly full", func(_ *World, c disk.Control) (string, error) {
			c.Fill(32 << 10)
			return "32 KiB left", nil
		}),
		diskFault("disk-slow", "each fsync of one node takes long", func(w *World, c disk.Control) (string, error) {
			d := between(w, 20*time.Millisecond, 400*time.Millisecond).Round(time.Millisecond)
			_, err := c.Stall(disk.Rule{Ops: disk.OpsSync}, d)
			return fmt.Sprintf("fsync takes %v", d), err
		}),
		diskFault("disk-hang", "fsync of one node does not return", func(w *World, c disk.Control) (string, error) {
			_, err := c.Stall(disk.Rule{Ops: disk.OpsSync}, 0)
			return "fsync hangs", err
		}),
		Nemesis{Name: "disk-failing", Lane: Processes, Needs: needs,
			What: "disk calls of one node fail: of any file, or of its store during a flush", Inject: failCalls},
		Nemesis{Name: eioPower, Lane: Processes, Needs: needs,
			What: "from one fsync of the log on, all of one node fail; it ends, is started again, serves, and then " +
				"loses power",
			Inject: failThenPower},
	)
}

const (
	// refused is the exit status of a node that does not go on with its data.
	refused = 3
	// wrongFlags is that of a node that cannot follow its flags.
	wrongFlags = 2
)

// MayEnd reports whether a node is allowed to end its process, with the exit status,
// for what the nemesis with this name does to it, and whether it may do so once only.
// Damage must be refused, not trip it up.
func MayEnd(name string, status int) (may, once bool) {
	switch name {
	case "disk-full", "disk-hang", "disk-hang-leader", "disk-failing", "disk-slow":
		return true, false
	case eioPower:
		// By the failed fsync. What it finds when it is started again must be whole.
		return true, true
	case "disk-corrupt", "log-corrupt":
		return status == refused, false
	case "wiped-minority", "wiped-majority":
		// One that had moved has its old address in --initial-cluster, which only a node without data heeds.
		return status == refused || status == wrongFlags, false
	}
	return bringsStrangers(name) && status == refused, false
}

// diskFault does something to the disk of one node, which is healed and started again.
func diskFault(name, what string, do func(*World, disk.Control) (string, error)) Nemesis {
	return Nemesis{Name: name, Lane: Processes, Needs: []host.Feature{host.FeatureDisk}, What: what,
		Inject: func(_ context.Context, w *World) (Harm, error) {
			nodes := shuffled(w.Cluster.Nodes(), w.Rand)[:1]
			control, err := controlOf(nodes[0])
			if err != nil {
				return Harm{}, err
			}
			detail, err := do(w, control)
			return Harm{Target: names(nodes), Detail: detail, Whole: without(w, ids(nodes)...), Heal: func() error {
				control.Heal()
				// A node that cannot trust its disk ends, or is about to.
				return settle(nodes[0])
			}}, err
		}}
}

// settle starts a node that has ended, and gives one that is ending time to do so.
func settle(n host.Node) error {
	for range 10 {
		if !n.Running() {
			return startAll([]host.Node{n})
		}
		time.Sleep(100 * time.Millisecond)
	}
	return nil
}

func controlOf(n host.Node) (disk.Control, error) {
	control, ok := n.Disk().(disk.Control)
	if !ok {
		return nil, fmt.Errorf("node %s has no disk that can be harmed", n.ID())
	}
	return control, nil
}

func powerFailure(w *World, nodes []host.Node) (Harm, error) {
	detail, err := cutPower(w, nodes)
	return down(w, detail, nodes...), err
}

// cutPower kills the nodes at once and takes what they had not synced.
func cutPower(w *World, nodes []host.Node) (detail string, err error) {
	if err := w.Cluster.Kill(ids(nodes)...); err != nil {
		return "SIGKILL", err
	}
	var errs []error
	lost := 0
	for _, n := range nodes {
		control, err := controlOf(n)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		loss, err := control.PowerFailure(w.Rand.Uint64())
		errs = append(errs, err)
		lost += loss.Sectors
	}
	return fmt.Sprintf("power failure, %d unsynced sectors lost", lost), errors.Join(errs...)
}
