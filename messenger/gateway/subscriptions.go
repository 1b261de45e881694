package gateway

import (
	"slices"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// subscriptions are those of one session. session.mu guards them.
type subscriptions []*subscription

// find returns nil if the session does not follow the timeline.
func (all subscriptions) find(id tidemark.TimelineID) *subscription {
	for _, sub := range all {
		if sub.timeline == id {
			return sub
		}
	}
	return nil
}

// show reports whether the user may be looking at a timeline.
func (all subscriptions) show(id tidemark.TimelineID) bool {
	sub := all.find(id)
	return sub != nil && !sub.background
}

// admit returns why there is no room for another one, or nil.
func (all subscriptions) admit(another *subscription) error {
	open := 0
	for _, sub := range all {
		if sub.screen != nil {
			open++
		}
	}
	switch {
	case len(all) >= maxSubscriptions:
		return errTooManySubscriptions
	case another.screen != nil && open >= maxOpen:
		return errTooManyOpen
	}
	return nil
}

// bring reports whether one of them is likely to bring a message soon that was appended to a timeline.
func (all subscriptions) bring(id tidemark.TimelineID, appended *pb.AppendResponse) bool {
	return slices.ContainsFunc(all, func(sub *subscription) bool {
		farBehind := sub.catchingUp && sub.lead == maxBacklogBytes
		return !farBehind && (sub.timeline == id || sub.isInbox && appended.GetInboxes() > 0)
	})
}

func (all subscriptions) cameByInbox(source *tidemark.Source) {
	if sub := all.find(source.Timeline); sub != nil && sub.screen != nil {
		sub.screen.cameByInbox(source.SeqID)
	}
}

// countInterest has the gateway hear the signals and receipts that a subscription needs. delta is 1 at its beginning,
// and -1 at its end.
func (g *Gateway) countInterest(sub *subscription, delta int) {
	if sub.getsCounts() && delta < 0 {
		g.reactions.remove(sub)
	}
	if sub.timeline.HasDialogs() && !sub.background {
		g.attachment.follows.add(string(sub.timeline), delta)
	}
	if sub.screen != nil && sub.screen.watched {
		g.attachment.watches.add(string(sub.timeline), delta)
		g.audiences.add(string(sub.timeline), delta)
		g.screens.set(sub, delta > 0)
	}
}
