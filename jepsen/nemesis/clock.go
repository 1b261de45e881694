//go:build linux

package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/host"
)

func clocks() []Nemesis {
	needs := []host.Feature{host.FeatureClock}
	var all []Nemesis
	for _, c := range choosers() {
		all = append(all, Nemesis{Name: "clock-" + c.who, Lane: Clocks, Needs: needs,
			What: "the clock of " + c.who +
				" steps by milliseconds to hours, each by its own; stepped back when healed",
			Inject: stepClocks(c, step)})
		if c.who == "leader" {
			all = append(all, Nemesis{Name: "clock-days", Lane: Clocks, Needs: needs,
				What:   "the clock of leader steps by ten days, ahead or behind; stepped back when healed",
				Inject: stepClocks(c, tenDays)})
		}
	}
	return append(all, Nemesis{Name: "clock-days-next", Lane: Clocks, Needs: needs,
		What: "the clock of a follower steps by ten days, ahead or behind, and it is made the leader; stepped back " +
			"when healed",
		Inject: onLeader(stepNext),
	}, Nemesis{Name: "clock-strobe", Lane: Clocks, Needs: needs,
		What: "the clocks of all step forth and back, over and over", Inject: strobeClocks})
}

// The smallest and the largest step of a clock.
const (
	leastStep = time.Millisecond
	mostStep  = 6 * time.Hour
)

// step is a time by which a clock is wrong, ahead or behind. Each order of magnitude
// is as likely as any other.
func step(w *World) time.Duration {
	spread := math.Log(float64(mostStep) / float64(leastStep))
	d := time.Duration(float64(leastStep) * math.Exp(w.Rand.Float64()*spread)).Round(time.Millisecond)
	if w.Rand.IntN(2) == 0 {
		return -d
	}
	return d
}

// tenDays is a step that makes everything of a run old, or will do so when the clock is right again.
func tenDays(w *World) time.Duration {
	return time.Duration(1-2*w.Rand.IntN(2)) * 10 * 24 * time.Hour
}

func stepClocks(c chooser, step func(*World) time.Duration) injector {
	return onChosen(c, func(w *World, nodes []host.Node) (Harm, error) {
		harm := Harm{Target: names(nodes), Whole: without(w), Heal: func() error { return setClocks(nodes, 0) }}
		var steps []string
		for _, n := range nodes {
			offset := step(w)
			if err := n.SetClock(offset); err != nil {
				return harm, err
			}
			steps = append(steps, fmt.Sprintf("%s by %v", n.ID(), offset))
		}
		harm.Detail = strings.Join(steps, ", ")
		return harm, nil
	})
}

// stepNext hands leadership to a node whose clock it has stepped.
func stepNext(ctx context.Context, w *World, leader host.Node) (Harm, error) {
	ctx, cancel := context.WithTimeout(ctx, operatorTimeout)
	defer cancel()
	next := shuffled(slices.DeleteFunc(w.Cluster.Nodes(), func(n host.Node) bool { return n.ID() == leader.ID() }),
		w.Rand)[:1]
	offset := tenDays(w)
	harm := Harm{
		Target: names(next), Detail: fmt.Sprintf("by %v, and leadership was handed to it", offset),
		Whole: without(w), Heal: func() error { return setClocks(next, 0) },
	}
	if err := setClocks(next, offset); err != nil {
		return harm, err
	}
	_, err := w.Operator.Cluster().TransferLeadership(ctx, string(next[0].ID()))
	return harm, err
}

// strobeClocks lets all clocks step forth and back by the same offset, each time
// longer than a node takes to notice.
func strobeClocks(ctx context.Context, w *World) (Harm, error) {
	nodes := w.Cluster.Nodes()
	offset, times := step(w), 5+w.Rand.IntN(10)
	harm := Harm{
		Target: names(nodes), Detail: fmt.Sprintf("by %v and back %d times", offset, times),
		Whole: without(w), Heal: func() error { return setClocks(nodes, 0) },
	}
	for range times {
		for _, off := range []time.Duration{offset, 0} {
			if err := setClocks(nodes, off); err != nil {
				return harm, err
			}
			if !pause.For(ctx, between(w, 60*time.Millisecond, 300*time.Millisecond)) {
				return harm, nil
			}
		}
	}
	return harm, nil
}

func setClocks(nodes []host.Node, offset time.Duration) error {
	var errs []error
	for _, n := range nodes {
		errs = append(errs, n.SetClock(offset))
	}
	return errors.Join(errs...)
}
