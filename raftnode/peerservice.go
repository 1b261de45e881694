package raftnode

import (
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/raftnode/peer"
)

// peerService answers the requests of this node's peers.
type peerService struct{ node *Node }

var _ peer.Service = peerService{}

// Term implements peer.Service.
func (s peerService) Term(context.Context) (term uint64, heard time.Duration, err error) {
	term = s.node.raft.CurrentTerm()
	heard = s.node.elections.HeardLeader(term)
	// The term is unchanged, so this node had not voted for a later leader when it heard this one.
	if s.node.raft.CurrentTerm() != term {
		heard = peer.NotHeard
	}
	return term, heard, nil
}

// ReadIndex implements peer.Service.
func (s peerService) ReadIndex(ctx context.Context, follower string, itsTerm uint64) (index, term uint64, err error) {
	return s.node.reads.IndexFor(ctx, follower, itsTerm)
}

// Canvass implements peer.Service.
func (s peerService) Canvass(_ context.Context, candidate peer.Candidate) (bool, string, error) {
	granted, reason := s.node.elections.Answer(candidate)
	return granted, reason, nil
}

// Resign implements peer.Service.
func (s peerService) Resign(_ context.Context, leader string, term uint64) error {
	s.node.elections.Resigned(leader, term)
	return nil
}

// Introduce implements peer.Service.
func (s peerService) Introduce(context.Context, peer.Introduction) (peer.Introduction, error) {
	return s.node.formation.introduction(), nil
}

// Info implements peer.Service.
func (s peerService) Info(context.Context) (peer.Info, error) {
	n := s.node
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
	}
	info.MembershipIndex = applied.MembershipIndex
	n.snapshots.describeTransfer(&info)
	for _, m := range n.members.peers() {
		m = n.atCurrentAddress(m)
		m.Incarnation, _ = n.registry.Known(m.ID)
		info.Members = append(info.Members, m)
	}
	if err := n.commitStall(); err != nil {
		info.CommitStall = err.Error()
	}
	if err := n.Ready(); err != nil {
		info.NotServingReason = err.Error()
	}
	return info, nil
}

// refused is called for each connection that this node or a peer refused.
func (n *Node) refused(r peer.Refusal) {
	n.metrics.refusals.WithLabelValues(r.Reason.String()).Inc()
	// A certificate that names only a host is refused until that host is known as a member's.
	if r.Inbound && (r.Reason == peer.ReasonNotMember || r.Reason == peer.ReasonTLS) {
		n.members.refresh()
	}
	// The peer may have been replaced while this node was away.
	if r.Inbound && r.Reason == peer.ReasonDialerChanged || !r.Inbound && r.Reason == peer.ReasonAcceptorChanged {
		n.members.refresh()
	}
	if r.OwnDataRolledBack() {
		go func() { // the caller must not be blocked
			err := fmt.Errorf("%w: %s", tidemark.ErrRolledBack, r.Detail)
			if markErr := n.age.MarkRolledBack(); markErr != nil {
				err = fmt.Errorf("%w (%v; do not start the node again)", err, markErr)
			}
			n.cfg.Fatal(err)
		}()
		return
	}
	if !r.OwnDataReplaced() {
		return
	}
	err := fmt.Errorf("%w: node %s of cluster %s knows %s with another data directory, "+
		"and this node has lost its earlier votes and acknowledgements with it, "+
		"so it must not take part under this id. %s. If you meant another cluster, correct the address of %s",
		tidemark.ErrDataLost, r.Peer, r.Cluster, n.cfg.NodeID, n.cfg.lostDisk(), r.Peer)
	switch {
	case r.Inbound:
		// Any node can claim that. If it is true, this node's own connections are refused too.
		if _, due := n.replacedWarnings.Due(r.Inbound); due {
			n.logger.Warn("a node that dialed this one refused it", "error", err)
		}
	case n.machine.Applied().Index > 0:
		// A leader has sent entries to this very directory, so the cluster knows it. The peer has
		// missed that this node left and came back, and will learn it from the other members.
		if _, due := n.replacedWarnings.Due(r.Inbound); due {
			n.logger.Warn("a peer does not know yet that this node joined with a new data directory; "+
				"if that does not change while the peer is up, `tidemark rebuild` lets this node join again",
				"peer", r.Peer, "detail", r.Detail)
		}
	default:
		go n.cfg.Fatal(err) // the caller must not be blocked
	}
}
