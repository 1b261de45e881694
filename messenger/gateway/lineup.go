package gateway

import (
	"math"
	"slices"
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

const (
	// screenTime is how long other backlogs wait for that of a conversation that was just opened, and for the next page
	// of the list. The cluster may need longer, as for the archive, and the device may never ask.
	screenTime = time.Second
	// maxPassed is how many pieces of more urgent backlogs pass the one that has waited longest.
	maxPassed = 7
	anySize   = math.MaxInt
)

// lineup decides which backlog of a session sends its next piece: an open conversation, then the inbox, then any other.
// session.mu guards it.
type lineup struct {
	// held have a piece to send, in the order of their asking. passed counts the pieces that have passed the first.
	held   []*subscription
	passed int
	// screens are the open conversations that have not caught up. listing says that the session's first list has
	// further pages, and listed that it has ended. Other backlogs wait for both until a time.
	screens         []*subscription
	listing, listed bool
	until           time.Time
	// waking says that a timer starts the writer.
	waking bool
}

// urgency is the rank of a subscription's backlog.
type urgency uint8

const (
	ofOthers urgency = iota
	ofInbox
	ofScreen
)

func (sub *subscription) urgency() urgency {
	switch {
	case sub.isInbox:
		return ofInbox
	case sub.screen != nil:
		return ofScreen
	}
	return ofOthers
}

// expect notes a new subscription.
func (l *lineup) expect(sub *subscription, now time.Time) {
	if sub.urgency() == ofScreen {
		l.screens = append(l.screens, sub)
		l.until = now.Add(screenTime)
	}
}

// hasMoreField is the number of SyncDialogsResponse.has_more.
const hasMoreField = 4

// noteList takes a page of the list, which may be undecoded.
func (l *lineup) noteList(page *pb.SyncDialogsResponse) {
	l.listing = !l.listed && (page.GetHasMore() || isTrue(page.ProtoReflect().GetUnknown(), hasMoreField))
	if l.listed = !l.listing; l.listing {
		l.until = time.Now().Add(screenTime)
	}
}

func (l *lineup) awaitsScreen(now time.Time) bool {
	return (len(l.screens) > 0 || l.listing) && now.Before(l.until)
}

// putsScreenFirst reports whether the inbox is read only after the open conversations. It may send nothing before the
// list has ended, and they would wait while the node reads its first page.
func (l *lineup) putsScreenFirst() bool {
	return l.listing && len(l.screens) > 0 && time.Now().Before(l.until)
}

// drop forgets a subscription that has caught up or ended.
func (l *lineup) drop(sub *subscription) {
	l.held = without(l.held, sub)
	l.screens = without(l.screens, sub)
}

func without(all []*subscription, sub *subscription) []*subscription {
	if all = slices.DeleteFunc(all, func(other *subscription) bool { return other == sub }); len(all) == 0 {
		return nil // an idle session keeps no memory for it
	}
	return all
}

// next returns the held subscription whose turn it is, of those that may send; or nil.
func (l *lineup) next(maySend func(*subscription) bool) (best *subscription) {
	for _, sub := range l.held {
		if maySend(sub) && (best == nil || l.passed < maxPassed && sub.urgency() > best.urgency()) {
			best = sub
		}
	}
	return best
}

// take reports whether it is the turn of a subscription. Otherwise that is held.
func (l *lineup) take(sub *subscription, maySend func(*subscription) bool) bool {
	if !slices.Contains(l.held, sub) {
		l.held = append(l.held, sub)
	}
	if l.next(maySend) != sub {
		return false
	}
	if l.passed++; l.held[0] == sub {
		l.passed = 0
	}
	l.held = without(l.held, sub)
	return true
}

// maySend returns the test whether a backlog has room at a time, and need not wait for a screen.
func (q *sendQueue) maySend(now time.Time) func(*subscription) bool {
	return func(sub *subscription) bool {
		leads := sub.urgency() == ofScreen || sub.isInbox && q.inboxBehind && !q.lineup.listing
		return (leads || !q.lineup.awaitsScreen(now)) && q.pieceFor(sub, now) > 0
	}
}

// grant returns how many bytes of its next page a backlog may offer now. After 0, the writer resumes it in its turn.
func (s *session) grant(sub *subscription, page int) (limit int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	q, now := &s.out, time.Now()
	if sub.lead+page > inboxLeadBytes {
		q.endLead(sub)
	}
	if q.lineup.take(sub, q.maySend(now)) {
		limit = q.pieceFor(sub, now)
	} else {
		q.endLead(sub)
	}
	if len(q.lineup.held)+len(q.waiting) > 0 {
		s.startWriter()
	}
	return limit
}

// awaitTurn has the writer begin a new feed for a backlog.
func (s *session) awaitTurn(sub *subscription) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.out.await(sub)
	s.startWriter()
}

// nextToResume returns the held backlog whose turn has come, or nil. The caller holds mu.
func (s *session) nextToResume() *subscription {
	l := &s.out.lineup
	if len(l.held)+len(s.out.waiting) == 0 {
		return nil
	}
	now := time.Now()
	if !l.waking && l.awaitsScreen(now) {
		l.waking = true
		time.AfterFunc(l.until.Sub(now), func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			l.waking = false
			s.startWriter()
		})
	}
	return l.next(s.out.maySend(now))
}
