package device

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// The inbox tells of joins, changes and removals, in order with the messages. Where the device has missed a part of
// the inbox, it concludes them from the list of conversations.

// maxJoinRace bounds the older messages that arrive in a conversation where somebody has written since the join, and
// whose inbox entries have not told where that was.
const maxJoinRace = 100

// isParticipation reports whether the cluster has written an entry to tell of a participation. A push may have the
// same type, but has a source.
func (r *ledger) isParticipation(m *pb.Message) bool {
	return m.GetType() == tidemark.ParticipationType && m.GetTimeline() == r.inbox() && m.GetSource() == nil &&
		m.GetSender() == ""
}

func (r *Replica) takeParticipation(m *pb.Message) {
	said := m.GetAttributes()
	id := said["timeline"]
	if tidemark.TimelineID(id).Validate("timeline") != nil || r.isFeed(id) {
		return
	}
	r.resync()
	switch t := r.change(id); said["event"] {
	case tidemark.EventJoined:
		r.setQuit(id, false)
		r.takeJoin(Joined, t, m)
	case tidemark.EventChanged:
		r.takeJoin(Changed, t, m)
	case tidemark.EventRemoved:
		if t == nil || !t.Left {
			r.emit(Event{Kind: Left, Timeline: id})
		}
		if t != nil {
			r.depart(t)
			t.LeftAt = m.GetSeqId()
			t.takeLacks(said)
		}
	case tidemark.EventDeleted:
		if t == nil || t.Complete == 0 && !t.Left {
			r.emit(Event{Kind: Deleted, Timeline: id})
		}
		if t != nil {
			r.vanished(t, t.Announced)
			r.depart(t)
		}
	}
}

// takeJoin takes an entry that says what the user is now. t is nil if the device does not know the conversation.
func (r *Replica) takeJoin(kind EventKind, t *timeline, m *pb.Message) {
	said := m.GetAttributes()
	first, _ := strconv.ParseUint(said["first_seq_id"], 10, 53) // without one the cursor tells
	first = max(first, 1)
	if t == nil {
		t = r.create(said["timeline"], first-1)
		t.Floor = first
		t.JoinedMillis = millisOf(m.GetServerTime())
	}
	r.readmit(t)
	t.Role = said["role"]
	t.Listed = true
	t.returned = false
	r.emit(Event{Kind: kind, Timeline: t.ID, Role: t.Role, To: first})
	r.raiseFloor(t, first) // only the cursor can lower it: the user may have cleared the history
}

// placeJoined begins the stream of a joined conversation after a SeqId, so that its history does not arrive as news.
func (r *Replica) placeJoined(t *timeline, after uint64) {
	if t.JoinedMillis != 0 {
		t.JoinedMillis = 0
		r.jump(t, after)
	}
}

// joinedAfter returns a SeqId that is not after the join, and near it.
func (t *timeline) joinedAfter(c *pb.Cursor) uint64 {
	if millisOf(c.GetLastServerTime()) < t.JoinedMillis {
		return c.GetLastSeqId()
	}
	return c.GetLastSeqId() - min(c.GetLastSeqId(), maxJoinRace)
}

// readmit forgets what the cluster has refused, and has the timeline counted and followed again.
func (r *Replica) readmit(t *timeline) {
	r.unfollow(t)
	t.turn++
	t.access = access{}
	if t.Left && t.Doubt == Restored {
		t.returned = true
		t.Audience.Exists = true // the role comes later
	}
	if t.Dropped { // the cursor tells the floor
		t.Floor = 1
		t.Dropped = false
	}
	t.Left = false
	t.viewing = viewing{}
	t.Stale = true
	t.overtaken = true
	t.unseen = true
}

// depart ends all requests about a conversation. Its messages stay, as far as dropUnreached leaves them.
func (r *Replica) depart(t *timeline) {
	if t.Doubt == Suspected { // nobody would answer a verify
		t.Doubt = NoDoubt
	}
	t.JoinedMillis = 0
	r.drain(t)
	r.unfollow(t)
	t.turn++
	t.access = access{}
	t.overtaken = true
	t.Left = true
	t.LeftAt = 0
	t.Listed = false
	t.Role = ""
	t.Rewound = false
	t.Cleared = 0
	t.Hiding = false
	t.ClearedTo = 0
	t.Unsent = DialogUpdate{}
	t.Audience = Audience{} // the user's own removal has changed them
	if r.account.Missed || t.Doubt == Restored {
		t.mayMissRecalls(t.Complete + 1)
	}
}

