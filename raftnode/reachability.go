package raftnode

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// reachability holds the members that this node cannot reach.
type reachability struct {
	logger *slog.Logger

	mu          sync.Mutex
	unreachable map[string]*unreachablePeer
	// answered holds the time.Time at which each member last answered the question for its clock.
	answered sync.Map
}

// heard records that a member has answered.
func (r *reachability) heard(id string) { r.answered.Store(id, time.Now()) }

// lastHeard returns zero if the member has not answered since this node started.
func (r *reachability) lastHeard(id string) time.Time {
	at, _ := r.answered.Load(id)
	heard, _ := at.(time.Time)
	return heard
}

// unreachablePeer is a member that no dial has reached since.
type unreachablePeer struct {
	address string
	err     error
	since   time.Time
	// logged means that the log mentions it.
	logged bool
}

// unreachableLogDelay is how long a member may be unreachable before the log mentions it. A member
// that restarts is back by then.
const unreachableLogDelay = 5 * time.Second

// dialed records the result of a dial. If a member is reachable again and the log mentions that
// it was not, dialed returns its former state.
func (r *reachability) dialed(id, address string, err error) (former *unreachablePeer) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.unreachable[id]
	switch {
	case err == nil:
		delete(r.unreachable, id)
		if p != nil && p.logged {
			return p
		}
	case p == nil:
		if r.unreachable == nil {
			r.unreachable = map[string]*unreachablePeer{}
		}
		r.unreachable[id] = &unreachablePeer{address: address, err: err, since: time.Now()}
	default:
		p.address, p.err = address, err
	}
	return nil
}

// onDialed implements peer.Config.OnDialed. It records the result of a dial. A node that answers that it does not
// know this kind of connection was reached.
func (r *reachability) onDialed(id, address string, err error) {
	if refused, _ := errors.AsType[*peer.RefusedError](err); refused != nil && refused.Reason == peer.ReasonKind {
		err = nil
	}
	if former := r.dialed(id, address, err); former != nil {
		r.logger.Info("reached a member again", "peer", id, "address", address,
			"after", time.Since(former.since).Round(time.Second))
	}
}

// forget removes a member that left the cluster.
func (r *reachability) forget(id string) {
	r.answered.Delete(id)
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.unreachable, id)
}

// due returns the members that the log should mention now, by id.
func (r *reachability) due(now time.Time) map[string]unreachablePeer {
	r.mu.Lock()
	defer r.mu.Unlock()
	due := map[string]unreachablePeer{}
	for id, p := range r.unreachable {
		if !p.logged && now.Sub(p.since) >= unreachableLogDelay {
			p.logged = true
			due[id] = *p
		}
	}
	return due
}

// check returns an error if the member has been unreachable for longer than grace.
func (r *reachability) check(id string, grace time.Duration) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.unreachable[id]
	if p == nil || time.Since(p.since) < grace {
		return nil
	}
	return fmt.Errorf("not reached at %s since %s: %w", p.address, p.since.UTC().Format(time.RFC3339), p.err)
}

// Unreached describes the members that this node cannot reach: the address that it dialed, since
// when, and the error. It omits members that have been unreachable for less than
// Config.PeerTimeout.
func (n *Node) Unreached() []string { return n.addressWatch.unreached(n.cfg.PeerTimeout) }

// unreached describes the members that have been unreachable for longer than grace.
func (w *addressWatch) unreached(grace time.Duration) (all []string) {
	for _, server := range w.members.configuration().Servers {
		if err := w.reachability.check(string(server.ID), grace); err != nil {
			all = append(all, fmt.Sprintf("%s is %v", server.ID, err))
		}
	}
	return all
}

// noLeader returns an error with the likely reasons. Without a leader, every unreachable member
// counts.
func (w *addressWatch) noLeader() error {
	reasons := w.unreached(0)
	self, ok := membership.Find(w.members.configuration(), w.cfg.NodeID)
	if ok && string(self.Address) != w.cfg.RaftAdvertise && len(reasons) > 0 {
		reasons = append(reasons, fmt.Sprintf("this node has moved from %s to %s: "+
			"if the other members have moved too, run `tidemark recover --address` on each", self.Address,
			w.cfg.RaftAdvertise))
	}
	if len(reasons) == 0 {
		return tidemark.ErrNoLeader
	}
	return fmt.Errorf("%w; %s", tidemark.ErrNoLeader, strings.Join(reasons, "; "))
}

// reachabilityCollector exports which members this node cannot reach.
type reachabilityCollector struct {
	reachability *reachability
	members      *memberView
}

var unreachableDesc = prometheus.NewDesc(metricsPrefix+"unreachable_member",
	"1 for a member that this node does not reach.", []string{"node_id"}, nil)

// Describe implements prometheus.Collector.
func (c reachabilityCollector) Describe(out chan<- *prometheus.Desc) { out <- unreachableDesc }

// Collect implements prometheus.Collector.
func (c reachabilityCollector) Collect(out chan<- prometheus.Metric) {
	for _, server := range c.members.configuration().Servers {
		value := 0.0
		if c.reachability.check(string(server.ID), 0) != nil {
			value = 1
		}
		out <- prometheus.MustNewConstMetric(unreachableDesc, prometheus.GaugeValue, value, string(server.ID))
	}
}

// watchUnreachable logs each unreachable member once, and dials it until it is reached. Nothing
// else may dial it: older connections can survive a network fault that makes new ones fail.
func (w *addressWatch) watchUnreachable() {
	for pause.For(w.ctx, time.Second) {
		for id, p := range w.reachability.due(time.Now()) {
			w.logger.Warn("cannot reach a member", "peer", id, "address", p.address, "since", p.since,
				"error", p.err)
		}
		for _, m := range w.members.peers() {
			if w.reachability.check(m.ID, 0) == nil {
				continue
			}
			if conn, err := w.mux.Dial(w.ctx, peer.KindGRPC, m.ID, m.RaftAddress); err == nil {
				conn.Close()
			} else {
				w.findAddress(m)
			}
		}
	}
}

// findAddress asks the other members for the address of a member that this node cannot reach. Two
// members that have swapped addresses find each other only in this way: each dials itself instead
// of the other.
func (w *addressWatch) findAddress(m peer.Member) {
	tried := map[string]bool{w.atCurrentAddress(m).RaftAddress: true, w.cfg.RaftAdvertise: true}
	for _, info := range w.peers.survey(w.ctx, w.members.configuration()) {
		for _, known := range info.Members {
			if known.ID != m.ID || tried[known.RaftAddress] {
				continue
			}
			tried[known.RaftAddress] = true
			if w.checkClaim(m.ID, known.RaftAddress) {
				return
			}
		}
	}
}

// reachesLeader returns an error if this node hears from the leader but cannot reach it, for
// example because only one of the two addresses is right. Writes and linearizable reads on this
// node would fail.
func (w *addressWatch) reachesLeader() error {
	leader, known := w.leader.known()
	if !known || leader.ID == w.cfg.NodeID {
		return nil
	}
	if err := w.reachability.check(leader.ID, w.cfg.PeerTimeout); err != nil {
		return fmt.Errorf("%w that can be reached: %s leads, and is %w", tidemark.ErrNoLeader, leader.ID, err)
	}
	return nil
}
