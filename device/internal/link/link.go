// Package link keeps the state of a connection: the requests in flight, and the pauses.
package link

import (
	"time"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// DefaultPause follows a failure that names no time.
	DefaultPause = time.Second

	// These bound the items of one request.
	MaxCursors, MaxAcks, MaxSubscribes, MaxPulled, MaxIntervals = 400, 256, 256, 256, 64
	PullMessages                                                = 1000
	// MaxAnswerBytes is the bound of a gateway.
	MaxAnswerBytes = 256 << 10
)

// One request of each kind is under way at a time. Lists and counts are one kind, so that an answer is older only
// than what Overtaken knows of.
const (
	Subscribing   = "subscribe"
	Unsubscribing = "unsubscribe"
	Counting      = "count"
	Verifying     = "verify"
	Pulling       = "pull"
	AckingStored  = "ack stored"
	AckingRead    = "ack read"
	Selecting     = "select"
	Confirming    = "confirm"
	Blocking      = "blocks"
	Identifying   = "identify"
	Classifying   = "classify"

	ListingAudience = "audience"
)

// Link is the state of one connection.
type Link struct {
	ledger *ledger.Ledger
	// shift is set by Spread, and outlasts connections.
	shift time.Duration

	// Up says that there is a connection. The other fields mean nothing without one.
	Up      bool
	lastID  uint64
	waiting map[uint64]func(*pb.GatewayFrame)
	Busy    map[string]bool
	// V2 says that the connection speaks version 2 of the protocol. Answered says that any answer has come.
	V2, Answered bool
	// fence is the history that the gateway was last given.
	fence string
	Progress
	// Greeted says that the history is known, and Live that the inbox has caught up. Nothing else is asked
	// before the first, and only the state is listed before the second.
	Greeted, Live bool
	// HasState says that the user's marks and settings are at least as new as the connection. Ahead has the dialogs
	// whose joins the inbox has yet to bring, and nil for each such removal.
	HasState bool
	Ahead    map[string]*pb.Dialog
	// Listed says that the list was asked for, and Changed asks for another sync.
	Listed, Changed bool
	// Compared says that a sync has ended since the outcome of a change was last left open. Paged says that its last
	// page has come, even if the sync is repeated. attempting has the timelines whose Attempted is in flight.
	Compared, Paged bool
	attempting      []string
	// Grants counts the changes of the user's grants.
	Grants int
	// Previews bounds those of a count. With 0, a count has none.
	Previews int
	// Hashes says that a write was answered with the version of the participants, so their hash may be asked for.
	Hashes bool
	// BlocksVersion is that of the last sync until the blocks were listed, or nil.
	BlocksVersion *uint64
	// acceptsWithheld is set by the first failure that needs it.
	acceptsWithheld bool
	// Unfollowed are subscriptions that the device has given up, and the gateway may still have.
	Unfollowed []string
	// PausedUntil is when requests go on after a failure.
	PausedUntil time.Time
	// OutboxPausedUntil is PausedUntil after a failure that concerns only the outbox.
	OutboxPausedUntil time.Time
}

// maxPreviews is how many previews a connection asks for by name at first. Such an answer has one page, and fails if
// they do not fit: the next request then has a quarter as many.
const maxPreviews = 64

// New returns a link without a connection.
func New(l *ledger.Ledger) *Link { return &Link{ledger: l} }

// Connect begins a connection, and forgets the last one.
func (l *Link) Connect() {
	*l = Link{
		ledger: l.ledger, shift: l.shift,
		Up: true, waiting: map[uint64]func(*pb.GatewayFrame){}, Busy: map[string]bool{},
		Previews: maxPreviews,
	}
}

// Ask sends a request. kind may be empty.
func (l *Link) Ask(kind string, request *pb.DeviceFrame, answered func(*pb.GatewayFrame)) {
	grants := l.Grants
	l.lastID++
	request.Id, l.Busy[kind] = l.lastID, true
	request.AcceptWithheld = l.acceptsWithheld && (request.GetSync() != nil || request.GetRead() != nil)
	l.waiting[l.lastID] = func(f *pb.GatewayFrame) {
		l.Busy[kind] = false
		if kind == AckingRead {
			l.endAttempt(f.GetProblem())
		}
		answered(f)
		if l.Grants != grants { // a refusal may be older than the change
			l.ledger.EndRefusals()
		}
	}
	l.ledger.Out.Frames = append(l.ledger.Out.Frames, request)
}

// TakeAnswer passes an answer to the part that has asked.
func (l *Link) TakeAnswer(f *pb.GatewayFrame) {
	if answered := l.waiting[f.GetId()]; answered != nil {
		delete(l.waiting, f.GetId())
		l.Answered = true
		answered(f)
	}
}

// CatchesUp reports whether the device may do without the entries that it does not need.
func (l *Link) CatchesUp() bool { return l.Up && l.V2 }

// MayWrite reports whether no failure holds the user's changes back.
func (l *Link) MayWrite() bool { return !l.ledger.Now.Before(l.OutboxPausedUntil) }

// HasWholeInbox reports whether the inbox has caught up, and has no hole.
func (l *Link) HasWholeInbox() bool {
	inbox := l.ledger.Timelines[l.ledger.Inbox()]
	return l.Live && (inbox.Announced <= inbox.Complete || inbox.Refused)
}

// Unfollow gives up a subscription. The timeline gets a new one if it needs one.
func (l *Link) Unfollow(t *ledger.Timeline) {
	if t.Subscribed && l.Up {
		l.Unfollowed = append(l.Unfollowed, t.ID)
	}
	t.Subscribed = false
}

// Relist has the whole list read again. A sync in flight no longer counts.
func (l *Link) Relist() {
	l.ledger.SetToken("")
	l.Listed = false
}

// Resync asks for what has changed in the dialogs.
func (l *Link) Resync() { l.Changed = true }

// SetMissed notes whether a part of the inbox was missed that the list has not made up for.
func (l *Link) SetMissed(missed bool) {
	if missed {
		l.Relist()
	}
	if l.ledger.Account.Missed != missed {
		l.ledger.Account.Missed = missed
		l.ledger.StoreAccount()
	}
}

// Fence gives the step's first frame the store's history, if the gateway does not have it yet. The cluster then applies
// no append or report in another one.
func (l *Link) Fence() {
	if frames, a := l.ledger.Out.Frames, &l.ledger.Account; l.V2 && len(frames) > 0 && l.fence != a.History {
		l.fence = a.History
		frames[0].History = record.ParseHistory(a.History)
	}
}