// settleLeft gives up what only the cluster could bring.
func (r *postbox) settleLeft(t *timeline) {
	r.unpark(t, everything.Last)
	t.Announced = t.Complete
	t.wanted = nil
	t.setTally(tally{})
	t.Stale = false
	for _, op := range slices.Clone(r.outbox) {
		if op.Timeline == t.ID && op.State == Sent {
			r.remove(op)
		}
	}
}

func roleOf(role pb.ParticipantRole) string {
	if role == pb.ParticipantRole_PARTICIPANT_ROLE_UNSPECIFIED {
		return ""
	}
	return strings.ToLower(strings.TrimPrefix(role.String(), "PARTICIPANT_ROLE_"))
}

// takeRole takes the role of a preview.
func (r *Replica) takeRole(t *timeline, c *pb.Cursor) {
	role := roleOf(c.GetPreview().GetRole())
	switch {
	case role == t.Role:
	case role == "":
		r.concludeRemoval(t)
	default:
		t.refusals = refusals{}
		kind := Changed
		if t.Role == "" {
			kind = Joined
		}
		if t.Role = role; r.account.Missed || t.returned {
			r.emit(Event{Kind: kind, Timeline: t.ID, Role: role, To: c.GetFirstSeqId()})
		}
		t.returned = false
	}
}

// concludeRemoval follows an answer that the user is no participant. It reports whether that was news: the inbox tells
// of a removal by itself, unless the conversation had left the list when the inbox had caught up.
func (r *Replica) concludeRemoval(t *timeline) bool {
	if !t.unaccounted {
		return false
	}
	r.emit(Event{Kind: Left, Timeline: t.ID})
	before := t.Timeline
	r.depart(t)
	// The user may only have lost a grant for a while.
	t.Rewound, t.Cleared, t.Hiding, t.Unsent = before.Rewound, before.Cleared, before.Hiding, before.Unsent
	return true
}

// setMissed notes whether a part of the inbox was missed that the list has not made up for.
func (r *Replica) setMissed(missed bool) {
	if missed {
		r.relist()
	}
	if r.account.Missed != missed {
		r.account.Missed = missed
		r.storeAccount()
	}
}

// ended takes the end of a subscription.
func (r *Replica) ended(t *timeline, p *pb.Problem) {
	t.subscribed = false
	switch {
	case t.Left:
	case t.Role != "" && !t.resubscribed && p.GetTitle() == "PERMISSION_DENIED":
		// A change of the participation ends a subscription too, and its inbox entry may have come first.
		t.resubscribed = true
	default:
		t.unfollowable = r.failedFor(t, p)
		r.link.live = r.link.live || t.unfollowable && t.ID == r.inbox()
	}
}

// Forget removes a timeline from the device, with its messages and its operations, in one step. The cluster is not
// told: a conversation that the user still has comes back with the list or its next message.
func (r *Replica) Forget(now time.Time, id string) (Output, error) {
	if r.isFeed(id) {
		return Output{}, tidemark.Invalid("timeline", "must not be one that the device always follows")
	}
	return r.step(now, func() {
		t := r.change(id)
		if t == nil {
			return
		}
		for _, op := range slices.Clone(r.outbox) {
			if op.Timeline != id {
				continue
			}
			if op.State == Sending { // its answer is then ignored
				op.State = Unknown
			}
			r.remove(op)
		}
		r.drop(t, everything)
		r.unpark(t, everything.Last)
		r.unfollow(t)
		t.turn++
		r.setForgotten(id, t.Dialog.Exists)
		r.deleteKey(timelinePrefix + id)
		r.deleteKey(previewPrefix + id)
		delete(r.timelines, id)
		delete(r.pending, id)
	})
}
