package stream

import (
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
)

// IsFarBehind reports whether a timeline that ends at a SeqId is not caught up with, by Config.MaxBehind.
func (s *Stream) IsFarBehind(t *ledger.Timeline, last uint64) bool {
	return s.MaySkip(t) && !t.Frozen() && last > t.Complete && last-t.Complete > s.ledger.Config.MaxBehind
}

// MaySkip reports whether Config.MaxBehind applies to a timeline.
func (s *Stream) MaySkip(t *ledger.Timeline) bool {
	return s.ledger.Config.MaxBehind > 0 && (s.ledger.IsConversation(t.ID) || t.ID == s.ledger.Inbox())
}

// Skip has the stream of messages go on at the end of the timeline.
func (s *Stream) Skip(t *ledger.Timeline) {
	s.ledger.Emit(record.Event{Kind: record.Skipped, Timeline: t.ID, From: t.Complete + 1, To: t.Announced})
	if t.ID == s.ledger.Inbox() {
		s.link.SetMissed(true)
	} else {
		s.ledger.Drop(t, record.Everything) // what is skipped may have edited or recalled any of it
		t.ForgetViews()
		t.Stale = t.Stale || t.Counted < t.Announced
		if t.Previewed < t.Announced {
			t.DropPreview()
		}
	}
	t.Turn++
	t.Wanted = nil
	s.link.Unfollow(t)
	s.jump(t, t.Announced)
}

// jump moves Complete forward without the messages.
func (s *Stream) jump(t *ledger.Timeline, to uint64) {
	if to > t.Complete {
		t.Complete = to
		t.Delivered = to
		t.Consumed = to
		t.Announced = max(t.Announced, to)
		t.Counted = max(t.Counted, to)
		t.Digest = nil
		s.outbox.ForgetSent(t)
	}
	s.Drain(t)
}
