package stream

import (
	"slices"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// TakeHistory compares the history of an answer with the one that the store belongs to.
func (s *Stream) TakeHistory(h *pb.History) {
	history := record.FormatHistory(h)
	if history == s.ledger.Account.History {
		return
	}
	if s.ledger.Account.History != "" {
		s.ledger.Emit(record.Event{Kind: record.HistoryChanged})
		for id := range s.ledger.Timelines {
			t := s.ledger.Change(id)
			t.Doubt = record.Restored
			t.Dialog.HiddenBefore, t.Revived, t.HiddenTo = 0, 0, 0
			if t.CollapsedThreads {
				t.UnsentRead = min(t.RepliesRead(), t.Read, t.Complete)
			}
			s.Unpark(t, record.Everything.Last)
		}
		s.outbox.DoubtAudiences()
		s.outbox.ResendSent()
		s.ledger.Account.Restored = len(s.ledger.Account.Quit) > 0
		s.link.Relist()
	}
	s.ledger.Account.History = history
	s.ledger.StoreAccount()
}

// Vanished handles a timeline that the cluster does not have. The app is told if the timeline has existed: the caller
// knows that, or the device has got a message of it, or the answer to one.
func (s *Stream) Vanished(t *ledger.Timeline, had uint64, existed bool) {
	if existed || t.Complete > 0 || s.outbox.AwaitsEcho(t) {
		s.ledger.Emit(record.Event{Kind: record.Deleted, Timeline: t.ID, From: t.Complete})
	}
	var lost []record.Operation
	if t.Left {
		s.outbox.KeepUnverified(t, t.Complete+1)
	} else if t.Doubt == record.Restored { // it may as well have been deleted on purpose, so the user decides
		lost = slices.DeleteFunc(s.outbox.LostOperations(t, 0, 1), func(op record.Operation) bool {
			return op.Kind != record.Append
		})
	}
	announced := t.Announced
	t.Rewound = false
	t.Hiding = false
	t.HiddenAt = 0
	t.JoinedMillis = 0
	t.Attributes, t.TimerSeconds = nil, nil
	t.ClearedTo, t.Revived, t.HiddenTo = 0, 0, 0
	t.Uncollapse()
	s.Rewind(t, 0, 0)
	s.outbox.Rewind(t, 0)
	s.outbox.Repeat(t, lost, "TIMELINE_NOT_FOUND")
	if t.Floor, t.Stale, t.Listed = 1, false, false; announced != had {
		t.Announced = announced
	}
}

// Rewind drops what is stored after equal, and has the stream of messages go on after to.
func (s *Stream) Rewind(t *ledger.Timeline, equal, to uint64) {
	s.ledger.Drop(t, record.Span(equal+1, record.Everything.Last))
	s.RefetchRevised(t, equal)
	t.DropPreview()
	t.Pruned = min(t.Pruned, to)
	if t.Cleared > to+1 {
		t.Cleared = 0
	}
	if t.HiddenAt > to+1 {
		t.HiddenAt = 0
		t.Hiding = false
	}
	s.Unpark(t, record.Everything.Last)
	t.Complete, t.Announced, t.Counted, t.Digest = to, to, to, s.ledger.Get(t, to).GetDigest()
	if to == 0 {
		t.Digest = record.InitialDigest(t.ID)
	}
	t.Read, t.ReadAcked, t.UnsentRead = min(t.Read, to), min(t.ReadAcked, to), min(t.UnsentRead, to)
	t.Delivered, t.Consumed, t.Floor = min(t.Delivered, to), min(t.Consumed, to), min(t.Floor, to+1)
	t.Wanted = t.Wanted.Without(record.Span(to+1, record.Everything.Last))
	t.Uncounted, t.Stale, t.Subscribed, t.Unackable = true, t.ID != s.ledger.Inbox(), false, false
}

// RefetchRevised drops the messages whose content is that of a revision after a SeqId, which the cluster may not have.
func (s *Stream) RefetchRevised(t *ledger.Timeline, equal uint64) {
	if t.ID == s.ledger.Inbox() {
		return
	}
	for _, m := range s.ledger.Read(t, record.Everything) {
		if one := (record.Only(m.GetSeqId())); m.GetSource() == nil && m.GetRevision().GetSeqId() > equal {
			s.ledger.Drop(t, one)
			t.Wanted = t.Wanted.With(one)
		}
	}
}
