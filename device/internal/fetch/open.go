package fetch

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxOpen is a gateway's bound on open conversations, and on those that one request closes.
	maxOpen = 32
	// maxOpening bounds the unanswered opens.
	maxOpening = 8
	// closeDelay lets the user open the next conversation, whose request then closes the last one.
	closeDelay = time.Second
)

// Opens reports whether a timeline is followed by an open. That leaves out what the inbox brings, so it suits only the
// timelines whose messages are taken from there.
func (x *Fetcher) Opens(t *ledger.Timeline) bool {
	return x.link.V2 && t.Priority == record.OnScreen && x.ledger.IsConversation(t.ID) && !x.ledger.IsFeed(t.ID) &&
		(x.open[t.ID] || len(x.open) < maxOpen)
}

// LacksSubscription reports whether a timeline needs one, or one of another kind.
func (x *Fetcher) LacksSubscription(t *ledger.Timeline) bool {
	unwatched := t.Priority == record.Background
	switch {
	case t.Unfollowable || t.Allowance != nil || unwatched && !x.IsChosen(t) || IsPulledOnly(t):
		return false
	case t.Subscribed:
		return x.open[t.ID] != x.Opens(t) || t.Unwatched != unwatched || t.WithoutReactions != x.leavesOutReactions(t)
	}
	// A pull brings what a channel has missed, within the budget.
	return !unwatched || !x.link.AwaitsSync() && !t.Frozen() && behind(t) == 0
}

// Open opens conversations, and closes the needless ones with them. It reports whether it has sent anything.
func (x *Fetcher) Open(timelines, needless []*ledger.Timeline) bool {
	if len(timelines) == 0 || x.opening >= maxOpening {
		return false
	}
	for _, t := range needless {
		x.link.Unfollow(t)
	}
	for _, t := range timelines {
		if x.opening < maxOpening && x.Opens(t) {
			x.askOpen(t)
		}
	}
	return true
}

func (x *Fetcher) askOpen(t *ledger.Timeline) {
	t.Subscribed = true
	x.keepReplaced()
	closed := slices.Clone(x.link.Unfollowed[:min(len(x.link.Unfollowed), maxOpen)])
	x.link.Unfollowed = x.link.Unfollowed[len(closed):]
	for _, id := range closed {
		delete(x.open, id)
	}
	x.open[t.ID] = true
	x.opening++
	x.closeAt = time.Time{}
	request := &pb.Open{Follow: x.follow(t), Close: closed}
	x.link.Ask("", &pb.DeviceFrame{Request: &pb.DeviceFrame_Open{Open: request}}, func(f *pb.GatewayFrame) {
		x.opening--
		if f.GetOpened() != nil {
			if t.GetsCounts {
				x.ledger.Change(t.ID) // windows ask for the counts that are outdated
			}
			x.showMarks(t.ID, f.GetOpened())
			return
		}
		delete(x.open, t.ID)
		x.link.Unfollowed = append(x.link.Unfollowed, closed...)
		x.failed(f.GetProblem(), t)
	})
}

// showMarks gives the app the cursors of an opened conversation as receipts.
func (x *Fetcher) showMarks(id string, opened *pb.Opened) {
	tell := func(f *pb.GatewayFrame) { x.ledger.Emit(record.Event{Kind: record.News, Frame: f}) }
	for _, mark := range opened.GetMarks() {
		if mark.GetReader() != x.ledger.HiddenReader() {
			receipt := proto.CloneOf(mark)
			receipt.Timeline = id
			tell(&pb.GatewayFrame{Content: &pb.GatewayFrame_Receipt{Receipt: receipt}})
		}
	}
	if opened.GetReceiptCounts() != nil {
		counts := proto.CloneOf(opened.GetReceiptCounts())
		counts.Timeline = id
		tell(&pb.GatewayFrame{Content: &pb.GatewayFrame_ReceiptCounts{ReceiptCounts: counts}})
	}
	if token := opened.GetNextPageToken(); token != "" {
		tell(&pb.GatewayFrame{Content: &pb.GatewayFrame_Opened{Opened: &pb.Opened{NextPageToken: token}}})
	}
}

// isCloseDue reports whether the needless subscriptions have waited long enough, if there are any.
func (x *Fetcher) isCloseDue(needed bool) bool {
	if !needed {
		x.closeAt = time.Time{}
		return false
	}
	if x.closeAt.IsZero() {
		x.closeAt = x.ledger.Now.Add(closeDelay)
	}
	return x.ledger.IsDue(x.closeAt)
}
