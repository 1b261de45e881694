package gateway

import (
	"bytes"
	"slices"

	"tidemark/client"
)

// stock is what a tail has brought for a feed that catches up, and the session has not taken yet. The send queue has no
// part of it, so other frames pass it. shard.mu guards it.
type stock struct {
	// taken counts the messages of the first event that the session has. bytes is the size of all others.
	events       []client.TailEvent
	taken, bytes int
	// cut says that the stock was full, so the feed has left the tail. It begins again when the stock is used up.
	cut bool
}

// messageOverhead is about what the numbers, times and digests of a message take.
const messageOverhead = 96

// fitting returns how many of the first messages fit into a size, and their size. It is at least one, if there are any.
func fitting(messages []client.Message, limit int) (n, size int) {
	for ; n < len(messages); n++ {
		m := &messages[n]
		own := messageOverhead + len(m.Timeline) + len(m.ID) + len(m.Sender) + len(m.Type) + len(m.Payload)
		for key, value := range m.Attributes {
			own += len(key) + len(value)
		}
		if n > 0 && size+own > limit {
			break
		}
		size += own
	}
	return n, size
}

// stockUp takes an event of a feed that catches up.
func (s *shard) stockUp(f *feed, event *client.TailEvent) {
	k := &f.stock
	if k.cut { // the event was on its way
		return
	}
	_, size := fitting(event.Messages, anySize)
	k.events = append(k.events, *event)
	k.bytes += size
	if s.release(f); len(k.events) == 0 {
		return
	}
	unshare(&k.events[len(k.events)-1])
	if k.cut = k.bytes >= maxBacklogBytes; k.cut {
		f.upstream.Unfollow()
	}
}

// unshare copies what an event has of the tail's response, which is mostly for other sessions.
func unshare(event *client.TailEvent) {
	event.Encoded = bytes.Clone(event.Encoded)
	event.Messages = slices.Clone(event.Messages)
	for i := range event.Messages {
		event.Messages[i].Payload = bytes.Clone(event.Messages[i].Payload)
	}
}

// resume goes on with a backlog whose turn has come.
func (h *hub) resume(sub *subscription) {
	s := sub.shard
	s.mu.Lock()
	defer s.mu.Unlock()
	if sub.feed != nil {
		s.release(sub.feed)
	}
}

// release offers the stock of a feed, as far as the session takes it now.
func (s *shard) release(f *feed) {
	k := &f.stock
	for len(k.events) > 0 && !hasEnded(f) {
		event, limit := k.events[0], anySize
		rest := event.Messages[k.taken:]
		if len(rest) > 0 && !f.live {
			_, size := fitting(rest, anySize)
			if limit = f.members[0].session.grant(f.members[0], size); limit == 0 {
				return
			}
		}
		n, size := fitting(rest, limit)
		if !k.cut || !event.CaughtUp { // a feed without a tail cannot be live
			s.apply(f, &event, k.taken, k.taken+n)
		}
		k.bytes -= size
		if k.taken += n; n == len(rest) {
			k.events, k.taken = slices.Delete(k.events, 0, 1), 0
		}
	}
	if k.cut && !hasEnded(f) {
		sub := f.members[0]
		s.suspend(sub)
		sub.session.awaitTurn(sub)
	}
	*k = stock{}
}

// suspend ends the feed of a subscription that catches up. The next one begins after what the session has.
func (s *shard) suspend(sub *subscription) {
	sub.from, sub.newest = sub.feed.sent, false
	s.detach(sub)
}
