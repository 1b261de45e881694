package service

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/authn"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/overload/ratelog"
	"tidemark/internal/raftlog/cluster"
)

// A node with authentication records administrative acts in tidemark.AuditTrail. An act that is a command is
// recorded in the same step as it is applied. Other acts, such as a backup, must also work without a leader:
// their records go to the node's log, and wait in a queue until a leader takes them.

const (
	// maxQueuedActs bounds the queue.
	maxQueuedActs = 1024
	// recordWait is how long a call waits for its record before it goes on.
	recordWait = time.Second
	// recordPause is the time between two attempts to record an act.
	recordPause = 500 * time.Millisecond
	// maxActText bounds each text of a record that a caller has a say in.
	maxActText = 1 << 10
	// actOverhead is more than a record adds to its command.
	actOverhead = 4 << 10
)

// The outcomes of acts that are not commands, beside fsm.Done and fsm.Refused.
const (
	outcomeBegun   = "begun"
	outcomeUnknown = "unknown"
	outcomeFailed  = "failed"
)

// queuedAct is an act that waits for a leader. recorded is closed when it has left the queue.
type queuedAct struct {
	fsm.Act
	recorded chan struct{}
}

// auditTrail records acts.
type auditTrail struct {
	nodeID string
	// auth and recordAt are those of Options, and may be nil.
	auth     *authn.Authenticator
	recordAt func(context.Context, cluster.Leader, *fsm.Act) error
	store    Store
	leader   *leaderWatch
	levels   *levelGate
	proposer *proposer
	logger   *slog.Logger
	stopping <-chan struct{}

	// acts wait for a leader, and acting counts those that will.
	acts     chan queuedAct
	acting   atomic.Int64
	failures ratelog.Lines[string]
}

func (t *auditTrail) newAct(by *authn.Credential, action, detail string) fsm.Act {
	return fsm.Act{
		ID: tidemark.MessageID(uuid.NewString()), Who: by.Who(), How: by.Method.String(), From: actText(by.From),
		Node: t.nodeID, Action: action, Detail: actText(detail),
	}
}

func actText(text string) string { return strings.ToValidUTF8(text[:min(len(text), maxActText)], "?") }

// proposeAct is propose for a command that belongs in the audit trail.
func proposeAct[T any](ctx context.Context, t *auditTrail, command []byte, action, detail string) (Written[T], error) {
	caller := authn.CallerOf(ctx)
	if caller == nil {
		return propose[T](ctx, t.proposer, command)
	}
	act := t.newAct(&caller.Credential, action, detail)
	act.Command = command
	return propose[T](ctx, t.proposer, act.Encode())
}

// recorded does an act that is not a command, and records its outcome. It does not record one that another node
// will do, nor the refusals that a joining node gets until it has caught up.
//
// The act may record that it has begun. It is refused unless the queue has room for both records.
func (t *auditTrail) recorded(ctx context.Context, action, detail string, do func() error) error {
	return t.recordedWith(ctx, action, &detail, do)
}

// recordedWith is recorded for an act that adds its result to the detail.
func (t *auditTrail) recordedWith(ctx context.Context, action string, detail *string, do func() error) error {
	defer t.acting.Add(-1)
	if acting := int(t.acting.Add(1)); t.auth != nil && 2*acting+len(t.acts) > maxQueuedActs/2 {
		return fmt.Errorf("%w: too many acts wait for the audit trail", tidemark.ErrOverloaded)
	}
	err := do()
	switch {
	case err == nil:
		t.record(ctx, action, *detail, fsm.Done)
	case errors.Is(err, tidemark.ErrOutcomeUnknown):
		t.record(ctx, action, *detail, outcomeUnknown)
	case errors.Is(err, tidemark.ErrNotLeader), errors.Is(err, tidemark.ErrMemberNotReady):
	case IsFinal(err):
		t.record(ctx, action, *detail, fsm.Refused)
	default:
		t.record(ctx, action, *detail, outcomeFailed)
	}
	return err
}

