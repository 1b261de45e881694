package sim

import (
	"slices"
	"time"

	"tidemark/jepsen/history"
)

// The mean times between two faults, and until one is healed, of a run of processes.
const (
	silenceCalm = 2 * time.Second
	silenceHold = 4 * time.Second
)

// silenceFaults are the counterparts of the mixes that have a bound on the time without appends.
var silenceFaults = map[string][]fault{
	"kill": {
		killOf("kill", func(n *nemesis) []*Node { return n.some(1) }),
		killOf("kill-leader", (*nemesis).leaderOrSome),
		killOf("kill-minority", func(n *nemesis) []*Node { return n.some((len(n.cluster.Nodes) - 1) / 2) }),
		killOf("kill-majority", func(n *nemesis) []*Node { return n.some(len(n.cluster.Nodes)/2 + 1) }),
		killOf("kill-all", func(n *nemesis) []*Node { return n.some(len(n.cluster.Nodes)) }),
	},
	"partition": slices.DeleteFunc(slices.Clone(networkFaults), func(f fault) bool {
		return f.name == "slow" || f.name == "lossy" || f.name == "unruly"
	}),
}

// killOf returns a fault whose nodes all start again at once, so that its end says when they are back.
func killOf(name string, choose func(*nemesis) []*Node) fault {
	return fault{name, func(n *nemesis) (string, func()) {
		nodes := choose(n)
		n.kill(nodes, false)
		return names(nodes), func() {
			for _, node := range nodes {
				n.boot(node)
			}
		}
	}}
}

// workSteadily is work at the pace of a run of processes. Each fault says which nodes it leaves connected.
func (n *nemesis) workSteadily(stop <-chan struct{}, faults []fault) {
	around := func(mean time.Duration) time.Duration { return mean/2 + time.Duration(n.rng.Int64N(int64(mean))) }
	for sleepUnless(stop, around(silenceCalm)) {
		f := faults[n.rng.IntN(len(faults))]
		from := n.recorder.Now()
		n.apart = map[[2]*Node]bool{}
		target, heal := f.inject(n)
		sleepUnless(stop, around(silenceHold))
		heal()
		n.recorder.Fault(history.Fault{
			Name: f.name, Target: target, From: from, To: n.recorder.Now(), Whole: n.whole(),
		})
	}
}

// cut drops everything from one node to another.
func (n *nemesis) cut(from, to *Node) {
	n.noteApart(from, to)
	n.cluster.Network.SetLink(from.ID, to.ID, cutLink)
}

// noteApart notes that a link is cut or, if both nodes are the same, that the node is down.
func (n *nemesis) noteApart(a, b *Node) {
	if n.apart != nil {
		n.apart[[2]*Node{a, b}] = true
	}
}

// whole returns the pairs of nodes that the fault has left up and connected in both directions.
func (n *nemesis) whole() (pairs [][]string) {
	n.pairs(func(a, b *Node) {
		broken := [][2]*Node{{a, b}, {b, a}, {a, a}, {b, b}}
		if a.ID < b.ID && !slices.ContainsFunc(broken, func(pair [2]*Node) bool { return n.apart[pair] }) {
			pairs = append(pairs, []string{a.ID, b.ID})
		}
	})
	return pairs
}

// probe appends through one node until stop is closed, so that every node is asked all the time.
func (c *client) probe(stop <-chan struct{}, home *Node) {
	c.home = home
	for sleepUnless(stop, time.Duration(c.rng.Int64N(int64(clientPause)))) {
		c.append()
	}
}
