package marks

import (
	"slices"
	"time"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// In version 2, reports take the place of the acks that only raise marks. Delivered and ReadAcked rise with the
// confirmation, so the next connection repeats what a lost one has left unconfirmed.

const (
	// A report leaves at once after maxUnreported entries, but none does while maxUnconfirmed are in flight.
	maxUnreported, maxUnconfirmed = 64, 32
	// confirmationWait is how long a confirmation may wait for another frame before the device asks for it.
	confirmationWait = 10 * time.Second
)

// reporting is the state of one connection's reports.
type reporting struct {
	number      uint64
	unconfirmed []*report
	// flushing says that the app waits for the confirmation of all marks.
	flushing bool
}

type report struct {
	number uint64
	sentAt time.Time
	// marks has one for each of timelines.
	timelines []ledger.Asked
	marks     map[ledger.Asked]*pb.Mark
	failed    *pb.ReportFailed
}

// OwesStored reports whether the cluster has yet to confirm what the device has stored of a timeline.
func (m *Marks) OwesStored(t *ledger.Timeline) bool {
	return !t.Frozen() && !t.Unackable && t.Complete > t.Delivered && m.ledger.Acknowledges(t.ID) &&
		!t.PassesOnlyReactions(t.Delivered, t.Complete)
}

// ReportsRead reports whether the user has marks in a timeline that a report can carry.
func (m *Marks) ReportsRead(t *ledger.Timeline) bool {
	return m.link.V2 && t.Doubt == record.NoDoubt && t.HasUnsentMarks() && !t.Rewound && t.Cleared == 0 &&
		!m.HoldsRead(t)
}

// Flush has the pending marks leave in this step. With confirm, the gateway is asked for their confirmation.
func (m *Marks) Flush(confirm bool) {
	m.link.ReportWithin(0)
	m.flushing = m.flushing || confirm
}

// AwaitsConfirmation reports whether the device has asked for one that has yet to come.
func (m *Marks) AwaitsConfirmation() bool {
	return m.link.Up && len(m.unconfirmed) > 0 && (m.flushing || m.link.Busy[link.Confirming])
}

// Report ends a step. It puts a report before the step's frames, or sends one alone if that is due.
func (m *Marks) Report(timelines []*ledger.Timeline) {
	l := m.link
	next, more := m.collect(timelines)
	urgent := m.flushing || slices.ContainsFunc(timelines, m.holdsUp) ||
		len(m.unconfirmed) > 0 && !m.ledger.Now.Before(m.unconfirmed[0].sentAt.Add(confirmationWait))
	l.ReportAround(link.IdleDelay)
	var frame *pb.DeviceFrame
	switch {
	case len(next.marks) == 0:
		l.Progress = link.Progress{}
	case len(m.unconfirmed) >= maxUnconfirmed:
	case urgent || len(m.ledger.Out.Frames) > 0 || l.Unreported >= maxUnreported || m.ledger.IsDue(l.ReportAt):
		frame = m.issue(next)
		l.Progress = link.Progress{}
		if more { // the confirmation's step sends the rest
			l.ReportWithin(0)
			urgent = true
		}
	}
	asks := m.asksConfirmation(urgent)
	if asks && frame != nil && len(m.ledger.Out.Frames) == 0 {
		m.askConfirmation(frame)
		return
	}
	if frame != nil {
		m.ledger.Out.Frames = slices.Insert(m.ledger.Out.Frames, 0, frame)
	}
	if asks {
		m.askConfirmation(&pb.DeviceFrame{})
	}
}

// holdsUp reports whether a count, a setting or a sync waits for the confirmation of a timeline's read mark.
func (m *Marks) holdsUp(t *ledger.Timeline) bool {
	changesDialog := m.ledger.MayHaveDialog(t.ID) && (!t.Dialog.Exists || t.Dialog.MarkedUnread)
	passesReplies := t.UnsentRead > 0 && t.Threads.Unread > 0
	return m.ReportsRead(t) && (t.Stale || !t.Unsent.IsZero() || changesDialog || passesReplies)
}

// collect returns the marks that no report in flight has. more says that they do not all fit into one.
func (m *Marks) collect(timelines []*ledger.Timeline) (next *report, more bool) {
	next = &report{sentAt: m.ledger.Now, marks: map[ledger.Asked]*pb.Mark{}}
	for _, t := range timelines {
		mark := m.markOf(t)
		if max(mark.StoredSeqId, mark.ReadSeqId, mark.MainReadSeqId) == 0 {
			continue
		}
		if len(next.marks) == link.MaxAcks {
			return next, true
		}
		next.timelines = append(next.timelines, t.Asked())
		next.marks[t.Asked()] = mark
	}
	return next, false
}

// markOf returns what no report in flight has of a timeline.
func (m *Marks) markOf(t *ledger.Timeline) *pb.Mark {
	mark := &pb.Mark{Timeline: t.ID}
	if m.OwesStored(t) {
		mark.StoredSeqId = t.Complete
	}
	if m.ReportsRead(t) {
		mark.ReadSeqId, mark.MainReadSeqId = m.readMarks(t)
		t.FreshRead = false
	}
	spare := func(seq *uint64, sent uint64) {
		if *seq <= sent {
			*seq = 0
		}
	}
	for _, r := range m.unconfirmed {
		sent := r.marks[t.Asked()]
		spare(&mark.StoredSeqId, sent.GetStoredSeqId())
		spare(&mark.ReadSeqId, sent.GetReadSeqId())
		spare(&mark.MainReadSeqId, sent.GetMainReadSeqId())
	}
	return mark
}

// issue notes a report as in flight, and returns its frame.
func (m *Marks) issue(r *report) *pb.DeviceFrame {
	m.number++
	r.number = m.number
	m.unconfirmed = append(m.unconfirmed, r)
	sent := &pb.Report{Number: r.number}
	for _, t := range r.timelines {
		sent.Marks = append(sent.Marks, r.marks[t])
	}
	return &pb.DeviceFrame{Report: sent}
}

// asksConfirmation decides whether this step asks for one.
func (m *Marks) asksConfirmation(urgent bool) bool {
	if m.link.Busy[link.Confirming] {
		return false
	}
	m.flushing = false
	n := len(m.unconfirmed)
	return n > 0 && (urgent || n >= maxUnconfirmed || m.ledger.IsDue(m.unconfirmed[0].sentAt.Add(confirmationWait)))
}

func (m *Marks) askConfirmation(frame *pb.DeviceFrame) {
	m.link.Ask(link.Confirming, frame, func(f *pb.GatewayFrame) {
		if f.GetDone() == nil {
			m.link.Pause(f.GetProblem())
		}
	})
}

// TakeFailure takes the news that a report has failed, whole or in part.
func (m *Marks) TakeFailure(failed *pb.ReportFailed) {
	switch at := slices.IndexFunc(m.unconfirmed, func(r *report) bool { return r.number == failed.GetNumber() }); {
	case at < 0:
	case failed.GetProblem() == nil:
		m.unconfirmed[at].failed = failed
	default:
		m.unconfirmed = slices.Delete(m.unconfirmed, at, at+1)
		m.link.ReportWithin(0)
		m.link.DoubtOutcome(failed.GetProblem())
		m.link.Recover(failed.GetProblem())
	}
}

// TakeConfirmation takes the news that the reports up to a number are durable.
func (m *Marks) TakeConfirmation(number uint64) {
	for len(m.unconfirmed) > 0 && m.unconfirmed[0].number <= number {
		r := m.unconfirmed[0]
		m.unconfirmed = m.unconfirmed[1:]
		unstored, unread := link.ReasonsOf(r.failed.GetStored()), link.ReasonsOf(r.failed.GetRead())
		for _, t := range r.timelines {
			mark := r.marks[t]
			item := &pb.AckItem{
				DeliveredSeqId: &mark.StoredSeqId, ReadSeqId: &mark.ReadSeqId, MainReadSeqId: mark.MainReadSeqId,
			}
			if mark.StoredSeqId > 0 && m.answered(link.AckingStored, t, unstored) {
				m.acked(t.Timeline, link.AckingStored, item, false)
			}
			if max(mark.ReadSeqId, mark.MainReadSeqId) > 0 && m.answered(link.AckingRead, t, unread) {
				m.acked(t.Timeline, link.AckingRead, item, false)
			}
		}
	}
}
