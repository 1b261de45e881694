package proposer

import (
	"context"
	"fmt"

	"tidemark"
	"tidemark/internal/raftlog"
)

// Propose queues a command and waits for its outcome. If ctx ends before the call, or while a heavy command waits for
// its turn, nothing was proposed.
func (p *Proposer) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	if err := ctx.Err(); err != nil {
		return raftlog.Proposal{}, fmt.Errorf("command was not proposed: %w", err)
	}
	pending := p.prepare([][]byte{command}, false)
	if pending.isVetted() {
		r, err := p.vetter.vet(ctx, pending, nil, p.vetter.barrier)
		if err != nil || !r.Writes {
			return p.answer(ctx, pending, &r, err)
		}
	}
	p.join(pending, 0, nil)
	proposal, err := pending.Wait(ctx)
	if err != nil && pending.heavy && p.withdraw(pending) {
		err = errOthersFirst(ctx)
		pending.resolve(proposal, err)
	}
	return proposal, err
}

func errOthersFirst(ctx context.Context) error {
	return fmt.Errorf("command was not proposed, because others came first: %w", ctx.Err())
}

// answer ends a vetted command that does not join the queue.
func (p *Proposer) answer(
	ctx context.Context, pending *Pending, r *raftlog.Rehearsal, err error,
) (proposal raftlog.Proposal, _ error) {
	proposal.Position = r.Position
	if err == nil && r.Record != nil {
		proposal, err = p.Propose(ctx, r.Record)
	}
	if err == nil {
		proposal.Results = []any{r.Result}
	}
	pending.resolve(proposal, err)
	return proposal, err
}

func (p *Proposer) withdraw(pending *Pending) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.notify() // others may have waited behind it
	return p.queue.withdraw(pending)
}

// ProposeAsync queues a command, in whichever epoch is the current one. Raft receives the commands in the order of
// these calls. They are not vetted.
func (p *Proposer) ProposeAsync(command []byte) *Pending {
	pending, _ := p.enqueue([][]byte{command}, 0)
	return pending
}

// enqueue is enqueueWith for the groups that keep the order of its calls.
func (p *Proposer) enqueue(group [][]byte, want uint64) (*Pending, uint64) {
	return p.enqueueWith(group, want, &p.lastAsync)
}

// enqueueWith is prepare and join.
func (p *Proposer) enqueueWith(group [][]byte, want uint64, last **Pending) (*Pending, uint64) {
	pending := p.prepare(group, last != nil)
	return pending, p.join(pending, want, last)
}

// prepare weighs a group of commands. It resolves one that no entry can hold.
func (p *Proposer) prepare(group [][]byte, ordered bool) *Pending {
	pending := newPending(group)
	if err := pending.check(); err != nil {
		return failedPending(err)
	}
	pending.ordered = ordered
	pending.opening = p.openings.Load()
	pending.weigh(p.scale)
	if p.vetter != nil && len(group) == 1 {
		pending.claim = p.vetter.claims.of(pending)
	}
	return pending
}

// join queues a prepared group or resolves it, and returns the epoch of the proposal. If want is not 0, it refuses the
// proposal in any other epoch. If last is not nil, the group stays behind *last, and then becomes that; mu guards it.
func (p *Proposer) join(pending *Pending, want uint64, last **Pending) (epoch uint64) {
	if len(pending.commands) == 0 { // prepare has refused it
		return want
	}
	if pending.claim != nil {
		pending.claim.open()
	}
	epoch, err := p.tryJoin(pending, want, last)
	if err != nil {
		pending.resolve(raftlog.Proposal{}, err)
	}
	return epoch
}

func (p *Proposer) tryJoin(pending *Pending, want uint64, last **Pending) (epoch uint64, err error) {
	stall := p.stall()
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.state == proposerClosed:
		return want, p.refusal
	case stall != nil:
		return want, stall
	case want != 0 && want != p.epoch:
		return want, fmt.Errorf("%w: leadership changed since the pipeline began", tidemark.ErrNotLeader)
	case pending.opening != p.openings.Load():
		pending.measure(p.scale)
	}
	if err := p.admit(pending, last); err != nil {
		p.metrics.Overloads.Add(float64(len(pending.commands)))
		return p.epoch, err
	}
	p.notify()
	return p.epoch, nil
}

// refusalNow returns why the proposer takes no command at all, or nil.
func (p *Proposer) refusalNow() error {
	stall := p.stall()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.state == proposerClosed {
		return p.refusal
	}
	return stall
}

// admit adds a group to the queue if that has room. The caller holds mu.
func (p *Proposer) admit(pending *Pending, last **Pending) error {
	q := &p.queue
	if q.commands+len(pending.commands) > p.maxCount || q.bytes+pending.bytes > p.maxBytes {
		return fmt.Errorf("%w: %d commands with %d bytes are queued already; limits are %d commands and %d bytes",
			tidemark.ErrOverloaded, q.commands, q.bytes, p.maxCount, p.maxBytes)
	}
	if last == nil {
		return q.add(pending, nil)
	}
	err := q.add(pending, *last)
	if err == nil {
		*last = pending
	}
	return err
}
