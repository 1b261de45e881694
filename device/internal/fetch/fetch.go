// Package fetch asks for entries: it subscribes to new ones, and pulls missing ones.
package fetch

import (
	"slices"
	"time"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	"tidemark/device/internal/stream"
	pb "tidemark/rpc/tidemarkv1"
)

// Fetcher owns the open conversations.
type Fetcher struct {
	ledger *ledger.Ledger
	link   *link.Link
	stream *stream.Stream

	// open has the conversations that the gateway may hold open, and opening counts the unanswered requests for that.
	open    map[string]bool
	opening int
	// closeAt is when needless subscriptions stop waiting for an open, or zero.
	closeAt time.Time
	// channels are those that are followed in the background.
	channels []*ledger.Timeline
	// contests counts the pulls for which timelines of several ranks have waited.
	contests int
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger, c *link.Link, s *stream.Stream) *Fetcher {
	return &Fetcher{ledger: l, link: c, stream: s}
}

// Begin begins a connection.
func (x *Fetcher) Begin() {
	x.open, x.opening, x.closeAt, x.channels = map[string]bool{}, 0, time.Time{}, nil
}

// Follow sets the priority of a timeline, and adds one that the device does not know.
func (x *Fetcher) Follow(id string, priority record.Priority) {
	t := x.ledger.Change(id)
	if t == nil {
		t = x.ledger.Create(id, 0)
	}
	// Without a dialog, a receipt may have been lost, or the attributes changed.
	if priority == record.OnScreen && t.Priority != record.OnScreen && !x.ledger.IsSynced(t) {
		t.Stale = true
		t.Unseen = true
	}
	t.Probed = t.Probed && (t.Priority > record.Background || x.ledger.IsSynced(t))
	t.Priority, t.Refused, t.Unfollowable = priority, false, false
}

// MustProbe reports whether a subscription has to wait for the cursor. It would otherwise bring what is below the
// user's floor, or all that a skip spares.
func (x *Fetcher) MustProbe(t *ledger.Timeline) bool {
	return t.Priority > record.Background && !t.Subscribed && !t.Probed && !x.ledger.IsFeed(t.ID) &&
		(t.Complete == 0 || t.JoinedMillis != 0 || x.stream.MaySkip(t))
}

// Subscribe follows timelines from where the device stands.
func (x *Fetcher) Subscribe(timelines []*ledger.Timeline) {
	request := &pb.Subscribe{}
	for _, t := range timelines {
		t.Subscribed = true
		delete(x.open, t.ID)
		request.Timelines = append(request.Timelines, x.follow(t))
	}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_Subscribe{Subscribe: request}}
	x.link.Ask(link.Subscribing, frame, func(f *pb.GatewayFrame) {
		if f.GetDone() == nil {
			x.failed(f.GetProblem(), timelines...)
		}
	})
}

// leavesOutReactions reports whether a subscription does. On the screen that needs the counts of an open one.
func (x *Fetcher) leavesOutReactions(t *ledger.Timeline) bool {
	return t.QuietReactions && x.link.CatchesUp() && (t.Priority != record.OnScreen || x.Opens(t))
}

// follow notes the kind of a new subscription, and returns its request.
func (x *Fetcher) follow(t *ledger.Timeline) *pb.Follow {
	if t.OwedTo > t.ToldTo { // the last one has ended before it told them
		t.OutdateSummaries(record.Everything)
	}
	t.OwedTo = 0
	quiet := x.leavesOutReactions(t)
	t.Subscription = ledger.Subscription{
		WithoutReactions: quiet, Unwatched: t.Priority == record.Background, GetsCounts: quiet && x.open[t.ID],
	}
	follow := &pb.Follow{Timeline: t.ID, Newest: t.FromNow, WithoutReactions: quiet, Background: t.Unwatched}
	if t.Complete > 0 && !t.FromNow { // a trim moves Complete before it is learnt
		follow.AfterSeqId = t.Complete
		follow.Digest = t.Digest
	}
	return follow
}

// failed has timelines subscribed to again after a pause.
func (x *Fetcher) failed(p *pb.Problem, timelines ...*ledger.Timeline) {
	x.link.Pause(p)
	for _, t := range timelines {
		t.Subscribed = false
		x.ledger.Change(t.ID)
	}
}

// keepReplaced spares the subscriptions that were given up, and then made again.
func (x *Fetcher) keepReplaced() {
	x.link.Unfollowed = slices.DeleteFunc(x.link.Unfollowed, func(id string) bool {
		return x.ledger.Timelines[id] != nil && x.ledger.Timelines[id].Subscribed
	})
}

// Unsubscribe ends one subscription: one that was given up and not replaced, or else the first of needless.
func (x *Fetcher) Unsubscribe(needless []*ledger.Timeline) {
	l := x.link
	x.keepReplaced()
	if l.V2 && !x.isCloseDue(len(l.Unfollowed)+len(needless) > 0) {
		return
	}
	if len(l.Unfollowed) == 0 && len(needless) > 0 {
		x.link.Unfollow(needless[0])
	}
	if len(l.Unfollowed) > 0 {
		request := &pb.DeviceFrame{Request: &pb.DeviceFrame_Unsubscribe{Unsubscribe: l.Unfollowed[0]}}
		delete(x.open, l.Unfollowed[0])
		l.Unfollowed = l.Unfollowed[1:]
		x.link.Ask(link.Unsubscribing, request, func(*pb.GatewayFrame) {})
	}
}

// Ended takes the end of a subscription.
func (x *Fetcher) Ended(t *ledger.Timeline, p *pb.Problem) {
	t.Subscribed = false
	delete(x.open, t.ID)
	if t.Channel { // the gateway may have left out the notice of a post that the subscription was to bring
		x.link.Resync()
	}
	switch {
	case t.Left:
	case t.Role != "" && !t.Resubscribed && p.GetTitle() == "PERMISSION_DENIED":
		// A change of the participation ends a subscription too, and its inbox entry may have come first.
		t.Resubscribed = true
	default:
		t.Unfollowable = x.link.FailedFor(t, p)
		x.link.Live = x.link.Live || t.Unfollowable && t.ID == x.ledger.Inbox()
	}
}
