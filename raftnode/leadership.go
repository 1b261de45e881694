package raftnode

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/raftlog/cluster"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/proposer"
	"tidemark/raftnode/peer"
)

// followLeadership begins and ends the proposer's epochs. Raft's main loop waits until this
// goroutine has received each change, because the channel is unbuffered. So an epoch has ended
// before this node can lead again. Nothing here may wait for Raft.
func (n *Node) followLeadership(ready <-chan struct{}) {
	<-ready
	for {
		select {
		case leads := <-n.notify:
			if leads {
				n.elected()
			} else {
				n.proposer.End(tidemark.ErrNotLeader)
			}
			n.leader.kick()
		case <-n.raftDone:
			return
		}
	}
}

func (n *Node) elected() {
	term := n.raft.CurrentTerm()
	epoch := n.proposer.Begin(term)
	n.tasks.Go(func() { n.establish(epoch, term) })
}

// retryTransferInterval is how often a leader checks whether a failed leadership transfer is over.
// Raft does not report it.
const retryTransferInterval = 5 * time.Millisecond

// establish proposes the leadership's first command and opens the epoch once it is applied. From
// then on, every entry of this term up to the commit index is one that reaches the state machine.
// If the proposal fails, this node does not lead, and establish ends the epoch. It must: Raft may
// have reported the loss before the epoch began (a failed transfer begins one too), and the queued
// proposals would wait forever.
func (n *Node) establish(epoch, term uint64) {
	if epoch == 0 {
		return
	}
	// Restored nodes have members, so one of them may be elected before it learns that the cluster
	// has formed. Anything that it acknowledged then would belong to the history of the parent.
	for !n.cluster.Belongs() && n.raft.CurrentTerm() == term && pause.For(n.ctx, retryTransferInterval) {
	}
	if !n.establishWith(epoch, term, func(l raft.Log) raft.ApplyFuture { return n.raft.ApplyLog(l, 0) }) {
		n.proposer.EndEpoch(epoch, tidemark.ErrNotLeader)
		n.leader.kick()
	}
}

func (n *Node) establishWith(epoch, term uint64, apply func(raft.Log) raft.ApplyFuture) (led bool) {
	start := time.Now()
	if !n.clock.isStarted() {
		n.askClocks() // entries keep their time, even if the clock was wrong
	}
	data := n.cfg.AppendEntry(proposer.EntryHead(term), n.Now(), [][]byte{n.firstCommand()})
	for n.raft.CurrentTerm() == term {
		future := apply(raft.Log{Data: data})
		err := proposer.Await(future, n.raftDone)
		switch {
		case err == nil && future.Response().(proposer.Result).Executed():
			if n.proposer.Open(epoch) {
				n.logger.Info("this node leads", "term", term, "after", time.Since(start))
				n.leader.kick()
			}
			return true
		case !errors.Is(err, raft.ErrLeadershipTransferInProgress):
			return false
		case time.Since(start) > n.transferLimit():
			n.cfg.Fatal(fmt.Errorf("%w: a leadership transfer has been hanging for %s, "+
				"and raft refuses all writes meanwhile; the process ends so that another node can lead",
				ErrRestart, time.Since(start).Round(time.Millisecond)))
			return false
		}
		if !pause.For(n.ctx, retryTransferInterval) {
			return false
		}
	}
	return false
}

// sends implements peer.TransportConfig.Sends.
func (n *Node) sends(id, address string, term uint64) bool {
	r := n.members.raft.Load()
	if r == nil || r.State() != raft.Leader || r.CurrentTerm() != term {
		return false
	}
	server, ok := membership.Find(n.members.configuration(), id)
	return ok && string(server.Address) == address
}

// transferLimit is how long a leadership transfer may take. Raft gives up after one election
// timeout, or two if the target has received the request.
func (n *Node) transferLimit() time.Duration { return 8 * n.cfg.ElectionTimeout }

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

// kick makes watchLeader look again.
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

// Leader returns the leader that this node knows. It reports false if there is none.
func (n *Node) Leader() (cluster.Leader, bool) {
	n.leader.mu.Lock()
	defer n.leader.mu.Unlock()
	leader := n.leader.current
	leader.Term = n.raft.CurrentTerm()
	return leader, leader.ID != ""
}

