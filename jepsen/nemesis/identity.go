//go:build linux

package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/history"
	"tidemark/jepsen/host"
)

// These nemeses bring nodes that must not take part, and see that they do not: none of them may say that it
// serves. What a cluster of such nodes would acknowledge, the checkers of what was read back miss.
func identities() []Nemesis {
	return []Nemesis{
		{Name: "wiped-minority", Lane: Processes, Inject: wiped(func(n int) int { return max(1, (n-1)/2) }),
			What: "a minority comes back with empty disks and the flags that it had, half of the time while the " +
				"others are away; its disks are put back when healed"},
		{Name: "wiped-majority", Lane: Processes, Inject: wiped(func(n int) int { return n/2 + 1 }),
			What: "the same with a majority"},
		{Name: "rolled-back", Lane: Processes, Inject: takeBack,
			What: "one node comes back with a copy of its data directory that is some seconds old; it is rebuilt " +
				"from the others when healed"},
		{Name: "moved", Lane: Processes, Needs: []host.Feature{host.FeatureMove}, Inject: move,
			What: "one node comes back under another address"},
		{Name: "foreign", Lane: Processes, Inject: foreign,
			What: "a node is told to form a new cluster with one that is a member of this one"},
	}
}

// outsidePatience is how long a node that must not take part has to do so all the same.
const outsidePatience = 5 * time.Second

// mustNotServe waits for nodes to say that they serve, which they must not.
func mustNotServe(ctx context.Context, nodes []host.Node, why string) (violations []history.Violation) {
	ctx, cancel := context.WithTimeout(ctx, outsidePatience)
	defer cancel()
	serving := make(chan host.NodeID, len(nodes))
	for _, n := range nodes {
		go func() {
			id := n.ID()
			if n.WaitReady(ctx) != nil {
				id = ""
			}
			serving <- id
		}()
	}
	for range nodes {
		if id := <-serving; id != "" {
			violations = append(violations,
				history.Violation{Checker: "identity", Summary: fmt.Sprintf("%s serves, which %s", id, why)})
		}
	}
	return violations
}

// aside is where a node's data is while it has none.
func aside(n host.Node) string { return n.DataDir() + ".aside" }

func wiped(count func(nodes int) int) injector {
	return func(ctx context.Context, w *World) (Harm, error) {
		nodes := shuffled(w.Cluster.Nodes(), w.Rand)
		victims, others := nodes[:count(len(nodes))], nodes[count(len(nodes)):]
		harm := Harm{Target: names(victims), Detail: "wiped", Heal: func() error {
			return errors.Join(w.Cluster.Kill(ids(victims)...), putBack(victims), startAll(w.Cluster.Nodes()))
		}}
		if len(victims) < len(others) {
			harm.Whole = without(w, ids(victims)...)
		}
		gone := ids(victims)
		if w.Rand.IntN(2) == 0 {
			gone, harm.Whole, harm.Detail = ids(nodes), nil, "wiped, while the others are away"
		}
		if err := w.Cluster.Kill(gone...); err != nil {
			return harm, err
		}
		for _, n := range victims {
			if err := errors.Join(os.Rename(n.DataDir(), aside(n)), os.Mkdir(n.DataDir(), 0o755)); err != nil {
				return harm, err
			}
		}
		err := startAll(victims)
		harm.Violations = mustNotServe(ctx, victims, "lost its disk")
		return harm, err
	}
}

// putBack gives the nodes their data again. They do not run.
func putBack(nodes []host.Node) error {
	var errs []error
	for _, n := range nodes {
		if _, err := os.Stat(aside(n)); err != nil {
			continue // it was not taken
		}
		errs = append(errs, os.RemoveAll(n.DataDir()), os.Rename(aside(n), n.DataDir()))
	}
	return errors.Join(errs...)
}

func takeBack(ctx context.Context, w *World) (Harm, error) {
	victim := shuffled(w.Cluster.Nodes(), w.Rand)[0]
	harm := Harm{Target: string(victim.ID()), Whole: without(w, victim.ID()), Outcome: new(string)}
	harm.Heal = func() error {
		if err := errors.Join(victim.Kill(), os.RemoveAll(aside(victim))); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(context.Background(), mendTimeout)
		defer cancel()
		added, err := rebuild(ctx, w, victim)
		if err == nil {
			*harm.Outcome = fmt.Sprintf("was rebuilt as %s", added.ID())
		}
		return err
	}
	if err := errors.Join(victim.Kill(), os.CopyFS(aside(victim), os.DirFS(victim.DataDir())),
		victim.Start()); err != nil {
		return harm, err
	}
	ready, cancel := context.WithTimeout(ctx, operatorTimeout)
	defer cancel()
	if err := victim.WaitReady(ready); err != nil {
		return harm, err
	}
	older := writing(w)
	pause.For(ctx, older)
	harm.Detail = fmt.Sprintf("rolled back by %v", older.Round(time.Millisecond))
	if err := errors.Join(victim.Kill(), putBack([]host.Node{victim}), victim.Start()); err != nil {
		return harm, err
	}
	harm.Violations = mustNotServe(ctx, []host.Node{victim}, "has forgotten what it acknowledged")
	return harm, nil
}

func move(_ context.Context, w *World) (Harm, error) {
	victim := shuffled(w.Cluster.Nodes(), w.Rand)[0]
	from := victim.RaftAddress()
	harm := down(w, "", victim)
	if err := errors.Join(victim.Kill(), victim.Move(), victim.Start()); err != nil {
		return harm, err
	}
	harm.Detail = fmt.Sprintf("moved from %s to %s", from, victim.RaftAddress())
	return harm, nil
}

func foreign(ctx context.Context, w *World) (Harm, error) {
	member := shuffled(w.Cluster.Nodes(), w.Rand)[0]
	stranger, err := w.Cluster.Add()
	if err != nil {
		return Harm{}, err
	}
	harm := Harm{Target: string(stranger.ID()), Detail: fmt.Sprintf("is to form a cluster with %s", member.ID()),
		Whole: without(w, stranger.ID()), Heal: func() error { return w.Cluster.Remove(stranger.ID()) }}
	stranger.SetJoinArgs("--initial-cluster",
		fmt.Sprintf("%s=%s,%s=%s", stranger.ID(), stranger.RaftAddress(), member.ID(), member.RaftAddress()))
	if err := stranger.Start(); err != nil {
		return harm, err
	}
	harm.Violations = mustNotServe(ctx, []host.Node{stranger}, "belongs to no cluster")
	return harm, nil
}

// bringsStrangers reports whether the nemesis with this name has nodes refuse their data, or
// each other.
func bringsStrangers(name string) bool {
	return slices.Contains([]string{"wiped-minority", "wiped-majority", "rolled-back", "foreign"}, name)
}
