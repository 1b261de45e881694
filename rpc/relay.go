package rpc

import (
	"cmp"
	"context"
	"errors"
	"io"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/internal/api/wire"
	"tidemark/internal/auth/authn"
	"tidemark/rpc/tidemarkv1"
)

// appendRelay passes one AppendStream on to the leader, message by message and as it came; it holds
// one in each direction. The leader validates, orders and bounds. Whether the client may send frames
// is what the leader says, not this node.
type appendRelay struct {
	server     *Server
	downstream appendServer
	upstream   grpc.BidiStreamingClient[tidemarkv1.AppendStreamRequest, tidemarkv1.AppendStreamResponse]

	// mu guards what follows, and keeps Send and CloseSend of upstream apart.
	mu sync.Mutex
	// sent says that an append may have reached the leader.
	sent bool
	// closed says that nothing more is sent; the stream then ends with end once the
	// leader has answered what it has.
	closed bool
	end    error
}

func (s *Server) relay(stream appendServer, to *grpc.ClientConn) error {
	ctx, cancel := context.WithCancel(s.marked(stream.Context()))
	defer cancel()
	if takesFrames(ctx) {
		ctx = metadata.AppendToOutgoingContext(ctx, wire.FramesKey, wire.FramesVersion)
	}
	upstream, err := tidemarkv1.NewTimelineServiceClient(to).AppendStream(ctx)
	if err != nil {
		return relayError(ctx, err, false)
	}
	r := &appendRelay{server: s, downstream: stream, upstream: upstream}
	go r.up()
	following, end := s.service.Follow(ctx)
	defer end()
	defer context.AfterFunc(following, func() { r.finish(context.Cause(following)) })()
	return r.down(ctx)
}

// up carries requests until the client has sent all or something fails. It outlives
// the handler only until that has returned, which ends Recv.
func (r *appendRelay) up() {
	defer func() {
		if fault := recover(); fault != nil {
			r.finish(r.server.recovered("AppendStream", fault))
		}
	}()
	caller := authn.CallerOf(r.downstream.Context())
	for {
		var request encoded
		err := r.downstream.RecvMsg(&request)
		switch {
		case err == io.EOF:
			r.finish(nil)
			return
		case err != nil:
			r.finish(cmp.Or(r.downstream.Context().Err(), err))
			return
		case caller != nil && (caller.KeyWithdrawn() || caller.SignedOut()):
			request.data.Free()
			r.finish(tidemark.ErrCredentialsEnded)
			return
		case !r.send(&request):
			return
		}
	}
}

// send reports whether the next request can follow. Why not, down learns from the leader.
func (r *appendRelay) send(request *encoded) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		request.data.Free()
		return false
	}
	r.sent = true
	return r.upstream.SendMsg(request) == nil
}

// finish ends the upward direction; the first call counts.
func (r *appendRelay) finish(end error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return
	}
	r.closed, r.end = true, end
	r.upstream.CloseSend() // its error is seen by down
}

// down carries replies, and returns how the stream ends.
func (r *appendRelay) down(ctx context.Context) error {
	// The leader sends its header at once if it understands frames, and with its first reply if not.
	if header, err := r.upstream.Header(); err == nil && hasFrames(header) {
		_ = r.downstream.SendHeader(frames) // fails if the client is gone, as does what follows
	}
	for {
		var reply encoded
		if err := r.upstream.RecvMsg(&reply); err != nil {
			r.mu.Lock()
			defer r.mu.Unlock()
			if err == io.EOF {
				return r.end
			}
			return relayError(ctx, err, r.sent)
		}
		if err := r.downstream.SendMsg(&reply); err != nil {
			return errors.Join(tidemark.ErrOutcomeUnknown, err) // it may be applied, and nobody was told
		}
	}
}

// encoded is a message that is passed on as it came.
type encoded struct{ data mem.BufferSlice }

func (e *encoded) unmarshal(data mem.BufferSlice) error {
	data.Ref()
	e.data = data
	return nil
}

// marshal gives the reference away.
func (e *encoded) marshal(pooledCodec) (mem.BufferSlice, error) { return e.data, nil }
