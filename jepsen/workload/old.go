package workload

import (
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/jepsen/history"
)

// OfArchive returns the workloads that a run with an archive adds.
func OfArchive() []Workload { return []Workload{{"old", 16, olds}} }

const (
	// archiveAfter and keepHot are the policy of a run with an archive.
	archiveAfter = 2 * time.Second
	keepHot      = 2
	// trimmedTo is how many messages a trim leaves: enough to end within a run.
	trimmedTo = 8
)

// OldRevised, OldTrimmed and OldDeleted are the timelines of the workload old.
func OldRevised() []string { return numbered("revised/old-", 6) }
func OldTrimmed() []string { return numbered("trimmed/old-", 3) }
func OldDeleted() []string { return numbered("deleted/old-", 3) }

func numbered(prefix string, count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprint(prefix, i+1))
	}
	return names
}

// ArchivePolicies have the timelines of all workloads archived, but for those of the workload retention, which sets its
// own.
func ArchivePolicies() (policies []tidemark.Policy) {
	for _, prefix := range []string{
		"hot/", "cold/", "group/", "revised/", "trimmed/", "deleted/", "imported/", PartyPrefix, HookPrefix,
	} {
		policies = append(policies, archiving(tidemark.Policy{Prefix: prefix}))
	}
	return policies
}

func archiving(p tidemark.Policy) tidemark.Policy {
	p.ArchiveAfter, p.KeepHot = archiveAfter, keepHot
	return p
}

// olds edits, redacts, trims and deletes messages that are archived. The other workloads change their few timelines so
// often that little of those gets old, so this one has more timelines. It records the same kinds of operations.
func olds(ctx context.Context, t *Thread) {
	for t.pause(ctx) {
		t.enterAny(anyDoor)
		switch t.number % 4 {
		case 0:
			t.trimOld(ctx, t.oneOf(OldTrimmed()))
		case 1:
			t.deleteOld(ctx, t.oneOf(OldDeleted()))
		default:
			t.reviseOld(ctx, t.oneOf(OldRevised()))
		}
	}
}

func (t *Thread) oneOf(timelines []string) string { return timelines[t.rand.IntN(len(timelines))] }

// anywhere returns a SeqID of a timeline, or one just behind it.
func (t *Thread) anywhere(timeline string) uint64 {
	return 1 + t.rand.Uint64N(t.Board.last(timeline)+2)
}

// onceIn is true about once in a time, if the thread asks before each of its operations.
func (t *Thread) onceIn(every time.Duration) bool {
	return t.chance(min(0.3, t.Pause.Seconds()/every.Seconds()))
}

func (t *Thread) reviseOld(ctx context.Context, timeline string) {
	switch {
	case t.onceIn(3 * archiveAfter):
		t.reviseOne(ctx, timeline, t.anywhere(timeline), 0.5)
	case t.chance(0.7):
		t.appendRevisable(ctx, timeline)
	default:
		t.readRevised(ctx, timeline, t.anywhere(timeline))
	}
}

func (t *Thread) deleteOld(ctx context.Context, timeline string) {
	switch {
	case t.onceIn(6 * archiveAfter):
		t.deleteTimeline(ctx, timeline)
	case t.chance(0.7):
		t.appendDeletable(ctx, timeline)
	default:
		t.readDeletable(ctx, timeline)
	}
}

func (t *Thread) trimOld(ctx context.Context, timeline string) {
	switch {
	case t.onceIn(6 * archiveAfter):
		t.trim(ctx, timeline)
	case t.chance(0.7):
		t.appendKept(ctx, timeline)
	default:
		t.readKept(ctx, timeline)
	}
}

func (t *Thread) trim(ctx context.Context, timeline string) {
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	op := t.process.Begin(history.Operation{Node: t.door.Node, Kind: history.KindKept, Timeline: timeline})
	head, err := t.door.SDK.TrimToNewest(ctx, tidemark.TimelineID(timeline), trimmedTo)
	if op.Outcome, op.Error = writeOutcome(err); err == nil {
		op.Trimmed = uint64(head.First)
	} else {
		op.Outcome = history.Unknown // It may have been the last of several calls that failed.
	}
	t.end(op)
}
