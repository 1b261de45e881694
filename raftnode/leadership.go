package raftnode

import (
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/proposer"
)

// followLeadership begins and ends the proposer's epochs. Raft's main loop waits until this
// goroutine has received each change, because the channel is unbuffered. So an epoch has ended
// before this node can lead again. Nothing here may wait for Raft.
func (n *Node) followLeadership() {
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
	if !n.clock.Started() {
		n.clockSync.Ask() // entries keep their time, even if the clock was wrong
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
