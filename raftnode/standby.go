package raftnode

import (
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/raftlog/cluster"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/standby"
	"tidemark/raftnode/peer"
)

// ErrSuperseded ends a node that finds a standby of its cluster promoted. Open and Recover return it from then on.
var ErrSuperseded = standby.ErrSuperseded

// IsStandby reports whether this node is a standby; see Config.Standby.
func (n *Node) IsStandby() bool {
	if !n.markedStandby {
		return false
	}
	// A crash at the end of Recover leaves a voter with the mark. Before a node has caught up, the vote in its
	// configuration may be that of an earlier member with its id.
	return !n.standing.caughtUp.Load() || !membership.IsVoter(n.members.configuration(), n.cfg.NodeID)
}

// openStandby reads what the data directory says about standbys, and marks a new one as Config.Standby asks.
func (n *Node) openStandby() (err error) {
	dir := n.dir.Path()
	if err := standby.RefuseSuperseded(dir); err != nil {
		return err
	}
	if n.standbys, err = standby.OpenRoster(dir); err != nil {
		return err
	}
	if _, n.markedStandby, err = standby.ReadMark(dir); err != nil {
		return err
	}
	switch {
	case !n.cfg.Standby && !n.markedStandby:
		return nil
	case n.cluster.ShouldForm():
		return tidemark.Invalid("initial-cluster", "is not for a standby, which joins a cluster that exists")
	case n.markedStandby:
		return nil
	case hasData(n.logs, n.machine):
		n.logger.Warn("ignoring --standby: this node was promoted, or has joined without the flag")
		return nil
	}
	n.markedStandby = true
	return standby.Mark(dir, standby.ContactOf(n.dir))
}

// watchContact runs until the node stops. A directory that was moved is no copy once it has heard the leader.
func (n *Node) watchContact() {
	contact, _, _ := standby.ReadMark(n.dir.Path()) // Open has just read it, and a failure costs only a write
	here := standby.ContactOf(n.dir)
	moved := contact.Home != here.Home || contact.Born != here.Born
	standby.WatchContact(n.ctx, moved, n.raft.LastContact, n.recordContact)
}

// recordContact leaves a promotion what it needs to say how much may be lost.
func (n *Node) recordContact(heard time.Time) bool {
	now := n.clock.Now()
	contact := standby.ContactOf(n.dir)
	contact.Heard = now.Add(-time.Since(heard))
	if staleness := n.Staleness(); staleness != Never {
		contact.Complete = now.Add(-staleness)
	}
	err := standby.Mark(n.dir.Path(), contact)
	if err != nil {
		n.failures.Warn(n.logger, "contact", "cannot record when this standby last heard its leader", "error", err)
	}
	return err == nil
}

// standbyWatch keeps the roster up to date on every member, and exports the lags on the leader.
type standbyWatch struct {
	*environment
	roster  *standby.Roster
	members *memberView
	peers   *surveyor
	leads   func() bool
}

// run asks the non-voters until the node stops.
func (w *standbyWatch) run() {
	for pause.For(w.ctx, standby.Interval) {
		var nonVoters raft.Configuration
		var ids []string
		for _, server := range w.members.configuration().Servers {
			if server.Suffrage != raft.Voter {
				nonVoters.Servers = append(nonVoters.Servers, server)
				ids = append(ids, string(server.ID))
			}
		}
		asked := time.Now()
		if err := w.roster.Update(ids, w.peers.survey(w.ctx, nonVoters), asked); err != nil {
			w.failures.Warn(w.logger, "standbys", "cannot record which members are standbys", "error", err)
		}
	}
}

// describe completes the status of a member. info is its answer, if it is reachable.
func (w *standbyWatch) describe(m *cluster.Member, info peer.Info) {
	lag, known := w.roster.Lags()[m.ID]
	m.Standby = info.Standby || known && !m.Reachable
	switch {
	case !m.Standby:
	case info.Staleness > 0:
		m.StandbyLag = info.Staleness
	case lag.Measured:
		m.StandbyLag = time.Since(lag.Since)
	}
}

var standbyLagDesc = prometheus.NewDesc(metricsPrefix+"standby_lag_seconds",
	"How old the data of a standby may be, on the leader. Until that is measured, the time without a measurement.",
	[]string{"node_id"}, nil)

// Describe implements prometheus.Collector.
func (w *standbyWatch) Describe(out chan<- *prometheus.Desc) { out <- standbyLagDesc }

// Collect implements prometheus.Collector. A follower that is cut off would blame the standby.
func (w *standbyWatch) Collect(out chan<- prometheus.Metric) {
	if !w.leads() {
		return
	}
	for id, lag := range w.roster.Lags() {
		out <- prometheus.MustNewConstMetric(standbyLagDesc, prometheus.GaugeValue, time.Since(lag.Since).Seconds(), id)
	}
}
