package device

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// A restored cluster lacks what happened after its backup. The device repeats its user's part of that: first what
// takes something away, and then, under the condition of audience.go, what the user wrote.

// diverged is the Reason of an operation whose target the cluster has lost. Its SeqId may be another message's now.
const diverged = "DIVERGED"

// maxRemembered bounds Timeline.Recalled and account.Quit.
const maxRemembered = 256

// remember returns a copy of a list that ends with a name.
func remember(names []string, name string) []string {
	names = append(without(names, name), name)
	return names[max(0, len(names)-maxRemembered):]
}

// without returns a copy of a list that lacks a name.
func without(names []string, name string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(other string) bool { return other == name })
}

// loss is the part of a timeline that the cluster does not have.
type loss struct {
	*postbox
	t *timeline
	// The entries up to equal are the cluster's. Those before first are trimmed there.
	equal, first uint64
	// entries has the stored revision entries after equal, and bases the revision that each of their targets had
	// before them.
	entries         map[uint64]*pb.Message
	bases           map[uint64]uint64
	recalls, writes []Operation
}

// lostOperations returns the operations that repeat what the cluster has lost of a timeline, in their order. It adapts
// those of the outbox to the loss. Call it while the store still has the lost entries.
func (r *postbox) lostOperations(t *timeline, equal, first uint64) []Operation {
	l := &loss{
		postbox: r, t: t, equal: equal, first: first, entries: map[uint64]*pb.Message{}, bases: map[uint64]uint64{},
	}
	stored := r.read(t, Interval{max(1, first), everything.Last})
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
	for _, op := range slices.Clone(r.outbox) {
		if op.Timeline == t.ID && op.revises() && op.State != Sending && op.State != Sent {
			l.adapt(op)
		}
	}
	l.writes = slices.DeleteFunc(l.writes, func(op Operation) bool { return r.hasPassed(op.ExpiresMillis) })
	for i, op := range l.writes {
		if refersTo(op.tags()) > equal {
			l.writes[i].Reason = diverged
		}
	}
	return append(l.recalls, l.writes...)
}

func (r *ledger) isUsers(m *pb.Message) bool { return tidemark.UserOf(m.GetSender()) == r.config.User }

func (l *loss) takeEntry(entry *pb.Message) {
	about := entry.GetRevises()
	l.entries[entry.GetSeqId()] = entry
	if _, has := l.bases[about.GetSeqId()]; !has {
		l.bases[about.GetSeqId()] = about.GetRevision() - 1
	}
	if about.GetRedacted() && l.isUsers(entry) && about.GetSeqId() >= l.first && !l.t.Intervals.Has(about.GetSeqId()) {
		recall := l.recallOf(l.t, about.GetSeqId())
		if recall.Target > l.equal { // nothing shows which message the cluster has there
			recall.Reason = diverged
		}
		l.recalls = append(l.recalls, recall)
	}
}

func (l *loss) takeMessage(m *pb.Message) {
	seq, revision := m.GetSeqId(), m.GetRevision()
	entry := l.entries[revision.GetSeqId()]
	if tags := TagsOf(m); tags.IsReaction() && l.isUsers(m) { // the last one decides, from whichever device
		l.writes = slices.DeleteFunc(l.writes, func(op Operation) bool {
			earlier := op.tags().Reaction
			return earlier.Target == tags.Reaction.Target && earlier.Key == tags.Reaction.Key
		})
	}
	switch {
	case seq <= l.equal && revision.GetSeqId() <= l.equal:
	case revision.GetRedacted() && !l.isUsers(m) && !l.isUsers(entry): // the user had no part in it
	case revision.GetRedacted() && seq <= l.equal:
		l.recalls = append(l.recalls, l.recallOf(l.t, seq))
	case revision.GetRedacted():
		l.recallLost(m)
	case seq > l.equal && m.GetSender() == l.reader():
		op := l.writeOf(Append, m.GetMessageId(), m)
		if m.GetClientTime() != nil {
			op.ClientTime = m.GetClientTime().AsTime().Format(time.RFC3339Nano)
		}
		l.writes = append(l.writes, op)
	case seq <= l.equal && entry.GetSender() == l.reader():
		op := l.writeOf(Edit, entry.GetMessageId(), m)
		op.Target = seq
		if !l.config.OverwritingEdits {
			op.ExpectedRevision = new(l.bases[seq])
		}
		l.writes = append(l.writes, op)
	}
}

// writeOf returns an operation with the newest content of a message. The cluster had acknowledged it.
func (l *loss) writeOf(kind Kind, id string, m *pb.Message) Operation {
	return Operation{
		Kind: kind, ID: id, Timeline: l.t.ID, Type: m.GetType(), Payload: m.GetPayload(), Attributes: m.GetAttributes(),
		Maybe: true, Restored: l.t.hasAudience(), ExpiresMillis: l.t.endOf(millisOf(m.GetServerTime())),
	}
}

// recallOf returns a recall that repeats a lost redaction. Each device and history has its own id for it.
func (r *ledger) recallOf(t *timeline, seq uint64) Operation {
	id := shortHash(fmt.Sprintln(r.reader(), r.account.History, seq))
	return Operation{Kind: Recall, ID: id, Timeline: t.ID, Target: seq, Restored: true}
}

