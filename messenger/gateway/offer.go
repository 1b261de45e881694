package gateway

import (
	"time"

	"tidemark"
)

// silentTime is how long a silent entry that nobody looks at waits for another frame. With the default heartbeat, a
// pong takes it along before that.
const silentTime = 30 * time.Second

// offer is the next news of a feed, on its way to one subscription. It has a message reach a session once: an open
// conversation leaves out what the inbox has brought, and an answer stands for the device's own message.
type offer struct {
	sub *subscription
	// news is the frame that all members share. shown has its messages, and last is the SeqId that it reaches.
	news  *frame
	shown *excerpt
	last  tidemark.SeqID
	live  bool
}

// make reports whether the session has taken the news. If not, a backlog waits for its turn again, and a live
// subscription gets a head later.
func (o offer) make() bool {
	s := o.sub.session
	if o.sub.subscriber && o.news.page != nil {
		own := o.shown.forSubscriber(s.user, o.news)
		o.shown, o.news = own.shown, own.news
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.closed || !s.out.admit(o.sub, o.live, o.last):
		return false
	case o.shown.showsBefore(o.sub.first):
		for _, own := range o.shown.narrowed(o.sub.first) {
			o.queue(own)
		}
	case o.news.page == nil:
		o.queue(o.news)
	default:
		o.queueMessages()
	}
	return true
}

func (o offer) queue(f *frame) {
	s := o.sub.session
	if s.out.addNews(o.sub, f, o.live); f.page != nil && o.mayWait() {
		s.flushWithin(silentTime)
	} else {
		s.flush()
	}
}

// mayWait reports whether the messages change nothing that the device shows now, so they need not wake it.
func (o offer) mayWait() bool {
	s := o.sub.session
	unwatched := o.sub.background || o.sub.isInbox && o.shown.crowded
	if !unwatched || !o.live || s.protocol == version1 {
		return false
	}
	for i := range o.shown.messages {
		m := &o.shown.messages[i]
		if !m.Silent || m.Revises != nil || tidemark.UserOf(m.Sender) == s.user ||
			m.Source != nil && s.subscriptions.show(m.Source.Timeline) {
			return false
		}
	}
	return true
}

// queueMessages queues the shared frame, or else frames of the messages that the device lacks.
func (o offer) queueMessages() {
	s, from := o.sub.session, 0
	for i := range o.shown.messages {
		m := &o.shown.messages[i]
		if o.sub.isInbox && m.Source != nil && !m.Source.Gone {
			s.subscriptions.cameByInbox(m.Source)
		}
		for _, reactions := range o.sub.supplyBefore(m) {
			if from < i {
				o.queue(o.part(from, i))
			}
			from = i
			o.queue(reactions)
		}
		known, own := o.sub.screen.pass(m.SeqID), s.echoes.find(o.sub, m)
		if !known && own == nil {
			continue
		}
		if from < i {
			o.queue(o.part(from, i))
		}
		if from = i + 1; known {
			o.sub.progress.passed(m)
		} else {
			own.takeEntry(o.part(i, i+1), m)
			o.queueOwn(own)
		}
	}
	if from < len(o.shown.messages) {
		o.queue(o.part(from, len(o.shown.messages)))
	}
}

// queueOwn queues a message of the device as its echo, or has it wait for the answer.
func (o offer) queueOwn(own *echo) {
	s := o.sub.session
	s.out.addNews(o.sub, own.entry, o.live)
	switch {
	case own.answer == nil:
		s.flushWithin(echoTime)
		return
	case own.fits(own.answer.content.GetAppend()):
		s.out.replace(own.entry, own.merged(own.answer))
	default:
		s.out.add(own.answer)
	}
	s.echoes.remove(own)
	s.flush()
}

// part returns a frame of some of the messages.
func (o offer) part(from, to int) *frame {
	if to-from == len(o.shown.messages) {
		return o.news
	}
	part := o.shown.part(from, to)
	return part.frameOrHead()
}
