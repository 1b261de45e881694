//go:build linux

package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"tidemark/jepsen/disk"
	"tidemark/jepsen/host"
)

// Failovers are the ways in which a cluster loses its leader, each of the leader and
// of nobody else, in a fixed order. They serve to measure how long nothing can be
// appended, and are not part of any mix.
func Failovers() []Nemesis {
	var all []Nemesis
	for _, n := range All() {
		if n.Name == "kill-leader" || n.Name == "pause-leader" {
			all = append(all, n)
		}
	}
	return append(all,
		Nemesis{Name: "disk-hang-leader", Lane: Processes, Needs: []host.Feature{host.FeatureDisk},
			What: "fsync of the leader does not return", Inject: onLeader(hangLeader)},
		Nemesis{Name: "mute-leader", Lane: Links, Needs: []host.Feature{host.FeatureCut},
			What:   "the leader is not heard by the others, and hears them",
			Inject: cutLeaderOneWay(func(leader, other host.NodeID) (from, to host.NodeID) { return leader, other })},
		Nemesis{Name: "deaf-leader", Lane: Links, Needs: []host.Feature{host.FeatureCut},
			What:   "the leader hears none of the others, and is heard by them",
			Inject: cutLeaderOneWay(func(leader, other host.NodeID) (from, to host.NodeID) { return other, leader })},
		Nemesis{Name: "vanish-leader", Lane: Processes, Needs: []host.Feature{host.FeatureCut},
			What: "the machine of the leader is gone: nothing gets through to it or from it, not even the end of " +
				"its connections",
			Inject: onLeader(vanishLeader)},
		Nemesis{
			Name: "transfer-leader", Lane: Leaders, What: "leadership is handed to another node",
			Inject: onLeader(transferLeader),
		},
		Nemesis{
			Name: "stop-leader", Lane: Processes, What: "SIGTERM of the leader; started again when healed",
			Inject: onLeader(stopLeader),
		},
	)
}

// ChooseFailovers returns those with the names. One that the supports function does
// not allow is an error.
func ChooseFailovers(names []string, supports func(host.Feature) bool) ([]Nemesis, error) {
	var chosen []Nemesis
	for _, name := range names {
		i := slices.IndexFunc(Failovers(), func(n Nemesis) bool { return n.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("there is no failover %q; there are %s", name, strings.Join(FailoverNames(), ", "))
		}
		n := Failovers()[i]
		for _, feature := range n.Needs {
			if !supports(feature) {
				return nil, fmt.Errorf("failover %q needs %s, which this host cannot do", name, feature)
			}
		}
		chosen = append(chosen, n)
	}
	return chosen, nil
}

// FailoverHarmsDisk reports whether the one of Failovers with the name needs disks that
// can be harmed.
func FailoverHarmsDisk(name string) bool {
	return slices.ContainsFunc(Failovers(), func(n Nemesis) bool {
		return n.Name == name && slices.Contains(n.Needs, host.FeatureDisk)
	})
}

// FailoverNames are the names of Failovers.
func FailoverNames() []string {
	var names []string
	for _, n := range Failovers() {
		names = append(names, n.Name)
	}
	return names
}

func hangLeader(_ context.Context, w *World, leader host.Node) (Harm, error) {
	control, err := controlOf(leader)
	if err != nil {
		return Harm{}, err
	}
	_, err = control.Stall(disk.Rule{Ops: disk.OpsSync}, 0)
	return Harm{Target: string(leader.ID()), Detail: "fsync hangs", Whole: without(w, leader.ID()), Heal: func() error {
		control.Heal()
		return settle(leader)
	}}, err
}

// cutLeaderOneWay cuts one direction of each of the leader's links.
func cutLeaderOneWay(direction func(leader, other host.NodeID) (from, to host.NodeID)) injector {
	return onLeader(func(_ context.Context, w *World, leader host.Node) (Harm, error) {
		var errs []error
		for _, n := range w.Cluster.Nodes() {
			if n.ID() != leader.ID() {
				from, to := direction(leader.ID(), n.ID())
				errs = append(errs, w.Cluster.Cut(from, to, true))
			}
		}
		return Harm{
			Target: string(leader.ID()), Detail: "cut off in one direction", Whole: without(w, leader.ID()),
			Heal: w.Cluster.Heal,
		}, errors.Join(errs...)
	})
}

// vanishLeader cuts the leader off from nodes and clients in both directions, and kills
// it then: what its kernel sends for the dead process arrives nowhere, and what is sent
// to it is not answered. Only time tells that it is gone.
func vanishLeader(_ context.Context, w *World, leader host.Node) (Harm, error) {
	errs := []error{w.Cluster.Cut(leader.ID(), host.Clients, false)}
	for _, n := range w.Cluster.Nodes() {
		if n.ID() != leader.ID() {
			errs = append(errs, w.Cluster.Cut(leader.ID(), n.ID(), false))
		}
	}
	errs = append(errs, w.Cluster.Kill(leader.ID()))
	heal := func() error { return errors.Join(w.Cluster.Heal(), startAll([]host.Node{leader})) }
	return Harm{
		Target: string(leader.ID()), Detail: "gone with its network", Whole: without(w, leader.ID()), Heal: heal,
	}, errors.Join(errs...)
}

// transferLeader hands leadership over as an operator does.
func transferLeader(ctx context.Context, w *World, leader host.Node) (Harm, error) {
	ctx, cancel := context.WithTimeout(ctx, operatorTimeout)
	defer cancel()
	next, err := w.Operator.Cluster().TransferLeadership(ctx, "")
	if err != nil {
		return Harm{}, err
	}
	return Harm{
		Target: string(leader.ID()), Detail: "leadership handed to " + next, Whole: without(w),
		Heal: func() error { return nil },
	}, nil
}

// stopLeader stops the leader in order, as an operator or a supervisor does.
func stopLeader(ctx context.Context, w *World, leader host.Node) (Harm, error) {
	stopping, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	return down(w, "SIGTERM", leader), leader.Terminate(stopping)
}
