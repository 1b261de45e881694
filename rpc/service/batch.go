package service

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
)

// Batch asks for several appends in one call.
type Batch struct {
	Items []fsm.Append
	// Errs has, in parallel with Items, why the door could not read an item; nil if it could read
	// all of them.
	Errs []error
	// Atomic appends all items or none.
	Atomic bool
}

// BatchResult is the outcome of a Batch: one result or error for each item, in order.
type BatchResult struct {
	Results []fsm.AppendResult
	// Positions are where session reads show the items that were appended.
	Positions []tidemark.Position
	// Position is where a session read shows all that was appended.
	Position tidemark.Position
}

// AppendBatch appends the items in order. Without Atomic, an item that fails for good does not
// hold up those after it. If one is not applied and could be later, no later one of its timeline is, so
// a retry keeps the order. If no item has a final result, the call fails.
func (s *Service) AppendBatch(ctx context.Context, b *Batch) (BatchResult, error) {
	errs, err := b.validate()
	if err != nil {
		return BatchResult{}, err
	}
	if err := s.guard.authorizeBatch(ctx, b, errs); err != nil {
		return BatchResult{}, err
	}
	var command []byte
	if b.Atomic {
		command = fsm.AppendBatch{Items: b.Items}.Encode()
		if limit := raftlog.MaxEntryBytes - entryOverhead; len(command) > limit {
			return BatchResult{}, tidemark.Invalid("items",
				"of an atomic batch take %d bytes when encoded; limit is %d bytes", len(command), limit)
		}
	}
	valid := b.valid(errs)
	items := b.Items
	result, err := onLeader(ctx, s.leader, func(ctx context.Context) (_ BatchResult, err error) {
		var changed bool
		if items, changed, err = s.appender.boundBatch(ctx, b, errs); err != nil {
			return BatchResult{}, err
		}
		if !b.Atomic {
			return s.appender.appendEach(ctx, items, s.slowEach(items, errs))
		}
		switch err := s.slowTimed(valid...); {
		case err != nil:
			return BatchResult{}, err
		case changed:
			return s.appender.appendAtomic(ctx, fsm.AppendBatch{Items: items}.Encode())
		}
		return s.appender.appendAtomic(ctx, command)
	})
	s.appender.settleArchived(ctx, items, &result)
	return result, err
}

// valid returns the items without an error.
func (b *Batch) valid(errs []error) []*fsm.Append {
	valid := make([]*fsm.Append, 0, len(b.Items))
	for i := range b.Items {
		if errs[i] == nil {
			valid = append(valid, &b.Items[i])
		}
	}
	return valid
}

// boundBatch returns the items to propose, or refuses a batch that reaches too many users. That refusal tells the size
// of conversations, so the items of an outsider do not count. They get a condition that never holds, and changed is
// true. The state machine then refuses the outsider as usual or answers its retry, and never delivers such an item.
func (ap *appender) boundBatch(
	ctx context.Context, b *Batch, errs []error,
) (items []fsm.Append, changed bool, err error) {
	valid := b.valid(errs)
	err = ap.checkReach(valid, b.Atomic)
	if !errors.Is(err, tidemark.ErrInvalid) ||
		!slices.ContainsFunc(valid, func(a *fsm.Append) bool { return a.Participant }) {
		return b.Items, false, err
	}
	if _, err := ap.guard.gate.await(ctx, &Consistency{}); err != nil { // a join may not be applied yet
		return nil, false, err
	}
	bounded := Batch{Items: slices.Clone(b.Items)}
	var counted []*fsm.Append
	for _, a := range bounded.valid(errs) {
		sender, _, err := ap.store.Participant(a.Draft.Timeline, tidemark.Principal(tidemark.UserOf(a.Draft.Sender)))
		switch {
		case err != nil:
			return nil, false, err
		case a.Participant && sender.Role == 0:
			a.Expected = new(tidemark.SeqID(math.MaxUint64))
		default:
			counted = append(counted, a)
		}
	}
	return bounded.Items, true, ap.checkReach(counted, b.Atomic)
}

func (ap *appender) checkReach(appends []*fsm.Append, atomic bool) error {
	if err := ap.checkFanOuts(appends); err != nil || !atomic {
		return err
	}
	return checkFollowers(ap.store, appends)
}

// settlePatience is for how long settleArchived begins appends.
const settlePatience = time.Second

