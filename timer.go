package tidemark

import "time"

// TimerAttribute is the key of the attribute of a timeline that makes its later messages disappear. Its value is a
// whole number of seconds, up to MaxLifetime. A change of it leaves earlier messages as they are.
const TimerAttribute = "tidemark.timer"

// Timer says when a new message disappears. The zero value leaves that to the TimerAttribute of its timeline.
type Timer struct {
	// Given says that Seconds decides: the message disappears so long after its server time, or lasts if that is 0.
	Given   bool
	Seconds uint32
	// At, unless it is 0, is the expiry of a message that is sent again after a restore. It does not go with Given.
	At Time
}

// Validate returns an *InvalidError that names the API field after prefix, unless the timer is valid.
func (t Timer) Validate(prefix string) error {
	switch most := uint32(MaxLifetime / time.Second); {
	case t.Seconds > most:
		return Invalid(prefix+"timer_seconds", "is %d; limit is %d seconds", t.Seconds, most)
	case t.Seconds != 0 && !t.Given:
		return Invalid(prefix+"timer_seconds", "counts only if the timer is marked as given")
	case t.At < 0:
		return Invalid(prefix+"expires_at", "must be after 1970")
	case t.At != 0 && t.Given:
		return Invalid(prefix+"expires_at", "must not be set together with timer_seconds")
	}
	return nil
}

// ParseTimer parses the value of TimerAttribute, or returns 0 and an *InvalidError that names field.
func ParseTimer(field, value string) (time.Duration, error) {
	return parseSeconds(field, TimerAttribute, value)
}

// TimerOf returns the timer in the attributes of a timeline, or 0 if they have no valid one.
func TimerOf(attributes map[string]string) (timer time.Duration) {
	if value, set := attributes[TimerAttribute]; set {
		timer, _ = ParseTimer("", value)
	}
	return timer
}
