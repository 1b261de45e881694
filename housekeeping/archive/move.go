package archive

import (
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

// proposeTimeout bounds a command of the archive's own.
const proposeTimeout = 10 * time.Second

// Plan returns what a policy asks for next in a timeline; see pebblestore.Archive.Plan.
func (a *Archive) Plan(
	id tidemark.TimelineID, p *tidemark.Policy, now tidemark.Time, from tidemark.SeqID,
) (query.RunPlan, error) {
	return a.store.Archive().Plan(id, p, now, from)
}

// Move writes the object of a planned run, reads it back, and has the cluster replace the entries by the run. It
// returns false if they have changed since the plan. Claim must come before.
//
// It never deletes its object: after an error a run may have it. The sweep finds it if none does.
func (a *Archive) Move(ctx context.Context, plan *query.RunPlan) (moved bool, err error) {
	state, err := a.store.Archive().State()
	if err != nil {
		return false, err
	}
	run, data := plan.Run, a.objects.encoder().EncodeAll(plan.Content, nil)
	run.Object.Owner, run.Object.Generation = a.own(&state), state.Generation
	run.Object.Random, run.Stored = random64(), uint64(len(data))
	if err = a.objects.put(ctx, run.Object.String(), data); err == nil && !plantedUnverified() {
		err = a.readBack(ctx, &run, data)
	}
	if err := a.failures.outcome(ctx, moving, err); err != nil {
		return false, err
	}
	command := fsm.Archive{
		Object: run.Object.String(), First: run.First, Hash: run.Hash, Stored: run.Stored, Referenced: plan.Referenced,
	}
	if moved, err = propose(ctx, a.node, command.Encode()); moved {
		a.moved.Add(1)
	}
	return moved, err
}

// readBack returns an error unless this node and a majority of the voters find the object in their own locations.
func (a *Archive) readBack(ctx context.Context, run *query.Run, written []byte) error {
	content, err := a.objects.read(ctx, run)
	if err == nil {
		err = pebblestore.VerifyRun(content)
	}
	if err != nil {
		return bucketError{fmt.Errorf("read back %s: %w", run.Object, err)}
	}
	return a.witness(ctx, run.Object.String(), written)
}

// propose has a command of the archive applied, and returns false if it was stale.
func propose(ctx context.Context, node raftlog.Proposer, command []byte) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	proposal, err := node.Propose(ctx, command)
	if err != nil {
		return false, err
	}
	result, ok := proposal.Result().(fsm.ArchiveResult)
	if !ok {
		return false, fmt.Errorf("a command of the archive has the result %T", proposal.Result())
	}
	return !result.Stale && result.Err == nil, result.Err
}

// Thaw brings a run back into the store, through a proposer of this node, unless it is gone. Thaws take turns, so that
// many callers put a run into the log once, and appends get in between.
func (a *Archive) Thaw(ctx context.Context, through raftlog.Proposer, run *query.Run) error {
	until := giveUpAt(ctx)
	content, err := a.fetch(ctx, run, until)
	if content == nil {
		return err
	}
	patient, cancel := context.WithDeadline(ctx, until)
	defer cancel()
	if !take(patient, a.thawing) {
		return run.Blame(errBusy)
	}
	defer func() { <-a.thawing }()
	if needed, err := a.store.Archive().HasRun(run.Object); !needed {
		return err
	}
	thawed, err := propose(ctx, through, fsm.Thaw{Object: run.Object.String(), Content: content.Encoded}.Encode())
	if thawed {
		a.thawed.Add(1)
	}
	return err
}
