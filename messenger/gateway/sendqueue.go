package gateway

import (
	"maps"
	"slices"

	"tidemark"
	"tidemark/messenger/gateway/internal/credit"
)

const (
	// maxUnsentBytes is how much may wait for one device. With less than that waiting, one more frame is taken.
	maxUnsentBytes = 256 << 10
	// Backlogs have their own room, so that they neither starve nor crowd out the rest: maxBacklogBytes in the
	// queue, and as much again that is being written. Only maxCatchingUp subscriptions fetch one at a time, because
	// what the cluster sends beyond the room is thrown away. The inbox and open conversations have as many more places.
	maxBacklogBytes = 128 << 10
	maxCatchingUp   = 4
	// inboxLeadBytes is how much of the inbox's backlog an open conversation waits for, so that its messages come once.
	// If there is more, the screen matters more than the bytes, and they may come twice.
	inboxLeadBytes = 16 << 10
)

// sendQueue is what waits for one device, and decides what is left out for a slow one. It is not safe for
// concurrent use.
type sendQueue struct {
	// frames wait for the writer. backlog is the size of the backlogs in there. unsent is that of the rest, and of the
	// rest of what is being written.
	frames          []*frame
	backlog, unsent int
	// own is the size of the frames that the queue has claimed, and inWrite the memory of the write in flight.
	own, inWrite int
	// due says that a frame must leave now, and takes the others along. corked holds all of them back.
	due, corked bool
	// behind are the subscriptions with a head to tell. waiting are those that are new or paused, in their order.
	behind, waiting []*subscription
	catchingUp      int
	// inboxBehind says that the user's inbox waits or catches up, within inboxLeadBytes. It may bring what open
	// conversations lack.
	inboxBehind bool
	lineup      lineup
	// credit is nil unless the device confirms checkpoints. It is set before the session begins.
	credit *credit.Window
	// presence has, by user, what has found no room.
	presence map[string]*frame
}

func (q *sendQueue) hasRoom() bool { return q.unsent < maxUnsentBytes }

// hasSpareRoom is for frames that may be lost, and must not take the room of messages.
func (q *sendQueue) hasSpareRoom() bool { return q.unsent < maxUnsentBytes/2 }

// add queues a frame, whatever waits. A confirmation replaces one that it follows.
func (q *sendQueue) add(f *frame) {
	if n := len(q.frames); n > 0 && f.content.GetConfirmed() > 0 && q.frames[n-1].content.GetConfirmed() > 0 {
		q.frames[n-1] = f
		return
	}
	// A device without credit may ask for the next page only when its inbox has caught up.
	if page := f.content.GetSyncDialogs(); page != nil && q.credit != nil {
		q.lineup.noteList(page)
	}
	if f.content.GetSync() != nil {
		q.addOnCredit(f)
	} else {
		q.frames = append(q.frames, f)
	}
	q.claim(f)
	q.unsent += f.size
}

// addFirst queues a frame before all others.
func (q *sendQueue) addFirst(f *frame) {
	q.frames = slices.Insert(q.frames, 0, f)
	q.unsent += f.size
}

// admit reports whether there is room for news that reaches up to a SeqId. Otherwise a backlog waits for its turn
// again, and of live news the device is only told that SeqId later.
func (q *sendQueue) admit(sub *subscription, live bool, last tidemark.SeqID) bool {
	switch {
	case live && sub.head == 0 && q.hasRoom() || !live && q.backlog < maxBacklogBytes:
		return true
	case !live:
		q.await(sub)
		return false
	case sub.head == 0:
		q.behind = append(q.behind, sub)
	}
	sub.head = last
	sub.skipped = last
	return false
}

// addNews queues a frame that was admitted.
func (q *sendQueue) addNews(sub *subscription, f *frame, live bool) {
	q.claim(f)
	if sub.progress.queued(f); live {
		q.frames = append(q.frames, f)
		q.unsent += f.size
		return
	}
	q.addOnCredit(f)
	q.backlog += f.size
	sub.lead = min(sub.lead+f.size, maxBacklogBytes)
}

