package workload

import (
	"context"

	"tidemark"
	"tidemark/client"
	"tidemark/jepsen/history"
)

// explains asks what became of messages: of those that were fanned out, and of others.
func explains(ctx context.Context, t *Thread) {
	for t.pause(ctx) {
		t.enterAny(anyDoor)
		t.explainOne(ctx)
	}
}

func (t *Thread) explainOne(ctx context.Context) {
	timeline := t.Board.choose(t.rand)
	if t.chance(0.5) {
		timeline = Groups()[t.rand.IntN(groups)]
	}
	draft, known := t.Board.recent(timeline, t.rand)
	last := t.Board.last(timeline)
	if !known || last == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	op := history.Operation{
		Node: t.door.Node, Kind: history.KindExplain, Level: history.Linearizable, Timeline: timeline,
	}
	byID := t.chance(0.6)
	if byID {
		op.MessageID = string(draft.ID)
	} else {
		op.From = 1 + t.rand.Uint64N(last+1)
	}
	begun := t.process.Begin(op)
	var explained client.Explanation
	var err error
	if byID {
		explained, err = t.door.SDK.ExplainByID(ctx, tidemark.TimelineID(timeline), draft.ID)
	} else {
		explained, err = t.door.SDK.Explain(ctx, tidemark.TimelineID(timeline), tidemark.SeqID(op.From))
	}
	if begun.Outcome, begun.Error = ReadOutcome(err); err == nil {
		showExplained(begun, &explained)
	}
	t.end(begun)
}

func showExplained(op *history.Operation, e *client.Explanation) {
	seen, _ := seenOf(&e.Message)
	op.Messages, op.AppliedIndex, op.Position = []history.Seen{seen}, e.AppliedIndex, e.Position.Index
	op.Explained = &history.Explained{
		LogIndex: e.LogIndex, InboxCount: e.InboxCount, Cursors: e.CursorCount, Delivered: e.DeliveredCount,
		Read: e.ReadCount,
	}
	for _, entry := range e.Inboxes {
		op.Explained.Inboxes = append(op.Explained.Inboxes,
			history.Source{Timeline: string(entry.Inbox), SeqID: uint64(entry.SeqID)})
	}
	for _, replica := range e.Replicas {
		if replica.Reachable {
			op.Explained.Replicas = append(op.Explained.Replicas, history.ExplainedReplica{
				Node: replica.NodeID, AppliedIndex: replica.AppliedIndex, HasMessage: replica.HasMessage,
			})
		}
	}
}
