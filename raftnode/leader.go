package raftnode

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/raftlog/cluster"
	"tidemark/raftnode/internal/proposer"
	"tidemark/raftnode/peer"
)

// Leader returns the leader that this node knows. It reports false if there is none.
func (n *Node) Leader() (cluster.Leader, bool) { return n.leader.known() }

// DialLeader connects to the API of a leader, through the port that members use among each other.
func (n *Node) DialLeader(ctx context.Context, leader cluster.Leader) (net.Conn, error) {
	return n.DialMember(ctx, leader.ID, leader.RaftAddress)
}

// MemberAddress returns the Raft address of a member. It reports false if this node knows no such member.
func (n *Node) MemberAddress(id string) (raftAddress string, ok bool) {
	raftAddress, ok = n.members.addresses()[id]
	return raftAddress, ok
}

// DialMember connects to the API of a member, through the port that members use among each other. It fails if another
// node is at the address.
func (n *Node) DialMember(ctx context.Context, id, raftAddress string) (net.Conn, error) {
	return n.mux.Dial(ctx, peer.KindAPI, id, raftAddress)
}

// APIListener returns a listener for the connections that other members make with DialLeader and DialMember.
func (n *Node) APIListener() net.Listener { return n.mux.APIListener() }

// IsLeader reports whether this node accepts proposals. They stay queued until its leadership is
// established.
func (n *Node) IsLeader() bool { return n.proposer.Accepts() }

// LeaderChanged returns a channel that is closed when the result of Leader or IsLeader changes. Get
// the channel before calling them.
func (n *Node) LeaderChanged() <-chan struct{} { return n.leader.changes() }

// leaderView is what this node knows about the leader.
type leaderView struct {
	mu      sync.Mutex
	current cluster.Leader
	// accepts means that this node leads and accepts proposals.
	accepts bool
	changed chan struct{}
	kicked  chan struct{}
}

func newLeaderView() *leaderView {
	return &leaderView{changed: make(chan struct{}), kicked: make(chan struct{}, 1)}
}

// kick makes the leaderWatch look again.
func (v *leaderView) kick() {
	select {
	case v.kicked <- struct{}{}:
	default:
	}
}

// update replaces the view. It reports whether the leader changed.
func (v *leaderView) update(leader cluster.Leader, accepts bool) (another bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	another = leader.ID != v.current.ID || leader.RaftAddress != v.current.RaftAddress
	if !another && leader.ClientAddress == "" {
		leader.ClientAddress = v.current.ClientAddress
	}
	if another || accepts != v.accepts || leader.ClientAddress != v.current.ClientAddress {
		close(v.changed)
		v.changed = make(chan struct{})
	}
	v.current, v.accepts = leader, accepts
	return another
}

// reachedAt records the leader's client address, if the view still has the same leader.
func (v *leaderView) reachedAt(leader cluster.Leader, clientAddress string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.current.ID != leader.ID || v.current.RaftAddress != leader.RaftAddress ||
		v.current.ClientAddress == clientAddress {
		return
	}
	v.current.ClientAddress = clientAddress
	close(v.changed)
	v.changed = make(chan struct{})
}

// changes returns a channel that is closed when the view changes. Get it before reading the view.
func (v *leaderView) changes() <-chan struct{} {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.changed
}

// leaderWatch keeps a leaderView up to date. The view exists before Raft does, and can be kicked from then on.
type leaderWatch struct {
	*environment
	*leaderView
	raft     *raft.Raft
	proposer *proposer.Proposer
	peers    *surveyor
}

// known returns the leader that this node knows. It reports false if there is none.
func (w *leaderWatch) known() (cluster.Leader, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	leader := w.current
	leader.Term = w.raft.CurrentTerm()
	return leader, leader.ID != ""
}

// run keeps the view up to date. It sends no requests: one to a node that has just died
// would delay it while the next leader is elected.
func (w *leaderWatch) run() {
	observations := make(chan raft.Observation, 16)
	observer := raft.NewObserver(observations, false, func(o *raft.Observation) bool {
		_, ok := o.Data.(raft.LeaderObservation)
		return ok
	})
	w.raft.RegisterObserver(observer)
	defer w.raft.DeregisterObserver(observer)
	for {
		// Raft drops observations when the channel is full, and reports nothing when a leader steps
		// down without a successor. Looking again later finds the change.
		var again <-chan time.Time
		if !w.look() {
			again = time.After(w.cfg.ProbeInterval)
		}
		select {
		case <-observations:
		case <-w.kicked:
		case <-again:
		case <-w.ctx.Done():
			return
		}
	}
}

// look updates the view. It reports whether a leader is known.
func (w *leaderWatch) look() bool {
	address, id := w.raft.LeaderWithID()
	leader := cluster.Leader{ID: string(id), RaftAddress: string(address)}
	if leader.ID == w.cfg.NodeID {
		leader.ClientAddress = w.cfg.ClientAddress
	}
	if w.update(leader, w.proposer.Accepts()) {
		w.metrics.leadershipChanges.Inc()
		w.logger.Info("leader changed", "leader", leader.ID, "term", w.raft.CurrentTerm())
	}
	return leader.ID != ""
}

// learnClientAddress asks each new leader for its client address.
func (w *leaderWatch) learnClientAddress() {
	for w.ctx.Err() == nil {
		changed := w.changes()
		leader, known := w.known()
		var again <-chan time.Time
		if known && leader.ID != w.cfg.NodeID && leader.ClientAddress == "" && !w.askClientAddress(leader, changed) {
			again = time.After(w.cfg.ProbeInterval)
		}
		select {
		case <-changed:
		case <-again:
		case <-w.ctx.Done():
		}
	}
}

// askClientAddress reports whether the leader answered before the view changed.
func (w *leaderWatch) askClientAddress(leader cluster.Leader, changed <-chan struct{}) bool {
	ctx, cancel := context.WithCancel(w.ctx)
	defer cancel()
	go func() {
		select {
		case <-changed:
			cancel()
		case <-ctx.Done():
		}
	}()
	info, err := w.peers.askInfo(ctx, leader.ID, leader.RaftAddress)
	if err != nil || info.ClientAddress == "" {
		return false
	}
	w.reachedAt(leader, info.ClientAddress)
	return true
}
