package server

import "time"

const (
	// DefaultEraseWithin is the deadline for erasing removed text.
	DefaultEraseWithin = 24 * time.Hour
	// minEraseWithin leaves time for a flush, a compaction and two entries of the log.
	minEraseWithin = time.Second
)

// eraseWithin returns the deadline. Unless it is given, it leaves the log that incremental backups rely on.
func (c *Config) eraseWithin() time.Duration {
	if c.EraseWithin == 0 {
		return max(DefaultEraseWithin, 2*min(c.TrailingTime, maxWait/2))
	}
	return c.EraseWithin
}

// eraseAfter is when the store and the log begin to erase. The other half of the deadline is for the work.
func (c *Config) eraseAfter() time.Duration { return c.eraseWithin() / 2 }

// logErasure says if --trailing-time and --erase-within contradict each other.
func (s *server) logErasure() {
	switch cfg := &s.cfg; {
	case cfg.EraseWithin == 0 && cfg.eraseWithin() > DefaultEraseWithin:
		s.logger.Warn("removed text is erased within twice --trailing-time; set --erase-within to choose",
			"erase_within", cfg.eraseWithin())
	case cfg.eraseAfter() < cfg.TrailingTime:
		s.logger.Warn("the log is kept for half of --erase-within, which is less than --trailing-time",
			"kept", cfg.eraseAfter())
	}
}
