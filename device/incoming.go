package device

import (
	"bytes"
	"maps"
	"strconv"

	pb "tidemark/rpc/tidemarkv1"
)

// maxParked bounds the parked messages of all timelines. Beyond it only the height is kept.
const maxParked = 1024

func (r *Replica) takeNews(f *pb.GatewayFrame) {
	switch news := f.GetContent().(type) {
	case *pb.GatewayFrame_Messages:
		for _, m := range news.Messages.GetMessages() {
			if t := r.known(m.GetTimeline()); t != nil {
				r.take(t, parkedMessage{Message: m})
			}
		}
	case *pb.GatewayFrame_Head:
		if t := r.known(news.Head.GetTimeline()); t != nil && !r.plantedHoleForgotten() {
			t.Announced = max(t.Announced, news.Head.GetSeqId())
			if t.ID == r.inbox() {
				r.link.doubtCursors() // receipts were left out too
			}
		}
	case *pb.GatewayFrame_CaughtUp:
		if t := r.known(news.CaughtUp.GetTimeline()); t != nil {
			r.caughtUp(t, news.CaughtUp.GetSeqId())
		}
	case *pb.GatewayFrame_Trimmed:
		if t := r.known(news.Trimmed.GetTimeline()); t != nil {
			r.raiseFloor(t, news.Trimmed.GetSeqId())
		}
	case *pb.GatewayFrame_Ended:
		if t := r.known(news.Ended.GetMetadata()["timeline"]); t != nil {
			r.ended(t, news.Ended)
		}
	case *pb.GatewayFrame_Receipt:
		r.takeReceipt(f)
	case *pb.GatewayFrame_Receipts:
		for _, receipt := range news.Receipts.GetReceipts() {
			r.takeReceipt(&pb.GatewayFrame{Content: &pb.GatewayFrame_Receipt{Receipt: receipt}})
		}
	case *pb.GatewayFrame_DialogsChanged:
		r.takeDialogsChanged(news.DialogsChanged)
	case *pb.GatewayFrame_Signal, *pb.GatewayFrame_Presence:
		r.emit(Event{Kind: News, Frame: f})
	}
}

// known is change for a timeline that a frame names.
func (r *ledger) known(id string) *timeline {
	t := r.change(id)
	if t == nil && id != broadcast { // every session gets those
		r.stats.Strangers++
	}
	return t
}

func (r *Replica) caughtUp(t *timeline, last uint64) {
	t.resubscribed = false
	if t.FromNow {
		t.FromNow, t.Complete, t.Delivered, t.Consumed = false, last, last, last
		if last > 0 {
			t.Digest = nil
		}
		r.drain(t)
	}
	if t.Announced = max(t.Announced, last); t.ID == r.inbox() {
		r.link.live = true
	}
}

// take takes a message in whatever order it comes.
func (r *Replica) take(t *timeline, m parkedMessage) {
	seq := m.GetSeqId()
	if seq <= t.Complete {
		return
	}
	t.Announced = max(t.Announced, seq)
	if seq == t.Complete+1 && !t.frozen() {
		r.apply(t, m)
		r.drain(t)
		return
	}
	t.lastPush = r.now
	switch before, parked := t.parked[seq]; {
	case parked && before.derived:
		t.parked[seq] = m
	case !parked && r.parked < maxParked:
		if t.parked == nil {
			t.parked = map[uint64]parkedMessage{}
		}
		t.parked[seq] = m
		r.parked++
	}
}

// drain applies what is parked and next, and forgets what is parked and past.
func (r *Replica) drain(t *timeline) {
	for !t.frozen() {
		m, next := t.parked[t.Complete+1]
		if !next {
			break
		}
		delete(t.parked, t.Complete+1)
		r.parked--
		r.apply(t, m)
	}
	r.unpark(t, t.Complete)
}

// unpark forgets the parked messages up to a SeqId.
func (r *ledger) unpark(t *timeline, upTo uint64) {
	r.parked -= len(t.parked)
	maps.DeleteFunc(t.parked, func(seq uint64, _ parkedMessage) bool { return seq <= upTo })
	r.parked += len(t.parked)
}

