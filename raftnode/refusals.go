package raftnode

import (
	"fmt"

	"tidemark"
	"tidemark/internal/overload/ratelog"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/standby"
	"tidemark/raftnode/peer"
)

// refusalHandler draws the conclusions from refused connections. It ends the process if the peers refuse this node's
// own data directory for good, or if a standby has replaced its cluster.
type refusalHandler struct {
	*environment
	logs     Logs
	members  *memberView
	age      *datadir.Age
	standbys *standby.Roster
	fence    *Fence
	// replacedWarnings limits how often peers can make this node log that they refuse its data
	// directory, by whether the peer dialed.
	replacedWarnings ratelog.Lines[bool]
}

// refused is called for each connection that this node or a peer refused.
func (h *refusalHandler) refused(r peer.Refusal) {
	h.metrics.refusals.WithLabelValues(r.Reason.String()).Inc()
	// A certificate that names only a host is refused until that host is known as a member's.
	if r.Inbound && (r.Reason == peer.ReasonNotMember || r.Reason == peer.ReasonTLS) {
		h.members.refresh()
	}
	if !r.Inbound && r.Reason == peer.ReasonNotMember {
		h.members.disowned.Store(h.logs.LastIndex() + 1)
	}
	// The peer may have been replaced while this node was away.
	if r.Inbound && r.Reason == peer.ReasonDialerChanged || !r.Inbound && r.Reason == peer.ReasonAcceptorChanged {
		h.members.refresh()
	}
	// Only the standby at its own address counts. A recovered copy elsewhere must not stop its original.
	if _, isStandby := h.standbys.Lags()[r.Peer]; isStandby && r.Recovered {
		h.fence.sighted(r.Peer, r.Cluster)
	}
	if r.OwnDataRolledBack() {
		go func() { // the caller must not be blocked
			err := fmt.Errorf("%w: %s", tidemark.ErrRolledBack, r.Detail)
			if markErr := h.age.MarkRolledBack(); markErr != nil {
				err = fmt.Errorf("%w (%v; do not start the node again)", err, markErr)
			}
			h.cfg.Fatal(err)
		}()
		return
	}
	if !r.OwnDataReplaced() {
		return
	}
	err := fmt.Errorf("%w: node %s of cluster %s knows %s with another data directory, "+
		"and this node has lost its earlier votes and acknowledgements with it, "+
		"so it must not take part under this id. %s. If you meant another cluster, correct the address of %s",
		tidemark.ErrDataLost, r.Peer, r.Cluster, h.cfg.NodeID, h.cfg.lostDisk(), r.Peer)
	switch {
	case r.Inbound:
		// Any node can claim that. If it is true, this node's own connections are refused too.
		if _, due := h.replacedWarnings.Due(r.Inbound); due {
			h.logger.Warn("a node that dialed this one refused it", "error", err)
		}
	case h.logs.LastIndex() > 1 || h.machine.Applied().Index > 0: // a node that forms a cluster writes entry 1 itself
		// A leader has sent entries to this very directory, so the cluster knows it. The peer has
		// missed that this node left and came back, and will learn it from the other members.
		if _, due := h.replacedWarnings.Due(r.Inbound); due {
			h.logger.Warn("a peer does not know yet that this node joined with a new data directory; "+
				"if that does not change while the peer is up, `tidemark rebuild` lets this node join again",
				"peer", r.Peer, "detail", r.Detail)
		}
	default:
		go h.cfg.Fatal(err) // the caller must not be blocked
	}
}
