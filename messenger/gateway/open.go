package gateway

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxOpen bounds the open conversations of one session. They are those on its screens.
	maxOpen = 32
	// maxSpans bounds what a screen remembers of the inbox. Beyond it messages come twice.
	maxSpans = 64
)

var errTooManyOpen = fmt.Errorf("%w: a session has at most %d open conversations",
	tidemark.ErrPermissionDenied, maxOpen)

// screen is what an open conversation has beyond a subscription. session.mu guards it.
type screen struct {
	// watched says that the gateway hears the receipts. It never changes.
	watched bool
	// shown is the log index up to which the answer had all marks, or 0. It never changes.
	shown uint64
	// breaks is that of the opening in which the marks were last read.
	breaks uint64
	// receipts says that the user may see the marks of others.
	receipts bool
	// counts are the last that the device has got, or nil while it gets receipts. lacksMarks says that it has gone back
	// to those, and answered that the answer to the open is queued.
	counts               *pb.ReceiptCounts
	lacksMarks, answered bool
	// signals says that the user may send some, for as long as session.doubted returns judgedAt.
	signals  bool
	judgedAt uint64
	// byInbox has the SeqIds that the inbox has brought and the subscription has not passed, in rising order.
	byInbox []span
}

type span struct{ first, last tidemark.SeqID }

// cameByInbox notes a message that the device gets with its content.
func (c *screen) cameByInbox(seq tidemark.SeqID) {
	switch n := len(c.byInbox); {
	case n > 0 && c.byInbox[n-1].last+1 == seq:
		c.byInbox[n-1].last = seq
	case n == 0 || n < maxSpans && c.byInbox[n-1].last < seq:
		c.byInbox = append(c.byInbox, span{seq, seq})
	}
}

// pass forgets what precedes a message, and reports whether the inbox has brought it. The screen may be nil.
func (c *screen) pass(seq tidemark.SeqID) bool {
	if c == nil {
		return false
	}
	c.byInbox = slices.DeleteFunc(c.byInbox, func(s span) bool { return s.last < seq })
	return len(c.byInbox) > 0 && c.byInbox[0].first <= seq
}

// showsReceipts reports whether a decision lets a user watch the marks of others.
func (g *Gateway) showsReceipts(d *client.Decision) bool {
	return allows(d, tidemark.VerbRead) == nil && (d.Verbs.Has(tidemark.VerbRead) || !d.PrivateReadMarks)
}

// marksCall asks for the cursors of a conversation. countsAbove may be nil.
func marksCall(timeline string, countsAbove *uint32) relay.Call {
	return relay.Call{
		Method: pb.TimelineService_ListCursors_FullMethodName, Reply: &pb.ListCursorsResponse{},
		Request: &pb.ListCursorsRequest{
			By: &pb.ListCursorsRequest_Timeline{Timeline: timeline}, PageSize: maxAnswerCursors,
			CountsAbove: countsAbove,
		},
	}
}

// open does a request whose marksCall has ended, and fills in the answer. Only the worker calls it.
func (s *session) open(asked *pb.Open, o *opening, marks *readCall, answer *pb.GatewayFrame) error {
	g := s.gateway
	sub, err := s.newSubscription(asked.GetFollow())
	if len(asked.GetClose()) > maxOpen {
		err = tidemark.Invalid("close", "has %d timelines; limit is %d", len(asked.GetClose()), maxOpen)
	}
	if asked.GetFollow().GetBackground() {
		err = tidemark.Invalid("background", "does not go with open; subscribe instead")
	}
	if err != nil {
		return err
	}
	for _, timeline := range asked.GetClose() {
		s.unsubscribe(tidemark.TimelineID(timeline))
	}
	// A conversation opens without marks if it does not exist yet, or if the user may only follow it.
	if marks.err != nil && !isFinal(g.door.Problem(marks.err)) {
		return marks.err
	}
	s.askPermits(sub.timeline)
	permit := s.permits.find(sub.timeline)
	sub.screen = &screen{
		receipts: g.showsReceipts(&permit.Decision),
		signals:  permit.Allowed().Has(tidemark.VerbAppend), judgedAt: s.permits.doubted,
	}
	if o != nil {
		sub.screen.watched = true
		sub.screen.breaks = o.breaks
	}
	page := marks.Reply.(*pb.ListCursorsResponse)
	if page.GetNextPageToken() == "" {
		sub.screen.shown = page.GetAppliedIndex()
	}
	sub.screen.counts = page.GetReceiptCounts()
	opened := &pb.Opened{}
	answer.Content = &pb.GatewayFrame_Opened{Opened: opened}
	if err = s.subscribe(sub); isRefusal(err) {
		s.send(s.endedFrame(string(sub.timeline), err))
		return nil
	}
	opened.NextPageToken = page.GetNextPageToken()
	opened.Marks = marksOf(page)
	opened.ReceiptCounts = page.GetReceiptCounts()
	if g.showsReceipts(&permit.Decision) {
		g.audiences.opened(string(sub.timeline), page)
	}
	if o != nil && o.breaks != g.attachment.breaks.Load() { // the notice of the break may have missed the screen
		g.named.add([]*session{s}, false)
	}
	return err
}

// marksOf returns the cursors of a page as receipts. Their log index lets them replace the older receipts that a device
// has from an earlier open.
func marksOf(page *pb.ListCursorsResponse) (marks []*pb.Receipt) {
	for _, c := range page.GetCursors() {
		marks = append(marks, &pb.Receipt{
			Reader: c.GetReader(), DeliveredSeqId: c.GetDeliveredSeqId(), ReadSeqId: c.GetReadSeqId(),
			FloorSeqId: c.GetFloorSeqId(), FromSeqId: c.GetFromSeqId(), LogIndex: page.GetAppliedIndex(),
		})
	}
	return marks
}

// screens are the open conversations of all sessions, also while they catch up. Its methods are safe for concurrent
// use, and take no other lock.
type screens struct {
	mu         sync.Mutex
	byTimeline map[tidemark.TimelineID]map[*subscription]struct{}
}

func (c *screens) set(sub *subscription, open bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch others := c.byTimeline[sub.timeline]; {
	case open && others == nil:
		c.byTimeline[sub.timeline] = map[*subscription]struct{}{sub: {}}
	case open:
		others[sub] = struct{}{}
	case len(others) > 1:
		delete(others, sub)
	default:
		delete(c.byTimeline, sub.timeline)
	}
}

func (c *screens) of(timeline string) []*subscription {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Collect(maps.Keys(c.byTimeline[tidemark.TimelineID(timeline)]))
}
