package device

import (
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Each method of this file is one step, at the time that it is given. That is a steady clock where there is one.

// Tick does what has become due.
func (r *Replica) Tick(now time.Time) (Output, error) { return r.step(now, func() {}) }

// Connected is Welcomed for a gateway that does not know dialogs.
func (r *Replica) Connected(now time.Time) (Output, error) { return r.Welcomed(now, nil) }

// Welcomed says that a gateway has welcomed the device. It ends any earlier connection.
func (r *Replica) Welcomed(now time.Time, welcome *pb.Welcome) (Output, error) {
	return r.step(now, func() {
		r.disconnect()
		r.link = &link{waiting: map[uint64]func(*pb.GatewayFrame){}, busy: map[string]bool{}, previews: maxPreviews}
		r.addFeed(r.inbox(), true)
		if !r.config.WithoutPushes {
			r.addFeed(r.deviceInbox(), false)
			r.addFeed(broadcast, true)
		}
		for id, t := range r.timelines {
			t.access = access{}
			t.revised = nil
			r.pending[id] = t
		}
		r.link.knowsWithheld = welcome.GetKnowsWithheld()
		r.learnTags(welcome.GetKnowsTags())
		r.beginListing(welcome.GetKnowsDialogs())
	})
}

func (r *ledger) addFeed(id string, fromNow bool) {
	if r.timelines[id] == nil {
		r.create(id, 0).FromNow = fromNow
	}
	if r.timelines[id].Priority == Background {
		r.change(id).Priority = Followed
	}
}

// Disconnected says that the connection has ended. No frame of it may follow.
func (r *Replica) Disconnected(now time.Time) (Output, error) { return r.step(now, r.disconnect) }

// Receive takes frames of the gateway. Answers must come in the order of their requests. News may be lost, doubled or
// out of order.
func (r *Replica) Receive(now time.Time, frames ...*pb.GatewayFrame) (Output, error) {
	return r.step(now, func() {
		for _, f := range frames {
			if r.link == nil {
				return
			}
			if answered := r.link.waiting[f.GetId()]; answered != nil {
				delete(r.link.waiting, f.GetId())
				answered(f)
			} else if f.GetId() == 0 {
				r.takeNews(f)
			}
		}
	})
}

// Follow sets the priority of a timeline. One that the device does not know yet arrives from its first message on.
func (r *Replica) Follow(now time.Time, id string, priority Priority) (Output, error) {
	if err := tidemark.TimelineID(id).Validate("timeline"); err != nil {
		return Output{}, err
	}
	if priority > OnScreen || id == r.inbox() {
		return Output{}, tidemark.Invalid("priority", "must be 0 to %d, and not be given for the inbox", OnScreen)
	}
	return r.step(now, func() {
		t := r.change(id)
		if t == nil {
			t = r.create(id, 0)
		}
		// Without a dialog, a receipt may have been lost, or the attributes changed.
		if priority == OnScreen && t.Priority != OnScreen && !r.isSynced(t) {
			t.Stale = true
			t.unseen = true
		}
		t.probed = t.probed && (t.Priority > Background || r.isSynced(t))
		t.Priority, t.refused, t.unfollowable = priority, false, false
	})
}

// Load asks for older messages of a timeline that the device knows. The wish lasts until it is met or the replica is
// closed.
func (r *Replica) Load(now time.Time, id string, wanted Interval) (Output, error) {
	return r.step(now, func() {
		if t := r.change(id); t != nil {
			t.want(wanted)
		}
	})
}

// MarkRead moves the user's read mark forward, but not beyond Complete. The cluster gets only the newest one.
func (r *Replica) MarkRead(now time.Time, id string, seq uint64) (Output, error) {
	return r.step(now, func() {
		if t := r.change(id); t != nil && min(seq, t.Complete) > t.Read {
			t.Read, t.uncounted = min(seq, t.Complete), true
			t.endReminder()
		}
	})
}

// MarkConsumed sets Timeline.Consumed, unless it has moved away from where the consumer began.
func (r *Replica) MarkConsumed(now time.Time, id string, from, to uint64) (Output, error) {
	return r.step(now, func() {
		if t := r.change(id); t != nil && t.Consumed == from {
			t.Consumed = min(to, t.Complete)
		}
	})
}
