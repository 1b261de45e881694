// Package age has the experiments on what the age of a store costs: a long load, the same work on a young, an aged and
// a starved store, starts, and a messenger's day.
package age

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/bench/nats"
	"tidemark/bench/postgres"
	"tidemark/internal/testbed/plot"
)

const (
	clusterNodes = 3
	// leastConversations gives each kind of id a conversation with recipients.
	leastConversations, mostConversations = 100, 100_000_000
	mostMessages                          = 2_000_000_000
)

// config has the flags, and the traffic that follows from them.
type config struct {
	chat                                string
	young, aged, conversations, callers int
	duration, warmup, sustained, quiet  time.Duration
	peers                               bool
	traffic                             *traffic
}

// Group is a suite.Group.
func Group(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	c := &config{}
	set.StringVar(&c.chat, "chat", "../testdata/irc-sample.jsonl.gz", "import `file` whose texts are the payloads")
	set.IntVar(&c.conversations, "conversations", 1_000_000, "conversations of each store")
	set.IntVar(&c.young, "young", 5_000_000, "`messages` of the young store")
	set.IntVar(&c.aged, "aged", 50_000_000, "`messages` of the aged store")
	set.IntVar(&c.callers, "callers", 256, "calls in flight")
	set.DurationVar(&c.duration, "duration", time.Minute,
		"how long each kind of call is measured; 0 leaves out all but the long load")
	set.DurationVar(&c.warmup, "warmup", 30*time.Second, "how long appends run before that, and after a start")
	set.DurationVar(&c.sustained, "sustained", 30*time.Minute, "how long the long load lasts; 0 leaves it out")
	set.DurationVar(&c.quiet, "quiet", 0, "how long the aged store also gets one message a second")
	set.BoolVar(&c.peers, "peers", true, "compare a messenger's day with PostgreSQL, and the long load with NATS")
	return c.experiments
}

func (c *config) validate() error {
	optional := func(flag string, d time.Duration, mayBeZero bool) error {
		if d == 0 && mayBeZero {
			return nil
		}
		return suite.Within(flag, d, time.Second, time.Hour)
	}
	return cmp.Or(
		suite.Within("conversations", c.conversations, leastConversations, mostConversations),
		suite.Within("young", c.young, c.conversations, mostMessages),
		suite.Within("aged", c.aged, c.young+1, mostMessages),
		suite.Within("callers", c.callers, 1, 65_536),
		optional("duration", c.duration, c.sustained > 0),
		optional("warmup", c.warmup, false),
		optional("sustained", c.sustained, true),
		optional("quiet", c.quiet, true))
}

func (c *config) experiments() (all []suite.Experiment, err error) {
	if err := c.validate(); err != nil {
		return nil, err
	}
	if c.traffic, err = newTraffic(c.chat, c.conversations); err != nil {
		return nil, err
	}
	if c.sustained > 0 {
		all = append(all, c.long())
	}
	if c.duration > 0 {
		all = append(all, c.stores(), c.starts())
	}
	if c.duration > 0 && c.peers {
		all = append(all, c.day())
	}
	for i := range all {
		all[i].Cluster.Nodes = clusterNodes
	}
	return all, nil
}

// cluster is a turn of one of these experiments.
type cluster struct {
	*config
	*suite.Turn
}

func (c *config) on(work func(*cluster, context.Context) error) suite.Work {
	return func(ctx context.Context, t *suite.Turn) error { return work(&cluster{c, t}, ctx) }
}

// store is the fill with so many messages.
func (c *config) store(messages int) suite.Fill {
	chat, _, _ := strings.Cut(filepath.Base(c.chat), ".")
	return suite.Fill{
		Store: fmt.Sprintf("%s-%d-in-%d", chat, messages, c.conversations),
		Work:  c.on(func(c *cluster, ctx context.Context) error { return c.fill(ctx, messages) }),
	}
}

func count(n int) string { return plot.Count(float64(n)) }

func (c *config) long() suite.Experiment {
	e := suite.Experiment{
		Name: "age-long",
		Method: fmt.Sprintf("%d callers append to %s conversations for %v, with fan-outs and one redaction in %d. "+
			"The store begins with %s messages.",
			c.callers, count(c.conversations), c.sustained, recallEvery, count(c.young)),
		Fill:     c.store(c.young),
		Variants: []suite.Variant{{Name: "Tidemark", Load: c.on((*cluster).measureLong)}},
		Goals:    []suite.Goal{{Figure: slowestOverP99, Variant: "Tidemark", AtMost: 5}},
	}
	if c.peers {
		// Four of thirty minutes.
		work := workNamed("append-1m", c.sustained*4/30)
		work.Timelines = c.conversations
		work.Callers = c.callers
		e.Method += fmt.Sprintf(" NATS, with an fsync for each message, has less to do: it starts empty, runs for %v, "+
			"and gets 256 random bytes for an evenly chosen subject, without fan-outs or redactions.", work.Duration)
		e.Variants = append(e.Variants, peer("NATS", "appends/s", &nats.System{SyncAlways: true}, work))
		e.Reference = "NATS"
	}
	return e
}

func (c *config) stores() suite.Experiment {
	return suite.Experiment{
		Name: "age-stores",
		Method: fmt.Sprintf("Each store has %s conversations. The young one begins with %s messages, and the aged "+
			"one with %s. The starved one is the aged one with 1/%d of each memory flag. Each load has %d callers "+
			"and lasts %v.", count(c.conversations), count(c.young), count(c.aged), starvedBy, c.callers, c.duration),
		Fill: c.store(c.aged),
		Variants: []suite.Variant{
			{Name: "young", Fill: new(c.store(c.young)), Load: c.on((*cluster).measureYoung)},
			{Name: "aged", Load: c.on((*cluster).measureAged)},
			{Name: "starved", Load: c.on((*cluster).measureStarved)},
		},
		Reference: "young",
	}
}

func (c *config) starts() suite.Experiment {
	e := suite.Experiment{
		Name: "age-starts",
		Method: fmt.Sprintf("All nodes of a store with %s messages are stopped, and later killed, each time right "+
			"after a full load of %d callers. The appends after a start are those of its first %v.",
			count(c.aged), c.callers, c.warmup),
		Fill: c.store(c.aged),
	}
	for _, ids := range idKinds {
		starts := func(c *cluster, ctx context.Context) error { return c.measureStarts(ctx, ids) }
		e.Variants = append(e.Variants, suite.Variant{Name: ids.String() + " ids", Load: c.on(starts)})
	}
	return e
}

func (c *config) day() suite.Experiment {
	work := workNamed("day-closed", c.duration)
	day := func(c *cluster, ctx context.Context) error { return c.measureDay(ctx, work) }
	return suite.Experiment{
		Name: "age-day",
		Method: fmt.Sprintf("`tidemark bench mixed` with %s users and %d callers runs for %v on a store with %s "+
			"messages. PostgreSQL has a synchronous standby, and only the day's own history, which favours it.",
			count(work.Users), work.Callers, c.duration, count(c.aged)),
		Fill: c.store(c.aged),
		Variants: []suite.Variant{
			{Name: "Tidemark", Load: c.on(day)},
			peer("PostgreSQL", "operations/s", &postgres.System{Standbys: true}, work),
		},
		Reference: "PostgreSQL",
		Goals:     []suite.Goal{{Figure: "operations/s", Variant: "Tidemark", Over: "PostgreSQL", AtLeast: 2}},
	}
}
