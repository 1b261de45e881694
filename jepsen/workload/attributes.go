package workload

import (
	"context"
	"fmt"
	"maps"

	"tidemark"
	"tidemark/jepsen/history"
	pb "tidemark/rpc/tidemarkv1"
)

// AttributedTimelines are those whose attributes are changed.
func AttributedTimelines() []string { return []string{"attributes/1", "attributes/2"} }

// attributeKeys are few, so that clients meet.
const attributeKeys = 3

// attributes sets and removes attributes of a few timelines, several clients the same ones, and
// looks at them. Each call is sent once: a repeated one may undo what came between.
func attributes(ctx context.Context, t *Thread) {
	for t.pause(ctx) {
		t.enterAny(hasUnary)
		timeline := t.oneOf(AttributedTimelines())
		if t.chance(0.4) {
			t.updateAttributes(ctx, timeline)
		} else {
			t.readAttributes(ctx, timeline)
		}
	}
}

func (t *Thread) updateAttributes(ctx context.Context, timeline string) {
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	asked := &history.Update{Set: map[string]string{}}
	for key := range attributeKeys {
		switch name := fmt.Sprint("key", key+1); {
		case t.chance(0.4):
			asked.Set[name] = t.Board.nextID()
		case t.chance(0.1):
			asked.Remove = append(asked.Remove, name)
		}
	}
	if len(asked.Set)+len(asked.Remove) == 0 {
		asked.Set["key1"] = t.Board.nextID()
	}
	op := t.process.Begin(history.Operation{
		Node: t.door.Node, Kind: history.KindAttributes, Timeline: timeline, Update: asked,
	})
	reply, err := t.door.Unary.UpdateTimeline(ctx,
		&pb.UpdateTimelineRequest{Timeline: timeline, Set: asked.Set, Remove: asked.Remove})
	if op.Outcome, op.Error = unaryOutcome(err); err == nil {
		op.Attributes = maps.Clone(reply.GetTimeline().GetAttributes())
	}
	t.end(op)
}

func (t *Thread) readAttributes(ctx context.Context, timeline string) {
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	op := history.Operation{
		Node: t.door.Node, Kind: history.KindAttributes, Level: history.Linearizable, Timeline: timeline,
	}
	begun := t.process.Begin(op)
	head, err := t.door.SDK.Timeline(ctx, tidemark.TimelineID(timeline), t.consistency(begun))
	if begun.Outcome, begun.Error = ReadOutcome(err); err == nil {
		begun.Attributes = head.Attributes
	}
	t.end(begun)
}