// record queues an act of the caller, and waits a moment for it.
func (t *auditTrail) record(ctx context.Context, action, detail, outcome string) {
	caller := authn.CallerOf(ctx)
	if caller == nil {
		return
	}
	act := t.newAct(&caller.Credential, action, detail)
	act.Outcome = outcome
	t.logger.Info("administrative act", "action", action, "detail", act.Detail, "outcome", outcome, "who", act.Who,
		"from", act.From)
	select {
	case <-t.enqueue(act):
	case <-ctx.Done():
	case <-time.After(recordWait):
	}
}

func (t *auditTrail) enqueue(act fsm.Act) (recorded <-chan struct{}) {
	queued := queuedAct{act, make(chan struct{})}
	select {
	case t.acts <- queued:
	default:
		t.logger.Error("an act is not in the audit trail: too many wait for a leader", "action", act.Action)
		close(queued.recorded)
	}
	return queued.recorded
}

// keep records the queued acts, in order, until the service stops.
func (t *auditTrail) keep() {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer cancel()
		t.reportRefusals()
	}()
	for {
		select {
		case <-ctx.Done():
			return
		case queued := <-t.acts:
			for err := t.recordAnywhere(ctx, &queued.Act); err != nil; err = t.recordAnywhere(ctx, &queued.Act) {
				t.failures.Warn(t.logger, "trail", "an act waits for the audit trail", "action", queued.Action, "error",
					err)
				if !pause.For(ctx, recordPause) {
					return
				}
			}
			close(queued.recorded)
		}
	}
}

// recordAnywhere has the leader record an act. Its id makes it safe to repeat.
func (t *auditTrail) recordAnywhere(ctx context.Context, act *fsm.Act) error {
	ctx, cancel := context.WithTimeout(ctx, t.leader.wait)
	defer cancel()
	err := t.recordHere(ctx, act)
	if elsewhere, ok := err.(*NotLeaderError); ok && t.recordAt != nil {
		return t.recordAt(ctx, elsewhere.Leader, act)
	}
	return err
}

func (t *auditTrail) recordHere(ctx context.Context, act *fsm.Act) error {
	if t.store == nil {
		return tidemark.ErrDiskFull
	}
	if err := t.levels.need(ctx, fsm.BaseLevel); err != nil {
		return err
	}
	_, err := onLeader(ctx, t.leader, func(ctx context.Context) (Written[fsm.ActResult], error) {
		w, err := propose[fsm.ActResult](ctx, t.proposer, act.Encode())
		if err == nil && w.Result.Err != nil { // no retry would help, and the acts after it must go on
			t.logger.Error("an act is not in the audit trail", "action", act.Action, "error", w.Result.Err)
		}
		return w, err
	})
	return err
}

// Record appends an act of another member to the audit trail. Only members may call it.
func (s *Service) Record(ctx context.Context, act *fsm.Act) (struct{}, error) {
	caller := authn.CallerOf(ctx)
	if caller == nil || caller.Method != authn.Member {
		return struct{}{}, fmt.Errorf("%w: only members record acts", tidemark.ErrPermissionDenied)
	}
	act.Node, act.Command = caller.Name, nil
	return struct{}{}, s.trail.recordHere(ctx, act)
}

// refusalsLook is how soon the first refusal of its kind is reported.
const refusalsLook = time.Second

// reportRefusals reports those who were turned away until the service stops: for each reason at most one line in
// the log and one record a minute, with their number.
func (t *auditTrail) reportRefusals() {
	reported := make(map[authn.Reason]time.Time)
	for look := time.Tick(refusalsLook); ; {
		select {
		case <-t.stopping:
			return
		case <-look:
		}
		for _, reason := range authn.Reasons {
			// Refusals never fill the queue: strangers must not crowd the acts of admins out.
			if time.Since(reported[reason]) < ratelog.Interval || len(t.acts) > maxQueuedActs/4 {
				continue
			}
			tally := t.auth.Refusals.Unreported(reason)
			if tally.Count == 0 {
				continue
			}
			reported[reason] = time.Now()
			t.logger.Warn("refused callers", "reason", reason, "count", tally.Count, "last_from", tally.From,
				"last_error", actText(tally.Cause.Error()))
			act := t.newAct(&authn.Credential{From: tally.From}, "refused."+string(reason),
				fmt.Sprintf("%d times; last: %v", tally.Count, tally.Cause))
			act.Outcome = fsm.Refused
			t.enqueue(act)
		}
	}
}
