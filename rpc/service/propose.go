package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.opentelemetry.io/otel/trace"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// Written is the outcome of a write.
type Written[T any] struct {
	// Result is what the state machine answered; its Err is nil.
	Result T
	// Position is where a session read shows the write.
	Position tidemark.Position
}

// proposer takes commands through admission to the log, and traces their steps.
type proposer struct {
	node      raftlog.Proposer
	admission *admission
	// tracer may be nil.
	tracer trace.Tracer
}

// propose has the cluster apply a command, and returns its result. The caller has asked before
// whether the cluster understands the command.
func propose[T any](ctx context.Context, pr *proposer, command []byte) (w Written[T], err error) {
	if err := pr.admission.enterProposer(ctx, 1); err != nil {
		return w, err
	}
	defer pr.admission.proposals.release(ctx, 1)
	start := time.Now()
	proposal, err := pr.node.Propose(ctx, command)
	if err != nil {
		return w, pr.admission.countRefusal(err)
	}
	pr.traceSteps(ctx, start, &proposal)
	w.Position = proposal.Position
	w.Result, err = resultOf[T](proposal)
	return w, err
}

// resultOf returns the result of a command whose results have type T.
func resultOf[T any](proposal raftlog.Proposal) (T, error) {
	return resultAs[T](proposal.Result())
}

// resultAs returns the result of one command of a group. The error of one that needs a run has a neededRun.
func resultAs[T any](given any) (T, error) {
	result, ok := given.(T)
	if ok {
		return result, nil
	}
	if archived, ok := given.(fsm.ArchivedResult); ok {
		return result, archived.Run.Blame(&query.ArchivedError{Run: archived.Run})
	}
	// Something was applied, and nobody here can say what.
	return result, errors.Join(tidemark.ErrOutcomeUnknown, fmt.Errorf("the state machine answered with a %T", given))
}
