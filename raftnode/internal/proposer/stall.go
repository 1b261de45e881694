package proposer

import "tidemark/internal/raftlog"

// RefuseQueued refuses the commands that Raft has not received yet with reason, which must wrap an error that means
// "not applied". The node still leads. A new epoch begins, so that no pipeline continues after a refused command.
func (p *Proposer) RefuseQueued(reason error) {
	p.mu.Lock()
	if p.state != proposerOpen {
		p.mu.Unlock()
		return
	}
	refused := p.close(reason)
	p.state = proposerOpen
	if len(refused) > 0 {
		p.epoch++
	}
	p.mu.Unlock()
	for _, pending := range refused {
		pending.resolve(raftlog.Proposal{}, reason)
	}
}

// stall returns the error of Config.Stalled.
func (p *Proposer) stall() error {
	if p.stalled == nil {
		return nil
	}
	return p.stalled()
}
