package client

import (
	"crypto/tls"
	"log/slog"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/internal/api/multiplex"
)

// Option changes the behaviour of a [Client]. The defaults suit most programs.
type Option func(*options)

type options struct {
	logger           *slog.Logger
	dialOptions      []grpc.DialOption
	tls              *tls.Config
	tokens           TokenSource
	searchEndpoints  []string
	observer         func(Attempt)
	consistency      Consistency
	discovery        bool
	tailLeader       bool
	encodedTails     bool
	backoffBase      time.Duration
	backoffMax       time.Duration
	connectTimeout   time.Duration
	stallTimeout     time.Duration
	leaderRefresh    time.Duration
	drainTimeout     time.Duration
	inFlightMessages int
	inFlightBytes    int
	// shared is nil unless a gateway brings its own.
	shared *multiplex.Client
}

func defaultOptions() options {
	return options{
		logger:      slog.New(slog.DiscardHandler),
		consistency: Linearizable(),
		discovery:   true,
		// The first retry comes soon, because asking another node solves most failures. The longest
		// pause is shorter than an election, so that little time is lost after one.
		backoffBase:    20 * time.Millisecond,
		backoffMax:     time.Second,
		connectTimeout: 2 * time.Second,
		// Longer than the pauses of two seconds that a busy disk causes: giving up on a leader that
		// is merely slow only adds to its load.
		stallTimeout:  3 * time.Second,
		leaderRefresh: 10 * time.Second,
		drainTimeout:  5 * time.Second,
		// Enough to keep a fast cluster busy over a slow network.
		inFlightMessages: 4096,
		inFlightBytes:    32 << 20,
	}
}

// WithLogger sets the logger. The client logs retries at debug level, and append streams that it
// gives up and a new history of the cluster at warn level. By default it logs nothing.
func WithLogger(logger *slog.Logger) Option {
	return func(o *options) { o.logger = logger }
}

// WithDialOptions adds gRPC options for every connection, after the client's own.
//
// Small calls share one stream to each node. Unary interceptors still see each call, and the stream carries a W3C trace
// context that they add. A call is a gRPC call of its own if they add any other header, or if the options have
// credentials for each call, a stats handler or a compressor. That is slower, and a linearizable read then takes two
// round trips.
func WithDialOptions(dial ...grpc.DialOption) Option {
	return func(o *options) { o.dialOptions = append(o.dialOptions, dial...) }
}

// WithRetryBackoff sets the pauses between attempts: the n-th pause is random between 0 and
// base·2ⁿ⁻¹, and at most limit. A node can ask for a longer pause. The default is 20 ms and 1 s.
func WithRetryBackoff(base, limit time.Duration) Option {
	return func(o *options) { o.backoffBase, o.backoffMax = base, limit }
}

// WithMaxInFlight limits the appends in flight, in messages and in bytes. At the limit, Append and
// AppendAsync wait. The default is 4,096 messages and 32 MiB. A message that is larger than the
// limit in bytes is sent alone.
func WithMaxInFlight(messages, bytes int) Option {
	return func(o *options) { o.inFlightMessages, o.inFlightBytes = messages, bytes }
}

// WithStallTimeout sets how long a node may leave the client without any answer before the client
// turns to another node. The default is 3 s. A tail or a change feed leaves a node that has been without a leader
// for as long, but for 1 to 5 s. Each time a unary call is given up for this reason,
// its next attempt gets twice as long. A change of members or leadership gets four times as long.
func WithStallTimeout(d time.Duration) Option {
	return func(o *options) { o.stallTimeout = d }
}

// WithConnectTimeout sets how long the client waits for a connection to a node before it turns to
// another node. The default is 2 s.
func WithConnectTimeout(d time.Duration) Option {
	return func(o *options) { o.connectTimeout = d }
}

