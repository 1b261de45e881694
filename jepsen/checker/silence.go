package checker

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"tidemark/jepsen/history"
)

const (
	// DefaultSilence is how long no append may be acknowledged while a majority lives: an
	// election that only time begins, and the clients' way to the new leader.
	DefaultSilence = 3 * time.Second
	// silenceSlack is how long a node that serves again, or can be reached again, does not
	// yet count: it has to find the others first.
	silenceSlack = 2 * time.Second
	// startPatience is how long after a fault was healed the log of a node that was
	// started for that begins at the latest.
	startPatience = 2 * time.Second
	// maxSilenceNodes bounds the sets of nodes that are looked at.
	maxSilenceNodes = 12
)

// Silence is the longest time without an acknowledged append while a majority of nodes
// was up and connected.
type Silence struct {
	Longest time.Duration `json:"longest_ns"`
	// From is when it began, Judged for how long there was such a majority.
	From   time.Duration `json:"from_ns,omitempty"`
	Judged time.Duration `json:"judged_ns"`
}

// String tells the longest silence, or that there was nothing to judge.
func (s Silence) String() string {
	if s.Judged == 0 {
		return "–"
	}
	return fmt.Sprintf("%.2f s", s.Longest.Seconds())
}

// silence finds a silence that exceeds the bound of the history.
func silence(x *index, f *findings) {
	bound := x.h.Meta.SilenceBound
	if bound <= 0 {
		return
	}
	if s, end := longestSilence(x.h); s.Longest > bound {
		f.add("", []*history.Operation{end},
			"no append was acknowledged for %v from %v on, while a majority of nodes was up and connected; the "+
				"bound is %v",
			s.Longest.Round(time.Millisecond), s.From.Round(time.Millisecond), bound)
	}
}

// longestSilence looks from the first acknowledgement to the end of the load, or to the last one if
// that is not known. end is the append that ended the silence, or the last one. Silence itself does not point to it:
// a series of runs keeps that longer than the histories.
func longestSilence(h *history.History) (longest Silence, end *history.Operation) {
	var ends []*history.Operation
	until := h.Meta.LoadEnded
	if until == 0 {
		until = 1<<63 - 1
	}
	for i := range h.Operations {
		if op := &h.Operations[i]; len(op.Items) > 0 && op.Completed != history.NeverEnded && op.Completed <= until &&
			acknowledged(op) {
			ends = append(ends, op)
		}
	}
	n := len(h.Meta.Nodes)
	if len(ends) == 0 || n == 0 || n > maxSilenceNodes || n != h.Meta.Formed {
		return Silence{}, nil
	}
	slices.SortFunc(ends, func(a, b *history.Operation) int { return cmp.Compare(a.Completed, b.Completed) })
	if h.Meta.LoadEnded == 0 {
		until = ends[len(ends)-1].Completed
	}
	for _, w := range majorities(h, span{ends[0].Completed, until}) {
		longest.Judged += w.to - w.from
		last := w.from
		first, _ := slices.BinarySearchFunc(ends, w.from,
			func(op *history.Operation, at time.Duration) int { return cmp.Compare(op.Completed, at) })
		for _, op := range ends[first:] {
			if d := min(op.Completed, w.to) - last; d > longest.Longest {
				longest.Longest, longest.From, end = d, last, op
			}
			if last = op.Completed; last >= w.to {
				break
			}
		}
		if d := w.to - last; d > longest.Longest {
			longest.Longest, longest.From, end = d, last, ends[len(ends)-1]
		}
	}
	return longest, end
}

// span is a time from one moment to another.
type span struct{ from, to time.Duration }

// effect is what one fault does to a node or to a pair of nodes, by their numbers, for
// the time in which it lasts.
type effect struct {
	span
	// a and b are the same for a node.
	a, b int
}

// majorities are the times within a span in which a majority of nodes was up and
// connected: whichever that is, and also if it is another one from one moment to the next.
func majorities(h *history.History, within span) []span {
	effects := effectsOf(h)
	bounds := []time.Duration{within.from, within.to}
	for _, e := range effects {
		for _, at := range []time.Duration{e.from, e.to} {
			if at > within.from && at < within.to {
				bounds = append(bounds, at)
			}
		}
	}
	slices.Sort(bounds)
	bounds = slices.Compact(bounds)
	var found []span
	for i := range len(bounds) - 1 {
		piece := span{bounds[i], bounds[i+1]}
		if !hasMajority(effects, len(h.Meta.Nodes), piece) {
			continue
		}
		if last := len(found) - 1; last >= 0 && found[last].to == piece.from {
			found[last].to = piece.to
			continue
		}
		found = append(found, piece)
	}
	return found
}

// hasMajority reports whether some majority of n nodes was free of effects in the
// piece, in which no effect begins or ends.
func hasMajority(effects []effect, n int, piece span) bool {
	// apart has, for each node, the set of those with which it cannot be in a majority.
	apart := make([]uint, n)
	for _, e := range effects {
		if e.from < piece.to && e.to > piece.from {
			apart[e.a] |= 1 << e.b
			apart[e.b] |= 1 << e.a
		}
	}
	for set := range uint(1) << n {
		if bits.OnesCount(set) != n/2+1 {
			continue
		}
		connected := true
		for node := range n {
			if set&(1<<node) != 0 && apart[node]&set != 0 {
				connected = false
				break
			}
		}
		if connected {
			return true
		}
	}
	return false
}

// effectsOf are the effects of all faults.
func effectsOf(h *history.History) []effect {
	var effects []effect
	for i := range h.Faults {
		f := &h.Faults[i]
		for a, first := range h.Meta.Nodes {
			for b, second := range h.Meta.Nodes[:a+1] {
				if slices.ContainsFunc(f.Whole, func(group []string) bool {
					return slices.Contains(group, first) && slices.Contains(group, second)
				}) {
					continue
				}
				to := max(recovered(h, f, first), recovered(h, f, second))
				effects = append(effects, effect{span{f.From, to}, a, b})
			}
		}
	}
	return effects
}

// recovered is when a node takes part again after a fault: soon after it was healed, or
// after the node serves if it was started for that.
func recovered(h *history.History, f *history.Fault, node string) time.Duration {
	if f.To == history.NeverHealed {
		return 1<<63 - 1
	}
	at, started := f.To, false
	// A busy host may take longer than startPatience to run a process. A node that was killed is down until then.
	killed := strings.HasPrefix(f.Name, "kill-") && slices.Contains(strings.Fields(f.Target), node)
	for _, e := range h.Events {
		switch {
		case e.Node != node || e.At < f.From:
		case e.What == history.Starts && (killed || e.At <= f.To+startPatience):
			started = true
			// Until it serves, it does not.
			at = 1<<63 - 1 - silenceSlack
		case e.What == history.Serves && started:
			return max(e.At, f.To) + silenceSlack
		}
	}
	return at + silenceSlack
}
