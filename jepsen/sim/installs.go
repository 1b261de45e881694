package sim

import (
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/raftlog"
	"tidemark/raftnode"
)

// installFaults are for Options.Installs.
var installFaults = []fault{{"around-install", (*nemesis).aroundInstall}}

// installPoint is a moment in the install of a snapshot. Random faults hardly ever hit one.
type installPoint int

const (
	// beforeSwap is when the snapshot is received, and afterSwap when it is the state. The log is not adapted yet.
	beforeSwap installPoint = iota
	afterSwap
	// afterFirstEntries is when the entries that follow it are stored, and the leader has no answer yet.
	afterFirstEntries
	installPoints
)

// installLimit is how long the cluster may take to commit again, and the follower to catch up.
const installLimit = time.Minute

// mishap is what happens to a process at an installPoint. In each case its answer is lost.
type mishap func(p *instance)

var mishaps = []mishap{
	func(p *instance) { p.node.cluster.Network.Reset(p.node.ID) },
	func(p *instance) { p.die(false) },
	func(p *instance) { p.die(true) },
}

// reach lets the mishap happen that waits for a point, if any.
func (p *instance) reach(point installPoint) {
	if p.isDead() {
		return
	}
	if happen := p.node.mishaps[point].Swap(nil); happen != nil {
		c := p.node.cluster
		c.mu.Lock()
		c.mishaps++
		c.mu.Unlock()
		(*happen)(p)
	}
}

type mishapMachine struct {
	raftnode.StateMachine
	p *instance
}

// arrival is a snapshot that an instance receives. It ends with its install, which may have to wait for a batch.
type arrival struct {
	raftlog.SnapshotWriter
	p *instance
}

func (a *arrival) Abort() error {
	a.p.arrival.CompareAndSwap(a, nil)
	return a.SnapshotWriter.Abort()
}

func (m mishapMachine) ReceiveSnapshot() (raftlog.SnapshotWriter, error) {
	w, err := m.StateMachine.ReceiveSnapshot()
	if err != nil {
		return nil, err
	}
	a := &arrival{w, m.p}
	m.p.arrival.Store(a)
	return a, nil
}

func (m mishapMachine) InstallSnapshot(w raftlog.SnapshotWriter) error {
	defer m.p.arrival.Store(nil)
	m.p.reach(beforeSwap)
	if err := m.StateMachine.InstallSnapshot(w.(*arrival).SnapshotWriter); err != nil {
		return err
	}
	if !m.p.isDead() {
		m.p.node.installs.Add(1)
	}
	m.p.reach(afterSwap)
	return nil
}

type mishapLogs struct {
	raftnode.Logs
	p *instance
}

func (l mishapLogs) Log() raft.LogStore { return mishapLog{l.Logs.Log(), l.p} }

type mishapLog struct {
	raft.LogStore
	p *instance
}

func (l mishapLog) StoreLogs(logs []*raft.Log) error {
	err := l.LogStore.StoreLogs(logs)
	if err == nil && l.p.node.mishaps[afterFirstEntries].Load() != nil && !l.p.isDead() {
		if at := l.p.machine.Applied().InstalledIndex; at > 0 && logs[0].Index == at+1 {
			l.p.reach(afterFirstEntries)
		}
	}
	return err
}

// aroundInstall keeps a follower down until it needs a snapshot, and has mishaps wait for it: always one after its
// first entries, and often one before. In half of the rounds the leader then needs this follower for its majority.
func (n *nemesis) aroundInstall() (string, func()) {
	// A short run has one round, which can begin before the cluster has formed.
	await(installLimit, func() bool { return n.cluster.leader() != nil })
	leader, victim := n.leaderAndOther()
	if leader == nil || !n.outrun(victim) {
		return "", func() {}
	}
	repeats := 0
	for point := range installPoints {
		if point == afterFirstEntries || n.rng.IntN(3) == 0 {
			victim.mishaps[point].Store(&mishaps[n.rng.IntN(len(mishaps))])
			if point != afterFirstEntries {
				repeats++ // the leader does not learn of that install
			}
		}
	}
	needed := n.rng.IntN(2) == 0
	before := victim.installs.Load()
	terms, caughtUp := n.superviseInstall(victim, needed)
	installs := int(victim.installs.Load() - before)
	if !caughtUp {
		n.cluster.found(CheckCatchUp, "%s has not caught up %v after it returned; it installed %d snapshots",
			victim.ID, installLimit, installs)
	}
	if installs > terms+repeats {
		n.cluster.found(CheckSnapshotsForEver, "%s needed %d snapshots with %d leaders, and %d were interrupted",
			victim.ID, installs, terms, repeats)
	}
	for _, node := range n.cluster.Nodes {
		n.boot(node)
	}
	return victim.ID, func() {}
}

// outrun ends the process of a node, and waits until the leader's log does not reach its own any more.
func (n *nemesis) outrun(victim *Node) bool {
	p := victim.running()
	if p == nil {
		return false
	}
	p.die(false)
	last := p.logs.LastIndex()
	for range 120 {
		time.Sleep(time.Second)
		if leader := n.cluster.leader(); leader != nil && leader.firstIndex() > last+2 {
			return true
		}
	}
	n.boot(victim)
	return false
}

// superviseInstall starts the victim as often as it ends, until it has applied an entry that was committed after
// its last mishap. It returns how many terms had a leader meanwhile.
func (n *nemesis) superviseInstall(victim *Node, needed bool) (terms int, caughtUp bool) {
	led := map[uint64]bool{}
	var held uint64
	for begun := time.Now(); time.Since(begun) < installLimit; time.Sleep(200 * time.Millisecond) {
		n.boot(victim)
		leader := n.cluster.leader()
		if leader == nil {
			continue
		}
		l, p := leader.running(), victim.running()
		if l == nil || p == nil {
			continue
		}
		if known, ok := l.raft.Leader(); ok {
			led[known.Term] = true
		}
		switch {
		case victim.mishaps[afterFirstEntries].Load() != nil:
		case held == 0:
			if needed {
				n.leaveBareMajority(leader, victim)
			}
			held = l.logs.LastIndex()
		case p.machine.Applied().Index > held:
			return len(led), true
		}
	}
	return len(led), false
}

// leaveBareMajority ends as many processes as the cluster can spare, but not those of the two nodes.
func (n *nemesis) leaveBareMajority(leader, victim *Node) {
	spare := (len(n.cluster.Nodes) - 1) / 2
	for _, node := range n.cluster.Nodes {
		if p := node.running(); p != nil && node != leader && node != victim && spare > 0 {
			p.die(false)
			spare--
		}
	}
}
