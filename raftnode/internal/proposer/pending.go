package proposer

import (
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
)

// Pending is a group of proposed commands whose outcome may not be known yet. One entry holds the
// whole group, unless the group outweighs an entry.
type Pending struct {
	commands [][]byte
	// bytes is the size of all commands.
	bytes int
	done  chan struct{}
	// result and err are written before done is closed.
	result raftlog.Proposal
	err    error

	// loads has one item for each command.
	loads []weighed
	// weight is that of all commands at their arrival, and conversation that of the heaviest one.
	weight       int
	conversation tidemark.TimelineID
	heavy        bool
	// opening is Proposer.openings before the commands were weighed.
	opening uint64
	// claim is nil unless the group is one command that is vetted, or that gives users a role.
	claim *claim
	// ordered says that later groups of its caller stay behind it.
	ordered bool
	// arrival, due and place belong to the queue.
	arrival, due, place int

	// A part that was split off has rest. The rest has how many commands went before it, and their results.
	rest    *Pending
	went    int
	earlier []any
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

// weigh weighs the commands of a new group.
func (p *Pending) weigh(s *scale) {
	p.measure(s)
	heaviest := 0
	for i := range p.loads {
		load := &p.loads[i]
		weight := load.Weight
		if load.Alone { // it takes the turn of a whole entry, however little it writes
			weight = max(weight, entryWeight)
		}
		p.weight += weight
		p.heavy = p.heavy || weight > lightWeight*max(1, load.Parts)
		if weight > heaviest {
			heaviest = weight
			p.conversation = laneOf(&load.Load)
		}
	}
}

func (p *Pending) measure(s *scale) {
	p.loads = make([]weighed, len(p.commands))
	for i, command := range p.commands {
		p.loads[i] = s.measure(command)
	}
}

// split removes the first n commands, and returns them as a group that nobody waits for.
func (p *Pending) split(n int) *Pending {
	part := newPending(p.commands[:n])
	part.loads = p.loads[:n]
	part.rest = p
	p.commands = p.commands[n:]
	p.loads = p.loads[n:]
	p.bytes -= part.bytes
	p.went += n
	return part
}

func failedPending(err error) *Pending {
	p := newPending(nil)
	p.resolve(raftlog.Proposal{}, err)
	return p
}

func (p *Pending) resolve(result raftlog.Proposal, err error) {
	switch {
	case p.rest != nil:
		p.rest.earlier = append(p.rest.earlier, result.Results...)
	case p.went > 0 && (err != nil || len(p.earlier) < p.went):
		err = fmt.Errorf("%w: a heavy group was interrupted between two entries", tidemark.ErrOutcomeUnknown)
	case p.went > 0:
		result.Results = append(p.earlier, result.Results...)
	}
	p.result, p.err = result, err
	if p.claim != nil {
		p.claim.end(time.Duration(result.Applied - result.Committed))
	}
	close(p.done)
}

func (p *Pending) isDone() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// Done returns a channel that is closed once the outcome is known.
func (p *Pending) Done() <-chan struct{} { return p.done }

// Wait returns the outcome. No command was applied if the error wraps tidemark.ErrNotLeader,
// ErrNoLeader, ErrOverloaded, ErrStopping or ErrInvalid. If it wraps ErrOutcomeUnknown, as it does when ctx ends
// first, the commands may be applied, now or later.
func (p *Pending) Wait(ctx context.Context) (raftlog.Proposal, error) {
	if p.isDone() {
		return p.result, p.err
	}
	select {
	case <-p.done:
		return p.result, p.err
	case <-ctx.Done():
		return raftlog.Proposal{}, fmt.Errorf("%w: %w", tidemark.ErrOutcomeUnknown, context.Cause(ctx))
	}
}