// DialLeader connects to the API of a leader, through the port that members use among each other.
// If the leader runs a version that refuses such connections, DialLeader uses its client address.
func (n *Node) DialLeader(ctx context.Context, leader cluster.Leader) (net.Conn, error) {
	conn, err := n.mux.Dial(ctx, peer.KindAPI, leader.ID, leader.RaftAddress)
	refused, _ := errors.AsType[*peer.RefusedError](err)
	if refused == nil || refused.Reason != peer.ReasonKind {
		return conn, err
	}
	address := leader.ClientAddress
	if address == "" { // it becomes known a moment after the leader
		info, err := n.peers.askInfo(ctx, leader.ID, leader.RaftAddress)
		if address = info.ClientAddress; err != nil {
			return nil, err
		}
	}
	return (&net.Dialer{}).DialContext(ctx, "tcp", address)
}

// APIListener returns a listener for the connections that other members make with DialLeader.
func (n *Node) APIListener() net.Listener { return n.mux.APIListener() }

// IsLeader reports whether this node accepts proposals. They stay queued until its leadership is
// established.
func (n *Node) IsLeader() bool { return n.proposer.Accepts() }

// LeaderChanged returns a channel that is closed when the result of Leader or IsLeader changes. Get
// the channel before calling them.
func (n *Node) LeaderChanged() <-chan struct{} {
	n.leader.mu.Lock()
	defer n.leader.mu.Unlock()
	return n.leader.changed
}

// watchLeader keeps the view up to date. It sends no requests: one to a node that has just died
// would delay it while the next leader is elected.
func (n *Node) watchLeader() {
	observations := make(chan raft.Observation, 16)
	observer := raft.NewObserver(observations, false, func(o *raft.Observation) bool {
		_, ok := o.Data.(raft.LeaderObservation)
		return ok
	})
	n.raft.RegisterObserver(observer)
	defer n.raft.DeregisterObserver(observer)
	for {
		// Raft drops observations when the channel is full, and reports nothing when a leader steps
		// down without a successor. Looking again later finds the change.
		var again <-chan time.Time
		if !n.look() {
			again = time.After(n.cfg.ProbeInterval)
		}
		select {
		case <-observations:
		case <-n.leader.kicked:
		case <-again:
		case <-n.ctx.Done():
			return
		}
	}
}

// look updates the view. It reports whether a leader is known.
func (n *Node) look() bool {
	address, id := n.raft.LeaderWithID()
	leader := cluster.Leader{ID: string(id), RaftAddress: string(address)}
	if leader.ID == n.cfg.NodeID {
		leader.ClientAddress = n.cfg.ClientAddress
	}
	if n.leader.update(leader, n.proposer.Accepts()) {
		n.metrics.leadershipChanges.Inc()
		n.logger.Info("leader changed", "leader", leader.ID, "term", n.raft.CurrentTerm())
	}
	return leader.ID != ""
}

// learnClientAddress asks each new leader for its client address.
func (n *Node) learnClientAddress() {
	for n.ctx.Err() == nil {
		changed := n.LeaderChanged()
		leader, known := n.Leader()
		var again <-chan time.Time
		if known && leader.ID != n.cfg.NodeID && leader.ClientAddress == "" && !n.askClientAddress(leader, changed) {
			again = time.After(n.cfg.ProbeInterval)
		}
		select {
		case <-changed:
		case <-again:
		case <-n.ctx.Done():
		}
	}
}

// askClientAddress reports whether the leader answered before the view changed.
func (n *Node) askClientAddress(leader cluster.Leader, changed <-chan struct{}) bool {
	ctx, cancel := context.WithCancel(n.ctx)
	defer cancel()
	go func() {
		select {
		case <-changed:
			cancel()
		case <-ctx.Done():
		}
	}()
	info, err := n.peers.askInfo(ctx, leader.ID, leader.RaftAddress)
	if err != nil || info.ClientAddress == "" {
		return false
	}
	n.leader.reachedAt(leader, info.ClientAddress)
	return true
}
