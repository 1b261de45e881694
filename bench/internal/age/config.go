package age

import (
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/bench/result"
	"tidemark/bench/system"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/measure"
)

// Config says how large the stores are, and how long each load lasts.
type Config struct {
	// Binary runs the nodes, with ServeFlags after the flags that every node needs.
	Binary     string
	ServeFlags []string
	// Release names the stores of Binary. Each release builds its own: an older one cannot read those of a newer one,
	// and a newer one would be measured on records that it no longer writes.
	Release string
	// Dir keeps the stores between runs, and has the nodes' data during a run.
	Dir string
	// Chat is an import file. Its texts are the payloads.
	Chat string
	// Young and Aged are the messages in each store. Both have Conversations timelines, and some inboxes.
	Young, Aged, Conversations int
	// Callers is the number of calls in flight.
	Callers int
	// Duration is that of each load, and Warmup that of the load before them and of the one after a restart.
	// A Duration of 0 leaves out all but the sustained load.
	Duration, Warmup time.Duration
	// Sustained is the duration of the long load, and Quiet that of one message a second. 0 leaves them out.
	Sustained, Quiet time.Duration
	// Peers says where NATS is built. If it is nil, NATS, PostgreSQL and the messenger's day are left out.
	Peers *system.Env
	// Progress receives a line about each thing that is done.
	Progress func(string)
}

const (
	// leastConversations gives each kind of id a conversation with recipients.
	leastConversations, mostConversations = 100, 100_000_000
	// patience bounds a call, a start and a stop. A stall is a result, and must not end the run.
	patience = 10 * time.Minute
)

// Validate returns an error that names the first field that is out of range.
func (c *Config) Validate() error {
	switch {
	case c.Conversations < leastConversations || c.Conversations > mostConversations:
		return tidemark.Invalid("conversations", "must be %d to %d; it is %d",
			leastConversations, mostConversations, c.Conversations)
	case c.Young < c.Conversations:
		return tidemark.Invalid("young", "must be at least the %d conversations; it is %d", c.Conversations, c.Young)
	case c.Aged <= c.Young:
		return tidemark.Invalid("aged", "must be more than young (%d); it is %d", c.Young, c.Aged)
	}
	for _, d := range []struct {
		field    string
		value    time.Duration
		optional bool
	}{
		{"duration", c.Duration, c.Sustained > 0},
		{"warmup", c.Warmup, false},
		{"sustained", c.Sustained, true},
		{"quiet", c.Quiet, true},
	} {
		leftOut := d.optional && d.value == 0
		if !leftOut && (d.value < time.Second || d.value > time.Hour) {
			return tidemark.Invalid(d.field, "must be 1s to 1h; it is %v", d.value)
		}
	}
	l := load.Load{Callers: c.Callers, Duration: c.Warmup}
	return l.Validate()
}

// Report is all that a run has measured.
type Report struct {
	measure.Origin
	Machine string
	// Trials has one trial for each store and kind of id.
	Trials []Trial
	// EmptyStart is the time that a cluster without messages takes to start again.
	EmptyStart time.Duration
	// Quiet is the bytes that an aged node writes for each byte of its Raft log, at one message a second.
	Quiet float64
	// Join is nil if the trials were left out.
	Join *Join
	// Day and NATS are nil if they were left out.
	Day  *Day
	NATS *result.Run
	// PageCache is the memory of each starved node, with its page cache. It is 0 if no cgroup could be made.
	PageCache int64
	// Sustained is nil if it was left out.
	Sustained *Sustained
}

// run is the state of Measure.
type run struct {
	Config
	traffic *traffic
}

func (r *run) say(format string, args ...any) { r.Progress(fmt.Sprintf(format, args...)) }

// Measure builds the stores that Dir does not have yet, and measures each with each kind of id.
func Measure(ctx context.Context, c Config) (*Report, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	traffic, err := newTraffic(c.Chat, c.Conversations)
	if err != nil {
		return nil, err
	}
	r := &run{Config: c, traffic: traffic}
	stores, err := r.stores(ctx)
	if err != nil {
		return nil, err
	}
	report := &Report{Machine: measure.Machine()}
	if report.EmptyStart, err = r.emptyStart(ctx); err != nil {
		return nil, fmt.Errorf("an empty cluster: %w", err)
	}
	if c.Duration > 0 {
		if err := r.trials(ctx, &stores, report); err != nil {
			return nil, err
		}
	}
	if c.Sustained > 0 {
		if report.Sustained, err = r.sustained(ctx, stores.young); err != nil {
			return nil, fmt.Errorf("the sustained load: %w", err)
		}
	}
	if c.Sustained > 0 && c.Peers != nil {
		nats, err := r.nats(ctx)
		if err != nil {
			return nil, err
		}
		report.NATS = &nats
	}
	return report, nil
}
