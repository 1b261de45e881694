package tail

import (
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// TailClient is the client's end of a Tail. Receive is called by one goroutine, and the other
// methods by another.
type TailClient interface {
	// Receive returns the next request. io.EOF says that the client has sent everything.
	Receive() (TailRequest, error)
	// NewResponse returns an empty response.
	NewResponse() TailResponse
	// Send sends a response, which the service does not use afterwards.
	Send(TailResponse, TailStatus) error
}

// TailResponse is a response in the making. Its events reach the client in the order of the calls.
type TailResponse interface {
	AddEvent(TailEvent)
	// AddPage adds an event with messages. The memory of the page is used again afterwards. A page of live messages
	// has no Head.
	AddPage(tag uint64, page *query.Page) error
}

// SharingResponse is a TailResponse that carries a message once, however many of its events have it.
type SharingResponse interface {
	// AddEntries adds an event with the entries that follow a digest, and returns about how many bytes that takes. The
	// memory of entries is used again afterwards.
	AddEntries(tag uint64, entries []query.LiveEntry, previous tidemark.Digest) (size int, err error)
}

// TailStatus is what each response says of the node.
type TailStatus struct {
	History      tidemark.History
	AppliedIndex uint64
	// Position is where a session read shows everything that the stream has shown; zero before that.
	Position  tidemark.Position
	Staleness time.Duration
}

// TailRequest changes what a Tail follows.
type TailRequest struct {
	Subscribe   []TailSubscription
	Unsubscribe []uint64
	// Credit is how many more messages may be sent. The stream is metered if the first request
	// gives credit.
	Credit uint64
	// Patient lets the answers to Unsubscribe wait for other events, or for the next heartbeat.
	Patient bool
}

// TailSubscription asks for the entries of one timeline.
type TailSubscription struct {
	// Tag names the subscription in events.
	Tag      uint64
	Timeline tidemark.TimelineID
	// Reader gives the subscription the view of its user. It may be empty.
	Reader tidemark.ReaderID
	// After is the last SeqId that the client has. Newest begins after the last entry instead.
	After  tidemark.SeqID
	Newest bool
	// Digests are some that the client has of entries up to After, in rising order.
	Digests  []query.Point
	Priority Priority
	// NotifyOnly sends the last SeqId in place of messages.
	NotifyOnly bool
	// Err is why the door could not read the subscription; nil if it could.
	Err error
}

// TailEventKind says what happened to a subscription.
type TailEventKind uint8

const (
	// TailTrimmed says that entries before SeqID are gone: trimmed before they were sent, or deleted.
	TailTrimmed TailEventKind = iota
	// TailNotice says that the timeline has entries up to SeqID, which are not sent.
	TailNotice
	// TailCaughtUp says that the client has everything up to SeqID, the last entry.
	TailCaughtUp
	// TailUnsubscribed is the last event of a subscription that the client ended.
	TailUnsubscribed
	// TailFailed says why a request failed, or why the subscription ended.
	TailFailed
)

// TailEvent is an event without messages.
type TailEvent struct {
	Tag   uint64
	Kind  TailEventKind
	SeqID tidemark.SeqID
	Err   error
}
