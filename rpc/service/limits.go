package service

import (
	"cmp"
	"time"

	"tidemark"
	"tidemark/internal/overload"
	"tidemark/internal/query"
	"tidemark/rpc/service/internal/check"
)

// Limits bound what one node holds in flight. A zero field takes its value from DefaultLimits.
type Limits struct {
	// MaxCalls bounds unary calls in flight, MaxStreams open streams. Beyond them a call fails
	// with tidemark.ErrOverloaded.
	MaxCalls, MaxStreams int
	// MaxBytes bounds the bytes of requests in flight, all calls and streams together. A unary
	// call beyond it fails with tidemark.ErrOverloaded; a stream waits for room, up to
	// StreamPatience. The overload.Budget of all memory of calls is four times as large.
	MaxBytes int64
	// MaxProposals bounds the commands of unary calls that are proposed and have no outcome yet, and MaxReadIndexes
	// the reads that wait for a read index. Others wait for their turn.
	MaxProposals, MaxReadIndexes int
	// Shares bound what one principal and one network have of MaxCalls, MaxStreams and MaxBytes. They have no default.
	Shares overload.Shares

	// StreamItems and StreamBytes bound what one AppendStream has proposed and not answered. At
	// the bound the stream is not read further.
	StreamItems int
	StreamBytes int64
	// StreamPatience is how long a stream waits for room in MaxBytes, and a read for the earlier replies of its
	// connection, before it ends with tidemark.ErrOverloaded.
	StreamPatience time.Duration

	// MaxTailSubscriptions bounds the subscriptions of all Tails together; one more is refused
	// with tidemark.ErrOverloaded. Each takes up to 1 KiB.
	MaxTailSubscriptions int64
	// TailHeartbeat is the interval at which a Tail with nothing to send says so.
	TailHeartbeat time.Duration

	// BackupPatience is how long a Backup may make no progress, because its client does not read
	// it or a disk hangs, before it ends with tidemark.ErrOverloaded.
	BackupPatience time.Duration

	// CallTimeout is the deadline of a unary call that has none, and how long an item of a
	// stream may wait for its outcome.
	CallTimeout time.Duration
	// LeaderWait is how long a node may have known no leader before it refuses writes with
	// tidemark.ErrNoLeader. Until then they wait for a leader, but at most three quarters of the
	// time that their caller has.
	LeaderWait time.Duration
	// SessionWait is how long a session read waits for its position, if its deadline does not
	// end the wait sooner.
	SessionWait time.Duration
}

// DefaultLimits returns the defaults, for a node with a GiB to spare.
func DefaultLimits() Limits {
	return Limits{
		// Each waiting call holds a goroutine and some buffers, about 20 KiB: 160 MiB.
		MaxCalls: 8192,
		// A frontend process needs one for its appends, which may hold StreamBytes. Shared streams do not count.
		MaxStreams: 1024,
		MaxBytes:   overload.DefaultBudget / 4,
		// More would add delay and no throughput: entries and rounds are large by then.
		MaxProposals: 1024, MaxReadIndexes: 1024,

		// At 100,000 appends a second and 5 ms of latency 500 are in flight.
		StreamItems: 4096,
		// 32 messages of the largest size.
		StreamBytes:    8 << 20,
		StreamPatience: 5 * time.Second,

		// Ten streams that are full, in half a GiB.
		MaxTailSubscriptions: 1_000_000,
		TailHeartbeat:        2 * time.Second,

		// Longer than a client takes to write 256 KiB to a disk that is nearly dead.
		BackupPatience: time.Minute,

		// Longer than an election and a retry, so it ends only what is stuck.
		CallTimeout: 30 * time.Second,
		// An election begins within two seconds of the leader's last word, and takes a tenth of one.
		LeaderWait:  3 * time.Second,
		SessionWait: 5 * time.Second,
	}
}

// withDefaults fills the zero fields.
func (l Limits) withDefaults() Limits {
	d := DefaultLimits()
	l.MaxCalls = cmp.Or(l.MaxCalls, d.MaxCalls)
	l.MaxStreams = cmp.Or(l.MaxStreams, d.MaxStreams)
	l.MaxBytes = cmp.Or(l.MaxBytes, d.MaxBytes)
	l.MaxProposals = cmp.Or(l.MaxProposals, d.MaxProposals)
	l.MaxReadIndexes = cmp.Or(l.MaxReadIndexes, d.MaxReadIndexes)
	l.StreamItems = cmp.Or(l.StreamItems, d.StreamItems)
	l.StreamBytes = cmp.Or(l.StreamBytes, d.StreamBytes)
	l.StreamPatience = cmp.Or(l.StreamPatience, d.StreamPatience)
	l.MaxTailSubscriptions = cmp.Or(l.MaxTailSubscriptions, d.MaxTailSubscriptions)
	l.TailHeartbeat = cmp.Or(l.TailHeartbeat, d.TailHeartbeat)
	l.BackupPatience = cmp.Or(l.BackupPatience, d.BackupPatience)
	l.CallTimeout = cmp.Or(l.CallTimeout, d.CallTimeout)
	l.LeaderWait = cmp.Or(l.LeaderWait, d.LeaderWait)
	l.SessionWait = cmp.Or(l.SessionWait, d.SessionWait)
	return l
}

const (
	// defaultPageBytes bounds an answer whose request names no size.
	defaultPageBytes = 2 << 20
	// envelopeBytes is at least what an answer takes beside the items that its budget is for:
	// positions, times, counts, and the head of one timeline.
	envelopeBytes = 1 << 10
)

// roomFor returns what a budget leaves for items. It is at least 1, for the one item that may
// exceed it. No answer is larger than tidemark.MaxPageBytes: a gRPC client takes no more by default.
func roomFor(maxBytes int) int { return max(maxBytes-envelopeBytes, 1) }

// These are what parts of an answer take: never less than on the wire, and little more.

func timelineBytes(d *query.TimelineInfo) int {
	const head, attribute = 196, 9 // tags, lengths, SeqIds, times and digests
	return head + len(d.Head.Timeline) + d.Attributes.Size() + attribute*len(d.Attributes)
}

func cursorBytes(c *tidemark.Cursor) int { return 96 + len(c.Timeline) + len(c.Reader) }

func inboxBytes(e *tidemark.InboxEntry) int { return 24 + len(e.Inbox) }

// AtMost refuses a list with more items than the limit. Doors call it before they convert the items of a
// request, which take more memory than their encoding.
func AtMost(field string, n, limit int, unit string) error {
	return check.AtMost(field, n, limit, unit)
}

// validName is an id of a timeline, a reader or a principal.
type validName interface {
	~string
	Validate(field string) error
}

// validateIfGiven validates a name that may be empty.
func validateIfGiven[N validName](field string, n N) error {
	if n == "" {
		return nil
	}
	return n.Validate(field)
}

// setLimit sets 0 to the default, and refuses more than the most.
func setLimit(field string, value *int, byDefault, most int, unit string) error {
	if *value > most {
		return tidemark.Invalid(field, "must be at most %d %s; it is %d", most, unit, *value)
	}
	if *value == 0 {
		*value = byDefault
	}
	return nil
}
