package service

import (
	"context"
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
		if err := s.slowTimed(a); err != nil {
			return w, err
		}
		if err := s.admission.enterProposer(ctx, 1); err != nil {
			return w, err
		}
		defer s.admission.proposals.release(ctx, 1)
		start := time.Now()
		proposal, err := s.node.Propose(ctx, a.Encode())
		if err != nil {
			return w, s.admission.countRefusal(err)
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
	return ap.guard.authorizeAppend(ctx, a)
}

// validateAppend reports the first broken rule. Field names are built only then, because this
// runs for every append.
func validateAppend(a *fsm.Append) error {
	if err := a.Draft.Validate(""); err != nil {
		return err
	}
	if a.OwnLine && !a.AdvanceSender {
		return tidemark.Invalid("advance_own_line", "needs advance_sender_cursor")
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

// reachesSet reports whether an append goes to the recipient set. After an error of the store it says so.
func (ap *appender) reachesSet(a *fsm.Append) bool {
	if a.FanOut.Recipients {
		return true
	}
	always, err := ap.store.AlwaysFansOut(a.Draft.Timeline)
	// An append with a fan-out of its own skips a plain set, and a user's reaches the set of any conversation.
	if own := a.SkipSet || !a.FanOut.None(); err == nil && (always && own || !always && a.AsUser) {
		always, err = ap.guard.isConversation(a.Draft.Timeline)
	}
	ap.faults.checkCorrupt(err) // a stream may hand an error on late, or not at all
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

// inboxesOf returns how many inboxes an append reaches at most, by the applied state.
func (ap *appender) inboxesOf(a *fsm.Append) (int, error) {
	if quiet, err := ap.store.IsQuietReaction(&a.Draft); err != nil || quiet {
		return len(a.FanOut.Inboxes) + 2, err // its sender's and the author's
	}
	if !ap.reachesSet(a) {
		return len(a.FanOut.Inboxes), nil
	}
	count, err := ap.store.CountRecipients(a.Draft.Timeline)
	return len(a.FanOut.Inboxes) + int(count), err
}

// maxCallInboxes bounds the deliveries of one call, because an atomic batch is one command.
const maxCallInboxes = 2 * tidemark.MaxRecipients

// checkFanOuts refuses appends that deliver to too many inboxes in one call.
func (ap *appender) checkFanOuts(appends []*fsm.Append) error {
	inboxes := 0
	for _, a := range appends {
		count, err := ap.inboxesOf(a)
		if err != nil {
			return err
		}
		inboxes += count
	}
	if inboxes > maxCallInboxes {
		return tidemark.Invalid("fan_out", "of all items reaches %d inboxes; limit is %d inboxes in one call",
			inboxes, maxCallInboxes)
	}
	return nil
}
