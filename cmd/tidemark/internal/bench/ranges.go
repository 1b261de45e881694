package bench

import (
	"cmp"
	"time"

	"tidemark"
)

// These limits are beyond what a run can finish. They keep products from overflowing.
const (
	maxCount    = 1_000_000_000
	maxRate     = 1_000_000_000
	maxDuration = 365 * 24 * time.Hour
)

func validCount(field string, count int) error {
	if count < 1 || count > maxCount {
		return tidemark.Invalid(field, "must be 1 to %d; it is %d", maxCount, count)
	}
	return nil
}

func validRate(rate float64) error {
	if !(rate > 0 && rate <= maxRate) { // also not a number
		return tidemark.Invalid("rate", "must be more than 0 and at most %d a second; it is %v", maxRate, rate)
	}
	return nil
}

// Validate returns an error that names the first field that is out of range.
func (c *DevicesConfig) Validate() error {
	err := cmp.Or(validCount("gateways", c.Gateways), validCount("devices", c.Devices), validRate(c.Rate))
	switch {
	case err != nil:
		return err
	case c.Devices < memorySteps*c.Gateways:
		return tidemark.Invalid("devices", "must be at least %d for each gateway; it is %d", memorySteps, c.Devices)
	case c.Duration <= 0 || c.Duration > maxDuration:
		return tidemark.Invalid("duration", "must be more than 0 and at most a year; it is %v", c.Duration)
	}
	return nil
}
