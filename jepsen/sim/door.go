package sim

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"tidemark"
	"tidemark/internal/auth/authn"
	"tidemark/internal/raftlog/cluster"
	"tidemark/jepsen/history"
	"tidemark/node"
	"tidemark/rpc"
	"tidemark/rpc/service"
)

// retentionInterval is the time between two rounds of housekeeping.
const retentionInterval = 3 * time.Second

// door is a node.API without a transport: clients call its service.
type door struct {
	service  *service.Service
	handOver func(context.Context) error
}

// newDoor completes the instance that was begun last or, without parts, makes one that stands aside.
func (p *process) newDoor(parts *node.Parts, o rpc.Options) (_ node.API, err error) {
	i := p.last
	if parts == nil {
		i = &instance{process: p, aside: true}
		if before := p.last; before != nil {
			i.store = before.store
			i.machine = before.machine
		}
		p.last = i
		p.node.cluster.asides.Add(1)
	} else {
		i.raft = parts.Raft
	}
	if p.node.cluster.options.Bug == BugNoReadIndex {
		o.Node = unaskedNode{o.Node}
	}
	if p.node.cluster.options.removals {
		i.auth = authn.New(authn.Options{Rules: i.store.Access, FirstAdmin: admin})
		o.Auth = i.auth
	}
	o.Remote = i
	o.OnCorrupt = p.exit // the goroutine of a client must go on
	i.service, err = service.New(o.Options)
	return door{i.service, o.HandOver}, err
}

func (d door) Service() *service.Service { return d.service }

func (d door) Serve(net.Listener) error {
	<-d.service.Stopping()
	return nil
}

func (d door) Shutdown(ctx context.Context) error {
	d.service.Stop()
	if d.handOver == nil {
		return nil
	}
	return d.handOver(ctx)
}

// noPort is the client port of a door, which accepts no connection.
type noPort struct{ net.Listener }

func (noPort) Close() error { return nil }

// unaskedNode is for BugNoReadIndex: a read may show what the node holds.
type unaskedNode struct{ service.Node }

func (unaskedNode) ReadIndex(context.Context) (uint64, error) { return 0, nil }

// callBytes is what each call counts in admission.
const callBytes = 512

// visit has a node serve a call, as a door does. What a node had not answered when it died has an unknown
// outcome.
func (c *client) visit(n *Node, do func(context.Context, *instance) error) error {
	c.transit()
	p := n.answering()
	if p == nil {
		return errDown
	}
	ctx, cancel := context.WithTimeout(p.ctx, callTimeout)
	defer cancel()
	ctx, err := p.signIn(ctx, "")
	if err != nil {
		return err
	}
	admitted, end, err := p.service.Begin(service.AcceptWithheld(ctx), service.Call{Bytes: callBytes})
	if err == nil {
		err = do(admitted, p)
		end(err)
	}
	if p.isDead() {
		return fmt.Errorf("%w: node ended", tidemark.ErrOutcomeUnknown)
	}
	c.transit()
	return err
}

// onLeader has a node do a write or, if the node names the leader, has the leader do it: what a door does
// with the connection between members.
func onLeader[T any](
	ctx context.Context, p *instance, do func(context.Context, *service.Service) (T, error),
) (result T, err error) {
	result, err = do(ctx, p.service)
	elsewhere, ok := err.(*service.NotLeaderError)
	if !ok {
		return result, err
	}
	return forwardTo(ctx, p, elsewhere.Leader, do)
}

func forwardTo[T any](
	ctx context.Context, p *instance, leader cluster.Leader, do func(context.Context, *service.Service) (T, error),
) (result T, err error) {
	network := p.node.cluster.Network
	q := p.node.cluster.node(leader.ID).running()
	if q == nil || network.IsCut(p.node.ID, leader.ID) {
		return result, tidemark.ErrNoLeader
	}
	result, err = do(service.Forwarded(ctx), q.service)
	if q.isDead() || network.IsCut(leader.ID, p.node.ID) {
		return result, fmt.Errorf("%w: the leader's answer was lost", tidemark.ErrOutcomeUnknown)
	}
	return result, err
}

// Ack implements service.Remote.
func (p *instance) Ack(ctx context.Context, leader cluster.Leader, ack service.Ack) (service.Acked, error) {
	return forwardTo(ctx, p, leader,
		func(ctx context.Context, s *service.Service) (service.Acked, error) { return s.Ack(ctx, ack) })
}

// attempt has a write done until there is an answer, through other nodes each time, as appends on the
// stream of the SDK are. unknown says that an attempt before the last one may have taken effect too.
func attempt[T any](
	c *client, do func(ctx context.Context, s *service.Service, attempt int) (T, error),
) (result T, unknown bool, err error) {
	begun := time.Now()
	for attempt := 0; ; attempt++ {
		err = c.visit(c.anyNode(), func(ctx context.Context, p *instance) (err error) {
			result, err = onLeader(ctx, p,
				func(ctx context.Context, s *service.Service) (T, error) { return do(ctx, s, attempt) })
			return err
		})
		if err == nil || service.IsFinal(err) || time.Since(begun) > retryFor || c.rng.IntN(12) == 0 {
			return result, unknown, err
		}
		unknown = unknown || errors.Is(err, tidemark.ErrOutcomeUnknown)
		time.Sleep(time.Duration(c.rng.Int64N(int64(500 * time.Millisecond))))
	}
}

// consistencyOf is what an operation says of its read.
func (c *client) consistencyOf(op *history.Operation) service.Consistency {
	switch op.Level {
	case history.Session:
		return service.Consistency{Kind: service.Session, Position: c.session}
	case history.Local:
		return service.Consistency{Kind: service.Local, MaxStaleness: op.MaxStaleness, Bounded: op.MaxStaleness > 0}
	}
	return service.Consistency{}
}

// sawAnswer notes what a read has shown, and how old that may be.
func (c *client) sawAnswer(op *history.Operation, shown *service.Shown) {
	if op.Level == history.Local {
		op.Staleness = shown.Staleness
	}
	c.session = c.session.Later(shown.Position)
}
