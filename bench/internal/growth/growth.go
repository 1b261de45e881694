// Package growth has the experiments on what growth costs: more messages, more timelines, larger payloads and more
// tails. Each step fills a new cluster, and measures calls, space, and operations on whole nodes.
package growth

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math"
	"strings"
	"time"

	"tidemark"
	"tidemark/bench/internal/suite"
	"tidemark/testbed/load"
	"tidemark/testbed/plot"
)

const (
	nodes, callers = 3, 64
	// smallPayload is the size of a message, except while payloads grow.
	smallPayload = 16
	// pageMessages and pageBytes bound a page: each caller holds one in memory.
	pageMessages, pageBytes = 10, 256 << 10
	// burstMessages and burstBytes bound what a node misses before it catches up. That fits into logBytes.
	burstMessages, burstBytes = 100_000, 16 << 20
	// roundAppends and roundBytes bound the appends for each second of --growth-round. Their number is fixed, because
	// memory, backups and joins are measured after them.
	roundAppends, roundBytes = 50_000, 80 << 20
	// logBytes bounds the Raft log, so that a node that joins a large cluster receives a snapshot.
	logBytes = "64MiB"
)

// size is a step of an experiment.
type size struct {
	// at is the value that grows.
	at int
	// timelines have each messages of payload bytes.
	timelines, each, payload int
	// tails is the number of further timelines that a tail follows.
	tails int
}

// config has the flags.
type config struct {
	scale float64
	round time.Duration
}

// Group is a suite.Group.
func Group(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	c := &config{}
	set.Float64Var(&c.scale, "growth-scale", 1, "`factor` for the numbers of messages, timelines and tails")
	set.DurationVar(&c.round, "growth-round", 3*time.Second, "how long reads last; it also scales the appends")
	return func() (all []suite.Experiment, err error) {
		for _, dimension := range []string{"payloads", "tails", "messages", "timelines"} {
			all = append(all, c.experiment(dimension))
		}
		return all, cmp.Or(
			suite.Within("growth-scale", c.scale, 0.001, 100),
			suite.Within("growth-round", c.round, 100*time.Millisecond, time.Hour))
	}
}

func (c *config) scaled(n int) int { return max(int(float64(n)*c.scale), 1) }

// sizes returns the steps in which a dimension grows while the others stay.
func (c *config) sizes(dimension string) (sizes []size) {
	million := c.scaled(1_000_000)
	switch dimension {
	case "payloads": // 64 MiB, in 1,000 to 100,000 messages
		for _, payload := range []int{16, 256, 4096, 65536} {
			each := c.scaled(min(max(64<<20/payload, 1000), 100_000) / 100)
			sizes = append(sizes, size{at: payload, timelines: 100, each: each, payload: payload})
		}
	case "tails":
		for _, tails := range []int{0, min(c.scaled(100_000), tidemark.MaxTailSubscriptions)} {
			sizes = append(sizes,
				size{at: tails, timelines: 1000, each: c.scaled(100), payload: smallPayload, tails: tails})
		}
	case "messages": // ten in each timeline
		for _, timelines := range []int{million / 1000, million / 10, million} {
			sizes = append(sizes, size{at: 10 * timelines, timelines: timelines, each: 10, payload: smallPayload})
		}
	case "timelines":
		for _, timelines := range []int{1, max(int(math.Sqrt(float64(million))), 1), million} {
			sizes = append(sizes,
				size{at: timelines, timelines: timelines, each: million / timelines, payload: smallPayload})
		}
	}
	return sizes
}

func (c *config) experiment(dimension string) suite.Experiment {
	sizes, page := c.sizes(dimension), pageMessages
	for _, s := range sizes { // all steps read pages of one size, so that they compare
		page = min(page, s.each, pageBytes/s.payload)
	}
	calls := load.Load{Callers: callers, Warmup: c.round / 6, Duration: c.round}
	e := suite.Experiment{
		Name: "growth-" + dimension,
		Method: fmt.Sprintf("Each step has three new nodes. %d callers read each kind of page for %v, after a warm-up "+
			"of %v. A page has %d messages. Then they append %s messages or %.0f MiB, whichever is less, after a "+
			"warm-up of a sixth of that.", callers, calls.Duration, calls.Warmup, page,
			plot.Count(c.round.Seconds()*roundAppends), c.round.Seconds()*roundBytes/(1<<20)),
		Cluster:     suite.Cluster{Nodes: nodes, Flags: []string{"--trailing-bytes", logBytes}},
		Unpublished: dimension == "messages" || dimension == "timelines", UnpublishedBaseline: true,
	}
	// Tails change no operation on whole nodes.
	withTimes := dimension != "tails"
	e.Tables, e.Charts = layout(dimension, withTimes)
	for _, s := range sizes {
		measure := func(ctx context.Context, t *suite.Turn) error {
			g := &step{Turn: t, size: s, page: page, calls: calls}
			if withTimes {
				g.burst = min(c.scaled(burstMessages), burstBytes/s.payload)
			}
			return g.measure(ctx)
		}
		e.Variants = append(e.Variants, suite.Variant{Name: plot.Count(float64(s.at)), Load: measure})
	}
	return e
}

// The kinds of calls.
const appendCall, newestPage, forwardPage, inBatch = "append", "newest page", "forward page", "message in a batch"

func layout(dimension string, withTimes bool) ([]suite.Table, []suite.Chart) {
	grows := strings.Replace(dimension, "payloads", "payload", 1)
	calls := []string{appendCall, newestPage, forwardPage, inBatch}
	of := func(calls []string, figure string) (figures []string) {
		for _, call := range calls {
			figures = append(figures, call+": "+figure)
		}
		return figures
	}
	table := func(calls []string, figures ...string) suite.Table {
		if dimension != "messages" {
			figures = append([]string{"messages"}, figures...)
		}
		return suite.Table{Variants: grows, Calls: calls, Figures: figures}
	}
	tables := []suite.Table{
		table(calls, "calls/s", "p50", "p99", "CPU each"),
		table(nil, "store/message", "log/message", "written/message", "written/payload", "resident", "peak", "live"),
	}
	charts := []suite.Chart{
		{Title: "CPU time of all nodes for a call", Figures: of(calls, "CPU each")},
		{Title: "Latency, p50", Figures: of(calls[:3], "p50")},
		{Title: "Latency, p99", Figures: of(calls[:3], "p99")},
		{Title: "Memory of the largest node", Figures: []string{"peak", "resident", "live"}},
		{Title: "A message on each node", Figures: []string{"store/message", "log/message", "written/message"}},
	}
	if withTimes {
		tables = append(tables, table(nil,
			"start", "after a kill", "snapshot", "at worst", "backup", "of", "catch-up", "with", "join", "by"))
		charts = append(charts, suite.Chart{
			Title:   "How long it takes",
			Figures: []string{"start", "after a kill", "catch-up", "join", "backup", "snapshot"},
		})
	}
	return tables, charts
}
