package views

import (
	"slices"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// TakeReacted takes the new counts of an open conversation. Where they may not fit what the device has, windows ask.
func (vs *Views) TakeReacted(t *ledger.Timeline, news *pb.Reacted) {
	last := news.GetLastSeqId()
	doubtful := t.Frozen() || last < max(t.Reacted, t.ToldTo)
	t.ToldTo = max(t.ToldTo, last)
	if news.GetIncomplete() {
		t.OutdateSummaries(record.Everything)
		t.Untold = t.Untold.With(record.Span(t.Complete+1, last))
	}
	for _, given := range news.GetSummaries() {
		seq := given.GetSeqId()
		switch one := record.Only(seq); {
		case seq > t.Complete:
			t.Untold = t.Untold.With(one)
		case doubtful || vs.isReactingTo(t, seq):
			t.OutdateSummaries(one)
		default:
			t.Asking.Summaries = t.Asking.Summaries.Without(one) // the answer in flight may be older
			vs.index.TakeReactions(t, given, last)
		}
	}
}

// isReactingTo reports whether the outbox has a reaction to a message. Nothing tells if a shared count includes that.
func (vs *Views) isReactingTo(t *ledger.Timeline, seq uint64) bool {
	return slices.ContainsFunc(vs.outbox.Operations(), func(op *record.Operation) bool {
		return op.Timeline == t.ID && op.Reason == "" && uint64(record.OperationTags(op).Reaction.Target) == seq
	})
}