// endLead has open conversations stop waiting for a subscription, if that is the inbox.
func (q *sendQueue) endLead(sub *subscription) {
	if sub.isInbox {
		sub.lead = maxBacklogBytes
		q.inboxBehind = false
	}
}

// replace puts a frame in the place of a larger one, and reports whether that was still there.
func (q *sendQueue) replace(queued, by *frame) bool {
	at := slices.Index(q.frames, queued)
	if at >= 0 {
		q.frames[at] = by
	}
	return at >= 0
}

// addPresence queues a frame, and reports whether there was room. Otherwise the newest one about each user is kept.
func (q *sendQueue) addPresence(f *frame) bool {
	if q.hasRoom() && q.presence == nil {
		q.add(f)
		return true
	}
	if q.presence == nil {
		q.presence = map[string]*frame{}
	}
	q.presence[f.content.GetPresence().GetUser()] = f
	return false
}

// await has a subscription wait for its turn to catch up.
func (q *sendQueue) await(sub *subscription) {
	q.endCatchUp(sub)
	q.waiting = append(q.waiting, sub)
	q.inboxBehind = q.inboxBehind || sub.isInbox && sub.lead < inboxLeadBytes
}

func (q *sendQueue) endCatchUp(sub *subscription) {
	q.inboxBehind = q.inboxBehind && !sub.isInbox
	if sub.catchingUp {
		sub.catchingUp = false
		q.catchingUp--
	}
}

// forget drops what is noted of a subscription that has ended. Its frames stay.
func (q *sendQueue) forget(sub *subscription) {
	sub.head = 0
	q.waiting = without(q.waiting, sub)
	q.endCatchUp(sub)
	q.lineup.drop(sub)
}

// remove drops frames that the device may no longer have. An echo of such a frame becomes a plain answer.
func (q *sendQueue) remove(forbidden func(*frame) bool) {
	for i, f := range q.frames {
		if f.echoed != nil && forbidden(&frame{page: f.echoed}) {
			q.frames[i] = f.plain
		}
	}
	q.frames = slices.DeleteFunc(q.frames, forbidden)
	maps.DeleteFunc(q.presence, func(_ string, f *frame) bool { return forbidden(f) })
}

// stop drops what would still become frames.
func (q *sendQueue) stop() {
	q.behind = nil
	q.presence = nil
}

// written gives back the room of what take has returned.
func (q *sendQueue) written(size int) { q.unsent, q.inWrite = q.unsent-size, 0 }

// take returns all that is to be written, its size for written, and how many heads stand for messages in there.
func (q *sendQueue) take() (frames []*frame, size, heads int) {
	if len(q.frames) == 0 {
		q.unsent, q.own = 0, 0 // frames may have been removed
	}
	if !q.due && len(q.behind)+len(q.presence) == 0 {
		return nil, 0, 0
	}
	q.due = false
	for i, f := range q.frames {
		if f.page.hasExpired() { // the device pulls, so the cluster's clock decides what it still gets
			q.frames[i] = headFrame(f.page.timeline, f.page.last)
			heads++
		}
	}
	// Heads follow what was queued before the gap, and precede what will be.
	for _, sub := range q.behind {
		if sub.head != 0 {
			q.add(headFrame(sub.timeline, sub.head))
			heads++
		}
		sub.head = 0
	}
	for _, f := range q.presence {
		q.add(f)
	}
	frames = q.frames
	q.inWrite, q.own = q.own, 0
	q.frames, q.behind, q.presence, q.backlog = nil, nil, nil, 0
	return frames, q.unsent, heads
}

// nextToCatchUp returns the waiting subscriptions whose turn has come.
func (q *sendQueue) nextToCatchUp() (next []*subscription) {
	screenFirst := q.lineup.putsScreenFirst()
	q.waiting = slices.DeleteFunc(q.waiting, func(sub *subscription) bool {
		places := maxCatchingUp
		if sub.urgency() > ofOthers {
			places *= 2
		}
		yields := q.inboxBehind && sub.urgency() == ofScreen
		if screenFirst {
			yields = sub.isInbox
		}
		if q.catchingUp >= places || yields {
			return false
		}
		sub.catchingUp = true
		q.catchingUp++
		next = append(next, sub)
		return true
	})
	return next
}
