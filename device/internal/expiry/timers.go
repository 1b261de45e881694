package expiry

import (
	"cmp"
	"slices"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// A message whose timer has run out becomes a blank until the cluster's redaction comes. It keeps its place in the
// chain of digests, and no other message is touched.

// recalledMillis is the time that the cluster gets to expire a recalled message. No entry tells of that.
const recalledMillis = 10_000

// reviewTimers blanks what is due, and notes when to look again.
func (e *Expiry) reviewTimers(t *ledger.Timeline) {
	if t.BlankMillis != 0 && !e.ledger.HasPassed(t.BlankMillis) && t.Withheld.Until == 0 && !t.Left {
		e.heal(e.ledger.Change(t.ID))
	}
	var due, later []record.TimerBlock
	for _, block := range t.Timers {
		if e.ledger.HasPassed(block.DueMillis) {
			due = append(due, block)
		} else {
			later = append(later, block)
		}
	}
	if len(due) > 0 {
		e.ledger.Change(t.ID).Timers = later
	}
	slices.SortFunc(due, func(a, b record.TimerBlock) int { return cmp.Compare(a.First, b.First) })
	for _, block := range due {
		for _, m := range e.ledger.Read(t, ledger.SpanOf(block)) {
			if e.ledger.HasRunOut(m) {
				e.Blank(t, m)
			} else {
				e.ledger.NoteTimer(t, m)
			}
		}
	}
	e.reviewPreview(t)
	for _, block := range t.Timers {
		t.ExpiryDue = min(t.ExpiryDue, block.DueMillis)
	}
}

// Blank takes the content of a message that is stored, or that is the preview.
func (e *Expiry) Blank(t *ledger.Timeline, m *pb.Message) {
	blank := record.BlankOf(m)
	e.ledger.Discount(t, m)
	e.index.NoteBlank(t, m)
	if m.GetRevision().GetRedacted() && m.GetSeqId() == t.Newest.GetSeqId() {
		t.PreviewAt = e.ledger.ClusterMillis(e.ledger.Now) + recalledMillis
	}
	if !t.Intervals.Has(m.GetSeqId()) {
		t.Newest, t.BlankMillis = blank, max(t.BlankMillis, record.ExpiryOf(m))
		return
	}
	t.Uncounted = true
	e.ledger.Put(t, blank)
	e.ledger.Emit(record.Event{Kind: record.Revised, Timeline: t.ID, Old: m, New: blank})
}

func (e *Expiry) reviewPreview(t *ledger.Timeline) {
	if e.ledger.HasRunOut(t.Newest) && !t.Intervals.Has(t.Newest.GetSeqId()) {
		e.Blank(e.ledger.Change(t.ID), t.Newest)
	}
	mayAsk := e.ledger.HasPassed(t.PreviewAt) // any earlier, the cluster would give the same message again
	if record.IsExpired(e.ledger.Lapsed(t.Newest)) || t.Newest == nil && mayAsk {
		if found := e.ledger.FindPreview(e.ledger.Change(t.ID)); !found && mayAsk {
			t.DropPreview()
		}
	}
	if mayAsk || t.Newest != nil {
		t.PreviewAt = 0
	}
	t.ExpiryDue = record.Earlier(t.ExpiryDue, t.PreviewAt)
	if e.ledger.IsTimed(t.Newest) {
		t.ExpiryDue = min(t.ExpiryDue, record.ExpiryOf(t.Newest))
	}
}

// heal has the blanks fetched again that are not due after all.
func (e *Expiry) heal(t *ledger.Timeline) {
	t.BlankMillis = 0
	for _, i := range t.Blanks {
		for _, m := range e.ledger.Read(t, i) {
			if due := record.ExpiryOf(m); e.ledger.HasPassed(due) {
				t.BlankMillis = max(t.BlankMillis, due)
			} else {
				e.ledger.Drop(t, record.Only(m.GetSeqId()))
				t.Want(record.Only(m.GetSeqId()))
			}
		}
	}
	t.Stale, t.Unseen, t.Threads.Partial = true, true, t.CollapsedThreads
	t.Fresh, t.Asking, t.Void = ledger.Counts{}, ledger.Counts{}, nil
	// A blank has hidden its tags, and has not counted as a reply.
	t.ChangeGaps(func(record.Selection) record.Intervals { return nil })
	t.Unsummed = t.Intervals
}
