package raftnode

import (
	"context"
	"fmt"
	"time"

	"tidemark/raftnode/internal/commits"
	"tidemark/raftnode/internal/question"
	"tidemark/raftnode/peer"
)

// peerService answers the requests of this node's peers.
type peerService struct{ node *Node }

var _ peer.Service = peerService{}

// Term implements peer.Service.
func (s peerService) Term(context.Context) (uint64, error) { return s.node.raft.CurrentTerm(), nil }

// ReadIndex implements peer.Service.
func (s peerService) ReadIndex(ctx context.Context, follower string, itsTerm uint64) (index, term uint64, err error) {
	return s.node.reads.IndexFor(ctx, follower, itsTerm)
}

// answer implements question.Handler.
func (s peerService) answer(from string, q question.Question) (a question.Answer, err error) {
	switch q.Kind {
	case question.Term:
		a.Term, err = s.Term(s.node.ctx)
	case question.ReadIndex:
		a.Index, a.Term, err = s.ReadIndex(s.node.ctx, from, q.Argument)
	case question.Commit:
		var committed commits.Entry
		committed, err = s.node.announcer.Next(s.node.ctx, s.node.raft.CurrentTerm(), q.Argument)
		a = question.Answer{Index: committed.Index, Term: committed.Term}
	default:
		err = fmt.Errorf("node %q knows no question of kind %d: upgrade it", s.node.cfg.NodeID, q.Kind)
	}
	return a, err
}

// Canvass implements peer.Service.
func (s peerService) Canvass(_ context.Context, candidate peer.Candidate) (bool, string, error) {
	granted, reason := s.node.elections.Answer(candidate)
	return granted, reason, nil
}

// Resign implements peer.Service.
func (s peerService) Resign(_ context.Context, _ string, term uint64) error {
	s.node.elections.Resigned(term)
	return nil
}

// Introduce implements peer.Service.
func (s peerService) Introduce(context.Context, peer.Introduction) (peer.Introduction, error) {
	return s.node.formation.introduction(), nil
}

// Info implements peer.Service.
func (s peerService) Info(context.Context) (peer.Info, error) { return s.node.info(), nil }

// info describes this node.
func (n *Node) info() peer.Info {
	// First: a sender that sees no transfer must see the state that the last one has left.
	var transfer peer.Info
	n.snapshots.describeTransfer(&transfer)
	_, leader := n.raft.LeaderWithID()
	applied := n.machine.Applied()
	info := peer.Info{
		NodeID:        n.cfg.NodeID,
		ClientAddress: n.cfg.ClientAddress,
		HTTPAddress:   n.cfg.HTTPAddress,
		Version:       n.cfg.Version,
		Term:          n.raft.CurrentTerm(),
		AppliedIndex:  applied.Index,
		CommitIndex:   n.raft.CommitIndex(),
		LastIndex:     n.raft.LastIndex(),
		Role:          n.role(),
		LeaderID:      string(leader),
		Level:         n.cfg.Levels.Supported,
		DiskLow:       n.retention.isDiskLow(),
		Drained:       n.drained.Load(),
		Standby:       n.IsStandby(),
		Behind:        n.pace.reason(),
		BacklogBytes:  n.fsm.backlog(),
		BacklogLimit:  n.pace.backlogLimit.Load(),
		Delay:         n.delays.Delay(),
		Distance:      n.leadership.slow.distance(),

		ReceivesSnapshot: transfer.ReceivesSnapshot,
		SnapshotBytes:    transfer.SnapshotBytes,
		SnapshotSum:      transfer.SnapshotSum,
		Transfer:         transfer.Transfer,

		RefusesSnapshot:    n.admission.refuses(),
		PostponedSnapshots: n.deliveries.postponed(),
	}
	info.MembershipIndex = applied.MembershipIndex
	if staleness := n.Staleness(); staleness != Never {
		info.Staleness = max(staleness, time.Nanosecond) // 0 would mean that it is unknown
	}
	for _, m := range n.members.peers() {
		m = n.addressWatch.atCurrentAddress(m)
		m.Incarnation, _ = n.registry.Known(m.ID)
		info.Members = append(info.Members, m)
	}
	if err := n.commits.stalled(); err != nil {
		info.CommitStall = err.Error()
	}
	if err := n.Ready(); err != nil {
		info.NotServingReason = err.Error()
	}
	return info
}
