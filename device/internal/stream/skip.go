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

// SkipBlindly has a timeline that is far behind go on at its end, unless the cluster can tell what that would miss.
func (s *Stream) SkipBlindly(t *ledger.Timeline) {
	if t.Left || !s.link.Up || s.link.CatchesUp() || !s.IsFarBehind(t, t.Announced) {
		return
	}
	s.ledger.Emit(record.Event{Kind: record.Skipped, Timeline: t.ID, From: t.Complete + 1, To: t.Announced})
	if t.ID == s.ledger.Inbox() {
		s.link.SetMissed(true)
	} else {
		s.ledger.Drop(t, record.Everything) // what is skipped may have edited or recalled any of it
		t.ForgetViews()
		outdateListing(t, t.Announced)
	}
	t.Turn++
	t.Wanted = nil
	s.link.Unfollow(t)
	s.jump(t, t.Announced, nil)
}

// outdateListing follows a skip up to a SeqId, which the counts and the preview may not cover.
func outdateListing(t *ledger.Timeline, to uint64) {
	t.Stale = t.Stale || t.Counted < to
	if t.Previewed < to {
		t.DropPreview()
	}
}

// jump moves Complete forward without the messages. The digest there may be unknown.
func (s *Stream) jump(t *ledger.Timeline, to uint64, digest []byte) {
	if to > t.Complete {
		t.Complete = to
		t.Delivered = to
		t.Consumed = to
		t.Announced = max(t.Announced, to)
		t.Counted = max(t.Counted, to)
		t.Digest = digest
		s.outbox.ForgetSent(t)
	}
	s.Drain(t)
}
