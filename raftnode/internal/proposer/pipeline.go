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
	// last is the last group that was queued.
	last *Pending
	// heavy has the heavy groups that may not be done, the oldest first, and weight is their sum.
	heavy  []*Pending
	weight int
}

// maxPipelineWeight is the heavy work from which a pipeline holds its caller back. A caller that sends without waiting
// would otherwise be refused, or outwait its deadline in the queue.
const maxPipelineWeight = 2 * tidemark.MaxRecipients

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
	for len(p.heavy) > 0 && (p.weight > maxPipelineWeight || p.heavy[0].isDone()) {
		<-p.heavy[0].done
		p.weight -= p.heavy[0].weight
		p.heavy[0] = nil
		p.heavy = p.heavy[1:]
	}
	pending, epoch := p.proposer.enqueueWith(group, p.epoch, &p.last)
	if pending.heavy {
		p.heavy = append(p.heavy, pending)
		p.weight += pending.weight
	}
	if pending.isDone() && pending.err != nil {
		p.broken = fmt.Errorf("%w: an earlier proposal failed: %w", tidemark.ErrNotLeader, pending.err)
	}
	p.epoch = epoch
	return pending
}
