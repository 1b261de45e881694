//go:build linux

package nemesis

import (
	"context"
	"fmt"
	"time"

	"tidemark/jepsen/host"
)

func processes() []Nemesis {
	var all []Nemesis
	for _, c := range choosers() {
		all = append(all,
			Nemesis{Name: "kill-" + c.who, Lane: Processes, What: "SIGKILL of " + c.who + "; started again when healed",
				Inject: onChosen(c, kill)},
			Nemesis{Name: "pause-" + c.who, Lane: Processes, What: "SIGSTOP of " + c.who + "; SIGCONT when healed",
				Inject: onChosen(c, suspend)},
		)
	}
	return append(all, Nemesis{
		Name: "rolling-restart", Lane: Processes,
		What:   "SIGTERM of each node in turn, which is started again and awaited before the next",
		Inject: rollingRestart,
	})
}

func kill(w *World, nodes []host.Node) (Harm, error) {
	return down(w, "SIGKILL", nodes...), w.Cluster.Kill(ids(nodes)...)
}

func suspend(w *World, nodes []host.Node) (Harm, error) {
	return down(w, "SIGSTOP", nodes...), pauseAll(nodes)
}

const (
	// stopTimeout is how long a node may take to stop in order, and readyTimeout how
	// long until it serves again.
	stopTimeout  = 20 * time.Second
	readyTimeout = 30 * time.Second
)

// rollingRestart restarts the nodes one after the other, as an operator would.
func rollingRestart(ctx context.Context, w *World) (Harm, error) {
	nodes := w.Cluster.Nodes()
	harm := Harm{
		Target: names(nodes), Detail: "SIGTERM and start, one by one", Heal: func() error { return startAll(nodes) },
	}
	for _, n := range nodes {
		if err := restart(ctx, n, func() {}); err != nil {
			return harm, err
		}
	}
	return harm, nil
}

// restart stops a node in order, lets between change it, and starts it again.
func restart(ctx context.Context, n host.Node, between func()) error {
	stopping, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	if err := n.Terminate(stopping); err != nil {
		return err
	}
	between()
	if err := n.Start(); err != nil {
		return err
	}
	ready, cancelReady := context.WithTimeout(ctx, readyTimeout)
	defer cancelReady()
	if err := n.WaitReady(ready); err != nil {
		return fmt.Errorf("after a restart: %w", err)
	}
	return nil
}
