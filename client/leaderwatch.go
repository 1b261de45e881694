package client

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health/grpc_health_v1"

	"tidemark"
	"tidemark/internal/failstop/pause"
)

const (
	// leaderService is the service of the gRPC health protocol that is SERVING on the leader.
	leaderService = "tidemark.v1.Leader"
	// suspectAfter is how long a node may leave a call unanswered before the client believes
	// another node that claims to lead.
	suspectAfter = 250 * time.Millisecond
	// suspectLook is how often a stream checks for answers.
	suspectLook = 100 * time.Millisecond
	// watchAgainMin and watchAgainMax bound the pauses before the client watches a node again.
	watchAgainMin = 100 * time.Millisecond
	watchAgainMax = time.Second
)

// errSuperseded ends calls and streams that wait for a node when another one leads.
var errSuperseded = errors.New("another node leads")

// setLeader sets the leader; nil means that no leader is known. The caller holds mu.
func (e *endpoints) setLeader(node *endpoint) {
	if e.leader == node {
		return
	}
	e.leader = node
	close(e.changed)
	e.changed = make(chan struct{})
	e.silence.kick()
}

// leaderChanged returns a channel that is closed at the next change of the leader.
func (e *endpoints) leaderChanged() <-chan struct{} {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.changed
}

// maxHaste is how many attempts in a row may follow without a pause. It protects the client from
// two nodes that each take the other for the leader.
const maxHaste = 5

// otherLeads returns a channel that ends the pause after a failed write. It is closed when a node
// other than the failed one leads, because the pause is not meant for that one. If the cluster is
// overloaded, the channel is nil, and the client waits for the whole pause.
func (e *endpoints) otherLeads(node *endpoint, f *failure, failures int) <-chan struct{} {
	if errors.Is(f.err, tidemark.ErrOverloaded) {
		return nil
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.leader != nil && e.leader != node && !e.leader.bad && failures <= maxHaste {
		return closedChannel
	}
	return e.elected
}

var closedChannel = func() <-chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// watchLeader makes every node report when it becomes leader and when it stops being one.
func (e *endpoints) watchLeader() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.watching || e.closed || !e.options.discovery {
		return
	}
	e.watching = true
	for _, nodes := range [][]*endpoint{e.given, e.discovered} {
		for _, node := range nodes {
			e.watch(node)
		}
	}
}

// watch starts to watch a node if watchLeader was called. The caller holds mu.
func (e *endpoints) watch(node *endpoint) {
	if e.watching {
		e.probes.Go(func() { e.watchNode(node) })
	}
}

// watchNode watches the role of a node until the node is forgotten.
func (e *endpoints) watchNode(node *endpoint) {
	health := grpc_health_v1.NewHealthClient(node.conn)
	for wait := watchAgainMin; ; wait = min(2*wait, watchAgainMax) {
		if e.listen(health, node) {
			wait = watchAgainMin
		}
		e.mu.Lock()
		forgotten := node.forgotten
		e.mu.Unlock()
		if forgotten || !pause.For(e.ctx, wait) {
			return
		}
	}
}

// listen records the role that the node reports, until the connection breaks. It reports whether it heard any.
func (e *endpoints) listen(health grpc_health_v1.HealthClient, node *endpoint) (heard bool) {
	ctx, cancel := context.WithCancel(e.ctx)
	defer cancel()
	request := &grpc_health_v1.HealthCheckRequest{Service: leaderService}
	stream, err := health.Watch(ctx, request, grpc.WaitForReady(true))
	if err != nil {
		return false
	}
	for {
		reply, err := stream.Recv()
		if err != nil {
			e.setRole(node, false, false)
			return heard
		}
		heard = true
		switch reply.GetStatus() {
		case grpc_health_v1.HealthCheckResponse_SERVING:
			e.setRole(node, true, true)
		case grpc_health_v1.HealthCheckResponse_NOT_SERVING:
			e.setRole(node, true, false)
		}
	}
}

// setRole records the role that a node reports about itself, which is the most recent information
// about the leader. reports is false if the node no longer reports its role, because the connection
// broke.
func (e *endpoints) setRole(node *endpoint, reports, leads bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	node.reportsRole, node.leads = reports, leads
	switch {
	case leads && !node.forgotten:
		node.bad = false
		e.setLeader(node)
		close(e.elected)
		e.elected = make(chan struct{})
	case e.leader == node:
		e.setLeader(nil)
	}
}

// knowsBetter reports whether to ignore an answer that names another node as the leader. Such an
// answer can be seconds old, and a leader that is cut off names itself until it notices. So it does
// not replace a node that reports itself as the leader, provided that the named node would have
// reported that too. The caller holds mu.
func (e *endpoints) knowsBetter(named *endpoint) bool {
	return e.leader != nil && e.leader != named && e.leader.leads && !e.leader.bad && named.reportsRole
}

// follow ends the stream when another node leads. It ends it at once if this node owes no answers,
// has never answered, or has not answered for suspectAfter. Otherwise it first waits for the
// remaining answers.
func (s *stream) follow() {
	ticker := time.NewTicker(suspectLook)
	defer ticker.Stop()
	nodes := s.p.c.nodes
	answered, since := -1, time.Now()
	for {
		changed := nodes.leaderChanged()
		leader := nodes.knownLeader()
		s.p.mu.Lock()
		if s.answered != answered {
			answered, since = s.answered, time.Now()
		}
		superseded := leader != nil && leader != s.node
		idle := s.owed.count == 0 || s.answered == 0 || time.Since(since) >= suspectAfter
		if superseded {
			s.draining = true
			s.p.signal()
		}
		s.p.mu.Unlock()
		if superseded && idle {
			s.cancel(errSuperseded)
			return
		}
		select {
		case <-changed:
		case <-ticker.C:
		case <-s.ctx.Done():
			return
		}
	}
}
