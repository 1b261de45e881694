package proposer

import (
	"time"

	"tidemark/internal/raftlog"
)

// groupCommit decides when the commands that wait become an entry. An entry costs each node about as much
// processor time as fifty commands in it, so a busy leader makes few and large ones. No command waits for
// others that may not come: a wait ends with the entry in flight, or after half of the time that one takes.
//
//   - While an entry is in flight, the next one waits for its end, unless it has worthwhileCommands and is as large:
//     the disks then never wait for the callers.
//   - When nothing is in flight, the callers of the last entry have just had their answers, and most of them are
//     about to propose again. The next entry waits for them, but at most half of the time that the last one
//     took, and at most maxGathering.
//
// A caller that proposes alone never waits, unless Config.Share makes the proposer rest.
type groupCommit struct {
	// made is the number of commands in the last entry that was made.
	made int
	// took is how long the last entry took that completed, at completedAt.
	took        time.Duration
	completedAt time.Time
	// expected is the number of commands that were queued then, and of those that were answered.
	expected int
	// restsUntil is the earliest time of the next entry.
	restsUntil time.Time
}

const (
	// maxGathering limits how long a command waits for others while nothing is in flight.
	maxGathering = time.Millisecond
	// worthwhileCommands make an entry's own costs less than a third of the whole.
	worthwhileCommands = raftlog.MaxGroupCommands
	// longestRest limits one rest, because an entry may have waited for a whole failover.
	longestRest = 500 * time.Millisecond
)

// entryMade notes an entry that is passed to Raft.
func (g *groupCommit) entryMade(commands int) { g.made = commands }

// entryCompleted notes that the callers of an entry get their answers, while that many other commands are queued.
func (g *groupCommit) entryCompleted(now time.Time, took time.Duration, commands, queued int) {
	g.took, g.completedAt = took, now
	g.expected = queued + commands
}

// rest adds the pause that keeps the time of an entry within a share of all time. Call it before entryCompleted: the
// time in which the entry overlapped the one before has had its pause.
func (g *groupCommit) rest(now, sent time.Time, share float64) {
	busy := min(now.Sub(sent), now.Sub(g.completedAt))
	var owed time.Duration
	if sent.Before(g.completedAt) { // the pause after the entry before has not begun
		owed = g.restsUntil.Sub(g.completedAt)
	}
	g.restsUntil = now.Add(min(owed+time.Duration(float64(busy)*(1/share-1)), longestRest))
}

// isDue reports whether a queue with that many commands should become an entry now. If not, ask again after each new
// command, after each entry that completes, and after the time that it returns if that is not 0.
func (g *groupCommit) isDue(now time.Time, commands, bytes int, inFlight bool) (due bool, after time.Duration) {
	switch {
	case now.Before(g.restsUntil):
		return false, g.restsUntil.Sub(now)
	case commands >= raftlog.MaxEntryCommands || bytes >= raftlog.MaxEntryBytes/2:
		return true, 0
	case inFlight:
		return commands >= max(g.made, worthwhileCommands), 0
	case commands >= min(g.expected, worthwhileCommands)*7/8: // some callers do not come back
		return true, 0
	}
	left := min(g.took/2, maxGathering) - now.Sub(g.completedAt)
	return left <= 0, max(left, 0)
}
