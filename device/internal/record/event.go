package record

import (
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

// EventKind is what an Event is about.
type EventKind string

const (
	// Arrived has the next message of a timeline in New. Each comes once, and in order.
	Arrived EventKind = "arrived"
	// Loaded says that the older messages From to To are stored now.
	Loaded EventKind = "loaded"
	// Revised has a stored message before and after an edit, a redaction or the end of its timer, in Old and New.
	Revised EventKind = "revised"
	// Trimmed says that the floor has risen From one SeqId To another, by retention or for this user.
	Trimmed EventKind = "trimmed"
	// Deleted says that the cluster no longer has the timeline, and the device neither. It stood at From.
	Deleted EventKind = "deleted"
	// Diverged says that the cluster has other messages than the device had. The timeline stood at From. What came
	// after To is dropped, and arrives anew.
	Diverged EventKind = "diverged"
	// Damaged says that the message To did not fit its digest, and is fetched again.
	Damaged EventKind = "damaged"
	// HistoryChanged says that the cluster was restored or replaced. Diverged follows where that matters.
	HistoryChanged EventKind = "history_changed"
	// Unread says that the count has changed From one number To another.
	Unread EventKind = "unread"
	// Outbox has an Operation in its new state. Removed has one that has left the outbox.
	Outbox  EventKind = "outbox"
	Removed EventKind = "removed"
	// Refused says that the cluster does not serve the timeline or take a DialogUpdate, for a Reason of docs/errors.md.
	// A refused block names the timeline of the settings. The device has dropped a change by itself if the Reason is
	// OUTDATED, after a newer change or a removal, or INHERITED, with a copied store. UNKNOWN_TIMELINE follows a mark,
	// Clear, Hide or Load of a timeline that the device does not have, and DIVERGED a Retry that comes too early.
	Refused EventKind = "refused"
	// News has a Frame that is never stored: a signal, a receipt, counts of receipts or a presence.
	News EventKind = "news"
	// Joined says that the user has become a participant, with a Role and the first SeqId To. Changed has both after
	// a change of either.
	Joined  EventKind = "joined"
	Changed EventKind = "changed"
	// Left says that the user has left or was removed. The device keeps the messages until Forget, unless it may
	// miss a recall of them: Trimmed then follows.
	Left EventKind = "left"
	// Skipped says that the entries From to To do not arrive, by Config.MaxBehind. A window fetches them.
	Skipped EventKind = "skipped"
	// Expired says that the lifetime of the entries From to To has ended by the device's clock, and they are dropped.
	Expired EventKind = "expired"
)

// Event is something that the app is told, after it was stored. Its kind says which fields it has. Nobody may change
// what they point to.
type Event struct {
	Kind      EventKind
	Timeline  string
	Old, New  *pb.Message
	From, To  uint64
	Operation *Operation
	Reason    string
	Frame     *pb.GatewayFrame
	Role      string
}

// Output is the result of a step. The store has all that it tells of.
type Output struct {
	// Frames go to the gateway, in order.
	Frames []*pb.DeviceFrame
	Events []Event
	// Changed are the ids of the timelines whose state or messages may have changed, sorted. One may be forgotten.
	Changed []string
	// Wake is when Tick has something to do, or zero.
	Wake time.Time
	// BlocksChanged says that the blocked users have changed, and with them perhaps any window.
	BlocksChanged bool
}

// Stats count what a replica has done since it was opened.
type Stats struct {
	// Pulls are requests for missing messages. Differences are messages and timelines whose digests did not fit.
	Pulls, Differences int
	// Strangers are frames about timelines that the device does not know.
	Strangers int
}
