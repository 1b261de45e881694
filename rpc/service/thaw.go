package service

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

var (
	errThawInterrupted = fmt.Errorf("%w: a thaw was interrupted", tidemark.ErrArchiveUnavailable)
	errThawsWait       = fmt.Errorf("%w: too many writes wait for the object store", tidemark.ErrArchiveUnavailable)
)

// neededRun returns the run that a read or a command has asked for with its error, or nil.
func neededRun(err error) *query.Run {
	if needed, ok := errors.AsType[*query.ArchivedError](err); ok {
		return &needed.Run
	}
	return nil
}

// thawer brings back the runs that commands need.
type thawer struct {
	// archive may be nil.
	archive *archive.Archive
	node    raftlog.Proposer
	// waiting counts the bytes of large requests that wait for a thaw, and of late retries. Beyond maxBytes no more do.
	waiting  atomic.Int64
	maxBytes int64
}

// thawing calls do until it needs no run. It waits between the calls, where do has given back its room among the
// proposals. do must have changed nothing if it asks for a run.
func thawing[T any](ctx context.Context, t *thawer, do func(context.Context) (T, error)) (T, error) {
	for {
		result, err := do(ctx)
		run := neededRun(err)
		if run == nil {
			return result, err
		}
		if err := t.thaw(ctx, run); err != nil {
			return result, err
		}
	}
}

func (t *thawer) thaw(ctx context.Context, run *query.Run) error {
	if t.archive == nil {
		return run.Blame(archive.ErrNotConfigured)
	}
	size, _ := ctx.Value(requestBytesKey{}).(int64)
	defer t.waiting.Add(-size)
	if all := t.waiting.Add(size); size > 0 && all > max(size, t.maxBytes) {
		return run.Blame(errThawsWait)
	}
	err := t.archive.Thaw(ctx, t.node, run)
	if errors.Is(err, tidemark.ErrOutcomeUnknown) {
		return run.Blame(errThawInterrupted) // whatever has become of the thaw, the command was not applied
	}
	return err
}

// largeRequestBytes is the size from which a request counts in thawer.waiting. The archive lets only some hundred calls
// wait, so smaller ones add up to little.
const largeRequestBytes = 32 << 10

type requestBytesKey struct{}

func withRequestBytes(ctx context.Context, size int64) context.Context {
	if size < largeRequestBytes {
		return ctx
	}
	return context.WithValue(ctx, requestBytesKey{}, size)
}

// appendAgain proposes an append that has needed a run. Its id is in that run, so it is a duplicate or a conflict: it
// reaches no inbox, and its place among other appends does not matter.
func (ap *appender) appendAgain(ctx context.Context, command []byte) (Written[fsm.AppendResult], error) {
	return onLeader(ctx, ap.leader, func(ctx context.Context) (Written[fsm.AppendResult], error) {
		start := time.Now()
		w, err := propose[fsm.AppendResult](ctx, ap.proposer, command)
		if err == nil {
			w.Result, err = ap.appended(ctx, w.Result, time.Since(start))
		}
		return w, err
	})
}
