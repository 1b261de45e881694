package sim

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/jepsen/majority"
	"tidemark/rpc/service"
)

const (
	// CheckMajorityServes is the promise of package majority. It is judged throughout every run.
	CheckMajorityServes = majority.Check
	// CheckServedEarly is that a node answers no read before it has applied each removal that it had applied before.
	CheckServedEarly = "served-before-removal"
)

const (
	// lookInterval is the time between two moments for the judge.
	lookInterval = 50 * time.Millisecond
	// askInterval is the time between two attempts to append. pulseInterval is added after a success, since each entry
	// costs wall time, but not while a node is slow: the clients wait for that node, and would cause no backlog.
	askInterval   = 25 * time.Millisecond
	pulseInterval = 250 * time.Millisecond
	pulseTimeline = "pulse"
	// copyTime is about what a follower needs for one entry: a request has 32 of them, and takes one fsync.
	copyTime = 200 * time.Microsecond
)

// servingWatch asks the cluster for appends all the time, and shows it to a majority.Judge.
type servingWatch struct {
	cluster *Cluster
	now     func() time.Duration
	// acknowledged is when the last append succeeded.
	acknowledged atomic.Int64
	// processes has the instance of each node at the last moment, and installs its count of snapshots.
	processes map[*Node]*instance
	installs  map[*Node]int64
	// lastChange is the index of the last change of membership that any node has applied.
	lastChange uint64
}

// watchServing judges until stop is closed.
func (r *run) watchServing(stop <-chan struct{}) majority.Verdict {
	w := &servingWatch{
		cluster: r.cluster, now: r.recorder.Now, processes: map[*Node]*instance{}, installs: map[*Node]int64{},
	}
	var asking sync.WaitGroup
	defer asking.Wait()
	for i, node := range r.cluster.Nodes {
		c := &client{cluster: r.cluster, rng: rand.New(rand.NewPCG(r.cluster.options.Seed, uint64(i)))}
		asking.Go(func() { w.ask(stop, c, node) })
	}
	var judge majority.Judge
	for since := time.Now(); sleepUnless(stop, lookInterval); since = time.Now() {
		judge.Observe(w.look(since))
	}
	for _, err := range judge.Violations {
		r.cluster.noteFailure(&Finding{CheckMajorityServes, err})
	}
	return judge.Verdict
}

// ask appends while a node leads, and reads while it replays a removal. Each node has its own caller, so that one which
// waits at a former leader does not prolong a pause.
func (w *servingWatch) ask(stop <-chan struct{}, c *client, node *Node) {
	servedEarly := false // one finding is enough
	for sent := 0; sleepUnless(stop, askInterval); sent++ {
		p := node.running()
		switch {
		case p == nil:
		case p.raft.IsLeader():
			d := tidemark.Draft{
				Timeline: pulseTimeline, ID: tidemark.MessageID(fmt.Sprintf("%s-%d", node.ID, sent)), Sender: node.ID,
				ClientTime: tidemark.NoTime,
			}
			err := c.visit(node, func(ctx context.Context, p *instance) error {
				_, err := p.service.Append(ctx, &fsm.Append{Draft: d})
				return err
			})
			if err == nil {
				w.acknowledged.Store(int64(w.now()))
			}
			if err == nil && !slices.ContainsFunc(w.cluster.Nodes, (*Node).isSlow) {
				sleepUnless(stop, pulseInterval)
			}
		case !servedEarly && !node.outsider.Load() && p.machine.Applied().Index < node.removed.Load():
			servedEarly = c.readAmidReplay(node)
		}
	}
}