// WithLeaderRefresh sets how often a client that appends asks for the leader. It then moves to a
// new leader even if the old one keeps forwarding its appends. The default is 10 s.
func WithLeaderRefresh(d time.Duration) Option {
	return func(o *options) { o.leaderRefresh = d }
}

// WithDrainTimeout sets how long Close waits for calls in progress. The default is 5 s.
func WithDrainTimeout(d time.Duration) Option {
	return func(o *options) { o.drainTimeout = d }
}

// WithConsistency sets the consistency of reads that do not specify one. The default is
// [Linearizable].
func WithConsistency(consistency Consistency) Option {
	return func(o *options) { o.consistency = consistency }
}

// WithoutDiscovery restricts the client to the given endpoints, for writes too. By default it sends
// writes and linearizable reads directly to the leader, asks other members to confirm those reads, and
// turns to other members if none of the endpoints works. Use it behind a proxy: a client that cannot
// reach the nodes directly otherwise tries their addresses in vain.
func WithoutDiscovery() Option {
	return func(o *options) { o.discovery = false }
}

// WithTailOnLeader has tails connect to the leader if a call has found it, instead of to the endpoints in turn.
// A follower learns of a commit with the next entry or some milliseconds later, and its tails wait as long. In return
// the leader does all the work for these tails. A tail stays with its node for as long as that serves it, even if
// another one leads.
func WithTailOnLeader() Option {
	return func(o *options) { o.tailLeader = true }
}

// WithEncodedTails fills in [TailEvent.Encoded]. It is for gateways, which pass messages on as they came.
//
// A node then sends a new message once for all followed inboxes, and their events share its Payload: do not change it.
// Changes of subscriptions that follow each other within milliseconds go to the node together.
func WithEncodedTails() Option {
	return func(o *options) { o.encodedTails = true }
}

// WithObserver calls observe after every attempt, concurrently from several goroutines. observe
// must not block.
func WithObserver(observe func(Attempt)) Option {
	return func(o *options) { o.observer = observe }
}

// Attempt describes one call to one node, or one stream.
type Attempt struct {
	// Operation is the method of the API, such as Read or AppendStream.
	Operation string
	Endpoint  string
	// Duration is how long the attempt took.
	Duration time.Duration
	// Answered and Unanswered count the appends of an append stream. For a tail or a change feed,
	// Answered counts the responses.
	Answered, Unanswered int
	// Err is nil if the attempt succeeded. Otherwise it wraps an error of package tidemark where
	// there is one. For a write, [tidemark.ErrOutcomeUnknown] says that it may have been applied.
	Err error
}

// validate returns an error that names the first invalid option.
func (o *options) validate() error {
	for _, d := range []struct {
		name  string
		value time.Duration
	}{
		{"WithRetryBackoff base", o.backoffBase},
		{"WithConnectTimeout", o.connectTimeout},
		{"WithStallTimeout", o.stallTimeout},
		{"WithLeaderRefresh", o.leaderRefresh},
		{"WithDrainTimeout", o.drainTimeout},
	} {
		if d.value <= 0 {
			return tidemark.Invalid(d.name, "must be positive; it is %v", d.value)
		}
	}
	switch {
	case o.backoffMax < o.backoffBase:
		return tidemark.Invalid("WithRetryBackoff limit",
			"must be at least base (%v); it is %v", o.backoffBase, o.backoffMax)
	case o.inFlightMessages <= 0:
		return tidemark.Invalid("WithMaxInFlight messages", "must be positive; it is %d", o.inFlightMessages)
	case o.inFlightBytes <= 0:
		return tidemark.Invalid("WithMaxInFlight bytes", "must be positive; it is %d", o.inFlightBytes)
	case o.tokens != nil && o.tls == nil:
		return tidemark.Invalid("WithToken", "needs WithTLS: a token is never sent without encryption")
	case o.logger == nil:
		return tidemark.Invalid("WithLogger", "must not be nil")
	}
	return nil
}
