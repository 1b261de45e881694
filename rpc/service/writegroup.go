package service

import (
	"context"
	"errors"
	"strings"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
)

// GroupedWrite is an append or an acknowledgement among those of other callers.
type GroupedWrite struct {
	// Context has the caller and the client. Its deadline does not count.
	Context context.Context
	Call    Call
	// One of Append and Ack is set.
	Append *fsm.Append
	Ack    *Ack
	// Alone is called, and nothing is applied, if the write needs a call of its own. It must not block.
	Alone func()

	// The outcome is that of Service.Append or Service.Ack, unless Alone was called.
	Appended Written[fsm.AppendResult]
	Acked    Acked
	Err      error

	// admitted and proposing say what the write holds of the limits.
	admitted, proposing bool
}

// errAlone leaves a write to GroupedWrite.Alone.
var errAlone = errors.New("the write needs a call of its own")

// WriteTogether admits and judges each write as a call of its own, and proposes them as a group, in no defined order.
// A write that would make the others wait goes alone: for a leader, a feature level, its turn, or the archive.
func (s *Service) WriteTogether(ctx context.Context, writes []*GroupedWrite) {
	group := &writeGroup{service: s}
	defer releaseWrites(s.admission, writes)
	var proposed []*writeGroup
	for _, w := range writes {
		if err := group.judge(w); err != nil {
			group.fail(w, err)
			continue
		}
		if w.Ack != nil && len(w.Ack.Items) == 0 { // all its items have failed
			continue
		}
		if !group.hasRoom(w) {
			proposed = append(proposed, group.propose())
			group = &writeGroup{service: s}
		}
		group.add(w)
	}
	if group.size() == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, s.limits.CallTimeout)
	defer cancel()
	for _, group := range append(proposed, group.propose()) {
		group.settle(ctx)
	}
}

func releaseWrites(a *admission, writes []*GroupedWrite) {
	for _, w := range writes {
		w.release(a)
	}
}

func (w *GroupedWrite) release(a *admission) {
	if w.proposing {
		a.proposals.release(w.Context, 1)
	}
	if w.admitted {
		a.leaveCall(w.Context, w.Call.Bytes)
	}
	w.admitted, w.proposing = false, false
}

// commandBytes bounds the size of the write's command: the flags of authorization add to that of the request.
func (w *GroupedWrite) commandBytes() int { return int(w.Call.Bytes) + 8*raftlog.LightWeight }

// writeGroup is the writes of one proposal.
type writeGroup struct {
	service       *Service
	acks, appends []*GroupedWrite
	bytes         int
	// merged says that the acks are one command.
	merged   bool
	proposed time.Time
	pending  raftlog.Pending
}

// judge returns nil if a write may join a group. It never waits.
func (g *writeGroup) judge(w *GroupedWrite) error {
	s := g.service
	if s.store == nil || s.store.Level() < fsm.BaseLevel || s.store.Applied().History.IsZero() || !s.node.IsLeader() {
		return errAlone
	}
	if err := s.admit(w.Context, w.Call); err != nil {
		return err
	}
	w.admitted = true
	if err := s.gate.refuseOtherHistory(w.Context, w.Call.IfHistoryOf); err != nil {
		return err
	}
	if w.Ack != nil {
		return g.judgeAck(w)
	}
	if err := s.appender.prepare(w.Context, w.Append); err != nil {
		return err
	}
	if err := s.slowTimed(w.Append); err != nil {
		return err
	}
	mentions := strings.Count(w.Append.Draft.Attributes.Value(tidemark.TagsAttribute), "@")
	if inboxes, err := s.appender.inboxesOf(w.Append); err != nil || inboxes+mentions >= raftlog.LightWeight {
		return errAlone
	}
	if reachesFollowers(s.store, &w.Append.Draft) {
		return errAlone
	}
	if w.proposing = s.admission.proposals.TakeNow(clientOf(w.Context), 1); !w.proposing {
		return errAlone
	}
	return nil
}

func (g *writeGroup) judgeAck(w *GroupedWrite) error {
	if len(w.Ack.Items) >= raftlog.LightWeight {
		return errAlone
	}
	failed, err := validateAck(w.Ack)
	if err == nil {
		w.Acked.Failed, err = g.service.acker.prepare(w.Context, w.Ack, failed)
	}
	return err
}

func (g *writeGroup) fail(w *GroupedWrite, err error) {
	if err == errAlone || neededRun(err) != nil {
		w.release(g.service.admission)
		w.Alone()
		return
	}
	g.service.faults.checkCorrupt(err)
	w.Err = err
}

func (g *writeGroup) size() int { return len(g.acks) + len(g.appends) }

func (g *writeGroup) hasRoom(w *GroupedWrite) bool {
	return g.size() == 0 || g.size() < raftlog.MaxGroupCommands && g.bytes+w.commandBytes() <= raftlog.MaxGroupBytes
}

func (g *writeGroup) add(w *GroupedWrite) {
	g.bytes += w.commandBytes()
	if w.Ack != nil {
		g.acks = append(g.acks, w)
	} else {
		g.appends = append(g.appends, w)
	}
}

// propose returns g, which must not be empty.
func (g *writeGroup) propose() *writeGroup {
	commands := make([][]byte, 0, g.size())
	if g.merged = len(g.acks) > 1; g.merged {
		all := fsm.Acks{Acks: make([]Ack, len(g.acks))}
		for i, w := range g.acks {
			all.Acks[i] = *w.Ack
		}
		commands = append(commands, all.Encode())
	} else {
		for _, w := range g.acks {
			commands = append(commands, w.Ack.Encode())
		}
	}
	for _, w := range g.appends {
		commands = append(commands, w.Append.Encode())
	}
	g.proposed = time.Now()
	g.pending = g.service.node.NewPipeline().ProposeAsync(commands...)
	return g
}

// settle waits for the proposal, and gives each write its outcome.
func (g *writeGroup) settle(ctx context.Context) {
	s := g.service
	proposal, err := g.pending.Wait(ctx)
	if err != nil {
		if !errors.Is(err, tidemark.ErrOutcomeUnknown) {
			err = errAlone // the refusal may be for only some of them, as with a full disk
		}
		for _, w := range append(g.acks, g.appends...) {
			g.fail(w, err)
		}
		return
	}
	for i, w := range g.acks {
		s.proposer.traceSteps(w.Context, g.proposed, &proposal)
		written := Written[fsm.AckResult]{Position: proposal.Position}
		if written.Result, err = g.resultOfAck(proposal.Results, i); err == nil {
			w.Acked, err = s.acker.acked(w.Context, w.Ack, &written, w.Acked.Failed)
		}
		if err != nil {
			g.fail(w, err)
		}
	}
	results, took := proposal.Results[len(proposal.Results)-len(g.appends):], time.Since(g.proposed)
	for i, w := range g.appends {
		s.proposer.traceSteps(w.Context, g.proposed, &proposal)
		w.Appended.Position = proposal.Position
		if w.Appended.Result, err = s.appender.appended(w.Context, results[i], took); err != nil {
			g.fail(w, err)
		}
	}
}

func (g *writeGroup) resultOfAck(results []any, i int) (fsm.AckResult, error) {
	if !g.merged {
		return resultAs[fsm.AckResult](results[i])
	}
	all, err := resultAs[fsm.AcksResult](results[0])
	if err != nil {
		return fsm.AckResult{}, err
	}
	return all.Results[i], nil
}