// settleArchived repeats the items that have needed a run, while others were applied. Those that it does not get to
// keep their error, which says that the archive is unavailable.
func (ap *appender) settleArchived(ctx context.Context, items []fsm.Append, result *BatchResult) {
	start := time.Now()
	for i := range result.Results {
		if neededRun(result.Results[i].Err) == nil || time.Since(start) > settlePatience {
			continue
		}
		w, err := ap.appendAgain(kept(ctx), items[i].Encode())
		w.Result.Err = err
		result.Results[i], result.Positions[i] = w.Result, w.Position
		result.Position = result.Position.Later(w.Position)
	}
}

// entryOverhead is more than what a log entry adds to its only command.
const entryOverhead = 64

// validate validates the batch as a whole and each of its items. In an atomic batch, the first
// error of an item is that of the batch.
func (b *Batch) validate() (errs []error, err error) {
	if len(b.Items) == 0 {
		return nil, tidemark.Invalid("items", "must not be empty; limit is 1 to %d items", tidemark.MaxBatchMessages)
	}
	if err := AtMost("items", len(b.Items), tidemark.MaxBatchMessages, "items"); err != nil {
		return nil, err
	}
	errs = make([]error, len(b.Items))
	size := 0
	for i := range b.Items {
		item := &b.Items[i]
		if b.Errs != nil {
			errs[i] = b.Errs[i]
		}
		if errs[i] == nil {
			errs[i] = validateAppend(item)
		}
		if errs[i] != nil {
			errs[i] = Within(fmt.Sprintf("items[%d]", i), errs[i])
			if b.Atomic {
				return nil, errs[i]
			}
		}
		size += item.Draft.Size()
	}
	if size > tidemark.MaxBatchBytes {
		return nil, tidemark.Invalid("items", "have %d bytes; limit is %d bytes", size, tidemark.MaxBatchBytes)
	}
	return errs, nil
}

// appendAtomic answers with a result for each item, errors too: the caller sees which item was at
// fault, and the others say that another one was.
func (ap *appender) appendAtomic(ctx context.Context, command []byte) (result BatchResult, err error) {
	start := time.Now()
	w, err := propose[fsm.AppendBatchResult](ctx, ap.proposer, command)
	if err != nil {
		return result, err
	}
	result = BatchResult{
		Results: w.Result.Results, Positions: make([]tidemark.Position, len(w.Result.Results)), Position: w.Position,
	}
	for i := range result.Results {
		one := &result.Results[i]
		one.Err = ap.guard.counted(ctx, one.Err)
		if one.Err == nil && w.Result.Err != nil {
			one.Err = tidemark.ErrBatchAborted
		}
		if one.Err == nil {
			result.Positions[i] = w.Position
			ap.count(one.Duplicate, time.Since(start))
		}
	}
	return result, nil
}

// appendEach proposes the items in order, as separate commands, and waits for all of them.
func (ap *appender) appendEach(
	ctx context.Context, items []fsm.Append, invalid []error,
) (result BatchResult, err error) {
	if err := ap.admission.enterProposer(ctx, int64(len(items))); err != nil {
		return result, err
	}
	defer ap.admission.proposals.release(ctx, int64(len(items)))
	start := time.Now()
	pipeline, pending := ap.node.NewPipeline(), make([]raftlog.Pending, len(items))
	for i := range items {
		if invalid[i] == nil {
			pending[i] = pipeline.ProposeAsync(items[i].Encode())
		}
	}
	result = BatchResult{
		Results: make([]fsm.AppendResult, len(items)), Positions: make([]tidemark.Position, len(items)),
	}
	var failure error
	settled := false
	for i, err := range invalid {
		var w Written[fsm.AppendResult]
		if err == nil {
			var proposal raftlog.Proposal
			if proposal, err = pending[i].Wait(ctx); err == nil {
				if proposal.Position != result.Position { // once for each entry
					ap.proposer.traceSteps(ctx, start, &proposal)
				}
				result.Position = result.Position.Later(proposal.Position)
				w.Position = proposal.Position
				w.Result, err = ap.appended(ctx, proposal.Result(), time.Since(start))
			}
		}
		result.Results[i], result.Positions[i] = w.Result, w.Position
		result.Results[i].Err = ap.admission.countRefusal(err)
		settled = settled || err == nil || IsFinal(err)
		failure = worse(failure, err)
	}
	if !settled {
		return BatchResult{}, failure
	}
	return result, nil
}

// worse returns the error that says less about what was done.
func worse(a, b error) error {
	if a == nil || b != nil && errors.Is(b, tidemark.ErrOutcomeUnknown) {
		return b
	}
	return a
}