// apply applies the message after Complete, unless its digest does not fit. It then stays missing.
func (r *Replica) apply(t *timeline, m parkedMessage) {
	switch fits := len(t.Digest) > 0 && bytes.Equal(chainDigest(t.Digest, m.Message), m.GetDigest()); {
	case !fits && m.derived:
		return
	case !fits && len(t.Digest) > 0:
		r.damaged(t, m.GetSeqId())
		return
	}
	t.Complete, t.Digest = m.GetSeqId(), m.GetDigest()
	r.put(t, m.Message)
	if r.isWithheld(m.Message) {
		r.echo(t, m.Message)
		return
	}
	r.count(t, m.Message)
	r.noteTags(t, m.Message)
	r.echo(t, m.Message)
	switch {
	case r.refersToConversation(m.Message):
		r.derive(m.Message)
	case m.GetSource() == nil && m.GetRevises() != nil:
		r.revise(t, m.Message)
	case r.isParticipation(m.Message):
		r.takeParticipation(m.Message)
	default:
		if m.GetRevises().GetRedacted() {
			r.redactCopies(t, m.Message)
		}
		r.recallAgain(t, m.Message)
		r.takeMutes(m.Message)
		if source := r.timelines[m.GetSource().GetTimeline()]; source != nil && source.Listed && !source.subscribed {
			r.resync() // it has a count, but does not get its messages out of the inbox
		}
		if !m.GetSilent() {
			t.ActivityMillis = max(t.ActivityMillis, millisOf(m.GetServerTime()))
		}
		r.emit(Event{Kind: Arrived, Timeline: t.ID, New: m.Message})
	}
}

func (r *ledger) damaged(t *timeline, seq uint64) {
	r.stats.Differences++
	r.emit(Event{Kind: Damaged, Timeline: t.ID, To: seq})
	t.Doubt = max(t.Doubt, Suspected)
}

// derive passes an inbox entry on to its conversation. The entry has all of the message but its server time, which
// nearly always is the entry's. The digest then proves it, and no pull is needed.
func (r *Replica) derive(entry *pb.Message) {
	source, redacts := entry.GetSource(), entry.GetRevises().GetRedacted()
	t := r.change(source.GetTimeline())
	switch {
	case source.GetGone():
		if t == nil || source.GetSeqId() < t.Floor {
			return
		}
		t.mayMissRecalls(source.GetSeqId()) // the entry may have been one
		if !t.Left {
			t.Doubt = max(t.Doubt, Suspected)
		}
		return
	case t == nil && redacts: // that also reaches a user who has left, and forgotten the conversation
		return
	case t == nil:
		t = r.create(source.GetTimeline(), max(1, source.GetSeqId())-1)
	case t.Left && !redacts:
		r.readmit(t)
	}
	t.refused = false // the user may have been let in again
	r.placeJoined(t, max(1, source.GetSeqId())-1)
	m := withContent(entry, entry)
	m.Timeline, m.SeqId, m.Digest, m.Source = t.ID, source.GetSeqId(), source.GetDigest(), nil
	m.Withheld = entry.GetWithheld()
	r.take(t, parkedMessage{m, true})
	switch {
	case !redacts:
	case t.Doubt == Restored && !t.Left: // the SeqId may be another message's; a verify and a pull tell
		t.mayMissRecalls(t.Complete + 1)
	case (t.Complete < m.GetSeqId() || t.Doubt == Restored) &&
		!r.shown(t, m.GetRevises().GetSeqId()).GetRevision().GetRedacted():
		r.revise(t, m) // after a removal no pull closes the hole before a redaction, so it does not wait for one
	}
}

