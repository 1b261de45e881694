package device

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"time"
)

// MarkMainRead is MarkRead, but leaves the replies in collapsed threads unread. MarkTagRead marks those.
func (r *Replica) MarkMainRead(now time.Time, id string, seq uint64) (Output, error) {
	return r.mark(now, id, seq, func() { r.marks.MarkMainRead(id, seq) })
}

// SetFollowing follows a thread on all devices, or leaves it, in one step. It fails, and changes nothing, unless the
// user has the conversation and its threads are collapsed. If the cluster does not take it, the event Refused follows.
func (r *Replica) SetFollowing(now time.Time, id string, root uint64, following bool) (Output, error) {
	if err := r.threads.Validate(id, root); err != nil {
		return Output{}, err
	}
	return r.step(now, func() { r.threads.SetFollowing(id, root, following) })
}

// MarkMainRead is Replica.MarkMainRead.
func (d *Device) MarkMainRead(timeline string, seq uint64) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.MarkMainRead(now, timeline, seq) })
}

// FollowThread has the later replies of a collapsed thread count and notify. See Replica.SetFollowing.
func (d *Device) FollowThread(timeline string, root uint64) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.SetFollowing(now, timeline, root, true) })
}

// LeaveThread takes a collapsed thread out of counts and notifications, until the user replies or is mentioned by name.
func (d *Device) LeaveThread(timeline string, root uint64) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.SetFollowing(now, timeline, root, false) })
}

// Threads observes the followed threads with unread replies, the latest first. It has up to 100 of each conversation.
func (d *Device) Threads(ctx context.Context) iter.Seq[[]Thread] {
	return observe(ctx, d, topic{timelines: true}, func() (all []Thread) {
		for _, t := range d.replica.Timelines() {
			all = append(all, t.UnreadThreads...)
		}
		slices.SortStableFunc(all, func(a, b Thread) int { return cmp.Compare(b.ActivityMillis, a.ActivityMillis) })
		return all
	})
}
