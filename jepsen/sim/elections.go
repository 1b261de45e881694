package sim

import (
	"context"
	"time"

	"tidemark/raftnode"
)

// CheckFalseElection is that no node stands for election at once while the leader lives and is heard by a
// majority, and that none takes a leader for dead whose process runs.
const CheckFalseElection = "false-election"

// calmTime is longer than a node waits for a leader that says nothing before it asks the others.
const calmTime = 4 * time.Second

// leads returns the term that a process leads, and since when; 0 if it does not.
func (p *instance) leads() (term uint64, since time.Time) {
	known, ok := p.raft.Leader()
	if !ok || known.ID != p.node.ID || !p.raft.IsLeader() {
		return 0, since
	}
	if led := p.led.Load(); led != nil && led.term == known.Term {
		return known.Term, led.since
	}
	return known.Term, time.Now()
}

// leadership is when a process began to lead a term.
type leadership struct {
	term  uint64
	since time.Time
}

// watchLeadership notes each leadership until ctx ends.
func (p *instance) watchLeadership(ctx context.Context) {
	for {
		changed := p.raft.LeaderChanged()
		if term, _ := p.leads(); term > 0 {
			if led := p.led.Load(); led == nil || led.term != term {
				p.led.Store(&leadership{term, time.Now()})
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// campaigned judges an election that a node begins at once. It is a raftnode.Config.OnCampaign. A leader that
// resigns is not well, which hear finds. One of a later term that has only just begun may be
// unknown to the node still, whose own majority was asked before.
func (c *Cluster) campaigned(k raftnode.Campaign) {
	c.mu.Lock()
	c.campaigns[k.Cause]++
	c.mu.Unlock()
	c.node(k.Node).campaigned.Store(true)
	if k.Leader == k.Node {
		return
	}
	for _, n := range c.Nodes {
		p := n.running()
		if p == nil || n.ID == k.Node {
			continue
		}
		term, since := p.leads()
		if term == 0 || term < k.Term || term > k.Term && time.Since(since) < calmTime {
			continue
		}
		if k.Cause == "dead" && k.Leader == n.ID {
			c.found(CheckFalseElection, "%s stands because the process of %s is gone, which leads term %d", k.Node,
				n.ID, term)
		} else if heard := c.hear(n); heard > len(c.Nodes)/2 {
			c.found(CheckFalseElection, "%s stands (%s, in term %d) while %s leads term %d and %d of %d nodes hear it",
				k.Node, k.Cause, k.Term, n.ID, term, heard, len(c.Nodes))
		}
	}
}

// hear is how many nodes certainly hear a leader, itself among them: nothing was wrong with them, or
// between them and the leader, for calmTime.
func (c *Cluster) hear(leader *Node) int {
	since := time.Now().Add(-calmTime)
	if !leader.calmSince(since) {
		return 0
	}
	heard := 1
	for _, n := range c.Nodes {
		if n != leader && n.calmSince(since) && c.Network.CalmSince(leader.ID, n.ID, since) &&
			c.Network.CalmSince(n.ID, leader.ID, since) {
			heard++
		}
	}
	return heard
}

// calmSince reports whether one process has run since a time, and nothing was wrong with its disk.
func (n *Node) calmSince(since time.Time) bool {
	p := n.running()
	if p == nil || p.began.After(since) || n.rejoining.Load() {
		return false
	}
	hangs, slow := n.faults.state(since)
	return !hangs && !slow
}
