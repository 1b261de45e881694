package raftnode

import (
	"maps"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/overload/ratelog"
	"tidemark/raftnode/peer"
)

// stalledChecks is how many checks in a row may find a follower's log unchanged before the node
// reports it.
const stalledChecks = 3

// followerMonitor reports, on a leader, followers that stall and followers that answer again.
type followerMonitor struct {
	*environment
	raft    *raft.Raft
	members *memberView
	peers   *surveyor
	// sendsSnapshot reports whether a snapshot is being sent. The log of its receiver does not grow meanwhile.
	sendsSnapshot func() bool
	// waitsFor reports whether a member's next entries or snapshot wait. That member reports the reason itself.
	waitsFor func(id string) bool
}

// watchFollowers looks for stalled followers while this node leads: members that answer while their
// log does not grow. Replication to them is stuck (hashicorp/raft #612), and Raft itself never
// notices. MaxRPCsInFlight 1 avoids the known cause; this check reports unknown ones.
func (m *followerMonitor) watchFollowers() {
	var watch followerWatch
	every := time.NewTicker(max(5*time.Second, 2*m.cfg.HeartbeatTimeout))
	defer every.Stop()
	for {
		select {
		case <-every.C:
		case <-m.ctx.Done():
			return
		}
		if m.raft.State() != raft.Leader || m.sendsSnapshot() {
			watch = followerWatch{}
			m.metrics.stalledFollowers.Reset()
			continue
		}
		last := m.raft.LastIndex()
		infos := m.peers.survey(m.ctx, m.members.configuration())
		maps.DeleteFunc(infos, func(id string, _ peer.Info) bool { return m.waitsFor(id) })
		for id, stalled := range watch.look(last, infos) {
			value := 0.0
			if stalled {
				value = 1
				m.failures.Warn(m.logger, "stalled "+id,
					"a member answers, but its log does not grow; restart it, and then this node if that does not help",
					"peer", id, "its_last_index", watch.seen[id].last, "last_index", last)
			}
			m.metrics.stalledFollowers.WithLabelValues(id).Set(value)
		}
	}
}

// watchHeartbeats logs, on a leader, when a member answers heartbeats again. Raft itself logs when
// one stops answering.
func (m *followerMonitor) watchHeartbeats() {
	var lines ratelog.Lines[raft.ServerID]
	observations := make(chan raft.Observation, 16)
	observer := raft.NewObserver(observations, false, func(o *raft.Observation) bool {
		_, ok := o.Data.(raft.ResumedHeartbeatObservation)
		return ok
	})
	m.raft.RegisterObserver(observer)
	defer m.raft.DeregisterObserver(observer)
	for {
		select {
		case o := <-observations:
			id := o.Data.(raft.ResumedHeartbeatObservation).PeerID
			if omitted, due := lines.Due(id); due {
				m.logger.Info("a member answers heartbeats again", "peer", string(id), "omitted", omitted)
			}
		case <-m.ctx.Done():
			return
		}
	}
}

// followerWatch remembers the last log index of each follower.
type followerWatch struct{ seen map[string]followerProgress }

type followerProgress struct {
	last uint64
	// stood counts the checks in a row that found the follower's log unchanged and shorter than the
	// leader's.
	stood int
}

// look compares the followers with the previous check and reports for each whether it is stalled.
// leaderLast is the last index of the leader's log before the followers were asked.
func (w *followerWatch) look(leaderLast uint64, infos map[string]peer.Info) map[string]bool {
	stalled := map[string]bool{}
	next := map[string]followerProgress{}
	for id, info := range infos {
		now := followerProgress{last: info.LastIndex}
		// A former leader may be sending it a snapshot, which a restart would discard.
		due := info.LastIndex < leaderLast && !info.ReceivesSnapshot
		if before, ok := w.seen[id]; ok && before.last == info.LastIndex && due {
			now.stood = before.stood + 1
		}
		next[id] = now
		stalled[id] = now.stood >= stalledChecks
	}
	w.seen = next
	return stalled
}
