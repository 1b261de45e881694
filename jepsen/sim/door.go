package sim

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"tidemark"
	"tidemark/housekeeping"
	"tidemark/internal/raftlog/cluster"
	"tidemark/jepsen/history"
	"tidemark/rpc/service"
)

// retentionInterval is the time between two rounds of housekeeping.
const retentionInterval = 3 * time.Second

// serve starts what a server has above the Raft node: the service behind its doors, and housekeeping.
func (p *process) serve(node service.Node, tails *service.Tails, logger *slog.Logger) (err error) {
	options := &p.node.cluster.options
	if options.Bug == BugNoReadIndex {
		node = unaskedNode{node}
	}
	keeper := housekeeping.New(housekeeping.Options{
		Node: node, Store: p.store, Interval: retentionInterval, ChangesMaxAge: options.MaxAge, Logger: logger,
		OnCorrupt: p.corrupt,
	})
	p.service, err = service.New(service.Options{
		NodeID: p.node.ID, Node: node, Store: p.store, Tails: tails, Remote: p, Housekeeper: keeper, Logger: logger,
		OnCorrupt: p.corrupt,
	})
	if err == nil {
		untilStopped, stop := context.WithCancel(context.Background())
		ended := keeper.Start(untilStopped)
		p.stopKeeper = func() {
			stop()
			<-ended
		}
	}
	return err
}

// corrupt is fatal for a goroutine that is not the server's own.
func (p *process) corrupt(err error) {
	if !p.isDead() {
		p.node.cluster.ended(p, err)
		p.die(false)
	}
}

// unaskedNode is for BugNoReadIndex: a read may show what the node holds.
type unaskedNode struct{ service.Node }

func (unaskedNode) ReadIndex(context.Context) (uint64, error) { return 0, nil }

// callBytes is what each call counts in admission.
const callBytes = 512

// visit has a node serve a call, as a door does. What a node had not answered when it died has an unknown
// outcome.
func (c *client) visit(n *Node, do func(context.Context, *process) error) error {
	c.transit()
	p := n.running()
	if p == nil {
		return errDown
	}
	ctx, cancel := context.WithTimeout(p.ctx, callTimeout)
	defer cancel()
	admitted, end, err := p.service.Begin(ctx, service.Call{Bytes: callBytes})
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
	ctx context.Context, p *process, do func(context.Context, *service.Service) (T, error),
) (result T, err error) {
	result, err = do(ctx, p.service)
	elsewhere, ok := err.(*service.NotLeaderError)
	if !ok {
		return result, err
	}
	return forwardTo(ctx, p, elsewhere.Leader, do)
}

func forwardTo[T any](
	ctx context.Context, p *process, leader cluster.Leader, do func(context.Context, *service.Service) (T, error),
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
func (p *process) Ack(ctx context.Context, leader cluster.Leader, ack service.Ack) (service.Acked, error) {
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
		err = c.visit(c.anyNode(), func(ctx context.Context, p *process) (err error) {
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
