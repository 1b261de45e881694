package client

import (
	"context"
	"slices"
	"time"

	"tidemark/internal/failstop/pause"
	pb "tidemark/rpc/tidemarkv1"
)

// An address may be that of a balancer, which chooses a node for each connection. When the node behind a connection
// cannot serve, the client therefore tries another connection to the same address. It gives up the first one only
// for a node that serves: while no node does, a balancer may refuse connections, and local reads need the old one.

// suspectsPerStall is how many times within one stall timeout the client checks a node that it suspects.
const suspectsPerStall = 4

// suspicion returns how long a node may owe an answer, or be without a leader, before the client suspects it.
func (o *options) suspicion() time.Duration { return max(o.stallTimeout/suspectsPerStall, probeMin) }

// suspect makes the client check, for one stall timeout, whether the address of a node leads to a better one.
func (n *endpoint) suspect() {
	n.all.mu.Lock()
	defer n.all.mu.Unlock()
	n.all.suspectLocked(n)
}

func (e *endpoints) suspectLocked(node *endpoint) {
	node.suspectedUntil = time.Now().Add(e.options.stallTimeout)
	if !node.moving && !e.closed {
		node.moving = true
		e.probes.Go(func() { e.keepMoving(node) })
	}
}

// keepMoving tries to move while the node is suspected and the client has no other node.
func (e *endpoints) keepMoving(node *endpoint) {
	for wait := probeMin; ; wait = min(2*wait, e.options.suspicion(), probeMax) {
		e.mu.Lock()
		node.moving = !e.closed && time.Now().Before(node.suspectedUntil) && !e.usesOtherLocked(node)
		moving := node.moving
		e.mu.Unlock()
		if !moving {
			return
		}
		// Without a connection, gRPC dials the address again by itself.
		if node.connected() {
			e.tryMove(node)
		}
		pause.For(e.ctx, wait)
	}
}

// usesOtherLocked reports whether the client is connected to another endpoint that works. It then opens no further
// connections, each of which costs a node a handshake.
func (e *endpoints) usesOtherLocked(node *endpoint) bool {
	return slices.ContainsFunc(slices.Concat(e.given, e.discovered), func(other *endpoint) bool {
		return other != node && !other.bad && other.connected()
	})
}

// tryMove replaces the link of an endpoint if its node does not serve, and that of a new link does.
func (e *endpoints) tryMove(node *endpoint) {
	// A status on a new link takes four round trips.
	distance := 4 * e.statusTimes.Of(node.address)
	ctx, cancel := context.WithTimeout(e.ctx, refreshTimeout+distance)
	defer cancel()
	present := make(chan bool, 1)
	go func() { present <- serves(node.status(ctx)) }()
	select {
	case well := <-present:
		if well {
			return
		}
	case <-time.After(e.options.suspicion()):
	}
	next, err := newLink(node.address, e.dial)
	if err != nil {
		return // the same address was valid for the first link
	}
	// A balancer may choose a node that is frozen.
	asking, enough := context.WithTimeout(ctx, e.options.connectTimeout+distance)
	status, _ := pb.NewClusterServiceClient(next).Status(asking, &pb.StatusRequest{})
	enough()
	wasSlow := len(present) > 0 && <-present
	if wasSlow || !serves(status) || !e.move(node, next, status.GetNodeId()) {
		_ = next.Close() // fails only if it is already closed
	}
}

// serves reports whether a node has answered that it can serve. status may be nil.
func serves(status *pb.StatusResponse) bool {
	return status != nil && status.GetNotServingReason() == ""
}

// move gives an endpoint a link to the node with the id. It reports false if the endpoint is no longer in use.
func (e *endpoints) move(node *endpoint, next *link, id string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed || node.forgotten {
		return false
	}
	former := node.conn.replace(next)
	e.silence.kick()
	e.probes.Go(func() { former.closeWhenIdle(e.ctx) })
	node.id, node.bad, node.suspectedUntil = id, false, time.Time{}
	node.reportsRole, node.leads = false, false
	if e.leader == node {
		e.setLeader(nil)
	}
	e.options.logger.Info("moved to a node that serves", "endpoint", node.address, "node", id)
	return true
}
