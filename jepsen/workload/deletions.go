package workload

import (
	"context"

	"tidemark"
	"tidemark/client"
	"tidemark/jepsen/history"
)

// DeletedTimelines are those that are deleted now and then.
func DeletedTimelines() []string { return []string{"deleted/1", "deleted/2"} }

// deletions appends to timelines, deletes them, appends again, also what was there before,
// and reads them from anywhere.
func deletions(ctx context.Context, t *Thread) {
	for t.pause(ctx) {
		t.enterAny(anyDoor)
		timeline := t.oneOf(DeletedTimelines())
		switch n := t.rand.IntN(20); {
		case n < 2:
			t.deleteTimeline(ctx, timeline)
		case n < 13:
			t.appendDeletable(ctx, timeline)
		default:
			t.readDeletable(ctx, timeline)
		}
	}
}

// deleteTimeline mostly names the last SeqID: without it, an unknown outcome may take away
// anything that comes later.
func (t *Thread) deleteTimeline(ctx context.Context, timeline string) {
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	asked := &history.Delete{}
	var expected []tidemark.SeqID
	if last := t.Board.last(timeline); t.chance(0.9) {
		asked.Expected, expected = &last, []tidemark.SeqID{tidemark.SeqID(last)}
	}
	op := t.process.Begin(history.Operation{
		Node: t.door.Node, Kind: history.KindDeleting, Timeline: timeline, Delete: asked,
	})
	was, err := t.door.SDK.DeleteTimeline(ctx, tidemark.TimelineID(timeline), expected...)
	if op.Outcome, op.Error = writeOutcome(err); err == nil {
		asked.First, asked.Last = uint64(was.First), uint64(was.Last)
	}
	t.end(op)
}

func (t *Thread) appendDeletable(ctx context.Context, timeline string) {
	draft, known := t.Board.recent(timeline, t.rand)
	if !known || t.chance(0.8) {
		draft = t.draft(timeline)
		t.Board.sent(draft)
	}
	t.appendAs(ctx, history.Operation{Kind: history.KindDeleting}, draft)
}

func (t *Thread) readDeletable(ctx context.Context, timeline string) {
	t.readFrom(ctx, history.Operation{
		Kind: history.KindDeleting, Level: t.level(), Timeline: timeline, From: t.anywhere(timeline),
	})
}

// readFrom reads a page forward from op.From. See readAs.
func (t *Thread) readFrom(ctx context.Context, op history.Operation) *client.Page {
	op.Start, op.Direction, op.Limit = history.FromSeq, history.Forward, maxPage
	return t.readAs(ctx, op, client.From(tidemark.SeqID(op.From)), client.Limit(maxPage))
}
