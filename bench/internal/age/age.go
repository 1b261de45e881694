// Package age has the experiments on a store with many messages: long loads, space, pages, starts, little memory, a
// join, and a messenger's day.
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
	"tidemark/testbed/plot"
)

const (
	clusterNodes = 3
	// leastConversations gives each kind of id a conversation with recipients.
	leastConversations, mostConversations = 100, 100_000_000
	mostMessages                          = 2_000_000_000
)

// config has the flags, and the traffic that follows from them.
type config struct {
	chat                                           string
	young, aged, conversations, callers, sustained int
	duration, warmup, plain, quiet                 time.Duration
	peers                                          bool
	traffic                                        *traffic
}

// Group is a suite.Group.
func Group(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	c := &config{}
	set.StringVar(&c.chat, "chat", "../testdata/irc-sample.jsonl.gz", "import `file` whose texts are the payloads")
	set.IntVar(&c.conversations, "conversations", 1_000_000, "conversations of each store")
	set.IntVar(&c.young, "young", 0, "`messages` of the store on which the long load begins (default: --aged)")
	set.IntVar(&c.aged, "aged", 20_000_000, "`messages` of the aged store")
	set.IntVar(&c.callers, "callers", 256, "calls in flight")
	set.DurationVar(&c.duration, "duration", 30*time.Second,
		"how long each kind of call is measured; 0 leaves out all but the long load")
	set.DurationVar(&c.warmup, "warmup", 30*time.Second, "how long calls are made before that")
	set.IntVar(&c.sustained, "sustained", 20_000_000, "`messages` of the long load; 0 leaves it out")
	set.DurationVar(&c.plain, "plain", 10*time.Minute, "how long Tidemark and NATS each get plain appends")
	set.DurationVar(&c.quiet, "quiet", 0, "how long the aged store also gets one message a second")
	set.BoolVar(&c.peers, "peers", true, "compare a messenger's day with PostgreSQL, and plain appends with NATS")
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
		suite.Within("aged", c.aged, c.conversations, mostMessages),
		suite.Within("young", cmp.Or(c.young, c.aged), c.conversations, c.aged),
		suite.Within("callers", c.callers, 1, 65_536),
		optional("duration", c.duration, c.sustained > 0),
		optional("warmup", c.warmup, false),
		suite.Within("sustained", cmp.Or(c.sustained, warmupShare), warmupShare, mostMessages),
		optional("plain", c.plain, false),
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
		all = append(all, c.stores(), c.starts(), c.small(), c.join())
	}
	if c.duration > 0 && c.peers {
		all = append(all, c.plainAppends(), c.day())
	}
	for i := range all {
		all[i].Cluster.Nodes = clusterNodes
		all[i].UnpublishedBaseline = true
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
		Warm:  c.on((*cluster).fillFilters),
	}
}

func count(n int) string { return plot.Count(float64(n)) }
