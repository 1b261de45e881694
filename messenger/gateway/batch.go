package gateway

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/forwarding"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/relay"
	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
	"tidemark/messenger/gateway/internal/turns"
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

// start begins a write, and never blocks. A write gets a goroutine only for a retry, and an append also while it waits
// for the guard or for its turn.
func (c *cluster) start(w *batchedWrite) {
	f := &flight{batchedWrite: w, cluster: c, began: time.Now(), holder: w.session.holder(w.token)}
	f.payer = w.session.user
	if w.append != nil {
		f.Method, f.Request, f.Reply = pb.TimelineService_Append_FullMethodName, w.append, &pb.AppendResponse{}
	} else {
		f.Method, f.Request, f.Reply = pb.TimelineService_Ack_FullMethodName, w.ack, &pb.AckResponse{}
	}
	if requests.CheckSize(f.Request) == nil && (w.append == nil || c.guard.allowsAtOnce(w.session, w.append)) {
		f.send()
	} else {
		go f.judge()
	}
}

// hurry ends the wait of acknowledgements for other writes. It never blocks.
func (c *cluster) hurry() { c.shared.Hurry() }

// allowsAtOnce is judge for an append that needs no question. If it reports false, it has changed nothing.
func (g *guard) allowsAtOnce(s *session, m *pb.AppendRequest) bool {
	if !g.checksWrites() || slices.Contains(g.unchecked, s.user) {
		return true
	}
	if g.backend != nil || s.postponed() != nil {
		return false
	}
	wait, _ := g.rates.takeBoth(s.user, costOf(m).tokens(), 1)
	return wait == 0
}

// flight takes a batchedWrite through the steps of cluster.Invoke.
type flight struct {
	*batchedWrite
	relay.Call
	cluster *cluster
	// holder has the share of the calls, and payer is charged for the deliveries.
	holder, payer string
	// admitted is when the write got its place and its turn.
	began, admitted time.Time
	// An append holds a share and a place among the calls, and an ack holds a turn.
	share share
	turn  turns.Turn
	route forwarding.Route
}

func (f *flight) caller() overload.Client {
	return overload.Client{Class: classOf(f.Method), Principal: f.holder}
}

func (f *flight) ofSession() context.Context {
	return context.WithValue(f.session.gateway.ctx, sessionKey{}, f.session)
}

// ofCall returns the context for the SDK.
func (f *flight) ofCall() context.Context {
	ctx := withToken(f.ofSession(), f.token)
	if f.history.IsZero() {
		return ctx
	}
	return client.IfHistoryOf(ctx, tidemark.Position{History: f.history})
}

// judge waits for the guard.
func (f *flight) judge() {
	writes := writesOf(f.Request)
	err := requests.CheckSize(f.Request)
	if err == nil {
		f.payer, err = f.cluster.guard.judge(withToken(f.ofSession(), f.token), f.Request, writes)
	}
	if err == nil {
		err = withhold(f.Request, writes)
	}
	if err != nil {
		f.end(err)
		return
	}
	f.send()
}

// send makes the first attempt, or has the write wait for its turn.
func (f *flight) send() {
	c := f.cluster
	switch {
	case f.ack != nil:
		f.sendAck()
	case f.enterNow():
		f.attempt(false)
	default:
		go func() { f.end(c.forward(f.ofCall(), f.Method, f.Request, f.Reply)) }()
	}
}

func (f *flight) sendAck() {
	queue := f.cluster.crowd.marks
	if turn, ok := queue.Try(); ok {
		f.turn = turn
		f.attempt(true)
		return
	}
	queue.Wait(&f.session.inCrowd.marks, laneOf(f.ack.GetItems()), func(turn turns.Turn, err error) {
		f.turn = turn
		switch {
		case err != nil:
			f.end(relay.ErrUnreachable)
		case f.session.gateway.ctx.Err() != nil:
			f.leave(errDraining)
		default:
			f.attempt(false) // it has company, and may have moved up
		}
	})
}

// attempt sends a write that has its turn. patient is that of multiplex.Write.
func (f *flight) attempt(patient bool) {
	c := f.cluster
	f.admitted = time.Now()
	attempt := multiplex.Write{
		Token: f.token, Method: f.Method, Request: f.Request, Lean: f.lean, Patient: patient, Done: f.answered,
	}
	if !f.history.IsZero() {
		attempt.IfHistoryOf = tidemark.Position{History: f.history}.Token()
	}
	if f.route = forwarding.RouteOf(c.devices); !c.shared.Start(f.route, attempt) {
		f.answered(nil, multiplex.ErrNotBegun)
	}
}

// enterNow reports whether an append has its turn. leave must then follow.
func (f *flight) enterNow() (ok bool) {
	c := f.cluster
	if f.share, ok = c.conversations.enterNow(f.append.GetTimeline(), f.holder); !ok {
		return false
	}
	if ok = c.calls.enterNow(f.caller()); !ok {
		c.conversations.leave(f.share)
	}
	return ok
}

// answered takes the outcome of the first attempt.
func (f *flight) answered(response []byte, err error) {
	if err == nil {
		err = multiplex.Decode(response, f.Reply, false)
	}
	if failure := err; failure != nil {
		go func() { f.leave(f.retry(failure)) }()
		return
	}
	f.route.Succeeded()
	f.leave(nil)
}

// retry has the SDK go on after the first attempt.
func (f *flight) retry(failure error) error {
	deadline := f.admitted.Add(callTimeout)
	if f.ack != nil {
		deadline = f.turn.Deadline
	}
	ctx, cancel := context.WithDeadline(f.ofCall(), deadline)
	defer cancel()
	if failure != multiplex.ErrNotBegun {
		ctx = forwarding.After(ctx, f.route, failure)
	}
	return relay.Told(f.cluster.devices.Forward(ctx, f.Method, f.Request, f.Reply))
}

func (f *flight) leave(err error) {
	c := f.cluster
	c.calls.ended(f.Method, f.admitted, err)
	if f.ack != nil {
		f.turn.End(err == nil)
	} else {
		c.calls.leave(f.caller())
		c.conversations.leave(f.share)
	}
	f.end(err)
}

func (f *flight) end(err error) {
	f.cluster.count(f.ofSession(), f.Request, err, time.Since(f.began))
	if err != nil {
		f.Reply = nil
	} else if f.append != nil {
		f.cluster.guard.chargeDeliveries(f.payer, f.Reply)
	}
	f.done(f.Reply, err)
}
