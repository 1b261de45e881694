package fetch

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// SeqIds do not tell how many messages a device has missed. Beyond Config.MaxBehind of them it gives each timeline an
// allowance, and the cluster counts and decides.

// AwaitsList reports whether a timeline is not pulled yet: the inbox may still bring what the list has announced, or
// the list must first tell what all others miss.
func (x *Fetcher) AwaitsList(t *ledger.Timeline) bool {
	shares := x.link.CatchesUp() && x.stream.MaySkip(t) && x.link.AwaitsSync()
	alone := t.Channel && !x.stream.MaySkip(t) // neither the inbox nor a budget concerns it
	return t.Priority == record.Background && (shares || !alone && !x.link.HasWholeInbox()) && len(t.Lacking()) == 0
}

func behind(t *ledger.Timeline) uint64 { return record.Minus(t.Announced, t.Complete) }

// Allot gives an allowance to the timelines that are too far behind. Those in the background share one budget.
func (x *Fetcher) Allot(timelines []*ledger.Timeline) {
	var sharing []*ledger.Timeline
	budget, sum := x.ledger.Config.MaxBehind, uint64(0)
	for _, t := range timelines {
		may := x.link.CatchesUp() && x.stream.MaySkip(t) && !t.Frozen() && !t.Refused && behind(t) > 0
		if !may || t.Allowance != nil && t.Allowance.Last <= t.Complete {
			t.Allowance = nil
		}
		switch {
		case !may || t.Allowance != nil || x.AwaitsList(t):
		case t.Priority == record.Background:
			sharing = append(sharing, t)
			sum += behind(t)
		case behind(t) > budget:
			x.allow(t, budget)
		}
	}
	if sum <= budget {
		return
	}
	// What a quiet conversation does not need of its share goes to the busier ones, and then to the next rank.
	slices.SortStableFunc(sharing, func(a, b *ledger.Timeline) int { return cmp.Compare(behind(a), behind(b)) })
	for _, peers := range byRank(sharing) {
		for i, t := range peers {
			share := min(behind(t), budget/uint64(len(peers)-i))
			budget -= share
			x.allow(t, min(max(1, share+t.Brought), x.ledger.Config.MaxBehind))
		}
	}
}

func (x *Fetcher) allow(t *ledger.Timeline, messages uint64) {
	t.Allowance = &ledger.Allowance{Last: t.Announced, Messages: messages, Streamed: t.Subscribed || x.link.Live}
	if !t.WithoutReactions && behind(t) > messages { // the subscription would bring all that is left out
		x.link.Unfollow(t)
	}
}

// catchesUp reports whether a timeline's hole is pulled without reactions and superseded revisions.
func (x *Fetcher) catchesUp(t *ledger.Timeline) bool {
	return t.Allowance != nil || t.QuietReactions && x.link.CatchesUp()
}

func (x *Fetcher) catchUpOf(t *ledger.Timeline) *pb.CatchUp {
	a := t.Allowance
	if a == nil {
		return &pb.CatchUp{LastSeqId: t.Announced}
	}
	request := &pb.CatchUp{LastSeqId: a.Last, SkipAbove: new(a.Messages)}
	switch {
	case t.ID != x.ledger.Inbox():
		a.NewestMillis = x.newestMillis(t)
	case a.Streamed: // messages of any age may be in flight
		return request
	case a.NewestMillis == 0:
		for _, other := range x.ledger.Timelines {
			a.NewestMillis = max(a.NewestMillis, x.newestMillis(other), record.MillisOf(other.Newest.GetServerTime()))
		}
	}
	request.NewestStored = timestamppb.New(time.UnixMilli(a.NewestMillis + 1)) // server times have nanoseconds
	return request
}

// newestMillis returns the server time of the last stored entry, or 0.
func (x *Fetcher) newestMillis(t *ledger.Timeline) int64 {
	return record.MillisOf(x.ledger.Get(t, t.LastStored()).GetServerTime())
}

// takeCatchUp takes the answer for one timeline.
func (x *Fetcher) takeCatchUp(p pulled, part *pb.SyncTimeline) {
	t, end := p.Timeline, part.GetCaughtUp()
	if t.Complete < p.after { // it was rewound meanwhile
		return
	}
	if end.GetSkipped() && end.GetSeqId() > t.Complete && t.ID != x.ledger.Inbox() {
		// The answer may lack the revisions of what has come since the request.
		x.ledger.Drop(t, record.Span(p.lastStored+1, record.Everything.Last))
	}
	x.stream.TakeCatchUp(t, part.GetMessages(), end)
	a := t.Allowance
	if a == nil {
		return
	}
	if end.GetSkipped() {
		a.Messages = 0
	}
	for _, m := range part.GetMessages() {
		if a.Messages > 1 && record.IsAloud(m) && m.GetSeqId() <= t.Complete {
			a.Messages-- // but not to 0, which would skip even if only reactions are left
		}
	}
}
