package server

import (
	"cmp"
	"math"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/auth/authn"
	"tidemark/messenger/gateway"
)

// A value beyond one of these limits acts as the limit itself, unless no server could run with it.
const (
	// A shorter interval makes a busy loop.
	minInterval = 5 * time.Millisecond
	// No shutdown is faster: it syncs the store.
	minShutdownTimeout = 10 * time.Millisecond
	// maxWait bounds durations that a server doubles or adds to. Near 292 years they would overflow, and end at once.
	maxWait = 100 * 365 * 24 * time.Hour
	// maxDiskReserve catches a mistaken unit. The node computes multiples of the reserve.
	maxDiskReserve = 1 << 50

	minLogSegment = 4 << 10
	maxLogSegment = 1 << 30

	// Devices receive the heartbeat as 32 bits of milliseconds.
	maxHeartbeat = math.MaxUint32 * time.Millisecond
	// maxSessionRate is one session in each microsecond. The gateway computes multiples of the rate.
	maxSessionRate = 1_000_000
)

// checkRanges refuses values that a lower layer would refuse only after files were written, or not at all. It
// limits those that would overflow or spin.
func (c *Config) checkRanges() error {
	tokens := c.Security.Tokens
	switch {
	case c.SnapshotInterval < minInterval:
		return exit.Usagef("--snapshot-interval must be at least %v; it is %v", minInterval, c.SnapshotInterval)
	case c.EraseWithin != 0 && c.EraseWithin < minEraseWithin:
		return errEraseWithin(c.EraseWithin)
	case c.DiskReserve > maxDiskReserve:
		return exit.Usagef("--disk-reserve must be at most %d TiB; it is %d bytes", maxDiskReserve>>40, c.DiskReserve)
	case c.LogSegmentBytes != 0 && c.LogSegmentBytes < minLogSegment || c.LogSegmentBytes > maxLogSegment:
		return exit.Usagef("--log-segment-bytes must be 4KiB to 1GiB, or 0; it is %d bytes", c.LogSegmentBytes)
	case tokens.Issuer != "" && (tokens.Leeway < 0 || tokens.Leeway > authn.MaxLeeway):
		return exit.Usagef("--jwt-leeway must be 0 to %v; it is %v", authn.MaxLeeway, tokens.Leeway)
	}
	c.SnapshotInterval = min(c.SnapshotInterval, maxWait)
	c.EraseWithin = min(c.EraseWithin, maxWait)
	c.RetentionInterval = max(c.RetentionInterval, minInterval)
	c.ShutdownTimeout = min(max(c.ShutdownTimeout, minShutdownTimeout), maxWait)
	return nil
}

func errEraseWithin(given time.Duration) error {
	return exit.Usagef("--erase-within must be at least %v; it is %v", minEraseWithin, given)
}

// checkRanges is Config.checkRanges for a gateway.
func (c *GatewayConfig) checkRanges() error {
	switch {
	case c.DrainTime < 0:
		return exit.Usagef("--drain-time must not be negative; it is %v", c.DrainTime)
	case c.MaxConnections < 1:
		return exit.Usagef("--max-connections must be positive; it is %d", c.MaxConnections)
	case c.MaxPerAddress < 0:
		return exit.Usagef("--max-per-network must not be negative; it is %d", c.MaxPerAddress)
	case c.MaxDevices < 1 || c.MaxDevices > tidemark.MaxUserSessions:
		return exit.Usagef("--max-devices must be 1 to %d; it is %d", tidemark.MaxUserSessions, c.MaxDevices)
	case c.ReceiptCountsAbove < 0 || c.ReceiptCountsAbove > gateway.MaxReceiptCountsAbove:
		return exit.Usagef("--receipt-counts-above must be 0 to %d; it is %d", gateway.MaxReceiptCountsAbove,
			c.ReceiptCountsAbove)
	case c.SessionRate < 1:
		return exit.Usagef("--session-rate must be positive; it is %d", c.SessionRate)
	case c.Heartbeat < time.Millisecond:
		return exit.Usagef("--heartbeat must be at least 1ms; it is %v", c.Heartbeat)
	}
	c.SessionRate = min(c.SessionRate, maxSessionRate)
	c.Heartbeat = min(c.Heartbeat, maxHeartbeat)
	return nil
}

// checkRanges is Config.checkRanges for a search server.
func (c *SearchConfig) checkRanges() error {
	if c.Interval <= 0 || c.AttributesInterval <= 0 || c.PurgeInterval <= 0 {
		return exit.Usagef("--interval, --attributes-interval and --purge-interval must be positive")
	}
	within := cmp.Or(c.EraseWithin, DefaultEraseWithin)
	if within < minEraseWithin {
		return errEraseWithin(within)
	}
	// A removal waits for the next reading of the feed, and then for the next purge.
	c.Interval = min(c.Interval, within/4)
	c.PurgeInterval = min(c.PurgeInterval, within/4)
	return nil
}
