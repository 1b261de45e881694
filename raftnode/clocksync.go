package raftnode

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/proposer"
	"tidemark/raftnode/peer"
)

// clockInterval is how often a node asks the other members for their clocks.
const clockInterval = time.Second

// Now returns this node's copy of the cluster clock. The leader stamps entries with it. It does not
// jump when a wall clock is stepped.
func (n *Node) Now() time.Time {
	if plantedWallClock() {
		return n.cfg.Clock()
	}
	return n.clock.now().Go()
}

// AgreedTime returns Now for code that deletes data by age. The error says why nothing may be
// deleted by age now: the wall clocks of a majority disagree with the cluster clock, or the node
// cannot tell yet.
func (n *Node) AgreedTime() (time.Time, error) {
	if plantedTrustedClock() {
		return n.Now(), nil
	}
	return n.Now(), n.clock.disagreement(membership.VoterIDs(n.members.configuration()))
}

// ResetClock sets the cluster clock to the median of the voters' wall clocks at once, and returns
// how far that moved it. An operator calls it to vouch for those clocks: from then on, data that is
// old by the new time may be deleted. It works on the leader only and returns tidemark.ErrNotLeader
// elsewhere. Pending lists its other errors. After any error it can be called again.
func (n *Node) ResetClock(ctx context.Context) (moved time.Duration, err error) {
	if !n.IsLeader() {
		return 0, tidemark.ErrNotLeader
	}
	n.askClocks()
	moved = n.clock.reset(membership.VoterIDs(n.members.configuration()))
	n.logger.Warn("the cluster clock was reset by an operator", "moved", moved)
	// If all nodes stop, the clock restarts no earlier than the time of the last entry.
	_, err = n.Propose(ctx, n.cfg.Noop)
	return moved, err
}

// watchClocks asks the other members for their clocks until the node stops.
func (n *Node) watchClocks() {
	wrong := false
	for settled := false; ; {
		n.askClocks()
		if n.clock.isStarted() {
			wrong = n.reportClock(wrong)
		}
		if !settled && n.clock.hasSettled() {
			settled = true
			// If the file remains, the next start only waits needlessly.
			_ = os.Remove(filepath.Join(n.dir.Path(), unsettledFile))
		}
		if !pause.For(n.ctx, clockInterval) {
			return
		}
	}
}

// reportClock logs when this machine's wall clock becomes wrong, and when it is right again.
func (n *Node) reportClock(was bool) (wrong bool) {
	limit := tidemark.MaxClockSkew
	if was {
		limit /= 2 // a clock that is off by about the limit is logged once
	}
	ahead, _, _ := n.clock.offset(n.cfg.NodeID)
	wrong = ahead.Abs() > limit
	switch {
	case wrong && !was:
		n.logger.Warn("this machine's clock differs from the cluster clock; check the time service of every member",
			"ahead", ahead)
	case was && !wrong:
		n.logger.Info("this machine's clock agrees with the cluster clock again", "ahead", ahead)
	}
	return wrong
}

// askClocks asks all other members for their clocks, and adjusts the cluster clock if this node
// leads. It returns when all have answered, after PeerTimeout at the latest.
func (n *Node) askClocks() {
	c := n.members.configuration()
	var asking sync.WaitGroup
	for _, server := range c.Servers {
		if string(server.ID) != n.cfg.NodeID {
			asking.Go(func() { n.askClock(string(server.ID), string(server.Address)) })
		}
	}
	asking.Wait()
	if n.IsLeader() {
		n.clock.steer(membership.VoterIDs(c))
	}
}

// askClock asks one member. The clock of a member stays unknown if it does not answer or runs a
// version without clocks.
func (n *Node) askClock(id, address string) {
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.PeerTimeout)
	defer cancel()
	client, err := n.clients.Get(id, address)
	if err != nil {
		return
	}
	asked := n.cfg.Elapsed()
	clocks, err := client.Clock(ctx)
	if err != nil {
		return
	}
	n.reachability.answered.Store(id, time.Now())
	leader, _ := n.Leader()
	n.clock.hear(id, clocks, asked, n.cfg.Elapsed(), leader.ID == id && !n.IsLeader())
}

// Clock implements peer.Service.
func (s peerService) Clock(context.Context) (peer.Clocks, error) { return s.node.clock.clocks(), nil }

// unsettledFile exists until the cluster clock has settled. It holds the time of the last entry
// before that.
const unsettledFile = "UNSETTLED"

// lastSettled returns the time of the last entry that was stamped by a settled clock. A clock that
// had not settled when the process ended cannot confirm its own time. lastStamp defines the result
// if there is no such entry.
func (n *Node) lastSettled() (last tidemark.Time, err error) {
	name := filepath.Join(n.dir.Path(), unsettledFile)
	if err := datadir.ReadSmallFile(name, &last); !errors.Is(err, fs.ErrNotExist) {
		return last, err
	}
	if last, err = n.lastStamp(); err != nil || last == tidemark.NoTime {
		return last, err
	}
	return last, datadir.WriteSmallFile(name, last)
}

// lastStamp returns the server time of the last command in the log. If the log has none, as after a
// restore, it returns the time of the state, which is 1970 if unknown, or NoTime if there is no
// state.
func (n *Node) lastStamp() (tidemark.Time, error) {
	var entry raft.Log
	for index := n.logs.LastIndex(); index > 0 && index >= n.logs.FirstIndex(); index-- {
		if err := n.logs.Log().GetLog(index, &entry); err != nil {
			return 0, fmt.Errorf("read the time of log entry %d: %w", index, err)
		}
		if entry.Type != raft.LogCommand {
			continue
		}
		_, commands, err := proposer.OpenEntry(entry.Data)
		if err != nil {
			return 0, fmt.Errorf("read the time of log entry %d: %w", index, err)
		}
		return n.cfg.TimeOf(commands)
	}
	if hasData(n.logs, n.machine) {
		return n.machine.Applied().Time, nil
	}
	return tidemark.NoTime, nil
}

// clockCollector exports the clocks of all members, as this node sees them.
type clockCollector struct{ node *Node }

var (
	clockOffset = prometheus.NewDesc(metricsPrefix+"clock_offset_seconds",
		"By how much the wall clock of a member is ahead of the cluster clock.", []string{"node_id"}, nil)
	clockError = prometheus.NewDesc(metricsPrefix+"clock_error_seconds",
		"How far off clock_offset_seconds may be, to either side.", []string{"node_id"}, nil)
	clockAgreed = prometheus.NewDesc(metricsPrefix+"clock_agreed",
		"1 while the clocks of a majority agree with the cluster clock; otherwise nothing is deleted by age.", nil, nil)
)

// Describe implements prometheus.Collector.
func (c clockCollector) Describe(out chan<- *prometheus.Desc) {
	out <- clockOffset
	out <- clockError
	out <- clockAgreed
}

// Collect implements prometheus.Collector.
func (c clockCollector) Collect(out chan<- prometheus.Metric) {
	for _, server := range c.node.members.configuration().Servers {
		if ahead, within, known := c.node.clock.offset(string(server.ID)); known {
			out <- prometheus.MustNewConstMetric(clockOffset, prometheus.GaugeValue, ahead.Seconds(), string(server.ID))
			out <- prometheus.MustNewConstMetric(clockError, prometheus.GaugeValue, within.Seconds(), string(server.ID))
		}
	}
	agreed := 1.0
	if _, err := c.node.AgreedTime(); err != nil {
		agreed = 0
	}
	out <- prometheus.MustNewConstMetric(clockAgreed, prometheus.GaugeValue, agreed)
}
