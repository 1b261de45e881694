package proposer

import (
	"context"
	"fmt"

	"tidemark"
	"tidemark/internal/raftlog"
)

// Pending is a group of proposed commands whose outcome may not be known yet. One entry holds the
// whole group.
type Pending struct {
	commands [][]byte
	// bytes is the size of all commands.
	bytes int
	done  chan struct{}
	// result and err are written before done is closed.
	result raftlog.Proposal
	err    error
}

func newPending(group [][]byte) *Pending {
	p := &Pending{commands: group, done: make(chan struct{})}
	for _, command := range group {
		p.bytes += len(command)
	}
	return p
}

// check returns an *tidemark.InvalidError unless one entry can hold the group.
func (p *Pending) check() error {
	if n := len(p.commands); n != 1 && (n == 0 || n > raftlog.MaxGroupCommands || p.bytes > raftlog.MaxGroupBytes) {
		return tidemark.Invalid("group", "has %d commands with %d bytes; limit is 1 to %d commands and %d bytes",
			n, p.bytes, raftlog.MaxGroupCommands, raftlog.MaxGroupBytes)
	}
	for _, command := range p.commands {
		if n := len(command); n == 0 || n > maxCommandBytes {
			return tidemark.Invalid("command", "has %d bytes; limit is 1 to %d bytes", n, maxCommandBytes)
		}
	}
	return nil
}

func failedPending(err error) *Pending {
	p := newPending(nil)
	p.resolve(raftlog.Proposal{}, err)
	return p
}

func (p *Pending) resolve(result raftlog.Proposal, err error) {
	p.result, p.err = result, err
	close(p.done)
}

// Done returns a channel that is closed once the outcome is known.
func (p *Pending) Done() <-chan struct{} { return p.done }

// Wait returns the outcome. No command was applied if the error wraps tidemark.ErrNotLeader,
// ErrOverloaded, ErrStopping or ErrInvalid. If it wraps ErrOutcomeUnknown, as it does when ctx ends
// first, the commands may be applied, now or later.
func (p *Pending) Wait(ctx context.Context) (raftlog.Proposal, error) {
	select {
	case <-p.done:
		return p.result, p.err
	default:
	}
	select {
	case <-p.done:
		return p.result, p.err
	case <-ctx.Done():
		return raftlog.Proposal{}, fmt.Errorf("%w: %w", tidemark.ErrOutcomeUnknown, context.Cause(ctx))
	}
}
