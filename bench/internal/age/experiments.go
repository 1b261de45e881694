package age

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark/bench/internal/peers"
	"tidemark/bench/internal/suite"
	"tidemark/bench/nats"
	"tidemark/bench/postgres"
	"tidemark/bench/system"
	"tidemark/bench/tidemark"
)

const ours = "Tidemark"

// The figures that have a goal.
const (
	appendRate      = "appends/s"
	pageRate        = "newest pages/s"
	tableBytes      = "written to a node's tables for a message"
	diskBytes       = "store of a node, for a message"
	slowestOverP99  = "slowest append ÷ p99"
	startAfterKill  = "start after a kill"
	coldOverWarm    = "appends/s after that start ÷ warm"
	peakOverAllowed = "peak ÷ allowed"
)

// smallFlags are the defaults of a machine with 1 GiB.
var smallFlags = strings.Fields("--store-cache 64MiB --store-buffer 20MiB --store-heads 128MiB --id-filter 8MiB")

func (c *config) only(work func(*cluster, context.Context) error) []suite.Variant {
	return []suite.Variant{{Name: ours, Load: c.on(work)}}
}

func (c *config) long() suite.Experiment {
	messages := cmp.Or(c.young, c.aged)
	return suite.Experiment{
		Name: "age-long",
		Method: fmt.Sprintf("%d callers append %s messages to %s conversations, with fan-outs and one redaction in "+
			"%d. The store begins with %s messages, and a warm-up adds %s. At the end all nodes are killed.",
			c.callers, count(c.sustained), count(c.conversations), recallEvery, count(messages),
			count(c.sustained/warmupShare)),
		Fill:     c.store(messages),
		Variants: c.only((*cluster).measureLong),
		Goals: []suite.Goal{
			{Figure: appendRate, Variant: ours, Over: suite.Baseline, AtLeast: 1.3},
			{Figure: tableBytes, Variant: ours, Over: suite.Baseline, AtMost: 0.4},
			{Figure: slowestOverP99, Variant: ours, AtMost: 5},
			{Figure: startAfterKill, Variant: ours, Over: suite.Baseline, AtMost: 2},
			{Figure: peakOverAllowed, Variant: ours, AtMost: 1},
		},
	}
}

func (c *config) stores() suite.Experiment {
	return suite.Experiment{
		Name: "age-stores",
		Method: fmt.Sprintf("The store has %s messages in %s conversations. For %v, %d callers read the newest %d "+
			"messages of evenly chosen conversations.",
			count(c.aged), count(c.conversations), c.duration, c.callers, pageMessages),
		Fill:     c.store(c.aged),
		Variants: c.only((*cluster).measureStore),
		Goals: []suite.Goal{
			{Figure: diskBytes, Variant: ours, Over: suite.Baseline, AtMost: 0.75},
			{Figure: pageRate, Variant: ours, Over: suite.Baseline, AtLeast: 1.1},
		},
	}
}

func (c *config) starts() suite.Experiment {
	return suite.Experiment{
		Name: "age-starts",
		Method: fmt.Sprintf("%d callers append with random ids to a store with %s messages. All nodes are killed, "+
			"and later stopped. The appends are those of the %v before the kill, and of as long after the start.",
			c.callers, count(c.aged), c.duration),
		Fill:     c.store(c.aged),
		Variants: c.only((*cluster).measureStarts),
		Goals: []suite.Goal{
			{Figure: startAfterKill, Variant: ours, Over: suite.Baseline, AtMost: 2},
			{Figure: coldOverWarm, Variant: ours, AtLeast: 0.6},
		},
	}
}

func (c *config) small() suite.Experiment {
	return suite.Experiment{
		Name: "age-small",
		Method: fmt.Sprintf("Nodes with %s messages have the settings of a machine with 1 GiB: `%s`. The kernel's "+
			"page cache is not limited. Each load has %d callers and lasts %v.",
			count(c.aged), strings.Join(smallFlags, " "), c.callers, c.duration),
		Fill:            c.store(c.aged),
		Variants:        c.only((*cluster).measureSmall),
		WithoutBaseline: true,
		Goals:           []suite.Goal{{Figure: peakOverAllowed, Variant: ours, AtMost: 1}},
	}
}

func (c *config) join() suite.Experiment {
	return suite.Experiment{
		Name: "age-join",
		Method: fmt.Sprintf("A node joins three with %s messages, while %d callers append.",
			count(c.aged), c.callers),
		Fill:            c.store(c.aged),
		Variants:        c.only((*cluster).measureJoin),
		WithoutBaseline: true,
	}
}

// workNamed returns a workload of the comparison with other systems.
func workNamed(name string, d time.Duration) system.Work {
	works := system.Works()
	work := works[slices.IndexFunc(works, func(w system.Work) bool { return w.Name == name })]
	work.Duration = d
	return work
}

// rateAs records the rate under that name, and the p99.
func rateAs(name string) peers.Recorder {
	return func(t *suite.Turn, m peers.Measured) {
		t.Record(name, suite.Number, m.PerSecond)
		t.RecordTime("p99", m.Latency.P99)
	}
}

// plainAppends drives both systems by the same code.
func (c *config) plainAppends() suite.Experiment {
	work := workNamed("append-1m", c.plain)
	work.Timelines = c.conversations
	work.Callers = c.callers
	work.Backlog = 0
	synced := &nats.System{SyncAlways: true}
	return suite.Experiment{
		Name: "age-plain",
		Method: fmt.Sprintf("Each system starts empty, on three nodes. For %v, %d callers append %d random bytes "+
			"with a message id to one of %s evenly chosen timelines. NATS JetStream has an fsync for each message.",
			c.plain, c.callers, system.Payload, count(c.conversations)),
		Variants: []suite.Variant{
			peers.Ours(ours, work, tidemark.WaySDK, rateAs(appendRate)),
			peers.Other("NATS", synced, work, synced.Describe().Ways[work.Kind][0], rateAs(appendRate)),
		},
		Reference:       "NATS",
		WithoutBaseline: true,
		Goals:           []suite.Goal{{Figure: appendRate, Variant: ours, Over: "NATS", AtLeast: 1.5}},
	}
}

func (c *config) day() suite.Experiment {
	work := workNamed("day-closed", c.duration)
	replicated, record := &postgres.System{Standbys: true}, rateAs("operations/s")
	return suite.Experiment{
		Name: "age-day",
		Method: fmt.Sprintf("`tidemark bench mixed` with %s users and %d callers runs for %v on a store with %s "+
			"messages. PostgreSQL has a synchronous standby, and only the day's own history, which favours it.",
			count(work.Users), work.Callers, c.duration, count(c.aged)),
		Fill: c.store(c.aged),
		Variants: []suite.Variant{
			peers.Ours(ours, work, tidemark.WaySDK, record),
			peers.Other("PostgreSQL", replicated, work, replicated.Describe().Ways[work.Kind][0], record),
		},
		Reference: "PostgreSQL",
		Goals:     []suite.Goal{{Figure: "operations/s", Variant: ours, Over: "PostgreSQL", AtLeast: 2}},
	}
}
