package proposer

import (
	"fmt"
	"sync"

	"tidemark"
	"tidemark/internal/raftlog"
)

// pipeline is a raftlog.Pipeline. A caller that retries the failed commands in order, by a new
// pipeline, keeps their order. Proposer.ProposeAsync keeps it only while the node leads without
// interruption and is not overloaded.
type pipeline struct {
	proposer *Proposer

	mu    sync.Mutex
	epoch uint64
	// broken is the reason why the pipeline refuses commands, or nil.
	broken error
}

// NewPipeline returns a pipeline, which needs no closing.
func (p *Proposer) NewPipeline() raftlog.Pipeline { return &pipeline{proposer: p} }

// ProposeAsync implements raftlog.Pipeline. It is safe for concurrent use, but concurrent calls have
// no defined order.
func (p *pipeline) ProposeAsync(group ...[]byte) raftlog.Pending {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.broken != nil {
		return failedPending(p.broken)
	}
	pending, epoch := p.proposer.enqueue(group, p.epoch)
	select {
	case <-pending.done:
		if pending.err != nil {
			p.broken = fmt.Errorf("%w: an earlier proposal failed: %w", tidemark.ErrNotLeader, pending.err)
		}
	default:
	}
	p.epoch = epoch
	return pending
}
