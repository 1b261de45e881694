package service

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
)

// appender has the steps that single appends, batches and streams share.
type appender struct {
	node      raftlog.Proposer
	store     Store
	admission *admission
	guard     *guard
	leader    *leaderWatch
	levels    *levelGate
	proposer  *proposer
	faults    *faults
	meter     Meter
	// added counts the appends and revisions that were no duplicates.
	added atomic.Uint64
}

// Appended counts the messages and revision entries that this node has appended as the leader.
func (s *Service) Appended() uint64 { return s.appender.added.Load() }

func (ap *appender) count(duplicate bool, took time.Duration) {
	if !duplicate {
		ap.added.Add(1)
	}
	ap.meter.Appended(duplicate, took)
}

// Append appends one message. It does not keep the payload after it has returned.
func (s *Service) Append(ctx context.Context, a *fsm.Append) (Written[fsm.AppendResult], error) {
	if err := s.appender.prepare(ctx, a); err != nil {
		return Written[fsm.AppendResult]{}, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (w Written[fsm.AppendResult], err error) {
		inboxes, err := s.appender.admitFanOut(ctx, a)
		if err != nil {
			return w, err
		}
		defer s.admission.leaveInboxes(ctx, inboxes)
		if err := s.admission.enterProposer(ctx, 1); err != nil {
			return w, err
		}
		defer s.admission.proposals.release(ctx, 1)
		start := time.Now()
		proposal, err := s.node.Propose(ctx, a.Encode())
		if err != nil {
			return w, err
		}
		s.proposer.traceSteps(ctx, start, &proposal)
		w.Position = proposal.Position
		w.Result, err = s.appender.appended(ctx, proposal.Result(), time.Since(start))
		return w, err
	})
}

func (ap *appender) prepare(ctx context.Context, a *fsm.Append) error {
	if err := validateAppend(a); err != nil {
		return err
	}
	if err := ap.guard.authorizeAppend(ctx, a); err != nil {
		return err
	}
	if !needsFanOut(a) {
		return nil
	}
	return ap.levels.need(ctx, fsm.LevelFanOut)
}

// validateAppend reports the first broken rule. Field names are built only then, because this
// runs for every append.
func validateAppend(a *fsm.Append) error {
	if err := a.Draft.Validate(""); err != nil {
		return err
	}
	if a.AdvanceSender {
		if a.Draft.Sender == "" {
			return tidemark.Invalid("sender", "must not be empty with advance_sender_cursor")
		}
		if err := tidemark.ReaderID(a.Draft.Sender).Validate("sender"); err != nil {
			return err
		}
	}
	if a.FanOut.None() {
		return nil
	}
	return a.FanOut.Validate("", a.Draft.Timeline)
}

// needsFanOut reports whether an append asks for what came with fsm.LevelFanOut.
func needsFanOut(a *fsm.Append) bool { return a.AdvanceSender || !a.FanOut.None() }

// mayFanOut is needsFanOut, and also asks the append's conversation.
func (ap *appender) mayFanOut(a *fsm.Append) bool { return needsFanOut(a) || ap.reachesSet(a) }

// reachesSet reports whether an append goes to the recipient set. After an error of the store it says so, and
// counting that set meets the error again.
func (ap *appender) reachesSet(a *fsm.Append) bool {
	if a.FanOut.Recipients {
		return true
	}
	always, err := ap.store.AlwaysFansOut(a.Draft.Timeline)
	return always || err != nil
}

// appended returns the result of an append, which has an outcome that long after it was proposed.
func (ap *appender) appended(ctx context.Context, given any, took time.Duration) (fsm.AppendResult, error) {
	result, err := resultAs[fsm.AppendResult](given)
	if err == nil {
		err = ap.guard.counted(ctx, result.Err)
	}
	if err != nil {
		return result, err
	}
	ap.count(result.Duplicate, took)
	return result, nil
}

// admitFanOut refuses appends that a member could not understand, or that deliver to too many
// inboxes in one call, and waits for room among the deliveries in flight. The caller releases
// what it returns when the appends have their outcome.
func (ap *appender) admitFanOut(ctx context.Context, appends ...*fsm.Append) (inboxes int64, err error) {
	if !slices.ContainsFunc(appends, ap.mayFanOut) {
		return 0, nil
	}
	if err := ap.levels.need(ctx, fsm.LevelFanOut); err != nil {
		return 0, err
	}
	for _, a := range appends {
		inboxes += int64(len(a.FanOut.Inboxes))
		if !ap.reachesSet(a) {
			continue
		}
		count, err := ap.store.CountRecipients(a.Draft.Timeline)
		if err != nil {
			ap.faults.checkCorrupt(err) // a stream may hand the error on late, or not at all
			return 0, err
		}
		inboxes += int64(count)
	}
	if inboxes > maxInboxesInFlight {
		return 0, tidemark.Invalid("fan_out", "of all items reaches %d inboxes; limit is %d inboxes in one call",
			inboxes, maxInboxesInFlight)
	}
	if err := ap.admission.enterInboxes(ctx, inboxes); err != nil {
		return 0, err
	}
	return inboxes, nil
}
