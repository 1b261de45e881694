package client

import (
	"context"
	"slices"
	"time"

	"tidemark/internal/failstop/pause"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// discoveryTimeout is how long nodes have to name the leader, beside the usual time of their status.
	discoveryTimeout = time.Second
	// refreshTimeout is the same when no call waits for the answer. A node needs up to two seconds
	// to report its status while a member is unreachable.
	refreshTimeout = 5 * time.Second
	// discoveryPatience is how much longer than the first node the others have.
	discoveryPatience = 100 * time.Millisecond
	// A bad endpoint is probed after probeMin, then after pauses that double up to probeMax.
	probeMin = 100 * time.Millisecond
	probeMax = 2 * time.Second
)

// learn returns the endpoint of a member, and adds it if it is new. It returns nil if the client
// may not use the member. The caller holds mu.
func (e *endpoints) learn(id, address string) *endpoint {
	for _, node := range slices.Concat(e.given, e.discovered) {
		if id == "" || node.id != id {
			continue
		}
		// A node may be reachable at another address than the one it advertises. But if the client
		// knows it only by an advertised address and finds nobody there, the node has moved.
		if address == "" || node.address == address || !node.bad || slices.Contains(e.given, node) {
			return node
		}
		e.drop(func(other *endpoint) bool { return other == node })
	}
	if address == "" {
		return nil
	}
	if node := e.find(address); node != nil {
		return node
	}
	if e.closed || !e.options.discovery || len(e.discovered) >= maxDiscovered {
		return nil
	}
	node, err := e.connect(address)
	if err != nil {
		e.options.logger.Debug("cannot use the address of a member", "address", address, "error", err)
		return nil
	}
	node.id = id
	e.discovered = append(e.discovered, node)
	e.watch(node)
	return node
}

// forgottenGrace is how long the connection to a former member stays open for calls in progress.
// Longer calls fail as if the node had stopped.
const forgottenGrace = time.Minute

// forget drops discovered nodes that are no longer members. Otherwise the list would fill up with
// them in a cluster whose members change often. The leader's answer counts for all nodes. Any other
// node may be behind and miss a new member, so its answer counts only for bad nodes, or when the
// list is full. The caller holds mu.
func (e *endpoints) forget(status *pb.StatusResponse) {
	members := status.GetMembers()
	if len(members) == 0 || status.GetTerm() < e.term || e.closed {
		return
	}
	leads := status.GetLeaderId() == status.GetNodeId()
	full := len(e.discovered) >= maxDiscovered
	e.drop(func(node *endpoint) bool {
		gone := !slices.ContainsFunc(members, func(m *pb.Member) bool {
			return m.GetNodeId() == node.id || m.GetClientAddress() == node.address
		})
		return gone && (leads || node.bad || full)
	})
}

// drop removes the discovered nodes that gone selects. The caller holds mu.
func (e *endpoints) drop(gone func(*endpoint) bool) {
	e.discovered = slices.DeleteFunc(e.discovered, func(node *endpoint) bool {
		if !gone(node) {
			return false
		}
		node.forgotten = true
		if e.leader == node {
			e.setLeader(nil)
		}
		e.probes.Go(func() { e.closeLater(node) })
		return true
	})
}

// closeLater closes the connection to a node that was forgotten.
func (e *endpoints) closeLater(node *endpoint) {
	pause.For(e.ctx, forgottenGrace)
	_ = node.conn.Close() // fails only if it is already closed
}

// answer is what a node reports about itself and the cluster. status is nil if it did not answer.
type answer struct {
	node   *endpoint
	status *pb.StatusResponse
}

