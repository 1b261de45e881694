package link

import "time"

// A mark waits this long for a frame to ride on.
const (
	// AwaitedDelay is for what another user waits to see: "read", or "delivered" in a small conversation.
	AwaitedDelay = 150 * time.Millisecond
	// CrowdedDelay is for a message of a large conversation. Its mark still prevents a notification.
	CrowdedDelay = 2 * time.Second
	// IdleDelay is for all others, such as those of the user's own messages.
	IdleDelay = 5 * time.Second
)

// Progress says how urgent the next report is.
type Progress struct {
	// ReportAt is when it leaves at the latest, or zero.
	ReportAt time.Time
	// Unreported counts the entries that were stored since the last one.
	Unreported int
}

// ReportWithin has the next report leave after a time, or earlier.
func (l *Link) ReportWithin(delay time.Duration) {
	if at := l.ledger.Now.Add(delay); l.ReportAt.IsZero() || at.Before(l.ReportAt) {
		l.ReportAt = at
	}
}
