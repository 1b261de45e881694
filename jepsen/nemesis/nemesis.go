//go:build linux

package nemesis

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"tidemark/client"
	"tidemark/jepsen/history"
	"tidemark/jepsen/host"
)

// Lane says which nemeses must take turns.
type Lane string

// The lanes.
const (
	Processes Lane = "processes"
	Links     Lane = "links"
	Leaders   Lane = "leaders"
	Stores    Lane = "stores"
	Hogs      Lane = "hogs"
	Clocks    Lane = "clocks"
	Gateways  Lane = "gateways"
	Hooks     Lane = "hooks"
	Receivers Lane = "receivers"
	Buckets   Lane = "buckets"
)

// World is what a nemesis works on. It is used by one goroutine at a time.
type World struct {
	Cluster host.Cluster
	// Operator asks for changes of members and leaders.
	Operator *client.Client
	Clients  Clients
	Rand     *rand.Rand
}

// Harm is something that was done.
type Harm struct {
	// Target names the nodes or links, Detail says what was done to them.
	Target, Detail string
	// Heal undoes it, also after ctx has ended. Nil if there is nothing to undo.
	Heal func() error
	// Whole are the groups of nodes that are left up and able to reach each other. Nil if
	// nobody can tell.
	Whole [][]host.NodeID
	// Violations are what the cluster did meanwhile that it must not.
	Violations []history.Violation
	// Outcome says, once Heal has returned, what came of it. Nil if Detail says it all.
	Outcome *string
	// Missed says that no harm came of it, although there is a Heal. An error without a Heal says the same.
	Missed bool
}

// Nemesis is one way to do harm.
type Nemesis struct {
	Name string
	Lane Lane
	// Needs are the features of the host without which it cannot work.
	Needs []host.Feature
	// What says in one line what it does.
	What   string
	Inject injector
}

// injector does harm. What it did before an error is undone by the Heal that it returns beside the error.
type injector func(ctx context.Context, w *World) (Harm, error)

// All are the nemeses, in a fixed order.
func All() []Nemesis {
	return slices.Concat(
		processes(), upgrades(), links(), disks(), corruption(), members(), identities(), installs(), clocks(),
		scripts(), alones(), backlogs(), hogs(),
	)
}

// Mixes are names for several nemeses together.
var Mixes = map[string][]string{
	"kill":      {"kill-one", "kill-minority", "kill-majority", "kill-all", "kill-leader"},
	"pause":     {"pause-one", "pause-minority", "pause-majority", "pause-all", "pause-leader"},
	"partition": {"cut-one", "cut-minority", "cut-leader", "ring", "bridge", "one-way", "flapping"},
	"links":     {"slow", "lossy", "narrow"},
	"power":     {"power-one", "power-minority", "power-majority", "power-all", "power-leader"},
	"disk":      {"disk-full", "disk-slow", "disk-hang", "disk-failing", "eio-power"},
	"corrupt":   {"disk-corrupt"},
	"members":   {"transfer", "remove", "replace", "grow-shrink"},
	"identity":  {"wiped-minority", "wiped-majority", "rolled-back", "moved", "foreign"},
	"clock": {
		"clock-one", "clock-minority", "clock-majority", "clock-all", "clock-leader", "clock-days", "clock-days-next",
		"clock-strobe", "transfer",
	},
	"rolling":  {"rolling-restart", "rolling-upgrade"},
	"snapshot": {"install", "install-cut", "install-paused", "install-backup"},
	"alone":    {"kill-alone", "power-alone"},
	"none":     {},
}

// Choose returns the nemeses with the names, each of a nemesis or a mix; "all"
// stands for all that the supports function allows. Those that it does not allow
// are an error otherwise.
func Choose(names []string, supports func(host.Feature) bool) ([]Nemesis, error) {
	able := func(n Nemesis) bool {
		return !slices.ContainsFunc(n.Needs, func(f host.Feature) bool { return !supports(f) })
	}
	var chosen []Nemesis
	for _, name := range names {
		members, isMix := Mixes[name]
		if !isMix {
			members = []string{name}
		}
		for _, n := range All() {
			wanted := slices.Contains(members, n.Name) || name == "all" && !onlyByName(n)
			if !wanted || slices.ContainsFunc(chosen, func(c Nemesis) bool { return c.Name == n.Name }) {
				continue
			}
			if !able(n) {
				if name == "all" {
					continue
				}
				return nil, fmt.Errorf("nemesis %q needs %v, which this host cannot do", n.Name, n.Needs)
			}
			chosen = append(chosen, n)
		}
		if name != "all" && !isMix && !slices.ContainsFunc(All(), func(n Nemesis) bool { return n.Name == name }) {
			return nil, fmt.Errorf("there is no nemesis or mix %q; there are %s", name, strings.Join(Names(), ", "))
		}
	}
	return chosen, nil
}

// OnlyByName are the nemeses that are no part of "all". The steps of scripts, and of nodes that are watched while they
// install a snapshot, must not be disturbed. rolling-upgrade would let an old version be judged, backlog needs the
// smallest memtables, and the data of a node with a disk of its own cannot be moved aside. The hogs need a full load.
var OnlyByName = []string{
	"part-kill", "pause-kill", "usurp", "rolling-upgrade", "install-cut", "install-paused", "install-backup",
	"wiped-minority", "wiped-majority", "rolled-back", Backlog, Starve, SlowReader,
}

func onlyByName(n Nemesis) bool { return slices.Contains(OnlyByName, n.Name) }

// Want reports whether one of the nemeses with the names needs the feature.
func Want(names []string, feature host.Feature) bool {
	chosen, err := Choose(names, func(host.Feature) bool { return true })
	return err == nil &&
		slices.ContainsFunc(chosen, func(n Nemesis) bool { return slices.Contains(n.Needs, feature) })
}

// MixNames are the names of the mixes, in order.
func MixNames() []string { return slices.Sorted(maps.Keys(Mixes)) }

// Names are those of all mixes and nemeses.
func Names() []string {
	names := append([]string{"all"}, MixNames()...)
	for _, n := range All() {
		names = append(names, n.Name)
	}
	return names
}
