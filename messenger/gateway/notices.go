package gateway

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"tidemark"
	"tidemark/internal/failstop/pause"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// noticeTick is how long a noticeQueue gathers sessions. A busy channel costs a device one sync in that time.
	noticeTick = 200 * time.Millisecond
	// detachedTick is how often all devices are asked to sync while no notices come from the leader.
	detachedTick = 30 * time.Second
)

// notices is what a session knows of changes to its user's dialogs and grants. session.mu guards it.
type notices struct {
	own ownWrites
	// syncs says that the device has sent sync_dialogs, and told that it was asked to do so again since the last one.
	syncs, told bool
	// dialogs and access say what has changed, until the session acts on it.
	dialogs, access bool
	// owesAccess keeps a change of access until the first sync_dialogs.
	owesAccess bool
}

var dialogsChanged, accessChanged = changedFrame(false), changedFrame(true)

func changedFrame(access bool) *frame {
	content := &pb.GatewayFrame_DialogsChanged{DialogsChanged: &pb.DialogsChanged{Access: access}}
	return newFrame(&pb.GatewayFrame{Content: content})
}

// passNotices takes a response of the leader. Before the first one of a stream, any notice may have been lost.
func (g *Gateway) passNotices(response *pb.AttachResponse, first bool) {
	if first || response.GetAllDialogs() {
		g.noticeAll()
	}
	for _, n := range response.GetDialogs() {
		sessions := g.sessionsOf(n.GetUser())
		if len(n.GetPosted()) > 0 {
			sessions = slices.DeleteFunc(sessions, func(s *session) bool { return s.getsPosts(n.GetPosted()) })
		}
		if n.GetLogIndex() == 0 {
			g.named.add(sessions, false)
			continue
		}
		for _, s := range sessions {
			s.match(func(own *ownWrites) bool { return own.notice(n) })
		}
	}
}

// postNotices is what a subscription knows of the notices for which it stands.
type postNotices struct {
	// skipped says that it began at the end, so the next notice may be about an entry that it does not bring.
	skipped bool
	// dropped says that a notice was dropped. The entry may still be on its way when the subscription ends.
	dropped bool
}

// getsPosts reports whether the session's subscriptions stand for a notice about new entries of some timelines.
func (s *session) getsPosts(timelines []string) bool {
	if s.protocol == version1 {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	all := true
	for _, timeline := range timelines {
		sub := s.subscriptions.find(tidemark.TimelineID(timeline))
		if sub == nil {
			return false
		}
		all = all && !sub.posts.skipped
		sub.posts = postNotices{dropped: all || sub.posts.dropped}
	}
	return all
}

// inheritPosts has a subscription bring the entries that the one which it replaces still owes.
func (s *session) inheritPosts(sub *subscription) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if old := s.subscriptions.find(sub.timeline); old != nil && s.subscriptions.admit(sub) == nil {
		sub.posts, old.posts = old.posts, postNotices{}
	}
}

func (g *Gateway) noticeAll() {
	g.allDialogs.Add(1)
	g.everybody.add(g.sessionsOfAll(nil), false)
}

// noticeWhileDetached keeps devices up to date at a gateway that cannot attach, as when it lacks the grant.
func (g *Gateway) noticeWhileDetached() {
	for pause.For(g.ctx, detachedTick) {
		g.mu.Lock()
		detached := g.attachment.next == nil
		g.mu.Unlock()
		if detached && g.cluster.available.Load() {
			g.noticeAll()
		}
	}
}

// beginCall notes a call of the device, and reports whether endWrite must get its decoded answer.
func (s *session) beginCall(r *pb.DeviceFrame) (writes bool) {
	if writes = writesDialogs(r, s.user); !writes && r.GetSyncDialogs() == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	n := &s.notices
	if writes {
		n.own.inFlight++
		return true
	}
	n.syncs = true
	n.told = false
	// Only a linearizable read is sure to show the changes that wait for their turn.
	n.dialogs = n.dialogs && r.GetSyncDialogs().GetConsistency() != nil
	s.retries.access = s.retries.access || n.owesAccess
	return false
}

func (s *session) endWrite(answer *pb.GatewayFrame) {
	s.match(func(own *ownWrites) bool { return own.answer(writtenAt(answer)) })
}

// match acts at once on a change that is not the session's own. Each has cost a write, so they need no pace.
func (s *session) match(isForeign func(*ownWrites) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if isForeign(&s.notices.own) {
		s.dialogChanges.Add(1)
		s.notices.dialogs = true
		s.act()
	}
}

// act does what the noted changes ask for, and reports whether that may cause calls. The caller holds mu.
func (s *session) act() (costs bool) {
	n := &s.notices
	if s.closed {
		return false
	}
	costs = s.retryWatchesSoon()
	if len(s.staleScreens()) > 0 {
		costs = true
		s.retries.screens = true
		s.startWorker()
	}
	switch {
	case n.access:
		costs = true
		s.retries.access = true
		s.startWorker()
	case n.dialogs && n.syncs && !n.told:
		costs = true
		n.told = true
		s.enqueue(dialogsChanged)
	}
	n.dialogs = false
	n.access = false
	return costs
}

// tellAccess is called by the worker, which runs only while the device has room.
func (s *session) tellAccess() {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := &s.notices
	if n.owesAccess = !n.syncs; n.syncs {
		n.told = true
		s.enqueue(accessChanged)
	}
}

// noticeQueue spreads a change that concerns many sessions over time. It is safe for concurrent use.
type noticeQueue struct {
	wake chan struct{}

	mu      sync.Mutex
	waiting map[*session]struct{}
}

func newNoticeQueue() *noticeQueue {
	return &noticeQueue{wake: make(chan struct{}, 1), waiting: map[*session]struct{}{}}
}

// add notes that the dialogs of sessions have changed, and perhaps their access.
func (q *noticeQueue) add(sessions []*session, access bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, s := range sessions {
		s.dialogChanges.Add(1)
		s.mu.Lock()
		s.notices.dialogs = true
		s.notices.access = s.notices.access || access
		s.mu.Unlock()
		q.waiting[s] = struct{}{}
	}
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// take waits for the sessions of the next round.
func (q *noticeQueue) take(ctx context.Context) map[*session]struct{} {
	select {
	case <-q.wake:
		pause.For(ctx, noticeTick)
	case <-ctx.Done():
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	round := q.waiting
	q.waiting = map[*session]struct{}{}
	return round
}

func (q *noticeQueue) run(ctx context.Context, pace *rate.Limiter) {
	for ctx.Err() == nil {
		for s := range q.take(ctx) {
			s.mu.Lock()
			costs := s.act()
			s.mu.Unlock()
			if costs && pace.Wait(ctx) != nil {
				return
			}
		}
	}
}

// startNotices lets as many devices sync in a second as may begin a session, which costs the cluster more.
func (g *Gateway) startNotices() {
	pace := rate.NewLimiter(g.begins.Limit(), g.begins.Burst())
	g.background.Go(func() { g.named.run(g.ctx, pace) })
	g.background.Go(func() { g.everybody.run(g.ctx, pace) })
	g.background.Go(g.noticeWhileDetached)
}
