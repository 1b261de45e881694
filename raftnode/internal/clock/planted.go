package clock

import "tidemark/internal/planted"

// Planted bugs of the cluster clock: faults that test builds contain on purpose. See package
// internal/planted.

// plantedWallClock reports whether Now returns the wall clock of the leader instead of the cluster
// clock. Two planted bugs do that: LeaderClock, which the check "retention" finds, and TimeRegress,
// which "digest-chain" finds.
func plantedWallClock() bool {
	return planted.Is(planted.LeaderClock) || planted.Is(planted.TimeRegress)
}

// plantedTrustedClock reports whether AgreedTime trusts the leader's wall clock without asking the
// other members. It is the second half of the planted bug LeaderClock.
func plantedTrustedClock() bool { return planted.Is(planted.LeaderClock) }