// readAmidReplay makes a local read, which must fail or wait for the removal. It waits only briefly, because the node
// may become the leader.
func (c *client) readAmidReplay(node *Node) (servedEarly bool) {
	_ = c.visit(node, func(ctx context.Context, p *instance) error { // any error is a right answer
		ctx, cancel := context.WithTimeout(ctx, lookInterval)
		defer cancel()
		removed := node.removed.Load()
		page, err := p.service.Read(ctx, &service.ReadRequest{
			Range:       query.Range{Timeline: pulseTimeline, Seq: 1, Limit: 1},
			Consistency: service.Consistency{Kind: service.Local},
		})
		page.Release()
		answered := err == nil || errors.Is(err, tidemark.ErrTimelineNotFound)
		if applied := p.machine.Applied().Index; answered && applied < removed && !p.isDead() {
			servedEarly = true
			c.cluster.found(CheckServedEarly, "%s answers at entry %d, before the removal at %d",
				p.name, applied, removed)
		}
		return err
	})
	return servedEarly
}

// look describes the cluster. What has changed since the last look counts as broken for this one.
func (w *servingWatch) look(since time.Time) majority.Moment {
	nodes := w.cluster.Nodes
	m := majority.Moment{At: w.now(), Acknowledged: time.Duration(w.acknowledged.Load())}
	var logBegins uint64
	if leader := w.cluster.leader(); leader != nil {
		logBegins = leader.firstIndex()
	}
	for _, node := range nodes {
		v := w.voter(node, since, logBegins)
		for i, other := range nodes {
			if other != node && w.cluster.Network.CalmSince(node.ID, other.ID, since) &&
				w.cluster.Network.CalmSince(other.ID, node.ID, since) {
				v.Reaches |= 1 << i
			} else if other != node {
				v.Notice = max(v.Notice, majority.NoticeSilent) // nobody may hear that its port refuses
			}
		}
		m.Voters = append(m.Voters, v)
	}
	return m
}

// voter describes a node, apart from its links. A process runs from the opening of its log on, whatever it does before
// it answers clients. logBegins is the first entry in the leader's log.
func (w *servingWatch) voter(node *Node, since time.Time, logBegins uint64) majority.Voter {
	p, before := node.opened.Load(), w.processes[node]
	installs, installsBefore := node.installs.Load(), w.installs[node]
	w.processes[node], w.installs[node] = p, installs
	v := majority.Voter{ID: node.ID, Leads: node.campaigned.Swap(false), Notice: majority.NoticeSilent}
	if before != nil && before.isDead() && !before.lostPower.Load() {
		v.Notice = majority.NoticeDead
	}
	if p == nil || p != before || p.isDead() || p.stopping.Load() || node.outsider.Load() {
		return v
	}
	stalls := false // as a leader that has begun to serve
	switch answering := p.current.Load(); {
	case answering == p:
		leader, _ := p.raft.Leader()
		v.Leads = v.Leads || leader.ID == node.ID
		stalls = leader.ID == node.ID && p.machine.Applied().Term == leader.Term &&
			node.applyTime.Load() == int64(stallTime)
	case answering != nil && answering.aside:
		return v
	case v.Leads && w.cluster.leader() == nil: // it cannot be asked during its replay, and may have won
		node.campaigned.Store(true)
	}
	applied := p.machine.Applied()
	w.lastChange = max(w.lastChange, applied.MembershipIndex)
	v.Stored, v.Applied = max(p.logs.LastIndex(), applied.Index), applied.Index
	v.CopyTime, v.ApplyTime = copyTime, time.Duration(node.applyTime.Load())
	hangs, slow := node.faults.state(since)
	free, _ := node.space.state()
	switch {
	case hangs:
		v.Notice = majority.NoticeHung
	case stalls:
		v.Notice = majority.NoticeStalled
	case free < roomyDisk/2: // a majority of nearly full disks refuses appends on purpose
	case slow: // two seconds leave no room for fsyncs that take as long
		v.State = majority.Excepted
	case node.rejoining.Load() || v.Stored < w.lastChange:
		v.State = majority.Excepted
	case v.Stored+1 < logBegins || p.arrival.Load() != nil || installs != installsBefore:
		v.State = majority.Excepted
	default:
		v.State = majority.Up
	}
	return v
}

// state reports whether the disk hangs, and whether it is slow or has had any fault since a time.
func (f *diskFaults) state(since time.Time) (hangs, slow bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.hangs != nil, f.fsync != usualFsync || f.changed.After(since)
}