// revise changes the stored message, or the preview, that a revision entry is about.
func (r *Replica) revise(t *timeline, entry *pb.Message) {
	about := entry.GetRevises()
	old, stored := r.shown(t, about.GetSeqId()), t.Intervals.Has(about.GetSeqId())
	if !stored && r.link.busy[pulling] {
		if t.revised == nil {
			t.revised = map[uint64]bool{}
		}
		t.revised[about.GetSeqId()] = true
	}
	hasContent := about.GetRedacted() || !about.GetSuperseded() && !about.GetGone() && !about.GetCompacted()
	had := old.GetRevision()
	// A redaction that did not wait has the time of its inbox entry until its own entry comes.
	known := had.GetRevision() == about.GetRevision()
	if old == nil || !hasContent || had.GetRevision() > about.GetRevision() ||
		known && timeOf(had.GetTime()) == timeOf(entry.GetServerTime()) {
		return
	}
	revised := withContent(old, entry)
	revised.Revision = &pb.Revision{
		Revision: about.GetRevision(), Time: entry.GetServerTime(), SeqId: entry.GetSeqId(),
		Redacted: about.GetRedacted(), OriginalContentHash: contentHash(old),
	}
	if !stored {
		t.Newest = revised
		return
	}
	if r.put(t, revised); !known {
		r.emit(Event{Kind: Revised, Timeline: t.ID, Old: old, New: revised})
	}
}

// raiseFloor forgets what is below a SeqId.
func (r *Replica) raiseFloor(t *timeline, floor uint64) {
	if floor <= t.Floor {
		return
	}
	r.keepUnverified(t, floor)
	r.emit(Event{Kind: Trimmed, Timeline: t.ID, From: t.Floor, To: floor})
	gone := Interval{1, floor - 1}
	r.drop(t, gone)
	t.changeGaps(func(s Selection) Intervals { return s.Gaps.Without(gone) })
	t.Floor, t.wanted, t.uncounted, t.overtaken = floor, t.wanted.Without(gone), true, true
	if t.Complete < gone.Last {
		if t.ID == r.inbox() && !t.FromNow {
			r.setMissed(true)
		}
		t.Complete, t.Announced, t.Digest = gone.Last, max(t.Announced, gone.Last), nil
		r.forgetSent(t)
		r.drain(t)
	}
}

// fill stores older messages that a pull has brought, as far as their digests fit those of their neighbours.
// previous is the digest before the first, or empty.
func (r *ledger) fill(t *timeline, messages []*pb.Message, previous []byte) {
	var filled Intervals
	for i, m := range messages {
		seq := m.GetSeqId()
		if i > 0 {
			if previous = nil; messages[i-1].GetSeqId() == seq-1 {
				previous = messages[i-1].GetDigest()
			}
		}
		if t.frozen() || !t.wanted.Has(seq) || t.Intervals.Has(seq) || t.revised[seq] {
			continue
		}
		if !r.fitsBetween(t, m, previous) {
			r.damaged(t, seq)
			break
		}
		if r.put(t, m); seq == t.Complete {
			t.Digest = m.GetDigest()
		}
		filled = filled.With(Interval{seq, seq})
	}
	for _, i := range filled {
		r.emit(Event{Kind: Loaded, Timeline: t.ID, From: i.First, To: i.Last})
	}
}

func (r *ledger) fitsBetween(t *timeline, m *pb.Message, previous []byte) bool {
	if before := r.get(t, m.GetSeqId()-1); before != nil {
		previous = before.GetDigest()
	}
	after := r.get(t, m.GetSeqId()+1)
	return (len(previous) == 0 || bytes.Equal(chainDigest(previous, m), m.GetDigest())) &&
		(after == nil || bytes.Equal(chainDigest(m.GetDigest(), after), after.GetDigest()))
}

// takeHistory compares the history of an answer with the one that the store belongs to.
func (r *Replica) takeHistory(h *pb.History) {
	history := h.GetClusterId() + "/" + strconv.Itoa(int(h.GetEpoch()))
	if history == r.account.History {
		return
	}
	if r.account.History != "" {
		r.emit(Event{Kind: HistoryChanged})
		for id := range r.timelines {
			t := r.change(id)
			t.Doubt = Restored
			t.Dialog.HiddenBefore = 0
			r.unpark(t, everything.Last)
		}
		r.doubtAudiences()
		r.resendSent()
		if r.account.Restored = len(r.account.Quit) > 0; r.account.Restored || r.link.dialogs {
			r.relist()
		}
	}
	r.account.History = history
	r.storeAccount()
}
