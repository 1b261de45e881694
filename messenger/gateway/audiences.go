package gateway

import (
	"context"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/relay"
	"tidemark/internal/failstop/pause"
	pb "tidemark/rpc/tidemarkv1"
)

// MaxReceiptCountsAbove bounds Options.ReceiptCountsAbove.
const MaxReceiptCountsAbove = 1000

// countsTick is how long the receipts of a large conversation are gathered for one count.
const countsTick = time.Second

// audiences sends counts of readers to the screens of large conversations. A receipt only says that a count is due, and
// all screens share that. Its methods are safe for concurrent use, and take no other lock.
type audiences struct {
	gateway *Gateway

	mu         sync.Mutex
	byTimeline map[string]*audience
}

// audience is a conversation that is open somewhere. audiences.mu guards it.
type audience struct {
	screens int
	// large says that a screen gets counts.
	large bool
	// users are known to have marks, sorted. A small conversation costs no call until they are too many.
	users []string
	// due says that the next tick has work, and running that a goroutine waits for it.
	due, running bool
}

// threshold returns the counts_above for a request, or nil if there are no counts.
func (a *audiences) threshold() *uint32 {
	above := a.gateway.options.ReceiptCountsAbove
	if above == 0 {
		return nil
	}
	return new(uint32(above))
}

// add adds 1 or -1 to the screens of a conversation.
func (a *audiences) add(timeline string, delta int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	c := a.byTimeline[timeline]
	if c == nil {
		c = &audience{}
		a.byTimeline[timeline] = c
	}
	if c.screens += delta; c.screens == 0 {
		delete(a.byTimeline, timeline)
	}
}

// opened takes the answer that a new screen has got. If that differs in kind from what others get, a count decides.
func (a *audiences) opened(timeline string, page *pb.ListCursorsResponse) {
	a.mu.Lock()
	defer a.mu.Unlock()
	c, large := a.byTimeline[timeline], page.GetReceiptCounts() != nil
	if c == nil {
		return
	}
	if large != c.large && c.screens > 1 {
		a.schedule(timeline, c)
	}
	c.large = c.large || large
	a.takeUsers(c, page)
}

// takeUsers starts from the users of a page. If a small conversation has too many, they are no participants.
func (a *audiences) takeUsers(c *audience, page *pb.ListCursorsResponse) {
	c.users = nil
	for _, cursor := range page.GetCursors() {
		if a.exceeds(c, cursor.GetReader()) {
			c.users = nil
			return
		}
	}
}

// exceeds adds the user of a reader, or reports that there would be too many.
func (a *audiences) exceeds(c *audience, reader string) bool {
	user := tidemark.UserOf(reader)
	at, known := slices.BinarySearch(c.users, user)
	if known || len(c.users) >= a.gateway.options.ReceiptCountsAbove {
		return !known
	}
	c.users = slices.Insert(c.users, at, user)
	return false
}

// hear takes receipts of a conversation.
func (a *audiences) hear(timeline string, byReader map[string]*pb.Receipt) {
	a.mu.Lock()
	defer a.mu.Unlock()
	c := a.byTimeline[timeline]
	if c == nil {
		return
	}
	for reader := range byReader {
		if c.large || a.exceeds(c, reader) {
			a.schedule(timeline, c)
			return
		}
	}
}

// doubt is for a change of which no receipt tells.
func (a *audiences) doubt(timeline string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if c := a.byTimeline[timeline]; c != nil && c.large {
		a.schedule(timeline, c)
	}
}

// schedule is called with mu held.
func (a *audiences) schedule(timeline string, c *audience) {
	if c.due = c.large || a.threshold() != nil; c.due && !c.running {
		c.running = true
		go a.run(timeline, c)
	}
}

// run does one tick after the other, until one has no work.
func (a *audiences) run(timeline string, c *audience) {
	for pause.For(a.gateway.ctx, countsTick) && a.take(c) {
		page, err := a.count(timeline)
		again := err != nil
		if err == nil {
			again = a.send(timeline, c, page)
		}
		a.mu.Lock()
		c.due = c.due || again
		a.mu.Unlock()
	}
}

