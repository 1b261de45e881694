package outbox

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// A restored cluster lacks what happened after its backup. The device repeats its user's part of that: first what
// takes something away, and then, under the condition of audience.go, what the user wrote.

// Diverged is the Reason of an operation whose target the cluster has lost. Its SeqId may be another message's now.
const Diverged = "DIVERGED"

// loss is the part of a timeline that the cluster does not have.
type loss struct {
	*Outbox
	t *ledger.Timeline
	// The entries up to equal are the cluster's. Those before first are trimmed there.
	equal, first uint64
	// entries has the stored revision entries after equal, and bases the revision that each of their targets had
	// before them.
	entries         map[uint64]*pb.Message
	bases           map[uint64]uint64
	recalls, writes []record.Operation
}

// LostOperations returns the operations that repeat what the cluster has lost of a timeline, in their order. It adapts
// those of the outbox to the loss. Call it while the store still has the lost entries.
func (o *Outbox) LostOperations(t *ledger.Timeline, equal, first uint64) []record.Operation {
	l := &loss{
		Outbox: o, t: t, equal: equal, first: first, entries: map[uint64]*pb.Message{}, bases: map[uint64]uint64{},
	}
	stored := o.ledger.Read(t, record.Span(max(1, first), record.Everything.Last))
	for _, m := range stored {
		if m.GetSeqId() > equal && m.GetSource() == nil && m.GetRevises().GetSeqId() > 0 {
			l.takeEntry(m)
		}
	}
	for _, m := range stored {
		if m.GetSource() == nil && m.GetRevises() == nil {
			l.takeMessage(m)
		}
	}
	for _, op := range slices.Clone(o.ops) {
		if op.Timeline != t.ID || op.Adrift {
			continue
		}
		o.nameTarget(t, op) // a stored operation may lack TargetID
		if revises(op) && op.State != record.Sending && op.State != record.Sent {
			l.adapt(op)
		}
	}
	l.writes = slices.DeleteFunc(l.writes, func(op record.Operation) bool {
		return o.ledger.HasPassed(op.ExpiresMillis)
	})
	for i := range l.writes {
		op := &l.writes[i]
		o.nameTarget(t, op)
		op.Adrift = op.TargetID != "" && targetOf(op) > equal
		if !op.Adrift && record.RefersTo(record.OperationTags(op)) > equal {
			op.Reason = Diverged
		}
	}
	return append(l.recalls, l.writes...)
}

func (l *loss) takeEntry(entry *pb.Message) {
	about := entry.GetRevises()
	l.entries[entry.GetSeqId()] = entry
	if _, has := l.bases[about.GetSeqId()]; !has {
		l.bases[about.GetSeqId()] = about.GetRevision() - 1
	}
	if about.GetRedacted() && l.ledger.IsUsers(entry) && about.GetSeqId() >= l.first &&
		!l.t.Intervals.Has(about.GetSeqId()) {
		recall := l.recallOf(l.t, about.GetSeqId())
		if recall.Target > l.equal { // nothing shows which message the cluster has there
			recall.Reason = Diverged
		}
		l.recalls = append(l.recalls, recall)
	}
}

func (l *loss) takeMessage(m *pb.Message) {
	seq, revision := m.GetSeqId(), m.GetRevision()
	entry := l.entries[revision.GetSeqId()]
	// The last one decides, from whichever device.
	if tags := record.TagsOf(m); tags.IsReaction() && l.ledger.IsUsers(m) {
		l.writes = slices.DeleteFunc(l.writes, func(op record.Operation) bool {
			earlier := record.OperationTags(&op).Reaction
			return earlier.Target == tags.Reaction.Target && earlier.Key == tags.Reaction.Key
		})
	}
	switch {
	case seq <= l.equal && revision.GetSeqId() <= l.equal:
	case revision.GetExpired(): // the cluster repeats that by itself
	case revision.GetRedacted() && !l.ledger.IsUsers(m) && !l.ledger.IsUsers(entry): // the user had no part in it
	case revision.GetRedacted() && seq <= l.equal:
		l.recalls = append(l.recalls, l.recallOf(l.t, seq))
	case revision.GetRedacted():
		l.recallLost(m)
	case seq > l.equal && l.isOwn(m):
		op := l.writeOf(record.Append, m, m)
		keepTimer(l.t, &op, m)
		if m.GetClientTime() != nil {
			op.ClientTime = m.GetClientTime().AsTime().Format(time.RFC3339Nano)
		}
		l.writes = append(l.writes, op)
	case seq <= l.equal && l.isOwn(entry):
		op := l.writeOf(record.Edit, entry, m)
		op.Target = seq
		if !l.ledger.Config.OverwritingEdits {
			op.ExpectedRevision = new(l.bases[seq])
		}
		l.writes = append(l.writes, op)
	}
}

