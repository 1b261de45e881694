package rush

import (
	"slices"
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

// These are the times and bounds of package device.
const (
	awaitedDelay, crowdedDelay, idleDelay = 150 * time.Millisecond, 2 * time.Second, 5 * time.Second
	confirmDelay                          = 10 * time.Second
	maxUnreported, maxUnconfirmed         = 64, 32
)

// reporting is what a connection of version 2 knows of its reports.
type reporting struct {
	lastReport  uint64
	unconfirmed []sentReport
	// settling says that the run waits for the confirmation of all marks.
	settling bool
}

type sentReport struct {
	*pb.Report
	at time.Time
}

// unreported returns the marks that the connection has yet to send, or 0.
func (t *thread) unreported() (stored, read uint64) {
	if t.complete > max(t.delivered, t.storedReported) {
		stored = t.complete
	}
	if t.read > max(t.readAcked, t.readReported) {
		read = t.read
	}
	return stored, read
}

// reportDelay returns how long those marks may wait for a frame.
func (t *thread) reportDelay() time.Duration {
	switch stored := max(t.delivered, t.storedReported); {
	case t.complete-stored >= maxUnreported:
		return 0
	case t.awaited > stored || min(t.read, t.foreign) > max(t.readAcked, t.readReported):
		return awaitedDelay
	case t.foreign > stored:
		return crowdedDelay
	}
	return idleDelay
}

// report adds the new marks to the frame that is about to leave, or to one of their own if they are due.
func (p *phone) report(now time.Time) {
	l := p.link
	threads := p.needing(ackingStored, func(t *thread) bool {
		stored, read := t.unreported()
		return stored+read > 0
	})
	if threads == nil {
		l.ackAt = time.Time{}
		return
	}
	delay := idleDelay
	if l.settling {
		delay = awaitedDelay
	}
	for _, t := range threads {
		delay = min(delay, t.reportDelay())
	}
	if at := now.Add(delay); l.ackAt.IsZero() || at.Before(l.ackAt) {
		l.ackAt = at
	}
	if l.leaving == nil {
		if !l.isDue(l.ackAt, now) {
			return
		}
		l.leaving = &pb.DeviceFrame{}
	}
	l.ackAt = time.Time{}
	l.lastReport++
	report := &pb.Report{Number: l.lastReport}
	for _, t := range threads {
		stored, read := t.unreported()
		report.Marks = append(report.Marks, &pb.Mark{Timeline: t.id, StoredSeqId: stored, ReadSeqId: read})
		t.storedReported = t.complete
		t.readReported = t.read
	}
	l.leaving.Report = report
	l.unconfirmed = append(l.unconfirmed, sentReport{report, now})
	l.isDue(now.Add(confirmDelay), now) // sets the timer
}

// awaitConfirmation asks for it if something waits. Otherwise it comes with some later frame.
func (p *phone) awaitConfirmation(now time.Time) {
	l := p.link
	uncounted := func(t *thread) bool { return t.stale && t.read > t.readAcked }
	settles := l.settling && l.ackAt.IsZero()
	overdue := len(l.unconfirmed) > 0 && (settles || l.isDue(l.unconfirmed[0].at.Add(confirmDelay), now))
	waits := overdue || len(l.unconfirmed) >= maxUnconfirmed || slices.ContainsFunc(p.touched, uncounted)
	if waits && !l.busy[confirming] {
		last := l.lastReport
		p.ask(&pb.DeviceFrame{}, question{kind: confirming, answered: func(*pb.GatewayFrame) {
			if len(l.unconfirmed) > 0 && l.unconfirmed[0].GetNumber() <= last {
				p.wrong("got no confirmation of report %d", l.unconfirmed[0].GetNumber())
			}
		}})
	}
}

// owesMarks reports whether some marks are unsent or unconfirmed.
func (l *link) owesMarks() bool { return !l.ackAt.IsZero() || len(l.unconfirmed) > 0 }

func (p *phone) takeConfirmed(number uint64) {
	l := p.link
	if number > l.lastReport {
		p.wrong("got the confirmation of report %d after %d reports", number, l.lastReport)
	}
	for ; len(l.unconfirmed) > 0 && l.unconfirmed[0].GetNumber() <= number; l.unconfirmed = l.unconfirmed[1:] {
		for _, mark := range l.unconfirmed[0].GetMarks() {
			t := p.thread(mark.GetTimeline())
			t.delivered = max(t.delivered, mark.GetStoredSeqId())
			t.takeRead(mark.GetReadSeqId())
		}
	}
}

func (p *phone) takeReportFailed(news *pb.ReportFailed, now time.Time) {
	p.mayAcknowledge(slices.Concat(news.GetStored(), news.GetRead()))
	if news.GetProblem() != nil {
		p.pause(news.GetProblem(), now)
	}
	p.link.ackAt = now
	p.link.unconfirmed = slices.DeleteFunc(p.link.unconfirmed, func(report sentReport) bool {
		if report.GetNumber() != news.GetNumber() {
			return false
		}
		for _, mark := range report.GetMarks() {
			p.thread(mark.GetTimeline()).reportAgain()
		}
		return true
	})
}

func (t *thread) reportAgain() {
	t.storedReported = 0
	t.readReported = 0
}

func (p *phone) mayAcknowledge(refused []*pb.TimelineError) {
	for _, failed := range refused {
		p.wrong("may not acknowledge %s: %s", failed.GetTimeline(), failed.GetError().GetReason())
	}
}
