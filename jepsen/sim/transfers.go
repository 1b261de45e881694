package sim

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/rpc/service"
)

// Finding is what a check saw in a run, beside what the history shows.
type Finding struct {
	// Check is the name of the check.
	Check string
	Err   error
}

func (f *Finding) Error() string { return f.Check + ": " + f.Err.Error() }
func (f *Finding) Unwrap() error { return f.Err }

func (c *Cluster) found(check, format string, args ...any) {
	c.noteFailure(&Finding{check, fmt.Errorf(format, args...)})
}

// The checks of transfers.
const (
	// CheckCatchUp is that a follower that hears its leader again holds what is committed within transferLimit.
	CheckCatchUp = "catch-up"
	// CheckSnapshotsForEver is that it needs one snapshot for that, and one more for each change of the leader.
	CheckSnapshotsForEver = "snapshots-for-ever"
)

const (
	// transferRate is the bytes a second of a connection to a follower that catches up. Raft gives a
	// snapshot five seconds for each 256 KiB.
	transferRate = 64 << 10
	// bulkBytes is what the state machine holds beside what clients write. Its transfer takes longer than
	// TrailingTime, longer than the time between two snapshots, and longer than raftnode holds the log
	// for a receiver that is gone.
	bulkBytes   = 6 << 20
	bulkPayload = 128 << 10
	// transferLimit is how long a follower may take: some transfers.
	transferLimit = 6 * time.Minute
	// transferTrailing is how much of the log is kept for followers that are away.
	transferTrailing = 2 * time.Second
)

// transferFaults are for Options.Transfers.
var transferFaults = []fault{{"behind", (*nemesis).fallBehind}}

// fill gives the state machine a size, in timelines that no client uses.
func (r *run) fill() error {
	rng := rand.New(rand.NewPCG(r.rng.Uint64(), 10))
	payload := make([]byte, bulkPayload)
	for i, failures := 0, 0; i < bulkBytes/bulkPayload; i++ {
		for j := range payload {
			payload[j] = byte(rng.Uint32())
		}
		d := tidemark.Draft{
			Timeline: "bulk", ID: tidemark.MessageID(fmt.Sprintf("bulk-%d", i)), Sender: "bulk", Payload: payload,
			ClientTime: tidemark.NoTime,
		}
		err := error(tidemark.ErrNoLeader)
		if leader := r.cluster.leader(); leader != nil {
			err = leader.do(func(ctx context.Context, s *service.Service) error {
				_, err := s.Append(ctx, &fsm.Append{Draft: d})
				return err
			})
		}
		if err == nil {
			continue
		}
		if failures++; failures > 100 {
			return fmt.Errorf("fill the state machine: %w", err)
		}
		i--
		time.Sleep(200 * time.Millisecond)
	}
	return nil
}

// fallBehind cuts a follower off, or pauses it, until the leader's log does not reach it any more, lets it
// back through slow links, and watches it catch up while clients write. No process is started again: one that
// is has forgotten what went wrong.
func (n *nemesis) fallBehind() (string, func()) {
	leader, victim := n.leaderAndOther()
	if leader == nil {
		return "", func() {}
	}
	away := cutLink
	if n.rng.IntN(2) == 0 {
		away = pausedLink
		n.cluster.paused()
	}
	heal := n.cluster.Network.Heal
	n.pairs(func(from, to *Node) {
		if from == victim || to == victim {
			n.cluster.Network.SetLink(from.ID, to.ID, away)
		}
	})
	for range 120 {
		time.Sleep(time.Second)
		if l, v := n.cluster.leader(), victim.running(); l != nil && v != nil && l.firstIndex() > v.logs.LastIndex()+1 {
			break
		}
	}
	// Half of them hear nothing for so long that their connections break.
	time.Sleep(time.Duration(n.rng.Int64N(int64(2 * giveUpAfter))))
	slow := usualLink
	slow.Rate = transferRate
	heal()
	n.pairs(func(from, to *Node) {
		if to == victim {
			n.cluster.Network.SetLink(from.ID, to.ID, slow)
		}
	})
	n.watchCatchUp(victim)
	return victim.ID, heal
}

func (n *nemesis) leaderAndOther() (leader, other *Node) {
	leader = n.cluster.leader()
	for _, node := range n.some(len(n.cluster.Nodes)) {
		if node != leader {
			other = node
		}
	}
	return leader, other
}

// firstIndex is where the log of a node begins.
func (n *Node) firstIndex() uint64 {
	if p := n.running(); p != nil {
		return p.logs.FirstIndex()
	}
	return 0
}

// watchCatchUp returns when the victim holds what its leader held two seconds ago, or took too long.
func (n *nemesis) watchCatchUp(victim *Node) {
	p := victim.running()
	before, begun := p.installed(), time.Now()
	terms := map[uint64]bool{}
	held := uint64(0)
	for time.Since(begun) < transferLimit {
		leader := n.cluster.leader()
		if leader != nil {
			if l := leader.running(); l != nil {
				held = l.machine.Applied().Index
				if known, ok := l.raft.Leader(); ok {
					terms[known.Term] = true
				}
			}
		}
		time.Sleep(2 * time.Second)
		if victim.running() != p {
			return // it ended itself, and begins anew
		}
		if leader != nil && p.machine.Applied().Index >= held {
			break
		}
	}
	took := time.Since(begun).Round(time.Second)
	needed := p.installed() - before
	n.cluster.transferred(needed, took)
	if took >= transferLimit {
		n.cluster.found(CheckCatchUp,
			"%s holds entries up to %d after %v in which it heard its leader, which held %d before; it installed %d "+
				"snapshots",
			victim.ID, p.machine.Applied().Index, took, held, needed)
	}
	if needed > len(terms) {
		n.cluster.found(CheckSnapshotsForEver, "%s needed %d snapshots to catch up in %v, with %d leaders", victim.ID,
			needed, took, len(terms))
	}
}

// Transfers are what followers needed that had fallen behind. Paused counts those that had been
// paused; the others were cut off.
type Transfers struct {
	Followers, Paused, Snapshots int
	Longest                      time.Duration
}

func (c *Cluster) paused() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.transfers.Paused++
}

func (c *Cluster) transferred(snapshots int, took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.transfers.Followers++
	c.transfers.Snapshots += snapshots
	c.transfers.Longest = max(c.transfers.Longest, took)
}

// installed is how many snapshots of a leader the process has installed.
func (p *instance) installed() int { return int(p.metric("tidemark_raft_snapshots_installed_total")) }

// metric is the value of a counter or a gauge. With a label, only the series whose first label has that value count.
func (p *instance) metric(name string, label ...string) float64 {
	families, err := p.metrics.Gather()
	if err != nil {
		p.node.cluster.noteFailure(fmt.Errorf("%s: gather metrics: %w", p.name, err))
		return 0
	}
	for _, family := range families {
		if family.GetName() != name {
			continue
		}
		sum := 0.0
		for _, m := range family.GetMetric() {
			if len(label) == 0 || m.GetLabel()[0].GetValue() == label[0] {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
		return sum
	}
	p.node.cluster.noteFailure(fmt.Errorf("%s: there is no metric %s", p.name, name))
	return 0
}