// isOwn reports whether an entry has the store's present name or a former one.
func (l *loss) isOwn(entry *pb.Message) bool {
	return entry.GetSender() == l.ledger.Reader() || slices.Contains(l.ledger.Account.Former, entry.GetSender())
}

// writeOf returns the operation of an entry, with the newest content of its message. The cluster had acknowledged it.
func (l *loss) writeOf(kind record.Kind, entry, m *pb.Message) record.Operation {
	op := record.Operation{
		Kind: kind, ID: entry.GetMessageId(), Timeline: l.t.ID,
		Type: m.GetType(), Payload: m.GetPayload(), Attributes: m.GetAttributes(),
		Maybe: true, Restored: hasAudience(l.t), ExpiresMillis: l.t.EndOf(record.MillisOf(m.GetServerTime())),
	}
	fixExpiry(&op, m.GetExpiresAt())
	if entry.GetSender() != l.ledger.Reader() { // the original may have recalled it, and would not do so again
		op.Sender, op.Reason = entry.GetSender(), Inherited
	}
	return op
}

// recallOf returns a recall that repeats a lost redaction. Each device and history has its own id for it.
func (o *Outbox) recallOf(t *ledger.Timeline, seq uint64) record.Operation {
	id := shortHash(fmt.Sprintln(o.ledger.Reader(), o.ledger.Account.History, seq))
	return record.Operation{Kind: record.Recall, ID: id, Timeline: t.ID, Target: seq, Restored: true}
}

// recallLost keeps a lost message from coming back. Its sender's device may not know of the recall.
func (l *loss) recallLost(m *pb.Message) {
	l.writes = slices.DeleteFunc(l.writes, func(op record.Operation) bool { return op.ID == m.GetMessageId() })
	if m.GetSender() != l.ledger.Reader() {
		l.t.Recalled = record.Remember(l.t.Recalled, m.GetMessageId())
	}
}

// adapt takes an edit or a recall of the outbox. It is newer than all that is stored of its target.
func (l *loss) adapt(op *record.Operation) {
	m := l.ledger.Get(l.t, op.Target)
	if m == nil || op.Reason == Diverged || op.Reason == Inherited {
		return
	}
	at := slices.IndexFunc(l.writes, func(lost record.Operation) bool {
		return lost.Target == op.Target || lost.Kind == record.Append && lost.ID == m.GetMessageId()
	})
	base, revised := l.bases[op.Target]
	switch {
	case op.Target > l.equal && op.Kind == record.Recall:
		l.recallLost(m)
		l.Remove(op)
	case op.Reason != "":
	case op.Target > l.equal && at >= 0 && l.writes[at].Reason != Inherited:
		lost := &l.writes[at]
		lost.Type, lost.Payload, lost.Attributes = op.Type, op.Payload, op.Attributes
		l.Remove(op)
	case op.Target <= l.equal && revised:
		if at >= 0 {
			l.writes = slices.Delete(l.writes, at, at+1)
		}
		if had := m.GetRevision().GetRevision(); op.ExpectedRevision != nil {
			op.ExpectedRevision = new(base + max(*op.ExpectedRevision, had) - had)
			l.storeOperation(op)
		}
	}
}

// Rewind holds back the operations about messages after equal, whose SeqIds are now those of others.
func (o *Outbox) Rewind(t *ledger.Timeline, equal uint64) {
	for _, op := range slices.Clone(o.ops) {
		switch {
		case op.Timeline != t.ID || op.State == record.Sending || op.Reason == Diverged:
		case op.State == record.Sent:
			o.Remove(op)
		case op.Target > equal:
			o.loseTarget(op, equal)
		}
	}
	o.RewindTags(t, equal)
}

