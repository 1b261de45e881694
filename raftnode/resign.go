package raftnode

import (
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/raftnode/internal/membership"
)

// resign asks the other voters to elect another leader. It needs neither Raft's main loop nor the
// disk, since either may be what hangs. This node proposes nothing more in this term. An election
// is safe at any time, and whoever wins has every committed entry.
func (n *Node) resign(term uint64, why string) {
	n.elections.resigned.Store(&resignation{term: term, at: time.Now(), told: time.Now()})
	n.metrics.resignations.Inc()
	n.leadership.Yield(term, fmt.Errorf("%w: this node asked for another leader: %s", tidemark.ErrNotLeader, why))
	n.sendResignation(term)
	// The logger may be what hangs.
	n.tasks.Go(func() { n.logger.Warn("asking the other voters to elect another leader", "term", term, "reason", why) })
}

func (n *Node) sendResignation(term uint64) {
	for _, v := range membership.Voters(n.members.configuration()) {
		if string(v.ID) == n.cfg.NodeID {
			continue
		}
		n.tasks.Go(func() {
			ctx, cancel := context.WithTimeout(n.ctx, n.cfg.PeerTimeout)
			defer cancel()
			client, err := n.clients.Get(string(v.ID), string(v.Address))
			if err == nil {
				err = client.Resign(ctx, n.cfg.NodeID, term)
			}
			if err != nil {
				n.logger.Debug("cannot ask a voter to elect another leader", "peer", v.ID, "error", err)
			}
		})
	}
}

// Resign implements peer.Service.
func (s peerService) Resign(_ context.Context, leader string, term uint64) error {
	s.node.elections.detector.conclude(leader, term, causeResigned, time.Now())
	s.node.elections.kick()
	return nil
}

// checkResignation makes a leader resign that cannot commit anything, or cannot report it, although
// its followers could. If it recovers before another node takes over, it continues to lead.
func (n *Node) checkResignation() {
	term := n.raft.CurrentTerm()
	if !n.leadership.Leads(term) {
		return
	}
	why, resigned := n.resignReason(), n.elections.resigned.Load()
	switch {
	case resigned == nil || resigned.term != term:
		if why != "" {
			n.resign(term, why)
		}
	case why == "" && n.logs.Busy() == 0 && time.Since(resigned.at) >= n.cfg.HeartbeatTimeout:
		n.leadership.UnlessTransferring(func() {
			n.elections.resigned.Store(nil)
			n.leadership.Resume()
			n.logger.Info("no other node took over, and this node has recovered: it continues to lead", "term", term)
		})
	case time.Since(resigned.told) >= n.cfg.HeartbeatTimeout/2:
		// A voter that was away may be needed for a majority.
		n.elections.resigned.Store(&resignation{term: term, at: resigned.at, told: time.Now()})
		n.sendResignation(term)
	}
}

// resignReason returns why this node should not lead, or "" if it can, or if the others have no
// majority without it.
func (n *Node) resignReason() string {
	if len(membership.Voters(n.members.configuration())) < 3 {
		return ""
	}
	if busy := n.logs.Busy(); busy >= n.resignAfter() {
		return fmt.Sprintf("its log has been waiting for the disk for %s", busy.Round(time.Millisecond))
	}
	if standing := n.watchdog.standstill(); standing != nil {
		return standing.Error()
	}
	return ""
}

// resignAfter is longer than a pause that disks recover from (up to two seconds), by just enough to
// leave time for an election in the same half second.
func (n *Node) resignAfter() time.Duration { return n.cfg.HeartbeatTimeout * 9 / 8 }
