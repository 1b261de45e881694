package device

import (
	"time"

	"tidemark"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Each exported method here is one step, at the time that it is given. That is a steady clock where there is one.

// Tick does what has become due.
func (r *Replica) Tick(now time.Time) (Output, error) { return r.step(now, func() {}) }

// Connected says that a gateway has welcomed the device. It ends any earlier connection.
func (r *Replica) Connected(now time.Time) (Output, error) { return r.step(now, r.connect) }

// Welcomed is Connected: nothing in a welcome changes what a replica does.
func (r *Replica) Welcomed(now time.Time, _ *pb.Welcome) (Output, error) { return r.Connected(now) }

// Hello takes the place of Connected on a connection of version 2. Call it before the hello is sent: its frames go in
// the hello's frame, and so does the History of the first one. Call Disconnected if no welcome follows.
func (r *Replica) Hello(now time.Time) (Output, error) {
	turnedAway := r.link.V2 && !r.link.Answered
	return r.stepThen(now, func() {
		r.connect()
		r.link.V2 = true
		r.link.ReportWithin(link.AwaitedDelay)
	}, func() {
		r.requestWithHello()
		if !turnedAway && !r.copies.Unsure() { // hellos that get no answer must not use up the attempts
			r.outbox.SendWithHello()
		}
	})
}

// Flush sends the marks that wait for another frame. With confirm, it also asks for their confirmation: do that
// before the connection is given up. It has no effect on a connection of version 1.
func (r *Replica) Flush(now time.Time, confirm bool) (Output, error) {
	return r.step(now, func() { r.marks.Flush(confirm) })
}

// Disconnected says that the connection has ended. No frame of it may follow.
func (r *Replica) Disconnected(now time.Time) (Output, error) { return r.step(now, r.disconnect) }

// Receive takes frames of the gateway. Answers must come in the order of their requests. News may be lost, doubled or
// out of order, except the news about reports.
func (r *Replica) Receive(now time.Time, frames ...*pb.GatewayFrame) (Output, error) {
	return r.step(now, func() {
		for _, f := range frames {
			if r.link.Up {
				r.take(f)
			}
		}
	})
}

// Follow sets the priority of a timeline. One that the device does not know yet arrives from its first message on.
func (r *Replica) Follow(now time.Time, id string, priority Priority) (Output, error) {
	if err := tidemark.TimelineID(id).Validate("timeline"); err != nil {
		return Output{}, err
	}
	if priority > OnScreen || id == r.ledger.Inbox() {
		return Output{}, tidemark.Invalid("priority", "must be 0 to %d, and not be given for the inbox", OnScreen)
	}
	return r.step(now, func() { r.fetch.Follow(id, priority) })
}

// Load asks for older messages of a timeline that the device knows. The wish lasts until it is met or the replica is
// closed.
func (r *Replica) Load(now time.Time, id string, wanted Interval) (Output, error) {
	return r.stepIn(now, id, func() {
		t := r.ledger.Change(id)
		t.Want(wanted)
		r.space.KeepLoaded(t, wanted)
	})
}

// MarkRead moves the user's read mark forward, but not beyond what the device has. The cluster gets the newest one.
// It covers the replies in collapsed threads too. The event Refused follows if the timeline is unknown.
func (r *Replica) MarkRead(now time.Time, id string, seq uint64) (Output, error) {
	return r.mark(now, id, seq, func() { r.marks.MarkRead(id, seq) })
}

// MarkConsumed sets Timeline.Consumed, unless it has moved away from where the consumer began.
func (r *Replica) MarkConsumed(now time.Time, id string, from, to uint64) (Output, error) {
	return r.step(now, func() {
		if t := r.ledger.Change(id); t != nil && t.Consumed == from {
			t.Consumed = min(to, t.Complete)
		}
	})
}

func (r *Replica) connect() {
	r.disconnect()
	r.link.Connect()
	r.fetch.Begin()
	r.marks.Begin()
	r.ledger.Reconnect()
	r.dialogs.Begin()
}

func (r *Replica) disconnect() {
	r.link.Up = false
	r.outbox.Interrupt()
}

// Submit puts an operation into the outbox, in one step. It fails, and changes nothing, if the cluster would find it
// invalid or the outbox has its id with other content. A timeline that the device does not know is followed in the
// background. The replica keeps the payload and the attributes. It adds no salt: see tidemark.SaltAttribute.
func (r *Replica) Submit(now time.Time, op Operation) (Output, error) {
	return r.submit(now, op, false)
}

func (r *Replica) submit(now time.Time, op Operation, salted bool) (Output, error) {
	op, err := r.outbox.Addressed(op)
	if err == nil {
		op, err = r.outbox.Merged(op)
	}
	if err != nil {
		return Output{}, err
	}
	if r.outbox.Repeats(now, &op) {
		return r.Tick(now)
	}
	if err := r.outbox.Validate(&op); err != nil {
		return Output{}, err
	}
	return r.step(now, func() {
		r.outbox.Submit(op, salted)
		r.threads.Submitted(&op)
	})
}

// Retry sends an operation again that has a Reason, with the same id, in one step. After REVISION_CONFLICT it expects
// the revision that the device has now. After DIVERGED the operation goes on waiting, and the event Refused follows.
func (r *Replica) Retry(now time.Time, timeline, id string) (Output, error) {
	return r.step(now, func() { r.outbox.Retry(timeline, id) })
}

// Discard takes an operation out of the outbox in one step, if it is still there, so it is never sent again. An attempt
// that has left the device may still arrive. If that is a message which is not silent, the device then recalls it.
func (r *Replica) Discard(now time.Time, timeline, id string) (Output, error) {
	return r.step(now, func() {
		if op := r.outbox.Operation(timeline, id); op != nil {
			r.outbox.Withdraw(op)
		}
	})
}

// MarkUnread moves the user's read mark back to before a message, on all devices, in one step.
func (r *Replica) MarkUnread(now time.Time, id string, seq uint64) (Output, error) {
	if seq == 0 {
		return Output{}, tidemark.Invalid("seq", "must be the SeqId of the first message that is unread again")
	}
	return r.stepIn(now, id, func() {
		if r.ledger.Timelines[id].Left {
			r.ledger.Refuse(id, record.Outdated)
		} else {
			r.marks.MarkUnread(id, seq)
		}
	})
}

// MarkTagRead moves the user's read mark for a tag forward on all devices, but not beyond Complete, in one step. The
// mark of the conversation stays. If the cluster does not take it, the event Refused follows.
func (r *Replica) MarkTagRead(now time.Time, id, tag string, seq uint64) (Output, error) {
	if err := tidemark.ValidateTag("tag", tag); err != nil {
		return Output{}, err
	}
	return r.mark(now, id, seq, func() { r.marks.MarkTagRead(id, tag, seq) })
}

// Clear takes the messages that a timeline has so far away from the user, on all devices, in one step. The
// messages that wait in the outbox are still sent, and then cleared too, unless another message comes before them.
func (r *Replica) Clear(now time.Time, id string) (Output, error) { return r.clear(now, id, false) }

// Hide is Clear, and also takes the timeline out of the list on all devices until its next message: "delete for me".
// A failed operation keeps it in this device's list, until that is discarded.
func (r *Replica) Hide(now time.Time, id string) (Output, error) { return r.clear(now, id, true) }

func (r *Replica) clear(now time.Time, id string, hide bool) (Output, error) {
	if r.ledger.IsFeed(id) {
		return Output{}, tidemark.Invalid("timeline", "must not be one that the device always follows")
	}
	return r.stepIn(now, id, func() { r.marks.Clear(id, hide, r.outbox.Waiting(id)) })
}

// UpdateDialog changes the user's settings in a conversation on all devices, in one step. It fails, and changes
// nothing, if the update is invalid, the device does not know the conversation, or the user has left it. If the cluster
// does not take the update, the event Refused follows.
func (r *Replica) UpdateDialog(now time.Time, id string, u DialogUpdate) (Output, error) {
	if err := r.settings.Validate(id, u); err != nil {
		return Output{}, err
	}
	return r.step(now, func() { r.settings.Update(id, u) })
}

// Forget removes a timeline from the device, with its messages and its operations, in one step. The cluster is not
// told: a conversation that the user still has comes back with the list or its next message.
func (r *Replica) Forget(now time.Time, id string) (Output, error) {
	if r.ledger.IsFeed(id) {
		return Output{}, tidemark.Invalid("timeline", "must not be one that the device always follows")
	}
	return r.step(now, func() { r.forget(id) })
}

func (r *Replica) forget(id string) {
	t := r.ledger.Change(id)
	if t == nil {
		return
	}
	r.outbox.Forget(id)
	r.stream.Forget(t)
	r.repair.Forget(t)
	r.link.Unfollow(t)
	r.dialogs.SetForgotten(id, t.Dialog.Exists)
	r.ledger.Forget(t)
}

// SetClockOffset stores the cluster's clock minus the device's, in one step. Messages expire by the corrected clock.
func (r *Replica) SetClockOffset(now time.Time, offset time.Duration) (Output, error) {
	return r.step(now, func() { r.expiry.SetClockOffset(offset) })
}
