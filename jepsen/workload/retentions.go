package workload

import (
	"context"
	"math"
	"strings"
	"time"

	"tidemark"
	"tidemark/jepsen/history"
)

// retentions appends to timelines of which policies keep the newest messages, or those of a day, and reads
// them from anywhere, also from what is gone.
type retentions struct{}

func (retentions) Name() string { return "retention" }
func (retentions) Threads() int { return 3 }

const (
	keptPrefix = "kept/"
	// keptMessages is how many the policy keeps.
	keptMessages = 20
	// youngTimeline has a policy that keeps what is younger than a day, which is all of a run.
	youngTimeline = "young/1"
)

// KeptTimelines are those with a policy.
func KeptTimelines() []string { return []string{keptPrefix + "1", keptPrefix + "2", youngTimeline} }

// keptOf is how many messages of a timeline its policy keeps, or the trims of the workload old.
func keptOf(timeline string) uint64 {
	switch {
	case timeline == youngTimeline:
		return math.MaxUint64
	case strings.HasPrefix(timeline, keptPrefix):
		return keptMessages
	}
	return trimmedTo
}

func (retentions) Run(ctx context.Context, t *Thread) {
	ready := false
	for {
		t.enterAny(anyDoor)
		timeline := KeptTimelines()[t.rand.IntN(len(KeptTimelines()))]
		switch {
		case !ready:
			ready = t.setPolicies(ctx)
		case t.chance(0.7):
			t.appendKept(ctx, timeline)
		default:
			t.readKept(ctx, timeline)
		}
		if !t.pause(ctx) {
			return
		}
	}
}

func (t *Thread) setPolicies(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	kept := tidemark.Policy{Prefix: keptPrefix, MaxMessages: keptMessages}
	young := tidemark.Policy{Prefix: youngTimeline, Partial: true, MaxAge: 24 * time.Hour}
	if t.Archiving {
		kept, young = archiving(kept), archiving(young)
	}
	return t.door.SDK.SetPolicy(ctx, kept) == nil && t.door.SDK.SetPolicy(ctx, young) == nil
}

func (t *Thread) readKept(ctx context.Context, timeline string) {
	t.readFrom(ctx, history.Operation{
		Kind: history.KindKept, Level: t.level(), Timeline: timeline, Keep: keptOf(timeline),
		From: t.anywhere(timeline),
	})
}

func (t *Thread) appendKept(ctx context.Context, timeline string) {
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	draft := t.draft(timeline)
	op := t.process.Begin(history.Operation{
		Node: t.door.Node, Kind: history.KindKept, Via: history.ViaStream, Timeline: timeline, Keep: keptOf(timeline),
		Items: []history.Item{itemOf(draft, nil)},
	})
	result, err := t.door.SDK.Append(ctx, draft)
	op.Outcome, op.Error = writeOutcome(err)
	item := &op.Items[0]
	item.Outcome, item.Error = op.Outcome, op.Error
	if err == nil {
		fill(item, result)
		t.Board.reached(timeline, item.SeqID)
	}
	t.end(op)
}
