package housekeeping

import (
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
)

// A command that fails concerns only its item: its conversation has a full queue or a long one, or it would take disk
// space. The job sets that item aside, and goes on with the others. Only an unproposed error ends the job's step.

// proposeTimeout bounds one command.
const proposeTimeout = 10 * time.Second

// unproposed is the error of a command that would have failed for any item.
type unproposed struct{ error }

func (e unproposed) Unwrap() error { return e.error }

func isUnproposed(err error) bool {
	_, is := errors.AsType[unproposed](err)
	return is
}

// judged wraps the error of a proposal, which may be nil, if it concerns all items. ctx is that of the job.
func judged(ctx context.Context, err error) error {
	if errors.Is(err, tidemark.ErrOverloaded) { // also if a pipeline has broken by a refusal that came late
		return err
	}
	if err != nil && ctx.Err() != nil || errors.Is(err, tidemark.ErrNotLeader) ||
		errors.Is(err, tidemark.ErrNoLeader) || errors.Is(err, tidemark.ErrStopping) {
		return unproposed{err}
	}
	return err
}

// propose proposes one command. It ignores the result: what the command asks for may have become needless meanwhile.
func (k *Keeper) propose(ctx context.Context, command []byte) error {
	_, err := k.proposeFor(ctx, command)
	return err
}

func (k *Keeper) proposeFor(ctx context.Context, command []byte) (result any, err error) {
	limited, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	proposal, err := k.Node.Propose(limited, command)
	if err != nil {
		return nil, judged(ctx, err)
	}
	return proposal.Result(), nil
}

// proposeEach proposes the commands of several items together. A pipeline refuses all that follows a refusal, so those
// get a new one.
func proposeEach(ctx context.Context, node Node, commands [][]byte) []raftlog.Pending {
	pipeline, pending := node.NewPipeline(), make([]raftlog.Pending, len(commands))
	for i, command := range commands {
		pending[i] = pipeline.ProposeAsync(command)
		select {
		case <-pending[i].Done():
			if _, err := pending[i].Wait(ctx); err != nil {
				pipeline = node.NewPipeline()
			}
		default:
		}
	}
	return pending
}

// await gives each command its own time, since heavy ones before it are applied one by one.
func await(ctx context.Context, p raftlog.Pending) (raftlog.Proposal, error) {
	limited, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	proposal, err := p.Wait(limited)
	return proposal, judged(ctx, err)
}
