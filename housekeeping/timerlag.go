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
	// manyLagging is the number of lagging conversations from which senders are slowed everywhere. The limits of single
	// ones would not slow a load that keeps moving on to other conversations.
	manyLagging = 1000
	// A user is then slowed if its messages are the oldest in laggingOfUser of them. Everybody is slowed only if such
	// users explain no more than half, so a single user cannot slow the others.
	laggingOfUser = 10
)

// timerLag knows in which conversations the timers have fallen behind.
type timerLag struct {
	// last is nil before the first look. looking lets one caller look, while the others use the last result.
	last    atomic.Pointer[lagLook]
	looking sync.Mutex
}

type lagLook struct {
	at time.Time
	// oldest has the message that has waited longest in each lagging conversation.
	oldest map[tidemark.TimelineID]tidemark.SeqID
	// users, or everybody, are slowed in all conversations.
	users     map[string]bool
	everybody bool
}

func (l *lagLook) slows(d *tidemark.Draft) bool {
	return len(l.oldest) > 0 && (l.everybody || l.oldest[d.Timeline] != 0 || l.users[tidemark.UserOf(d.Sender)])
}

// TimersLagFor reports whether the leader should refuse an append for now: it brings a new message with a timer, and
// the removal of earlier ones has fallen behind, in its conversation or in very many. It is false for the retry of a
// stored message, and for a sender who must be a participant and is none. It is safe for concurrent use.
func (k *Keeper) TimersLagFor(a *fsm.Append) bool {
	if look := k.lookAtLag(); look == nil || !look.slows(&a.Draft) {
		return false
	}
	timed, err := k.Store.StartsTimer(&a.Draft, a.Participant)
	return timed && err == nil // the state machine meets the error too, and reports it
}

func (k *Keeper) lookAtLag() *lagLook {
	last := k.lag.last.Load()
	if (last == nil || time.Since(last.at) >= lagLookAge) && k.lag.looking.TryLock() {
		defer k.lag.looking.Unlock()
		last = k.findLagging()
		k.lag.last.Store(last)
	}
	return last
}

// findLagging leaves out what waits for the clock, for disk space or for an import, because fewer messages would not
// help there. It leaves errors to the job, which reads the same.
func (k *Keeper) findLagging() *lagLook {
	look := &lagLook{at: time.Now()}
	now, doubt := k.Node.AgreedTime()
	if doubt != nil || k.disk.Full() != nil {
		return look
	}
	overdue, _ := k.Store.DueTimers(query.Expiry{}, timeOf(now.Add(-k.PollInterval-lagTolerance)), manyLagging)
	look.oldest = make(map[tidemark.TimelineID]tidemark.SeqID, len(overdue))
	for _, item := range overdue {
		if due, _ := k.Store.DueMessages(item.Number, timeOf(now), 1); len(due.Messages) > 0 {
			look.oldest[due.Timeline] = due.Messages[0].SeqID
		}
	}
	if len(overdue) == manyLagging {
		look.blame(k.Store)
	}
	return look
}

// blame decides who is slowed in all conversations. Messages without a sender count as those of one user.
func (l *lagLook) blame(store Store) {
	counts := map[string]int{}
	for id, seq := range l.oldest {
		if m, _, err := store.Get(id, seq); err == nil { // it may have been trimmed
			counts[tidemark.UserOf(m.Sender)]++
		}
	}
	l.users = map[string]bool{}
	ofOthers := 0
	for user, count := range counts {
		if l.users[user] = count >= laggingOfUser; !l.users[user] {
			ofOthers += count
		}
	}
	l.everybody = ofOthers >= manyLagging/2
}
