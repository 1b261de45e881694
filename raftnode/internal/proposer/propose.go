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
	pending, _ := p.enqueueWith([][]byte{command}, 0, nil)
	proposal, err := pending.Wait(ctx)
	if err != nil && pending.heavy && p.withdraw(pending) {
		return proposal, fmt.Errorf("command was not proposed, because others came first: %w", ctx.Err())
	}
	return proposal, err
}

func (p *Proposer) withdraw(pending *Pending) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.notify() // others may have waited behind it
	return p.queue.withdraw(pending)
}

// ProposeAsync queues a command, in whichever epoch is the current one. Raft receives the commands in the order of
// these calls.
func (p *Proposer) ProposeAsync(command []byte) *Pending {
	pending, _ := p.enqueue([][]byte{command}, 0)
	return pending
}

// enqueue is enqueueWith for the groups that keep the order of its calls.
func (p *Proposer) enqueue(group [][]byte, want uint64) (*Pending, uint64) {
	return p.enqueueWith(group, want, &p.lastAsync)
}

// enqueueWith queues a group of commands, and returns the epoch of the proposal. If want is not 0, it refuses the
// proposal in any other epoch. If last is not nil, the group stays behind *last, and then becomes that; mu guards it.
func (p *Proposer) enqueueWith(group [][]byte, want uint64, last **Pending) (*Pending, uint64) {
	pending := newPending(group)
	if err := pending.check(); err != nil {
		return failedPending(err), want
	}
	pending.ordered = last != nil
	opening := p.openings.Load()
	pending.weigh(p.scale)
	stall := p.stall()
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.state == proposerClosed:
		return failedPending(p.refusal), want
	case stall != nil:
		return failedPending(stall), want
	case want != 0 && want != p.epoch:
		return failedPending(fmt.Errorf("%w: leadership changed since the pipeline began", tidemark.ErrNotLeader)), want
	case opening != p.openings.Load():
		pending.measure(p.scale)
	}
	if err := p.admit(pending, last); err != nil {
		p.metrics.Overloads.Add(float64(len(group)))
		return failedPending(err), p.epoch
	}
	p.notify()
	return pending, p.epoch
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
