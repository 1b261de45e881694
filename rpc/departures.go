package rpc

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/internal/api/wire"
)

const (
	// minConnectionAge limits the handshakes of a client whose address leads only to this node.
	minConnectionAge = time.Second
	// unreadyStreamTime is how long a tail, a change feed or a gateway's stream stays on a node that is not ready.
	// It is longer than an election, which ends no stream.
	unreadyStreamTime = 3 * time.Second
)

var errUnready = fmt.Errorf("%w: this node is not ready; resume on a new connection", tidemark.ErrStale)

// departures makes clients connect again when this node is not ready and fails them. A balancer chooses a node only
// for a new connection, so they would otherwise stay here forever.
//
// Connections on which nothing fails stay, such as those of local reads and of operators. If no node is ready, a
// balancer may give them no other.
type departures struct {
	// draining is service.Service.Draining. A drain ends streams before observe has heard of it.
	draining func() bool

	mu sync.Mutex
	// unready is since when the node is not ready; zero while it is.
	unready time.Time
	streams map[*followingStream]struct{}
}

// followingStream is a stream that would wait forever on a node that hears of nothing new.
type followingStream struct {
	opened time.Time
	end    context.CancelCauseFunc
}

// observe is called regularly with the readiness of the node. It ends the streams that have waited for too long.
func (d *departures) observe(ready bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case ready:
		d.unready = time.Time{}
	case d.unready.IsZero():
		d.unready = time.Now()
	case time.Since(d.unready) >= unreadyStreamTime:
		for stream := range d.streams {
			if time.Since(stream.opened) >= unreadyStreamTime {
				stream.end(errUnready)
			}
		}
	}
}

// enter returns the context of a stream, which observe may end. leave must follow.
func (d *departures) enter(ctx context.Context, fullMethod string) (_ context.Context, leave func()) {
	if !isFollowing(fullMethod) || isForwarded(ctx) || movesItself(ctx) {
		return ctx, func() {}
	}
	ctx, end := context.WithCancelCause(ctx)
	stream := &followingStream{opened: time.Now(), end: end}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.streams == nil {
		d.streams = map[*followingStream]struct{}{}
	}
	d.streams[stream] = struct{}{}
	return ctx, func() {
		end(nil)
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.streams, stream)
	}
}

// ended is called with the status of each call. It sends the client away if another node might have served the call.
func (d *departures) ended(ctx context.Context, fullMethod string, told error) {
	switch status.Code(told) {
	case codes.Unavailable, codes.DeadlineExceeded, codes.Canceled:
	default:
		return
	}
	d.mu.Lock()
	ready := d.unready.IsZero()
	d.mu.Unlock()
	from, ok := peer.FromContext(ctx)
	if ready && !d.draining() || !ok || isOperating(fullMethod) || movesItself(ctx) {
		return
	}
	info, _ := from.AuthInfo.(connectionInfo)
	if info.meter != nil && !info.OfMember && time.Since(info.meter.opened) >= minConnectionAge {
		info.meter.goAway()
	}
}

// movesItself reports whether the caller says that it leaves an unready node by itself.
func movesItself(ctx context.Context) bool {
	agent := metadata.ValueFromIncomingContext(ctx, "user-agent")
	return len(agent) > 0 && strings.Contains(agent[0], wire.MovesItself)
}
