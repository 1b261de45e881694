package tidemark

import (
	"strconv"
	"time"
)

// LifetimeAttribute is the key of the attribute of a timeline that sets its retention. Its value is a whole
// number of seconds, such as "86400". Each entry expires that long after its server time, also one that is older than
// the attribute.
const LifetimeAttribute = "tidemark.lifetime"

// MaxLifetime keeps the time at which a message expires within the range of a Time.
const MaxLifetime = 100 * 365 * 24 * time.Hour

// ParseLifetime parses the value of LifetimeAttribute, or returns 0 and an *InvalidError that names field.
func ParseLifetime(field, value string) (time.Duration, error) {
	return parseSeconds(field, LifetimeAttribute, value)
}

func parseSeconds(field, key, value string) (time.Duration, error) {
	const most = uint64(MaxLifetime / time.Second)
	seconds, err := strconv.ParseUint(value, 10, 64)
	if err != nil || value[0] == '0' || seconds > most {
		return 0, Invalid(field, "has %s=%q; it must be a whole number of seconds from 1 to %d",
			key, value, most)
	}
	return time.Duration(seconds) * time.Second, nil
}

// LifetimeOf returns the lifetime in the attributes of a timeline, or 0 if they have no valid one.
func LifetimeOf(attributes map[string]string) (lifetime time.Duration) {
	if value, set := attributes[LifetimeAttribute]; set {
		lifetime, _ = ParseLifetime("", value)
	}
	return lifetime
}