// Repeat queues lost operations before all that waits in their timeline. With a reason, they wait for Retry.
func (o *Outbox) Repeat(t *ledger.Timeline, lost []record.Operation, reason string) {
	later := slices.DeleteFunc(slices.Clone(o.ops), func(op *record.Operation) bool {
		return op.Timeline != t.ID || !waits(op) || len(lost) == 0
	})
	for _, given := range lost {
		if o.Operation(t.ID, given.ID) != nil {
			continue
		}
		op := o.enqueue(given)
		op.Maybe, op.Restored, op.Adrift = given.Maybe, given.Restored, given.Adrift
		op.Sender = given.Sender
		if why := cmp.Or(given.Reason, reason); why != "" {
			o.end(op, why)
		} else {
			o.requeue(op)
		}
	}
	for _, op := range later {
		last := o.ops[len(o.ops)-1].Order
		o.Remove(op)
		op.Order, o.ops = last+1, append(o.ops, op)
		o.requeue(op)
	}
}

// RecallAgain repeats the recall of a lost message that has come back.
func (o *Outbox) RecallAgain(t *ledger.Timeline, m *pb.Message) {
	if !slices.Contains(t.Recalled, m.GetMessageId()) {
		return
	}
	t.Recalled = record.Without(t.Recalled, m.GetMessageId())
	if !m.GetRevision().GetRedacted() {
		o.Repeat(t, []record.Operation{o.recallOf(t, m.GetSeqId())}, "")
	}
}

// LeaveAgain follows a whole list. After a restore it repeats each Leave that was undone: the conversation is listed,
// and the inbox has told of no join. If a part of the inbox is missing, the app is told of a join instead.
func (o *Outbox) LeaveAgain() {
	for _, id := range o.ledger.Account.Quit {
		switch t := o.ledger.Timelines[id]; {
		case t == nil || !t.Listed:
		case o.ledger.Account.Missed:
			o.ledger.SetQuit(id, false)
		case o.ledger.Account.Restored:
			leave := shortHash(fmt.Sprintln(o.ledger.Reader(), o.ledger.Account.History))
			if o.Operation(id, leave) == nil {
				o.enqueue(record.Operation{Kind: record.Leave, ID: leave, Timeline: id})
			}
		}
	}
	if o.ledger.Account.Restored {
		o.ledger.Account.Restored = false
		o.ledger.StoreAccount()
	}
}

// RewindTags follows a comparison that vouches only for the entries up to equal. A later SeqId may be another message's
// now, so no reply, reaction or mark may name one.
func (o *Outbox) RewindTags(t *ledger.Timeline, equal uint64) {
	for _, op := range o.ops {
		if op.Timeline == t.ID && op.State != record.Sending && op.Reason != Diverged &&
			record.RefersTo(record.OperationTags(op)) > equal {
			o.loseTarget(op, equal)
		}
	}
	t.UnsentTags = slices.DeleteFunc(slices.Clone(t.UnsentTags), func(mark tidemark.TagMark) bool {
		return uint64(mark.Read) > equal
	})
	t.DropFollows(func(f record.Following) bool { return f.Root > equal })
	t.Expired, t.ExpiredMillis, t.Termless = 0, 0, min(t.Termless, equal)
	t.ForgetViewsAfter(equal)
	t.QuietRun = record.Interval{}
	o.ledger.DropSummaries(t, record.Everything)
	t.Unsummed = t.Intervals
}

// KeepUnverified precedes the dropping of the entries below a floor. If the cluster may have lost one of them, the
// outbox gets what the device has written since, and the user decides.
func (o *Outbox) KeepUnverified(t *ledger.Timeline, floor uint64) {
	if t.LostAfterMillis == 0 {
		return
	}
	stored := o.ledger.Read(t, record.Span(1, floor-1))
	at := slices.IndexFunc(stored, func(m *pb.Message) bool {
		return record.MillisOf(m.GetServerTime()) > t.LostAfterMillis
	})
	if at < 0 {
		return
	}
	t.LostAfterMillis = 0
	lost := o.LostOperations(t, stored[at].GetSeqId()-1, 1)
	writes := slices.DeleteFunc(lost, func(op record.Operation) bool { return !record.Writes(&op) })
	o.Repeat(t, writes, ParticipantsChanged)
}
