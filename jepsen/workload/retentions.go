package workload

import (
	"context"
	"math"
	"strings"
	"time"

	"tidemark"
	"tidemark/jepsen/history"
)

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

// retentions appends to timelines of which policies keep the newest messages, or those of a day, and reads
// them from anywhere, also from what is gone.
func retentions(ctx context.Context, t *Thread) {
	ready := false
	for t.pause(ctx) {
		t.enterAny(anyDoor)
		timeline := t.oneOf(KeptTimelines())
		switch {
		case !ready:
			ready = t.setPolicies(ctx)
		case t.chance(0.7):
			t.appendKept(ctx, timeline)
		default:
			t.readKept(ctx, timeline)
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
	t.appendAs(ctx, history.Operation{Kind: history.KindKept, Keep: keptOf(timeline)}, t.draft(timeline))
}
