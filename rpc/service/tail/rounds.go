package tail

import "tidemark"

// news says that a commit has changed the timeline of a subscription.
type news struct {
	// commit is nil if only the store can tell how. growth is an index of its Timelines.
	commit *keptCommit
	growth int
	// last is the timeline's last entry after the commit.
	last tidemark.SeqID
}

// maxNews bounds the commits that wait for one subscription. One that is further behind reads the store.
const maxNews = 8

// arrival is news on its way to a stream.
type arrival struct {
	subscription *subscription
	news         news
	inbox        bool
}

// round takes the subscriptions of one priority that have news into the ready queue. A round has whole commits, and
// queues inboxes first. Later news waits for the next round. An inbox thus sends a message before the message's own
// timeline does, however slow the stream is. tailStream.mu guards it.
type round struct {
	// waiting have news for the next round.
	waiting []*subscription
	// left counts those of the present round that are still in the queue.
	left int
}

func (r *round) add(a *arrival) {
	s := a.subscription
	s.inbox = s.inbox || a.inbox
	switch {
	case len(s.waiting) == 0:
		r.waiting = append(r.waiting, s)
	case len(s.waiting) == maxNews || s.waiting[0].commit == nil:
		s.waiting = []news{{last: a.news.last}}
		return
	}
	s.waiting = append(s.waiting, a.news)
}

// begin begins the next round, if the present one is over.
func (r *round) begin(queue *readyQueue) {
	if r.left > 0 || len(r.waiting) == 0 {
		return
	}
	for _, inboxes := range [...]bool{true, false} {
		for _, s := range r.waiting {
			if s.inbox != inboxes {
				continue
			}
			if !s.queued { // otherwise it will read all that the store has
				s.queued = true
				s.due = s.waiting
				queue.push(s)
				r.left++
			}
			s.waiting = nil
		}
	}
	clear(r.waiting)
	r.waiting = r.waiting[:0]
}

// take takes a subscription out of the present round, and returns its news; nil if it was not in it.
func (r *round) take(s *subscription) []news {
	due := s.due
	if due != nil {
		s.due = nil
		r.left--
	}
	return due
}