// recallLost keeps a lost message from coming back. Its sender's device may not know of the recall.
func (l *loss) recallLost(m *pb.Message) {
	l.writes = slices.DeleteFunc(l.writes, func(op Operation) bool { return op.ID == m.GetMessageId() })
	if m.GetSender() != l.reader() {
		l.t.Recalled = remember(l.t.Recalled, m.GetMessageId())
	}
}

// adapt takes an edit or a recall of the outbox. It is newer than all that is stored of its target.
func (l *loss) adapt(op *Operation) {
	m := l.get(l.t, op.Target)
	if m == nil || op.Reason == diverged {
		return
	}
	at := slices.IndexFunc(l.writes, func(lost Operation) bool {
		return lost.Target == op.Target || lost.Kind == Append && lost.ID == m.GetMessageId()
	})
	base, revised := l.bases[op.Target]
	switch {
	case op.Target > l.equal && op.Kind == Recall:
		l.recallLost(m)
		l.remove(op)
	case op.Reason != "":
	case op.Target > l.equal && at >= 0:
		lost := &l.writes[at]
		lost.Type, lost.Payload, lost.Attributes = op.Type, op.Payload, op.Attributes
		l.remove(op)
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

// rewindOutbox ends the operations about messages after equal, whose SeqIds are now those of others.
func (r *postbox) rewindOutbox(t *timeline, equal uint64) {
	for _, op := range slices.Clone(r.outbox) {
		switch {
		case op.Timeline != t.ID || op.State == Sending || op.Reason == diverged:
		case op.State == Sent:
			r.remove(op)
		case op.Target > equal:
			r.end(op, diverged)
		}
	}
	r.rewindTags(t, equal)
}

// repeat queues lost operations before all that waits in their timeline. With a reason, they wait for Retry.
func (r *postbox) repeat(t *timeline, lost []Operation, reason string) {
	later := slices.DeleteFunc(slices.Clone(r.outbox), func(op *Operation) bool {
		return op.Timeline != t.ID || !op.waits() || len(lost) == 0
	})
	for _, given := range lost {
		if r.operation(t.ID, given.ID) != nil {
			continue
		}
		op := r.enqueue(given)
		op.Maybe, op.Restored = given.Maybe, given.Restored
		op.ExpiresMillis = given.ExpiresMillis
		if why := cmp.Or(given.Reason, reason); why != "" {
			r.end(op, why)
		} else {
			r.requeue(op)
		}
	}
	for _, op := range later {
		last := r.outbox[len(r.outbox)-1].Order
		r.remove(op)
		op.Order, r.outbox = last+1, append(r.outbox, op)
		r.requeue(op)
	}
}

// recallAgain repeats the recall of a lost message that has come back.
func (r *postbox) recallAgain(t *timeline, m *pb.Message) {
	if !slices.Contains(t.Recalled, m.GetMessageId()) {
		return
	}
	t.Recalled = without(t.Recalled, m.GetMessageId())
	if !m.GetRevision().GetRedacted() {
		r.repeat(t, []Operation{r.recallOf(t, m.GetSeqId())}, "")
	}
}

// isDone reports whether a refusal of a repeated recall says that there is nothing left to recall.
func (op *Operation) isDone(p *pb.Problem) bool {
	return op.Restored && op.Kind == Recall &&
		(p.GetTitle() == "REDACTED" || p.GetTitle() == "MESSAGE_NOT_FOUND")
}

// restoreFloor lowers the floor to the restored cluster's, and then repeats a Clear or a Hide. That needs the cleared
// messages to be the cluster's: the floor must not hide others that have got their SeqIds since.
func (t *timeline) restoreFloor(equal, first uint64) {
	t.Floor = min(t.Floor, max(1, first))
	if t.ClearedTo > 0 && t.ClearedTo <= equal+1 {
		t.Cleared = t.ClearedTo
		t.Floor = max(t.Floor, t.ClearedTo)
		t.Hiding = t.Hiding || t.HiddenAt == t.ClearedTo
	} else {
		t.ClearedTo = 0
	}
	t.hiddenAsked = false
	if !t.Hiding {
		t.HiddenAt = 0
	}
}

// setQuit notes whether the user has left a conversation by this device. That outlasts Forget.
func (r *ledger) setQuit(id string, quit bool) {
	switch {
	case quit:
		r.account.Quit = remember(r.account.Quit, id)
	case slices.Contains(r.account.Quit, id):
		r.account.Quit = without(r.account.Quit, id)
	default:
		return
	}
	r.storeAccount()
}

// leaveAgain follows a whole list. After a restore it repeats each Leave that was undone: the conversation is listed,
// and the inbox has told of no join. If a part of the inbox is missing, the app is told of a join instead.
func (r *Replica) leaveAgain() {
	for _, id := range r.account.Quit {
		switch t := r.timelines[id]; {
		case t == nil || !t.Listed:
		case r.account.Missed:
			r.setQuit(id, false)
		case r.account.Restored:
			if leave := shortHash(fmt.Sprintln(r.reader(), r.account.History)); r.operation(id, leave) == nil {
				r.enqueue(Operation{Kind: Leave, ID: leave, Timeline: id})
			}
		}
	}
	if r.account.Restored {
		r.account.Restored = false
		r.storeAccount()
	}
}

// mayList holds the list back until the inbox has told of all joins since a restore, if leaveAgain needs that.
func (r *Replica) mayList() bool {
	inbox := r.timelines[r.inbox()]
	return !r.account.Restored || r.hasWholeInbox() && (inbox.Doubt == NoDoubt || inbox.refused)
}
