package election

import (
	"fmt"
	"time"

	"tidemark"
	"tidemark/raftnode/internal/membership"
)

// Resign asks the other voters to elect another leader. It needs neither Raft's main loop nor the
// disk, since either may be what hangs. This node proposes nothing more in this term. An election
// is safe at any time, and whoever wins has every committed entry.
func (e *Elections) Resign(term uint64, why string) {
	e.resigned.Store(&resignation{term: term, at: time.Now(), told: time.Now()})
	e.cfg.Metrics.Resignations.Inc()
	e.Leadership.Yield(term, fmt.Errorf("%w: this node asked for another leader: %s", tidemark.ErrNotLeader, why))
	e.sendResignation(term)
	// The logger may be what hangs.
	e.Go(func() {
		e.cfg.Logger.Warn("asking the other voters to elect another leader", "term", term, "reason", why)
	})
}

func (e *Elections) sendResignation(term uint64) {
	for _, v := range membership.Voters(e.Members()) {
		if string(v.ID) == e.cfg.NodeID {
			continue
		}
		e.Go(func() {
			ctx, cancel := e.Clients.Within(e.Context, e.cfg.PeerTimeout, 1)
			defer cancel()
			client, err := e.Clients.Get(string(v.ID), string(v.Address))
			if err == nil {
				err = client.Resign(ctx, e.cfg.NodeID, term)
			}
			if err != nil {
				e.cfg.Logger.Debug("cannot ask a voter to elect another leader", "peer", v.ID, "error", err)
			}
		})
	}
}

// Resigned records that the leader of term has asked for the election of another one.
func (e *Elections) Resigned(term uint64) {
	e.detector.resigned(term)
	e.Kick()
}

// checkResignation makes a leader resign that cannot commit anything, or cannot report it, although
// its followers could. If it recovers before another node takes over, it continues to lead.
func (e *Elections) checkResignation() {
	term := e.Raft.CurrentTerm()
	if !e.Leadership.Leads(term) {
		return
	}
	why, resigned := e.ResignReason(), e.resigned.Load()
	switch {
	case resigned == nil || resigned.term != term:
		if why != "" {
			e.Resign(term, why)
		}
	case why == "" && e.Log.Busy() == 0 && time.Since(resigned.at) >= e.cfg.HeartbeatTimeout:
		e.Leadership.UnlessTransferring(func() {
			e.resigned.Store(nil)
			e.Leadership.Resume()
			e.cfg.Logger.Info("no other node took over, and this node has recovered: it continues to lead",
				"term", term)
		})
	case time.Since(resigned.told) >= e.cfg.HeartbeatTimeout/2:
		// A voter that was away may be needed for a majority.
		e.resigned.Store(&resignation{term: term, at: resigned.at, told: time.Now()})
		e.sendResignation(term)
	}
}

// ResignReason returns why this node should not lead, or "" if it can, or if the others have no
// majority without it.
func (e *Elections) ResignReason() string {
	if len(membership.Voters(e.Members())) < 3 {
		return ""
	}
	if busy := e.Log.Busy(); busy >= e.ResignAfter() {
		return fmt.Sprintf("its log has been waiting for the disk for %s", busy.Round(time.Millisecond))
	}
	if standing := e.Standstill(); standing != nil {
		return standing.Error()
	}
	return ""
}

// ResignAfter is longer than a pause that disks recover from (up to two seconds), by just enough to
// leave time for an election in the same half second.
func (e *Elections) ResignAfter() time.Duration { return e.cfg.HeartbeatTimeout * 9 / 8 }
