package system

import (
	"math/rand/v2"
	"slices"
	"time"

	"tidemark/testbed/imday"
)

// The sizes that all works share.
const (
	// Payload is the size of a message, and Page the number of messages that a read asks for.
	Payload = 256
	Page    = 100
	// Recipients is the number of inboxes of a fan-out.
	Recipients = 500
)

// Kind is a kind of work.
type Kind string

// The kinds.
const (
	// Append appends one message with a new message id per call, and waits for the acknowledgement.
	Append Kind = "append"
	// Pipelined does the same through the client's asynchronous interface, with many messages in
	// flight.
	Pipelined Kind = "pipelined"
	// Steady is one publisher that appends at a rate, whatever the system does. It uses the
	// client's asynchronous interface if there is one.
	Steady Kind = "steady"
	// FanOut appends one message per call, which also goes to the inboxes of Recipients readers.
	FanOut Kind = "fan-out"
	// Read reads a page from a random position of a random timeline per call.
	Read Kind = "read"
	// Tail has one subscriber catch up with the backlog of all timelines.
	Tail Kind = "tail"
	// Day is the day of an instant messenger, which `tidemark bench mixed` simulates: appends,
	// fan-outs, reads, acknowledgements and syncs.
	Day Kind = "day"
)

// Units names what rates count, in the singular and in the plural.
func (k Kind) Units() (one, many string) {
	switch k {
	case FanOut:
		return "inbox entry", "inbox entries"
	case Day:
		return "operation", "operations"
	default:
		return "message", "messages"
	}
}

// Each is the number of units that a call handles.
func (k Kind) Each() int {
	switch k {
	case FanOut:
		return Recipients
	case Read:
		return Page
	default:
		return 1
	}
}

// Work is something that is measured.
type Work struct {
	// Name follows "peers-" in the name of its experiment, and Title describes it in the report.
	Name, Title string
	Kind        Kind
	// Timelines are appended to or read at random. Each has Backlog messages before. A Day has
	// Users instead.
	Timelines, Backlog, Users int
	// Mix replaces the default mix of a Day, unless it is nil.
	Mix imday.Mix
	// Callers each make one call at a time. With a Rate, so many calls a second are due, whether
	// earlier ones have ended or not (an open loop).
	Callers int
	Rate    float64
	// Duration is how long it is measured, after Warmup. It is long enough for stores to flush and
	// merge.
	Duration time.Duration
	// Long works take minutes: they are measured once unless asked otherwise, and only in the first
	// way of each system.
	Long bool
	// Only names the systems that are measured if the others would take time and show nothing new.
	Only []string
}

// Warmup is how long calls are made before they are measured.
func (w *Work) Warmup() time.Duration { return min(3*time.Second, w.Duration/2) }

// Works returns all works, in the order in which they are measured.
func Works() []Work {
	const (
		few         = 1_000
		backlog     = 200
		round       = 6 * time.Second
		longRound   = 40 * time.Second
		steadyRate  = 12_000
		steadyLimit = 2_048
	)
	oursAndNATS := []string{"tidemark", "nats"}
	return []Work{
		{Name: "append-1", Title: "Append, 1 caller", Kind: Append, Callers: 1, Timelines: few, Duration: round},
		{Name: "append-64", Title: "Append, 64 callers", Kind: Append, Callers: 64, Timelines: few, Duration: round},
		{Name: "append-256", Title: "Append, 256 callers", Kind: Append, Callers: 256, Timelines: few, Duration: round},
		{
			Name: "pipelined", Title: "Append, 4,096 in flight", Kind: Pipelined, Callers: 4096,
			Timelines: few, Duration: round,
		}, {
			Name: "append-1k", Title: "Append, 256 callers, 1,000 timelines", Kind: Append, Callers: 256,
			Timelines: few, Backlog: 1, Duration: longRound, Long: true, Only: oursAndNATS,
		}, {
			Name: "append-200k", Title: "Append, 256 callers, 200,000 timelines", Kind: Append, Callers: 256,
			Timelines: 200_000, Backlog: 1, Duration: longRound, Long: true,
		}, {
			Name: "append-1m", Title: "Append, 256 callers, 1,000,000 timelines", Kind: Append, Callers: 256,
			Timelines: 1_000_000, Backlog: 1, Duration: longRound, Long: true, Only: oursAndNATS,
		}, {
			Name: "steady-1k", Title: "Steady 12,000 appends a second, 1,000 timelines", Kind: Steady,
			Callers: steadyLimit, Rate: steadyRate, Timelines: few, Duration: time.Minute, Long: true,
		}, {
			Name: "steady-100k", Title: "Steady 12,000 appends a second, 100,000 timelines", Kind: Steady,
			Callers: steadyLimit, Rate: steadyRate, Timelines: 100_000, Backlog: 1,
			Duration: 270 * time.Second, Long: true,
			// Without fsyncs it is no effort to be steady.
			Only: []string{"tidemark", "nats", "etcd", "redis", "redis-wait", "postgres", "postgres-sync"},
		},
		{Name: "fanout", Title: "Fan-out to 500 inboxes, 16 callers", Kind: FanOut, Callers: 16, Duration: round},
		{
			Name: "read", Title: "Read pages of 100, 64 callers", Kind: Read, Callers: 64,
			Timelines: few, Backlog: backlog, Duration: round,
		}, {
			Name: "tail", Title: "Catch up with 200,000 messages", Kind: Tail, Callers: 1,
			Timelines: few, Backlog: backlog, Duration: round,
		}, {
			Name: "day", Title: "A messenger's day, 60,000 users, 3,000 operations a second", Kind: Day,
			Callers: 512, Rate: 3000, Users: 60_000, Duration: 90 * time.Second, Long: true,
		}, {
			Name: "day-closed", Title: "A messenger's day, 10,000 users, 64 callers", Kind: Day,
			Callers: 64, Users: 10_000, Duration: longRound, Long: true,
		},
	}
}

// WaysOf returns the ways in which a system is measured with a work. There may be none.
func (w *Work) WaysOf(d *Description) []string {
	ways := d.Ways[w.Kind]
	switch {
	case len(w.Only) > 0 && !slices.Contains(w.Only, d.Name):
		return nil
	case w.Long && len(ways) > 1:
		return ways[:1]
	}
	return ways
}

// AnyTimeline is the number of a random timeline, from 0.
func (w *Work) AnyTimeline() int { return rand.IntN(w.Timelines) }

// AnyPage is the start of a random whole page: the number of its first message, from 1.
func (w *Work) AnyPage() int { return 1 + rand.IntN(w.Backlog-Page+1) }
