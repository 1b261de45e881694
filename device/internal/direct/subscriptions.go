package direct

import (
	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

type subscription struct {
	*client.Subscription
	// digest is that of the last message that the device has, or zero if it is not known.
	digest tidemark.Digest
	live   bool
}

// subscribe replaces any subscription to the same timeline, so a request can be repeated.
func (s *session) subscribe(asked []*pb.Follow) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, follow := range asked {
		sub := &subscription{}
		copy(sub.digest[:], follow.GetDigest())
		from := client.AfterDigest(client.Digest{SeqID: tidemark.SeqID(follow.GetAfterSeqId()), Digest: sub.digest})
		if follow.GetNewest() {
			from = client.FromNow()
		}
		s.unsubscribe(follow.GetTimeline())
		if sub.Subscription, err = s.tail.Follow(tidemark.TimelineID(follow.GetTimeline()), from); err != nil {
			return err
		}
		s.subscriptions[follow.GetTimeline()] = sub
	}
	return nil
}

// unsubscribe is called with mu held.
func (s *session) unsubscribe(timeline string) {
	if sub := s.subscriptions[timeline]; sub != nil {
		sub.Unfollow()
		delete(s.subscriptions, timeline)
	}
}

// follow passes on the events of the tail, and returns why it has ended.
func (s *session) follow() error {
	for {
		event, err := s.tail.Next(s.ctx)
		if err != nil {
			return err
		}
		s.dispatch(&event)
	}
}

func (s *session) dispatch(event *client.TailEvent) {
	s.mu.Lock()
	defer s.mu.Unlock()
	timeline, err := string(event.Subscription.Timeline), event.Err
	mark := func(seq tidemark.SeqID) *pb.TimelineMark {
		return &pb.TimelineMark{Timeline: timeline, SeqId: uint64(seq)}
	}
	switch sub := s.subscriptions[timeline]; {
	case sub == nil || sub.Subscription != event.Subscription: // it has ended, and the event was on its way
		return
	case len(event.Messages) > 0:
		var page *pb.TailMessages
		if page, err = relay.Messages(event.Messages, sub.digest); err == nil {
			sub.digest = event.Messages[len(event.Messages)-1].Digest
			s.send(&pb.GatewayFrame{Content: &pb.GatewayFrame_Messages{Messages: page}})
		}
	case event.Trimmed != 0:
		sub.digest = tidemark.Digest{}
		s.send(&pb.GatewayFrame{Content: &pb.GatewayFrame_Trimmed{Trimmed: mark(event.Trimmed)}})
	case event.CaughtUp && !sub.live:
		sub.live = true
		s.send(&pb.GatewayFrame{Content: &pb.GatewayFrame_CaughtUp{CaughtUp: mark(event.Last)}})
	}
	if err != nil {
		s.unsubscribe(timeline)
		p := problemOf(err)
		if p.Metadata == nil {
			p.Metadata = map[string]string{}
		}
		p.Metadata["timeline"] = timeline
		s.send(&pb.GatewayFrame{Content: &pb.GatewayFrame_Ended{Ended: p}})
	}
}
