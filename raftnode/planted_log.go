package raftnode

import "tidemark/internal/planted"

// Planted bugs of the log, snapshots and forming a cluster: faults that test builds contain on
// purpose. See package internal/planted.

// plantedHold returns the first log entry to keep for the receiver of a snapshot: index. The planted
// bug HoldOneShort keeps one entry less, the one whose term the sender needs. The check
// "snapshots-for-ever" finds it.
func plantedHold(index uint64) uint64 {
	if planted.Is(planted.HoldOneShort) {
		return index + 1
	}
	return index
}

// plantedForgetsSnapshot reports whether a follower compares a request with its log alone. The planted bug
// RepeatRefused does, and refuses a repeated request after a snapshot. The check "snapshots-for-ever" finds it.
func plantedForgetsSnapshot() bool { return planted.Is(planted.RepeatRefused) }

// plantedIncrementStart returns the first entry of an incremental backup: next. The planted bug
// IncrementOneShort leaves that entry out. The check "lost-append" finds it in a restored cluster.
func plantedIncrementStart(next, to uint64) uint64 {
	if planted.Is(planted.IncrementOneShort) && next < to {
		return next + 1
	}
	return next
}

// plantedForgetsRemoval reports whether a node applies a removal without recording its index. The planted bug
// CrashForgetsRemoval does, and shows the removed text again after a crash.
func plantedForgetsRemoval() bool { return planted.Is(planted.CrashForgetsRemoval) }

// plantedFormsAlone reports whether a node without data forms a cluster without asking the other
// first members. The planted bug FormsAlone does. The check "identity" finds it.
func plantedFormsAlone() bool { return planted.Is(planted.FormsAlone) }