// discover asks all nodes for the leader and returns the first answer that names one. It returns
// nil if none does in time.
func (e *endpoints) discover(ctx context.Context, timeout time.Duration) *endpoint {
	if !e.options.discovery {
		return e.knownLeader()
	}
	ctx, cancel := context.WithTimeout(ctx, timeout+e.statusTimes.Longest())
	defer cancel()
	e.mu.Lock()
	nodes, changed := slices.Concat(e.given, e.discovered), e.changed
	e.mu.Unlock()
	answers := make(chan answer, len(nodes))
	for _, node := range nodes {
		go func() { answers <- answer{node, node.status(ctx)} }()
	}
	var patience <-chan time.Time
	for range nodes {
		select {
		case a := <-answers:
			if leader := e.believe(a); leader != nil {
				return leader
			}
			if a.status != nil && patience == nil {
				patience = time.After(discoveryPatience)
			}
		case <-changed:
			// The client has learned the leader in another way.
			return e.knownLeader()
		case <-patience:
			return nil
		}
	}
	return nil
}

// meet asks all nodes in the background for the members, and uses every answer. discover would stop
// at the first one that names the leader. A client that only reads never calls discover; without
// meet it would know nobody else when its endpoints fail.
func (e *endpoints) meet() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.options.discovery || e.closed {
		return
	}
	for _, node := range slices.Concat(e.given, e.discovered) {
		e.probes.Go(func() {
			ctx, cancel := context.WithTimeout(e.ctx, refreshTimeout)
			defer cancel()
			e.believe(answer{node, node.status(ctx)})
		})
	}
}

// believe takes over what a node reports about itself, the members and the leader. It returns the
// leader, or nil if the client knows an answer of a later term, or if the leader is bad: the node
// that names it may not have noticed yet. Only an answer of the leader itself proves that it is
// healthy.
func (e *endpoints) believe(a answer) *endpoint {
	if a.status == nil {
		return nil
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	a.node.id = a.status.GetNodeId()
	e.forget(a.status)
	for _, member := range a.status.GetMembers() {
		e.learn(member.GetNodeId(), member.GetClientAddress())
	}
	leader := e.learn(a.status.GetLeaderId(), a.status.GetLeaderClientAddress())
	if leader == nil || a.status.GetTerm() < e.term || leader.bad && leader != a.node {
		return nil
	}
	if e.knowsBetter(leader) {
		return e.leader
	}
	leader.bad = false
	e.setLeader(leader)
	e.term = a.status.GetTerm()
	return leader
}

// status returns the node's report, or nil if it does not answer.
func (n *endpoint) status(ctx context.Context) *pb.StatusResponse {
	if n.ready(ctx) != nil {
		return nil
	}
	asked := time.Now()
	status, err := n.cluster.Status(ctx, &pb.StatusRequest{})
	if err != nil {
		return nil
	}
	n.all.statusTimes.Add(n.address, asked)
	n.all.shared.Follow(n.conn.link().ClientConn, status.GetNodeId())
	return status
}

// doubt checks a node that left a write unanswered until another node led. Most such nodes are
// healthy and have only lost the leadership. The client avoids one that does not answer this call
// either.
func (e *endpoints) doubt(node *endpoint) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if node.doubted || node.bad || e.closed {
		return
	}
	node.doubted = true
	e.probes.Go(func() {
		ctx, cancel := context.WithTimeout(e.ctx, discoveryTimeout+e.statusTimes.Of(node.address))
		defer cancel()
		answers := node.status(ctx) != nil
		e.mu.Lock()
		node.doubted = false
		e.mu.Unlock()
		if !answers && e.ctx.Err() == nil {
			e.failed(node, unreachable(node.address, context.DeadlineExceeded))
		}
	})
}

// probe asks a bad node for its status until it answers and can serve, so that no call has to try
// it first. It also asks the other nodes for the members: this node may be gone for good, and once
// the last known node is gone it is too late to ask.
func (e *endpoints) probe(node *endpoint) {
	e.meet()
	for wait := probeMin; pause.For(e.ctx, wait); wait = min(2*wait, probeMax) {
		ctx, cancel := context.WithTimeout(e.ctx, e.options.stallTimeout+e.statusTimes.Longest())
		status := node.status(ctx)
		cancel()
		if e.options.discovery {
			// It may be the only node that the client knows, and may have been down since the
			// start.
			e.believe(answer{node, status})
		}
		e.mu.Lock()
		if serves(status) {
			node.bad = false
		}
		if !node.bad || node.forgotten {
			node.probed = false
			e.mu.Unlock()
			return
		}
		e.mu.Unlock()
	}
}
