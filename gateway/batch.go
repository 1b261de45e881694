package gateway

import (
	"context"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

// batchedWrite is an append or an acknowledgement of a session, for which no goroutine waits.
type batchedWrite struct {
	session *session
	token   string
	// history, unless it is zero, is the only one in which the node applies the write.
	history tidemark.History
	// One of append and ack is set. An ack is no rewind, and may wait some tens of milliseconds for other writes.
	append *pb.AppendRequest
	ack    *pb.AckRequest
	// lean says that the reply to an ack needs no cursors.
	lean bool
	// done is called once, never from within start, and with no lock held. It must not block, and may call start.
	// The reply is nil after an error.
	done func(reply proto.Message, err error)
}

func (w *batchedWrite) call() relay.Call {
	if w.append != nil {
		return relay.Call{Method: pb.TimelineService_Append_FullMethodName, Request: w.append, Reply: &pb.AppendResponse{}}
	}
	return relay.Call{Method: pb.TimelineService_Ack_FullMethodName, Request: w.ack, Reply: &pb.AckResponse{}}
}

// start begins a write. It never blocks.
func (c *cluster) start(w *batchedWrite) {
	g := w.session.gateway
	g.workers.Go(func() {
		ctx := context.WithValue(withToken(g.ctx, w.token), sessionKey{}, w.session)
		if !w.history.IsZero() {
			ctx = client.IfHistoryOf(ctx, tidemark.Position{History: w.history})
		}
		call := w.call()
		if err := c.Invoke(ctx, call.Method, call.Request, call.Reply); err != nil {
			w.done(nil, err)
			return
		}
		w.done(call.Reply, nil)
	})
}

// hurry ends the wait of acknowledgements for other writes. It never blocks.
func (c *cluster) hurry() {}
