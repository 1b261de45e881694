// Package stream applies the entries of each timeline once and in order, however they come.
package stream

import (
	"cmp"

	"tidemark/device/internal/expiry"
	"tidemark/device/internal/index"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Stream owns the entries that have come early.
type Stream struct {
	ledger *ledger.Ledger
	index  *index.Index
	link   *link.Link
	outbox *outbox.Outbox
	expiry *expiry.Expiry

	holes map[*ledger.Timeline]*hole
	// parked counts the messages of all holes.
	parked int
	// held are the timelines whose next entry waits for its dialog.
	held []*ledger.Timeline
	// crowded is that of the frame whose messages are being taken.
	crowded bool
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger, x *index.Index, c *link.Link, o *outbox.Outbox, e *expiry.Expiry) *Stream {
	return &Stream{ledger: l, index: x, link: c, outbox: o, expiry: e, holes: map[*ledger.Timeline]*hole{}}
}

// TakePushed takes the messages of a frame.
func (s *Stream) TakePushed(pushed *pb.TailMessages) {
	s.crowded = pushed.GetCrowded()
	for _, m := range pushed.GetMessages() {
		if t := s.ledger.Known(m.GetTimeline()); t != nil {
			s.Take(t, m)
		}
	}
	s.crowded = false
}

// Take takes a message of the timeline itself, in whatever order it comes.
func (s *Stream) Take(t *ledger.Timeline, m *pb.Message) { s.take(t, parkedMessage{Message: m}) }

// CaughtUp takes the news that a subscription has reached the end.
func (s *Stream) CaughtUp(t *ledger.Timeline, last uint64) {
	t.Resubscribed, t.Heard = false, true
	if t.FromNow {
		if t.ID == s.ledger.Inbox() && last > t.BeforeContent {
			s.doubtEarlyContent()
		}
		t.FromNow, t.Complete, t.Delivered, t.Consumed = false, last, last, last
		if last > 0 {
			t.Digest = nil
		}
		s.Drain(t)
	}
	if t.Announced = max(t.Announced, last); t.ID == s.ledger.Inbox() {
		s.link.Live = true
	}
}

// take takes a message in whatever order it comes.
func (s *Stream) take(t *ledger.Timeline, m parkedMessage) {
	seq := m.GetSeqId()
	if seq <= t.Complete {
		return
	}
	t.Announced = max(t.Announced, seq)
	if s.isNext(t, m.Message) && !t.Frozen() && !s.hold(t, m.Message) {
		s.apply(t, m)
		s.Drain(t)
		return
	}
	h := s.holeOf(t)
	h.lastPush = s.ledger.Now
	s.ledger.AwaitsSource(m.Message) // one request then serves all that is parked
	switch before, parked := h.parked[seq]; {
	case parked && before.derived:
		h.parked[seq] = m
	case !parked && s.parked < MaxParked:
		if h.parked == nil {
			h.parked = map[uint64]parkedMessage{}
		}
		h.parked[seq] = m
		s.parked++
	}
	s.passAhead(m.Message)
}

// Drain applies what is parked and next, and forgets what is parked and past.
func (s *Stream) Drain(t *ledger.Timeline) {
	h := s.holeOf(t)
	for !t.Frozen() {
		m, next := s.nextParked(t)
		if !next || s.hold(t, m.Message) {
			break
		}
		s.ledger.Change(t.ID)
		delete(h.parked, m.GetSeqId())
		s.parked--
		s.apply(t, m)
	}
	s.Unpark(t, t.Complete)
}

// apply applies the next message, unless its digest does not fit. It then stays missing.
func (s *Stream) apply(t *ledger.Timeline, m parkedMessage) {
	previous := t.Digest
	if m.GetSeqId() > t.Complete+1 {
		previous = m.GetGap().GetDigest()
	}
	switch fits := follows(previous, m.Message); {
	case !fits && m.derived:
		return
	case !fits && len(previous) > 0:
		s.ledger.Damaged(t, m.GetSeqId())
		return
	}
	s.cross(t, m.GetSeqId()-1, previous)
	t.Complete, t.Digest = m.GetSeqId(), m.GetDigest()
	s.noteProgress(t, m)
	s.ledger.Put(t, m.Message)
	if s.ledger.IsWithheld(m.Message) {
		s.outbox.Echo(t, m.Message)
		return
	}
	m.Message = s.ledger.Lapsed(m.Message)
	s.ledger.Count(t, m.Message)
	s.index.Note(t, m.Message)
	s.outbox.Echo(t, m.Message)
	if !s.takeEffect(t, m.Message) {
		return
	}
	s.outbox.RecallAgain(t, m.Message)
	source := s.ledger.Timelines[m.GetSource().GetTimeline()]
	if source != nil && source.Listed && !source.Subscribed {
		s.link.Resync() // it has a count, but does not get its messages out of the inbox
	}
	if !m.GetSilent() && !t.IsCollapsed(m.Message) {
		t.ActivityMillis = max(t.ActivityMillis, record.MillisOf(m.GetServerTime()))
	}
	s.ledger.Emit(record.Event{Kind: record.Arrived, Timeline: t.ID, New: record.WithoutGap(m.Message)})
	if s.IsRecalled(t, m.Message) {
		s.revise(t, s.holeOf(t).recalls[m.GetSeqId()])
	}
}

// IsRecalled reports whether a message still has its content, although the inbox has brought its redaction.
func (s *Stream) IsRecalled(t *ledger.Timeline, m *pb.Message) bool {
	return s.holeOf(t).recalls[m.GetSeqId()] != nil && !m.GetRevision().GetRedacted()
}

// takeEffect changes what an entry is about, and reports whether the app gets the entry as a message.
func (s *Stream) takeEffect(t *ledger.Timeline, m *pb.Message) bool {
	switch {
	case s.ledger.RefersToConversation(m):
		s.derive(m)
	case m.GetSource() == nil && m.GetRevises() != nil:
		s.revise(t, m)
	case s.ledger.IsParticipation(m):
		s.takeParticipation(m)
	default:
		if m.GetRevises().GetRedacted() {
			s.redactCopies(t, m)
		}
		return true
	}
	return false
}

// noteProgress decides how soon the cluster learns of a stored entry. A derived one has counted as its inbox entry.
func (s *Stream) noteProgress(t *ledger.Timeline, m parkedMessage) {
	if m.derived || !s.ledger.Acknowledges(t.ID) {
		return
	}
	s.link.Unreported++
	switch {
	case !record.IsAloud(m.Message) || s.ledger.IsUsers(m.Message):
	case s.crowded || t.Channel && t.Priority == record.Background:
		s.link.ReportAround(link.CrowdedDelay)
	default:
		s.link.ReportWithin(link.AwaitedDelay)
	}
}

// derive passes an inbox entry on to its conversation. The entry has all of the message but its server time, which
// nearly always is the entry's. The digest then proves it, and no pull is needed.
func (s *Stream) derive(entry *pb.Message) {
	source, redacts := entry.GetSource(), entry.GetRevises().GetRedacted()
	t := s.ledger.Change(source.GetTimeline())
	switch {
	case source.GetGone():
		if t == nil || source.GetSeqId() < t.Floor {
			return
		}
		t.MayMissRecalls(source.GetSeqId()) // the entry may have been one
		if !t.Left {
			t.Doubt = max(t.Doubt, record.Suspected)
		}
		return
	case t == nil && redacts: // that also reaches a user who has left, and forgotten the conversation
		return
	case t == nil:
		t = s.ledger.Create(source.GetTimeline(), max(1, source.GetSeqId())-1)
	case t.Left && !redacts:
		s.Readmit(t)
	}
	t.Refused = false // the user may have been let in again
	s.PlaceJoined(t, max(1, source.GetSeqId())-1)
	s.RaiseFloor(t, s.link.Ahead[t.ID].GetFloorSeqId())
	derived := derivedOf(entry)
	m := derived.Message
	s.take(t, derived)
	s.keepOvertaken(t, m)
	if m.GetSeqId() > t.Complete && m.GetRevises() == nil {
		t.Brought++
	}
	switch {
	case !redacts:
	case t.Doubt == record.Restored && !t.Left: // the SeqId may be another message's; a verify and a pull tell
		t.MayMissRecalls(t.Complete + 1)
	case t.Complete < m.GetSeqId() || t.Doubt == record.Restored:
		s.recallEarly(t, m)
	}
}

// recallEarly applies a redaction before its turn, because after a removal no pull closes the hole before it.
func (s *Stream) recallEarly(t *ledger.Timeline, entry *pb.Message) {
	target := entry.GetRevises().GetSeqId()
	s.holeOf(t).recalls[target] = entry // the message or its preview may be parked or in flight, with its content
	if !s.ledger.Shown(t, target).GetRevision().GetRedacted() {
		s.revise(t, entry)
	}
}

// derivedOf returns the message that an inbox entry refers to.
func derivedOf(entry *pb.Message) parkedMessage {
	m, source := record.WithContent(entry, entry), entry.GetSource()
	m.Timeline, m.SeqId, m.Digest, m.Source = source.GetTimeline(), source.GetSeqId(), source.GetDigest(), nil
	m.Withheld, m.Gap = entry.GetWithheld(), entry.GetGap()
	return parkedMessage{m, true}
}

// revise changes the stored message, or the preview, that a revision entry is about.
func (s *Stream) revise(t *ledger.Timeline, entry *pb.Message) {
	about := entry.GetRevises()
	old, stored := s.ledger.Shown(t, about.GetSeqId()), t.Intervals.Has(about.GetSeqId())
	if revised := s.holeOf(t).revised; revised != nil && !stored {
		revised[about.GetSeqId()] = true
	}
	if about.GetExpired() && about.GetSeqId() >= t.Newest.GetSeqId() {
		t.PreviewAt = s.ledger.ClusterMillis(s.ledger.Now)
	}
	// A message that is due takes no edit. If a clock was wrong, it is fetched again.
	if !about.GetRedacted() && (record.IsBlank(old) || entry.GetWithheld() != nil || s.ledger.HasRunOut(old)) {
		if old != nil && !old.GetRevision().GetRedacted() {
			s.expiry.Blank(t, withTerms(old, old, entry))
		}
		return
	}
	hasContent := about.GetRedacted() || !about.GetSuperseded() && !about.GetGone() && !about.GetCompacted()
	had := old.GetRevision()
	// A redaction that did not wait has the time of its inbox entry until its own entry comes.
	known := had.GetRevision() == about.GetRevision()
	if old == nil || !hasContent || had.GetRevision() > about.GetRevision() ||
		known && record.TimeOf(had.GetTime()) == record.TimeOf(entry.GetServerTime()) {
		return
	}
	revised := withTerms(old, entry, entry)
	revised.Revision = &pb.Revision{
		Revision: about.GetRevision(), Time: entry.GetServerTime(), SeqId: entry.GetSeqId(),
		Redacted: about.GetRedacted(), Expired: about.GetExpired(), OriginalContentHash: record.ContentHash(old),
	}
	if !stored {
		t.Newest = revised
		return
	}
	revised = s.ledger.Lapsed(revised)
	if s.ledger.Put(t, revised); !known && !(record.IsExpired(old) && record.IsExpired(revised)) {
		s.ledger.Emit(record.Event{Kind: record.Revised, Timeline: t.ID, Old: old, New: revised})
	}
}

// withTerms returns a message with some content, and with the terms that a revision entry has for it. The messages up
// to Timeline.Termless lack them.
func withTerms(old, content, entry *pb.Message) *pb.Message {
	m := record.WithContent(old, content)
	m.ExpiresAt = cmp.Or(entry.GetExpiresAt(), old.GetExpiresAt())
	m.ThreadSeqId = cmp.Or(entry.GetThreadSeqId(), old.GetThreadSeqId())
	return m
}

// RaiseFloor forgets what is below a SeqId.
func (s *Stream) RaiseFloor(t *ledger.Timeline, floor uint64) {
	if floor <= t.Floor {
		return
	}
	s.outbox.KeepUnverified(t, floor)
	s.ledger.Emit(record.Event{Kind: record.Trimmed, Timeline: t.ID, From: t.Floor, To: floor})
	gone := record.Span(1, floor-1)
	s.ledger.Drop(t, gone)
	t.ChangeGaps(func(s record.Selection) record.Intervals { return s.Gaps.Without(gone) })
	t.Floor, t.Wanted, t.Uncounted, t.Overtaken = floor, t.Wanted.Without(gone), true, true
	if t.Complete < gone.Last {
		if t.ID == s.ledger.Inbox() && !t.FromNow {
			s.link.SetMissed(true)
		}
		t.Complete, t.Announced, t.Digest = gone.Last, max(t.Announced, gone.Last), nil
		s.outbox.ForgetSent(t)
		s.Drain(t)
	}
}

// Fill stores older messages that a pull has brought, as far as their digests fit those of their neighbours.
// previous is the digest before the first, or empty.
func (s *Stream) Fill(t *ledger.Timeline, messages []*pb.Message, previous []byte) {
	var filled record.Intervals
	for i, m := range messages {
		seq := m.GetSeqId()
		if i > 0 {
			if previous = nil; messages[i-1].GetSeqId() == seq-1 {
				previous = messages[i-1].GetDigest()
			}
		}
		if t.Frozen() || !t.Wanted.Has(seq) || t.Intervals.Has(seq) || s.holeOf(t).revised[seq] {
			continue
		}
		if !s.ledger.FitsBetween(t, m, previous) {
			s.ledger.Damaged(t, seq)
			break
		}
		if s.ledger.Put(t, m); seq == t.Complete {
			t.Digest = m.GetDigest()
		}
		s.outbox.Echo(t, m)
		filled = filled.With(record.Only(seq))
	}
	for _, i := range filled {
		s.ledger.Emit(record.Event{Kind: record.Loaded, Timeline: t.ID, From: i.First, To: i.Last})
	}
}
