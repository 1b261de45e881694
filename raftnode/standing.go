package raftnode

import (
	"strconv"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// standing lets a majority elect a leader although one of its voters has missed how another one joined, and no member
// that it knows is up to say so. DESIGN.md has the argument, under "Voters that missed a change".
type standing struct {
	*environment
	dir      *datadir.Directory
	members  *memberView
	registry *peer.FileRegistry
	// caughtUp says that this data directory has caught up with a leader once, in any process.
	caughtUp atomic.Bool
}

func (n *Node) newStanding() *standing {
	s := &standing{environment: n.environment, dir: n.dir, members: n.members, registry: n.registry}
	s.caughtUp.Store(datadir.HasCaughtUp(n.dir))
	return s
}

// markRetry is the pause after a failure to write the mark.
const markRetry = time.Second

// mark waits until the node has caught up, and records that in its data directory.
func (s *standing) mark(hasCaughtUp func() bool) {
	for wait := s.cfg.ProbeInterval; !s.caughtUp.Load() && pause.For(s.ctx, wait); {
		if !hasCaughtUp() {
			continue
		}
		if err := datadir.MarkCaughtUp(s.dir); err != nil {
			s.failures.Warn(s.logger, "caught up", "cannot record that this node has caught up", "error", err)
			wait = markRetry
			continue
		}
		s.caughtUp.Store(true)
	}
}

// Own implements peer.Standing. A directory that has never caught up may be replaying the log of an earlier member
// with its id, and would take that member's vote for its own.
func (s *standing) Own() peer.LogEnd {
	r := s.members.raft.Load()
	if r == nil || !s.caughtUp.Load() {
		return peer.LogEnd{}
	}
	// The end is read first: if it includes this node's removal, so does the configuration.
	end := logEnd(r)
	if !membership.IsVoter(s.members.configuration(), s.cfg.NodeID) {
		return peer.LogEnd{}
	}
	return end
}

// Yields implements peer.Standing. A node that has another leader learns the members from that one.
func (s *standing) Yields(id string, end peer.LogEnd) bool {
	r := s.members.raft.Load()
	if r == nil {
		return false
	}
	_, leader := r.LeaderWithID()
	return (leader == "" || string(leader) == id) && end.After(logEnd(r))
}

// Replace implements peer.Standing.
func (s *standing) Replace(id, incarnation string) error {
	if err := s.registry.Replace(id, incarnation); err != nil {
		return err
	}
	s.logger.Info("a member joined with a new data directory while this node was away", "peer", id)
	return nil
}

// logEnd returns the end that Raft compares for a vote. Only Stats has its term without reading the disk, which may
// hang while the node must still connect.
func logEnd(r *raft.Raft) peer.LogEnd {
	stats := r.Stats()
	endOf := func(what string) (end peer.LogEnd) {
		end.Term, _ = strconv.ParseUint(stats[what+"_term"], 10, 64)
		end.Index, _ = strconv.ParseUint(stats[what+"_index"], 10, 64)
		return end
	}
	log, snapshot := endOf("last_log"), endOf("last_snapshot")
	if snapshot.Index > log.Index {
		return snapshot
	}
	return log
}
