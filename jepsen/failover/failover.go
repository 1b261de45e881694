// Package failover measures, from the history of a run, how long a cluster that lost its leader
// accepted no appends. A trial lasts from the fault until the next trial starts, so it includes the
// cost of the old leader's return. The silence of a trial is the longest time in it between two
// acknowledgements to any client. The first of the two may be from before the fault.
//
// A silence has two parts, for which different code is responsible: the election, which ends with
// the new leader's first commit, and the time until the SDK finds that leader. The nodes' logs date
// the first commit; see history.Event.
package failover

import (
	"cmp"
	"slices"
	"time"

	"tidemark/jepsen/history"
)

// Trial is what one loss of the leader cost.
type Trial struct {
	// Silence is the longest time without an acknowledged append.
	Silence time.Duration `json:"silence_ns"`
	// Elected is the time from the harm to the new leader's first commit, and Follow the
	// time from there to the first acknowledgement to any client. Both are nil if no
	// node's log tells of a new leader.
	Elected *time.Duration `json:"elected_ns,omitempty"`
	Follow  *time.Duration `json:"follow_ns,omitempty"`
	// SlowestFollow is Follow of the client that was the last to find the new leader.
	SlowestFollow *time.Duration `json:"slowest_follow_ns,omitempty"`
	// SlowestClient is the longest time that any one client was without an
	// acknowledgement, while others may have had some.
	SlowestClient time.Duration `json:"slowest_client_ns"`
}

// Case has all trials of one harm, in the order in which they were made.
type Case struct {
	Name   string  `json:"name"`
	Trials []Trial `json:"trials"`
	// The distributions are zero if there is nothing to summarise.
	Silence       Distribution `json:"silence"`
	Elected       Distribution `json:"elected"`
	Follow        Distribution `json:"follow"`
	SlowestFollow Distribution `json:"slowest_follow"`
	SlowestClient Distribution `json:"slowest_client"`
}

// Distribution summarises durations. Of an even number the median is the upper one of
// the two in the middle, which flatters nobody; P90 is the smallest duration that nine
// of ten do not exceed.
type Distribution struct {
	Best   time.Duration `json:"best_ns"`
	Median time.Duration `json:"median_ns"`
	P90    time.Duration `json:"p90_ns"`
	Worst  time.Duration `json:"worst_ns"`
}

func distributionOf(all []time.Duration) Distribution {
	n := len(all)
	if n == 0 {
		return Distribution{}
	}
	sorted := slices.Sorted(slices.Values(all))
	return Distribution{sorted[0], sorted[n/2], sorted[(9*n+9)/10-1], sorted[n-1]}
}

// Measure returns a Case for each of the names, from the faults that have them.
func Measure(h *history.History, names []string) []Case {
	faults := slices.Clone(h.Faults)
	slices.SortFunc(faults, func(a, b history.Fault) int { return cmp.Compare(a.From, b.From) })
	times := acknowledged(h)
	cases := make([]Case, len(names))
	for i, name := range names {
		cases[i].Name = name
	}
	for i, f := range faults {
		at := slices.Index(names, f.Name)
		if at < 0 {
			continue
		}
		until := time.Duration(1<<63 - 1)
		if i+1 < len(faults) {
			until = faults[i+1].From
		}
		cases[at].Trials = append(cases[at].Trials, times.trial(h.Events, f, until))
	}
	for i := range cases {
		cases[i].summarize()
	}
	return cases
}

func (c *Case) summarize() {
	of := func(value func(*Trial) *time.Duration) Distribution {
		var all []time.Duration
		for i := range c.Trials {
			if d := value(&c.Trials[i]); d != nil {
				all = append(all, *d)
			}
		}
		return distributionOf(all)
	}
	c.Silence = of(func(t *Trial) *time.Duration { return &t.Silence })
	c.Elected = of(func(t *Trial) *time.Duration { return t.Elected })
	c.Follow = of(func(t *Trial) *time.Duration { return t.Follow })
	c.SlowestFollow = of(func(t *Trial) *time.Duration { return t.SlowestFollow })
	c.SlowestClient = of(func(t *Trial) *time.Duration { return &t.SlowestClient })
}

// times are when appends were acknowledged, in order: all of them, and those of each client.
type times struct {
	all      []time.Duration
	byClient map[string][]time.Duration
}

func acknowledged(h *history.History) times {
	t := times{byClient: map[string][]time.Duration{}}
	for i := range h.Operations {
		op := &h.Operations[i]
		if len(op.Items) > 0 && op.Outcome == history.OK && op.Completed != history.NeverEnded {
			t.all = append(t.all, op.Completed)
			t.byClient[op.Client] = append(t.byClient[op.Client], op.Completed)
		}
	}
	slices.Sort(t.all)
	for _, of := range t.byClient {
		slices.Sort(of)
	}
	return t
}

// trial measures what the fault cost until the next one.
func (t times) trial(events []history.Event, f history.Fault, until time.Duration) Trial {
	trial := Trial{Silence: silence(t.all, f.From, until)}
	for _, of := range t.byClient {
		trial.SlowestClient = max(trial.SlowestClient, silence(of, f.From, until))
	}
	leads, ok := t.successor(events, f, until)
	if !ok {
		return trial
	}
	elected, follow, slowest := leads-f.From, next(t.all, leads)-leads, time.Duration(0)
	for _, of := range t.byClient {
		// A client whose last append came before has nothing to tell.
		if at := next(of, leads); at < until {
			slowest = max(slowest, at-leads)
		}
	}
	trial.Elected, trial.Follow, trial.SlowestFollow = &elected, &follow, &slowest
	return trial
}

// successor is when the new leader made its first commit: the last one that did before
// clients were served again. Without an acknowledgement there is none.
func (t times) successor(events []history.Event, f history.Fault, until time.Duration) (at time.Duration, ok bool) {
	for _, e := range events {
		if e.What != history.Leads || e.Node == f.Target || e.At < f.From || e.At >= until {
			continue
		}
		if ok && e.At > next(t.all, at) {
			break
		}
		at, ok = e.At, true
	}
	return at, ok && next(t.all, at) < until
}

// next is the first of the sorted times that is not before at, or later than any time.
func next(sorted []time.Duration, at time.Duration) time.Duration {
	if i, _ := slices.BinarySearch(sorted, at); i < len(sorted) {
		return sorted[i]
	}
	return 1<<63 - 1
}

// silence is the longest time between two neighbours of which the later one is not
// before from, and the earlier one is before until. What of it is after until counts for
// the next trial alone.
func silence(times []time.Duration, from, until time.Duration) time.Duration {
	var longest time.Duration
	first, _ := slices.BinarySearch(times, from)
	for i := max(first, 1); i < len(times) && times[i-1] < until; i++ {
		longest = max(longest, min(times[i], until)-times[i-1])
	}
	return longest
}
