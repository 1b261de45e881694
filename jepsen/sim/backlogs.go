package sim

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
	"tidemark/raftnode"
)

// slowMachine is a state machine that takes Node.applyTime for each entry.
type slowMachine struct {
	raftnode.StateMachine
	p *instance
	// steps shows the node's watchdog that a long batch makes progress.
	steps *atomic.Uint64
}

func (m slowMachine) ApplyBatch(entries []raftlog.Entry) [][]any {
	node := m.p.node
	for range entries {
		for began := time.Now(); !m.p.isDead(); { // healing ends a stall soon
			left := time.Duration(node.applyTime.Load()) - time.Since(began)
			if left <= 0 {
				break
			}
			sleepUnless(m.p.ctx.Done(), min(left, 200*time.Millisecond))
		}
		m.steps.Add(1)
	}
	results := m.StateMachine.ApplyBatch(entries)
	for _, e := range entries {
		if e.Kind == raftlog.EntryCommands && fsm.Removes(e.Data) && !m.p.isDead() {
			node.removed.Store(max(node.removed.Load(), e.Index))
		}
	}
	return results
}

func (n *Node) isSlow() bool { return n.applyTime.Load() > 0 }

// slowApplyFault is one of otherFaults.
var slowApplyFault = fault{"apply-slow", func(n *nemesis) (string, func()) {
	node := n.some(1)[0]
	return node.ID, n.slowDown(node)
}}

// backlogFaults each bring about one situation in which a node has much to apply, and then make the majority need it.
var backlogFaults = []fault{
	backlogFault("slow-follower", func(n *nemesis, victim *Node) {
		n.slowDown(victim)
		time.Sleep(lagTime)
		n.need(victim)
	}),
	backlogFault("slow-returner", func(n *nemesis, victim *Node) {
		n.crash(victim)
		time.Sleep(lagTime)
		n.slowDown(victim)
		n.bootAside(victim)
		time.Sleep(n.upTo(3 * time.Second))
		n.need(victim)
	}),
	backlogFault("slow-leader", func(n *nemesis, _ *Node) {
		leader := n.leaderOrSome()[0]
		defer n.slowDown(leader)()
		time.Sleep(3 * lagTime) // long enough to be replaced
	}),
	backlogFault("slow-winner", func(n *nemesis, victim *Node) {
		n.slowDown(victim)
		time.Sleep(2*time.Second + n.upTo(lagTime))
		n.letWin(victim)
	}),
	backlogFault("stalled-winner", func(n *nemesis, victim *Node) {
		victim.applyTime.Store(int64(stallTime))
		time.Sleep(2*time.Second + n.upTo(lagTime))
		n.letWin(victim)
	}),
	backlogFault("slow-replay", func(n *nemesis, victim *Node) {
		time.Sleep(lagTime)
		n.replaySlowly(victim)
		n.need(victim)
	}),
	backlogFault("slow-replay-twice", (*nemesis).crashAmidReplay),
	backlogFault("slow-install", (*nemesis).slowInstall),
	backlogFault("slow-members", (*nemesis).slowMembers),
}

const (
	// lagTime is long enough for some hundred entries.
	lagTime = 8 * time.Second
	// needTime is longer than any pause that the promise allows while one voter of the majority is fit.
	needTime = 7 * time.Second
	// stallTime for one entry makes a node report a standstill, and is too short to end its process.
	stallTime = 12 * time.Second
	// changeLimit bounds one change of membership, which other nemeses can hinder for a long time.
	changeLimit = 5 * time.Minute
)

// backlogFault runs a script on a follower, and heals when that returns.
func backlogFault(name string, script func(n *nemesis, victim *Node)) fault {
	return fault{name, func(n *nemesis) (string, func()) {
		// A short run has one round, which can begin before the cluster has formed.
		await(installLimit, func() bool { return n.cluster.leader() != nil })
		_, victim := n.leaderAndOther()
		script(n, victim)
		victim.applyTime.Store(0)
		n.booting.Wait()
		for _, node := range n.cluster.Nodes {
			n.boot(node)
		}
		return victim.ID, nil
	}}
}

// await reports whether a condition has come true within a limit.
func await(limit time.Duration, condition func() bool) bool {
	for began := time.Now(); !condition(); time.Sleep(200 * time.Millisecond) {
		if time.Since(began) >= limit {
			return false
		}
	}
	return true
}

func (n *nemesis) upTo(d time.Duration) time.Duration { return time.Duration(n.rng.Int64N(int64(d))) }

// slowDown makes a node apply 5 to 16 entries a second. The servingWatch then causes about 30.
func (n *nemesis) slowDown(node *Node) (heal func()) {
	node.applyTime.Store(int64(60*time.Millisecond + n.upTo(140*time.Millisecond)))
	return func() { node.applyTime.Store(0) }
}

// crash ends a node's process, also one that does not answer clients yet.
func (n *nemesis) crash(node *Node) {
	if p := node.opened.Load(); p != nil {
		p.die(n.rng.IntN(2) == 0)
	}
}

// bootAside starts a node, and does not wait until it answers clients.
func (n *nemesis) bootAside(node *Node) { n.booting.Go(func() { n.boot(node) }) }