func (a *audiences) take(c *audience) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	c.running = c.due && c.screens > 0
	c.due = false
	return c.running
}

// count asks with the gateway's rights. After a final failure the page is empty, so the screens go back to receipts.
func (a *audiences) count(timeline string) (*pb.ListCursorsResponse, error) {
	g, call := a.gateway, marksCall(timeline, a.threshold())
	ctx, cancel := context.WithTimeout(g.ctx, callTimeout)
	defer cancel()
	err := relay.Told(g.cluster.own.Forward(ctx, call.Method, call.Request, call.Reply))
	if err != nil && !isFinal(g.door.Problem(err)) {
		return nil, err
	}
	return call.Reply.(*pb.ListCursorsResponse), g.catchUpWithRemovals(ctx)
}

// send offers an answer to all screens, and reports whether one needs another.
func (a *audiences) send(timeline string, c *audience, page *pb.ListCursorsResponse) (again bool) {
	var shared *frame
	if page.GetReceiptCounts() != nil {
		shared = countsFrame(page.GetReceiptCounts())
	}
	a.mu.Lock()
	again = shared != nil && !c.large // receipts during the count may not have made another one due
	c.large = shared != nil
	a.takeUsers(c, page)
	a.mu.Unlock()
	for _, sub := range a.gateway.screens.of(timeline) {
		again = !sub.offerCounts(shared, page.GetAppliedIndex()) || again
	}
	return again
}

// offerCounts gives a screen the counts as of an applied index, or has it go back to receipts if the frame is nil. It
// reports false if the screen needs another offer.
func (sub *subscription) offerCounts(f *frame, index uint64) bool {
	s, c := sub.session, sub.screen
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case !c.receipts || s.subscriptions.find(sub.timeline) != sub || f == nil && c.counts == nil:
	case !c.answered || index != 0 && index < c.shown || !s.out.hasSpareRoom():
		return false
	case f == nil:
		c.counts = nil
		c.lacksMarks = true
		s.enqueue(countsFrame(&pb.ReceiptCounts{Timeline: string(sub.timeline)}))
		s.retries.screens = true
		s.startWorker()
	default:
		if f = countsFrom(f, uint64(sub.first)); !proto.Equal(c.counts, f.content.GetReceiptCounts()) {
			c.counts = f.content.GetReceiptCounts()
			s.enqueue(f)
		}
	}
	return true
}

// repeatCounts sends the counts again to the screens that are no longer watched. A device ignores them during a watch.
// The caller holds mu.
func (s *session) repeatCounts(watchedBefore, watched []string) {
	for _, sub := range s.subscriptions {
		c, id := sub.screen, string(sub.timeline)
		if c != nil && c.counts != nil && slices.Contains(watchedBefore, id) && !slices.Contains(watched, id) {
			c.counts = &pb.ReceiptCounts{}
			s.gateway.audiences.doubt(id)
		}
	}
}

// countsFrom returns the frame for a participant who sees the messages from first on.
func countsFrom(shared *frame, first uint64) *frame {
	all := shared.content.GetReceiptCounts()
	read := all.GetRead()
	if len(read) == 0 || read[0].GetSeqId() >= first {
		return shared
	}
	own := &pb.ReceiptCounts{Timeline: all.GetTimeline(), Highest: all.GetHighest(), Read: []*pb.ReadCount{{}}}
	if all.GetLastSeqId() >= first {
		for len(read) > 1 && read[1].GetSeqId() <= first {
			read = read[1:]
		}
		own.Read = append([]*pb.ReadCount{{SeqId: first, Users: read[0].GetUsers()}}, read[1:]...)
		own.LastSeqId = all.GetLastSeqId()
	}
	return countsFrame(own)
}

func countsFrame(counts *pb.ReceiptCounts) *frame {
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_ReceiptCounts{ReceiptCounts: counts}})
}
