package gateway

import "time"

// alarm is one timer for all deadlines of a session. It may ring when nothing is due. It is not safe for concurrent
// use.
type alarm struct {
	timer *time.Timer
	// at is zero while it is not set.
	at time.Time
}

// set has ring called after a time, unless the alarm rings earlier. ring must always be the same, and must call stop.
func (a *alarm) set(after time.Duration, ring func()) {
	at := time.Now().Add(after)
	if !a.at.IsZero() && !a.at.After(at) {
		return
	}
	if a.at = at; a.timer == nil {
		a.timer = time.AfterFunc(after, ring)
	} else {
		a.timer.Reset(after)
	}
}

func (a *alarm) stop() {
	if !a.at.IsZero() {
		a.at = time.Time{}
		a.timer.Stop()
	}
}