// need ends as many other processes as the cluster can spare, mostly with the leader's among them, and waits.
func (n *nemesis) need(victim *Node) {
	spare := slices.DeleteFunc(n.some(len(n.cluster.Nodes)), func(node *Node) bool { return node == victim })
	if i := slices.Index(spare, n.cluster.leader()); i >= 0 && n.rng.IntN(4) > 0 {
		spare[0], spare[i] = spare[i], spare[0]
	}
	for _, node := range spare[:len(spare)/2] {
		n.crash(node)
	}
	time.Sleep(needTime)
}

// letWin gives a follower the longest log of a bare majority, so that no other node can win.
func (n *nemesis) letWin(victim *Node) {
	leader := n.leaderOrSome()[0]
	others := slices.DeleteFunc(n.some(len(n.cluster.Nodes)), func(o *Node) bool { return o == victim || o == leader })
	for _, other := range others {
		n.cut(leader, other)
	}
	time.Sleep(700 * time.Millisecond)
	for _, node := range append(others[:len(n.cluster.Nodes)/2-1], leader) {
		n.crash(node)
	}
	time.Sleep(200 * time.Millisecond)
	n.cluster.Network.Heal()
	time.Sleep(needTime)
}

// replaySlowly crashes a node, and returns while the next process applies again what the store had not flushed.
func (n *nemesis) replaySlowly(victim *Node) {
	n.crash(victim)
	n.slowDown(victim)
	n.bootAside(victim)
	time.Sleep(500*time.Millisecond + n.upTo(4*time.Second))
}

// crashAmidReplay crashes a node again before its replay is over. It then starts where no leader tells it what is
// committed, and must still know how far to replay.
func (n *nemesis) crashAmidReplay(victim *Node) {
	time.Sleep(lagTime)
	n.replaySlowly(victim)
	if n.rng.IntN(2) == 0 {
		victim.takeSnapshot()
	}
	_, heal := n.split([]*Node{victim})
	n.replaySlowly(victim)
	victim.applyTime.Store(int64(10 * time.Millisecond))
	time.Sleep(needTime)
	heal()
}

// slowInstall makes a node with a backlog need a snapshot, and keeps it slow afterwards.
func (n *nemesis) slowInstall(victim *Node) {
	n.slowDown(victim)
	time.Sleep(n.upTo(lagTime))
	installs := victim.installs.Load()
	_, heal := n.split([]*Node{victim})
	outrun := await(3*lagTime, func() bool {
		leader, p := n.cluster.leader(), victim.running()
		return leader != nil && p != nil && leader.firstIndex() > p.logs.LastIndex()+2
	})
	heal()
	if outrun {
		await(2*lagTime, func() bool { return victim.installs.Load() > installs })
	}
	time.Sleep(n.upTo(lagTime))
	n.need(victim)
}

// slowMembers replaces a member by a new node with the same id, while another one has a backlog. That one may then
// replay the removal. It must not forget the new node, which the majority needs too.
func (n *nemesis) slowMembers(victim *Node) {
	n.slowDown(victim)
	time.Sleep(n.upTo(4 * time.Second))
	nodes := n.some(len(n.cluster.Nodes))
	leaver := nodes[slices.IndexFunc(nodes, func(node *Node) bool { return node != victim })]
	leaver.rejoining.Store(true)
	removed := n.change(victim, func(ctx context.Context, leader *raftnode.Node) error {
		if err := leader.RemoveMember(ctx, leaver.ID); !errors.Is(err, tidemark.ErrMemberNotFound) {
			return err
		}
		// The removal may be in this leader's log, and not committed.
		_, err := leader.ReadIndex(ctx)
		return err
	})
	if !removed {
		return
	}
	if err := leaver.halt(func() error {
		leaver.joins.Store(true)
		leaver.removed.Store(0)
		return leaver.own(leaver.empty())
	}); err != nil {
		n.cluster.noteFailure(err)
	}
	n.boot(leaver)
	n.change(victim, func(ctx context.Context, leader *raftnode.Node) error {
		if err := leader.AddMember(ctx, leaver.ID, leaver.address); err != nil {
			return err
		}
		return leader.PromoteMember(ctx, leaver.ID)
	})
	leaver.rejoining.Store(false)
	if n.rng.IntN(2) == 0 {
		n.replaySlowly(victim)
	}
	n.need(victim)
}

// change asks each leader until a change of membership is made. A leader refuses to rely on a voter that does not keep
// up, so the victim becomes fast if the change takes long.
func (n *nemesis) change(victim *Node, do func(context.Context, *raftnode.Node) error) (made bool) {
	err := error(tidemark.ErrNoLeader)
	try := func() bool {
		if p := n.leaderOrSome()[0].running(); p != nil {
			ctx, cancel := context.WithTimeout(p.ctx, callTimeout)
			defer cancel()
			err = do(ctx, p.raft)
		}
		return err == nil
	}
	if !await(2*lagTime, try) {
		victim.applyTime.Store(0)
		if !await(changeLimit, try) {
			n.cluster.found(CheckCatchUp, "no change of membership within %v: %v", changeLimit, err)
		}
		n.slowDown(victim)
	}
	return err == nil
}
