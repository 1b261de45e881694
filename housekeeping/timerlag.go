package housekeeping

import (
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
)

const (
	// lagTolerance is how long a message may stay after the poll that finds it due.
	lagTolerance = time.Second
	// lagLookAge is how long appends rely on a look at the queue of timers.
	lagLookAge = 200 * time.Millisecond
	// manyLagging is the number of lagging conversations from which the whole cluster lags. The limits of single ones
	// would not slow a load that keeps moving on to other conversations.
	manyLagging = 1000
)

// timerLag knows in which conversations the timers have fallen behind.
type timerLag struct {
	// last is nil before the first look. looking lets one caller look, while the others use the last result.
	last    atomic.Pointer[lagLook]
	looking sync.Mutex
}

type lagLook struct {
	at      time.Time
	lagging map[tidemark.TimelineID]bool
}

// TimersLagFor reports whether the leader should refuse an append for now: it brings a new message with a timer, and
// the removal of earlier ones has fallen behind, in its conversation or in very many. It is false for the retry of a
// stored message, and for a sender who must be a participant and is none. It is safe for concurrent use.
func (k *Keeper) TimersLagFor(a *fsm.Append) bool {
	if k.whole == nil {
		return false
	}
	lagging := k.laggingTimelines()
	if len(lagging) < manyLagging && !lagging[a.Draft.Timeline] {
		return false
	}
	timed, err := k.whole.StartsTimer(&a.Draft, a.Participant)
	return timed && err == nil // the state machine meets the error too, and reports it
}

func (k *Keeper) laggingTimelines() map[tidemark.TimelineID]bool {
	last := k.lag.last.Load()
	if (last == nil || time.Since(last.at) >= lagLookAge) && k.lag.looking.TryLock() {
		defer k.lag.looking.Unlock()
		last = &lagLook{time.Now(), k.findLagging()}
		k.lag.last.Store(last)
	}
	if last == nil {
		return nil
	}
	return last.lagging
}

// findLagging leaves out what waits for the clock, for disk space or for an import, because fewer messages would not
// help there. It leaves errors to the job, which reads the same.
func (k *Keeper) findLagging() map[tidemark.TimelineID]bool {
	now, doubt := k.Node.AgreedTime()
	if doubt != nil || k.disk.Full() != nil {
		return nil
	}
	overdue, _ := k.whole.DueTimers(query.Expiry{}, timeOf(now.Add(-k.PollInterval-lagTolerance)), manyLagging)
	lagging := make(map[tidemark.TimelineID]bool, len(overdue))
	for _, item := range overdue {
		if due, _ := k.whole.DueMessages(item.Number, timeOf(now), 1); due.Timeline != "" {
			lagging[due.Timeline] = true
		}
	}
	return lagging
}
