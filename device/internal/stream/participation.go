package stream

import (
	"strconv"
	"strings"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// The inbox tells of joins, changes and removals, in order with the messages. Where the device has missed a part of
// the inbox, it concludes them from the list of conversations.

func (s *Stream) takeParticipation(m *pb.Message) {
	said := m.GetAttributes()
	id := said["timeline"]
	if tidemark.TimelineID(id).Validate("timeline") != nil || s.ledger.IsFeed(id) {
		return
	}
	s.link.Resync()
	at := record.MillisOf(m.GetServerTime())
	switch t := s.ledger.Change(id); said["event"] {
	case tidemark.EventJoined:
		s.outbox.TakeJoin(id, at, t != nil && t.Left)
		s.ledger.SetQuit(id, false)
		s.takeJoin(record.Joined, t, m)
		d := &s.ledger.Timelines[id].Dialog
		d.JoinedMillis = max(d.JoinedMillis, at)
	case tidemark.EventChanged:
		s.takeJoin(record.Changed, t, m)
	case tidemark.EventRemoved:
		s.outbox.EndLeaves(id, at)
		if t == nil || !t.Left {
			s.ledger.Emit(record.Event{Kind: record.Left, Timeline: id})
		}
		if t != nil {
			s.depart(t, t.Dialog.JoinedMillis > at) // the list may have told of a later join
			t.LeftAt = m.GetSeqId()
			takeLacks(t, said)
			s.takeCleared(t, said)
			takeLifetime(t, said["lifetime"])
		}
	case tidemark.EventCleared:
		if t != nil {
			s.takeCleared(t, said)
		}
	case tidemark.EventRetention:
		if t != nil && t.Left {
			takeLifetime(t, said["lifetime"])
		}
	case tidemark.EventDeleted:
		s.takeDeletion(id, t, at)
	}
}

// takeDeletion takes the entry of a deletion at some time. t is nil if the device does not know the conversation.
func (s *Stream) takeDeletion(id string, t *ledger.Timeline, at int64) {
	if t != nil && t.Dialog.Exists && t.Dialog.JoinedMillis > at { // the list has told that it was created again
		if !t.Frozen() { // that dialog's floor has dropped the old messages, and all else belongs to the new ones
			t.Audience = record.Audience{}
			return
		}
		s.link.Relist() // no later sync would bring that dialog again
	}
	if t == nil {
		s.ledger.Emit(record.Event{Kind: record.Deleted, Timeline: id})
		return
	}
	s.Vanished(t, t.Announced, !t.Left)
	s.Depart(t)
}

// numberIn returns the number in an attribute of such an entry, or 0.
func numberIn(text string) uint64 {
	n, err := strconv.ParseUint(text, 10, 53)
	if err != nil {
		return 0
	}
	return n
}

// takeCleared takes what an entry says that a former participant has cleared and hidden.
func (s *Stream) takeCleared(t *ledger.Timeline, said map[string]string) {
	hidden := numberIn(said["hidden_before_seq_id"])
	t.HiddenAt = max(t.HiddenAt, hidden)
	s.RaiseFloor(t, max(hidden, numberIn(said["floor_seq_id"])))
}

// takeLifetime takes the retention of a conversation whose attributes the user no longer gets.
func takeLifetime(t *ledger.Timeline, seconds string) {
	told := map[string]string{tidemark.LifetimeAttribute: seconds}
	t.Attributes = record.Merged(t.Attributes, told, func(key, _ string) bool {
		return key == tidemark.LifetimeAttribute && tidemark.LifetimeOf(told) == 0
	})
}

// takeJoin takes an entry that says what the user is now. t is nil if the device does not know the conversation.
func (s *Stream) takeJoin(kind record.EventKind, t *ledger.Timeline, m *pb.Message) {
	said := m.GetAttributes()
	first := max(1, numberIn(said["first_seq_id"])) // without one the cursor tells
	if t == nil {
		t = s.ledger.Create(said["timeline"], first-1)
		t.Floor = first
		t.JoinedMillis = record.MillisOf(m.GetServerTime())
	}
	s.Readmit(t)
	t.Role = said["role"]
	t.Listed = true
	t.Returned = false
	s.ledger.Emit(record.Event{Kind: kind, Timeline: t.ID, Role: t.Role, To: first})
	s.RaiseFloor(t, first) // only the cursor can lower it: the user may have cleared the history
}

// PlaceJoined begins the stream of a joined conversation after a SeqId, so that its history does not arrive as news.
func (s *Stream) PlaceJoined(t *ledger.Timeline, after uint64) {
	if t.JoinedMillis != 0 {
		t.JoinedMillis = 0
		s.jump(t, after, nil)
	}
}

// Readmit forgets what the cluster has refused, and has the timeline counted and followed again.
func (s *Stream) Readmit(t *ledger.Timeline) {
	s.link.Unfollow(t)
	t.Turn++
	t.Access = ledger.Access{}
	if t.Left && t.Doubt == record.Restored {
		t.Returned = true
		t.Audience.Exists = true // the role comes later
	}
	if t.Dropped { // the cursor tells the floor
		t.Floor = 1
		t.Dropped = false
	}
	t.Left = false
	t.Viewing = ledger.Viewing{}
	t.Stale = true
	t.Overtaken = true
	t.Unseen = true
}

// Depart ends all requests about a conversation. Its messages stay, as far as DropUnreached leaves them.
func (s *Stream) Depart(t *ledger.Timeline) { s.depart(t, false) }

// depart is Depart. If the user may be back, its unsent changes wait for that.
func (s *Stream) depart(t *ledger.Timeline, mayBeBack bool) {
	if !mayBeBack {
		s.ledger.Abandon(t, t.UnsentChanges(), record.Outdated)
		// The cluster has dropped the user's marks. A repeat would bring them into the next participation.
		t.ReadAcked, t.UnsentRead, t.UnsentTags = t.Read, 0, nil
	}
	if t.Doubt == record.Suspected { // nobody would answer a verify
		t.Doubt = record.NoDoubt
	}
	t.JoinedMillis = 0
	s.Drain(t)
	s.link.Unfollow(t)
	t.Turn++
	t.Access = ledger.Access{}
	t.Overtaken = true
	t.Left = true
	t.LeftAt = 0
	t.Listed = false
	t.Role = ""
	if !mayBeBack || !t.Dialog.Exists { // otherwise they are those of a later join, and no sync would repeat them
		t.Threads = record.CountedThreads{Read: t.Threads.Read}
	}
	t.Audience = record.Audience{} // the user's own removal has changed them
	if s.ledger.Account.Missed || t.Doubt == record.Restored {
		t.MayMissRecalls(t.Complete + 1)
	}
}

// SettleLeft gives up what only the cluster could bring.
func (s *Stream) SettleLeft(t *ledger.Timeline) {
	s.Unpark(t, record.Everything.Last)
	t.Announced = t.Complete
	t.Wanted = nil
	t.Unread, t.UnreadMentions, t.NextMention = 0, 0, 0
	t.SetTally(record.Tally{}) // the main line's would come back with a join
	t.Stale = false
	s.outbox.DropSent(t)
}

// RoleOf returns a role as Timeline has it.
func RoleOf(role pb.ParticipantRole) string {
	if role == pb.ParticipantRole_PARTICIPANT_ROLE_UNSPECIFIED {
		return ""
	}
	return strings.ToLower(strings.TrimPrefix(role.String(), "PARTICIPANT_ROLE_"))
}

// TakeRole takes the role of a preview.
func (s *Stream) TakeRole(t *ledger.Timeline, c *pb.Cursor) {
	role := RoleOf(c.GetPreview().GetRole())
	switch {
	case role == t.Role:
	case role == "":
		s.ConcludeRemoval(t)
	default:
		t.Refusals = ledger.Refusals{}
		kind := record.Changed
		if t.Role == "" {
			kind = record.Joined
		}
		if t.Role = role; s.ledger.Account.Missed || t.Returned {
			s.ledger.Emit(record.Event{Kind: kind, Timeline: t.ID, Role: role, To: c.GetFirstSeqId()})
		}
		t.Returned = false
	}
}

// ConcludeRemoval follows an answer that the user is no participant. It reports whether that was news: the inbox tells
// of a removal by itself, unless the conversation had left the list when the inbox had caught up.
func (s *Stream) ConcludeRemoval(t *ledger.Timeline) bool {
	if !t.Unaccounted {
		return false
	}
	s.ledger.Emit(record.Event{Kind: record.Left, Timeline: t.ID})
	cleared, hiding := t.Cleared, t.Hiding
	s.depart(t, true) // the user may only have lost a grant for a while
	t.Cleared, t.Hiding = cleared, hiding
	return true
}
