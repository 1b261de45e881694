package raftnode

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/clock"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/proposer"
)

// leadership is what this node does about its own leading: it begins and ends the proposer's epochs, and transfers
// leadership (transfer.go).
type leadership struct {
	*environment
	raft        *raft.Raft
	proposer    *proposer.Proposer
	clock       *clock.Sync
	cluster     *datadir.Cluster
	leader      *leaderWatch
	members     *memberView
	peers       *surveyor
	replication *replication
	fsm         *fsmAdapter
	// hasResigned reports whether this node has asked for another leader in a term.
	hasResigned func(term uint64) bool
	// slow starts a transfer while this node stays slow.
	slow *slowLeader

	// notify carries Raft's leadership changes. It must stay unbuffered: see follow.
	notify <-chan bool
	// transferring is held until Raft has answered a transfer. Callers only try to take it.
	transferring sync.Mutex
	// handedOver is the last term in which this node told another one to start an election.
	handedOver atomic.Uint64
	// first is the index of the last command that was committed to begin an epoch.
	first atomic.Uint64
}

// Leads reports whether Raft leads in term.
func (l *leadership) Leads(term uint64) bool {
	return l.raft.State() == raft.Leader && l.raft.CurrentTerm() == term
}

// isEstablished reports whether this node has applied an entry of its term, and so all that it has inherited.
func (l *leadership) isEstablished() bool { return l.machine.Applied().Term == l.raft.CurrentTerm() }

// Yield ends the epoch of term, although Raft may still lead. Proposals are refused with reason.
func (l *leadership) Yield(term uint64, reason error) {
	l.proposer.EndTerm(term, reason)
	l.leader.kick()
}

// Resume begins a new epoch after Yield. Call it within UnlessTransferring.
func (l *leadership) Resume() {
	l.elected()
	l.leader.kick()
}

// UnlessTransferring calls do, and lets no transfer begin meanwhile. It does nothing while Raft may still accept a
// transfer request.
func (l *leadership) UnlessTransferring(do func()) {
	if !l.transferring.TryLock() {
		return
	}
	defer l.transferring.Unlock()
	do()
}

// follow begins and ends the proposer's epochs. Raft's main loop waits until this
// goroutine has received each change, because the channel is unbuffered. So an epoch has ended
// before this node can lead again. Nothing here may wait for Raft.
func (l *leadership) follow() {
	for {
		select {
		case leads := <-l.notify:
			if leads {
				l.elected()
			} else {
				l.proposer.End(tidemark.ErrNotLeader)
			}
			l.leader.kick()
		case <-l.raftDone:
			return
		}
	}
}

func (l *leadership) elected() {
	term := l.raft.CurrentTerm()
	l.fsm.led.Store(term)
	epoch := l.proposer.Begin(term)
	l.tasks.Go(func() { l.establish(epoch, term) })
}

// retryTransferInterval is how often a leader checks whether a failed leadership transfer is over.
// Raft does not report it.
const retryTransferInterval = 5 * time.Millisecond

// establish proposes the leadership's first command and opens the epoch once it is applied. From
// then on, every entry of this term up to the commit index is one that reaches the state machine.
// If the proposal fails, this node does not lead, and establish ends the epoch. It must: Raft may
// have reported the loss before the epoch began (a failed transfer begins one too), and the queued
// proposals would wait forever.
func (l *leadership) establish(epoch, term uint64) {
	if epoch == 0 {
		return
	}
	// Restored nodes have members, so one of them may be elected before it learns that the cluster
	// has formed. Anything that it acknowledged then would belong to the history of the parent.
	for !l.cluster.Belongs() && l.raft.CurrentTerm() == term && pause.For(l.ctx, retryTransferInterval) {
	}
	apply := func(entry raft.Log) raft.ApplyFuture { return l.raft.ApplyLog(entry, 0) }
	if !l.establishWith(epoch, term, apply) {
		l.proposer.EndEpoch(epoch, tidemark.ErrNotLeader)
		l.leader.kick()
	}
}

func (l *leadership) establishWith(epoch, term uint64, apply func(raft.Log) raft.ApplyFuture) (led bool) {
	start := time.Now()
	if !l.clock.Clock.Started() {
		l.clock.Ask() // entries keep their time, even if the clock was wrong
	}
	data := l.cfg.AppendEntry(proposer.EntryHead(term), l.clock.Clock.Now(), [][]byte{l.cfg.firstCommand(l.cluster)})
	for l.raft.CurrentTerm() == term {
		future := apply(raft.Log{Data: data})
		err := proposer.Await(future, l.raftDone)
		switch {
		case err == nil && l.awaitFirst(future).Executed():
			if l.proposer.Open(epoch) {
				l.logger.Info("this node leads", "term", term, "after", time.Since(start))
				l.leader.kick()
			}
			return true
		case !errors.Is(err, raft.ErrLeadershipTransferInProgress):
			return false
		case time.Since(start) > l.transferLimit():
			l.cfg.Fatal(fmt.Errorf("%w: a leadership transfer has been hanging for %s, "+
				"and raft refuses all writes meanwhile; the process ends so that another node can lead",
				ErrRestart, time.Since(start).Round(time.Millisecond)))
			return false
		}
		if !pause.For(l.ctx, retryTransferInterval) {
			return false
		}
	}
	return false
}

// awaitFirst returns the result of the leadership's first command, which is committed. If a backlog is in its way,
// another voter may take over meanwhile.
func (l *leadership) awaitFirst(first raft.ApplyFuture) proposer.Result {
	ctx, cancel := context.WithCancel(l.ctx)
	defer cancel()
	l.first.Store(first.Index())
	l.tasks.Go(func() { l.yieldToApplied(ctx, first.Index()) })
	return first.Response().(proposer.Result).Await(l.raftDone)
}

// transferLimit is how long a leadership transfer may take. Raft gives up after one election
// timeout, or two if the target has received the request.
func (l *leadership) transferLimit() time.Duration { return 8 * l.cfg.ElectionTimeout }
