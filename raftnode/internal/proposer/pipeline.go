package proposer

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"tidemark"
	"tidemark/internal/raftlog"
)

// pipeline is a raftlog.Pipeline. A caller that retries the failed commands in order, by a new
// pipeline, keeps their order. Proposer.ProposeAsync keeps it only while the node leads without
// interruption and is not overloaded.
//
// A command that may have to wait outside the queue is held, and so are all groups behind it. One goroutine vets and
// queues the held groups in order. Those that it takes together share one read barrier.
type pipeline struct {
	proposer *Proposer
	// broken is the reason why the pipeline refuses commands, or nil.
	broken atomic.Pointer[error]

	// calls is held during ProposeAsync.
	calls sync.Mutex
	// newest is the last group of the caller.
	newest *Pending
	// heavy has the heavy groups that may not be done, the oldest first, and weight is their sum.
	heavy  []*Pending
	weight int

	mu   sync.Mutex
	held []*Pending
	// draining says that the goroutine runs. It then owns epoch and last. Otherwise ProposeAsync does.
	draining bool

	epoch uint64
	// last is the last group that was queued.
	last *Pending
}

// maxPipelineWeight is the heavy work from which a pipeline holds its caller back. A caller that sends without waiting
// would otherwise be refused, or outwait its deadline in the queue.
const maxPipelineWeight = 2 * tidemark.MaxRecipients

// NewPipeline returns a pipeline, which needs no closing.
func (p *Proposer) NewPipeline() raftlog.Pipeline { return &pipeline{proposer: p} }

// ProposeAsync implements raftlog.Pipeline. It is safe for concurrent use, but concurrent calls have
// no defined order.
func (p *pipeline) ProposeAsync(group ...[]byte) raftlog.Pending {
	p.calls.Lock()
	defer p.calls.Unlock()
	if broken := p.broken.Load(); broken != nil {
		return failedPending(*broken)
	}
	for len(p.heavy) > 0 && (p.weight > maxPipelineWeight || p.heavy[0].isDone()) {
		<-p.heavy[0].done
		p.weight -= p.heavy[0].weight
		p.heavy[0] = nil
		p.heavy = p.heavy[1:]
	}
	pending := p.proposer.prepare(group, true)
	vetted := pending.isVetted()
	writes := !vetted || p.proposer.vetter.try(pending, p.newest).Writes
	if pending.heavy && writes {
		p.heavy = append(p.heavy, pending)
		p.weight += pending.weight
	}
	p.newest = pending
	if !p.hold(pending, !writes || vetted && pending.claim.load.Own) {
		p.join(pending)
	}
	return pending
}

// hold passes a group to the goroutine if it may have to wait, or if others are held. It reports whether it did.
func (p *pipeline) hold(pending *Pending, mayWait bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if mayWait && !p.draining {
		p.draining = true
		go p.drain()
	}
	if p.draining {
		p.held = append(p.held, pending)
	}
	return p.draining
}

func (p *pipeline) takeHeld() (held []*Pending) {
	p.mu.Lock()
	defer p.mu.Unlock()
	held, p.held = p.held, nil
	p.draining = len(held) > 0
	return held
}

func (p *pipeline) drain() {
	v := p.proposer.vetter
	for held := p.takeHeld(); len(held) > 0; held = p.takeHeld() {
		once := sync.OnceValue(func() error { return v.barrier(v.life) })
		barrier := func(context.Context) error { return once() }
		for _, pending := range held {
			if p.broken.Load() != nil || !pending.isVetted() {
				p.join(pending)
			} else if r, err := v.vet(v.life, pending, p.last, barrier); err == nil && r.Writes {
				p.join(pending)
			} else {
				_, err = p.proposer.answer(v.life, pending, &r, err)
				p.breakBy(err)
			}
		}
	}
}

// join queues a group, unless an earlier one has failed.
func (p *pipeline) join(pending *Pending) {
	switch broken := p.broken.Load(); {
	case broken == nil:
		p.epoch = p.proposer.join(pending, p.epoch, &p.last)
	case !pending.isDone():
		pending.resolve(raftlog.Proposal{}, *broken)
	}
	if pending.isDone() {
		p.breakBy(pending.err)
	}
}

// breakBy has the pipeline refuse all further groups, unless err is nil.
func (p *pipeline) breakBy(err error) {
	if err != nil && p.broken.Load() == nil {
		p.broken.Store(new(fmt.Errorf("%w: an earlier proposal failed: %w", tidemark.ErrNotLeader, err)))
	}
}
