// Package tail serves subscriptions to timelines. A subscription is a position, from which its stream continues when
// the timeline has changed: with the recent commits, or else from the store.
// rpc/service/DESIGN.md gives the reasons.
//
// The exported names that begin with Tail are also those of package service.
package tail

import (
	"context"
	"time"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// Server serves the tails of one node. Its methods are safe for concurrent use.
type Server struct {
	Tails     *Tails
	Node      Node
	Store     Store
	Guard     Guard
	Admission Admission
	Archive   Archive
	// Heartbeat is the time between two responses of an idle stream.
	Heartbeat time.Duration
	// MaxSubscriptions bounds those of all streams together.
	MaxSubscriptions int64
	// Recovered turns the panic of a stream's receiver into the stream's error; nil lets the process end by it.
	Recovered func(method string, fault any) error
}

// Node says how far this node has followed the log.
type Node interface {
	// ReadIndex returns an index that covers every write acknowledged before the call.
	ReadIndex(ctx context.Context) (uint64, error)
	// WaitApplied returns when this node has applied index, or the error of ctx.
	WaitApplied(ctx context.Context, index uint64) error
	// Staleness returns how old the node's data may be.
	Staleness() time.Duration
}

// Store is what a tail reads whoever its caller is. It reads messages through Guard.Sight.
type Store interface {
	Applied() raftlog.Applied
	ReadSync(query.SyncQuery) (query.SyncPage, error)
}

// Guard decides what the caller of a context may follow.
type Guard interface {
	// Permissions returns what the caller may do now. The pointer changes when they do.
	Permissions(ctx context.Context) (*access.Permissions, error)
	// Binding says how far a tail of the timeline with the permissions depends on a participation. Here and below, the
	// reader may be empty.
	Binding(p *access.Permissions, reader tidemark.ReaderID, id tidemark.TimelineID) query.Binding
	// Authorize returns why the caller may not follow the timeline now, or nil. It counts a refusal.
	Authorize(ctx context.Context, reader tidemark.ReaderID, id tidemark.TimelineID) error
	// Sight returns the store as a tail with the permissions sees it. It never waits for the archive: a page ends
	// before a run that is not at hand, and a read that has nothing without it returns a *query.ArchivedError.
	Sight(ctx context.Context, p *access.Permissions, reader tidemark.ReaderID) query.Sight
	// Withholds reports whether a sight may hide expired content now.
	Withholds() bool
	// Counted counts a refusal by a sight, and returns it.
	Counted(ctx context.Context, err error) error
	// Rechecks returns a channel that tells an idle stream to ask again; nil if permissions never change.
	Rechecks() <-chan time.Time
}

// Admission bounds the memory of the node.
type Admission interface {
	// WaitPage waits for room to read a page of at most size bytes, and returns what releases it.
	WaitPage(ctx context.Context, size int64) (release func(), err error)
	// RefuseSubscription counts a subscription beyond the most, and returns its error.
	RefuseSubscription(most int64) error
}

// Archive fetches the runs that subscriptions need.
type Archive interface {
	// Hold returns an empty Holding.
	Hold() Holding
}

// Holding keeps runs at hand. It is not safe for concurrent use.
type Holding interface {
	// Fetch adds a run, unless it is gone. It gives up after some seconds.
	Fetch(context.Context, *query.Run) error
	// Sight is Guard.Sight with those runs.
	Sight(ctx context.Context, p *access.Permissions, reader tidemark.ReaderID) query.Sight
}

// Run wakes the subscriptions whose timelines change, until stop is closed. Call it once.
func (s *Server) Run(stop <-chan struct{}) { s.Tails.run(stop) }

// Serve sends the client new entries of the timelines that it subscribes to, until ctx ends, or the client
// has sent everything and follows nothing.
func (s *Server) Serve(ctx context.Context, client TailClient) error {
	t := &tailStream{
		server: s, client: client, ctx: ctx, first: true,
		wake: make(chan struct{}, 1), room: make(chan struct{}, 1), received: make(chan error, 1),
		subscriptions: make(map[uint64]*subscription),
	}
	defer t.close()
	return t.run()
}
