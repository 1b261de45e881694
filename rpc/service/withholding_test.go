package service

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// shrinkingBacklog has another first item at each look, which is overdue by the same time. Its clock is trusted.
type shrinkingBacklog struct {
	Clock
	overdue time.Duration
}

func (shrinkingBacklog) AgreedTime() (time.Time, error) { return time.Now(), nil }

func (b shrinkingBacklog) Expiries(_ query.Expiry, now tidemark.Time, _ int) ([]query.Expiry, error) {
	return []query.Expiry{{Due: now - tidemark.Time(b.overdue), Number: uint64(now)}}, nil
}

func TestABacklogOfExpiriesIsLateAlthoughItShrinks(t *testing.T) {
	for overdue, want := range map[time.Duration]bool{time.Second: false, 50 * time.Minute: true} {
		synctest.Test(t, func(t *testing.T) {
			backlog := shrinkingBacklog{overdue: overdue}
			w := &expiryWatch{clock: backlog, queue: backlog, punctual: time.Now()}
			for range expiryPatience / expiryWatchInterval {
				if w.look() {
					t.Fatal("reads withhold before the trims have had their time")
				}
				time.Sleep(expiryWatchInterval) // in virtual time
			}
			if got := w.look(); got != want {
				t.Errorf("overdue by %v: late is %v", overdue, got)
			}
		})
	}
}

// heldExpiry is a queue with one item, and a clock that may be in doubt.
type heldExpiry struct {
	Clock
	due   time.Time
	doubt error
}

func (h *heldExpiry) AgreedTime() (time.Time, error) { return time.Now(), h.doubt }

func (h *heldExpiry) Expiries(query.Expiry, tidemark.Time, int) ([]query.Expiry, error) {
	return []query.Expiry{{Due: tidemark.Time(h.due.UnixNano())}}, nil
}

func TestExpiriesStayLateFromTheEndOfADoubtUntilTheirTrim(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		held := &heldExpiry{due: time.Now(), doubt: errors.New("the clocks differ")}
		w := &expiryWatch{clock: held, queue: held, punctual: time.Now()}
		if !w.look() {
			t.Fatal("reads show expired text while the clock is in doubt")
		}
		held.doubt = nil
		if !w.look() {
			t.Error("withheld text returns before its trim")
		}
		time.Sleep(expiryWatchInterval) // in virtual time
		held.due = time.Now()
		if w.look() {
			t.Error("reads still withhold after the trim")
		}
	})
}

func (shrinkingBacklog) DueTimers(query.Expiry, tidemark.Time, int) ([]query.Expiry, error) {
	return nil, nil
}

func (*heldExpiry) DueTimers(query.Expiry, tidemark.Time, int) ([]query.Expiry, error) {
	return nil, nil
}

// twoQueues has the due items of the lifetimes and of the timers.
type twoQueues struct{ lifetimes, timers []query.Expiry }

func (q twoQueues) Expiries(query.Expiry, tidemark.Time, int) ([]query.Expiry, error) {
	return q.lifetimes, nil
}

func (q twoQueues) DueTimers(query.Expiry, tidemark.Time, int) ([]query.Expiry, error) {
	return q.timers, nil
}

// A queue that is served in time must not hide that the other one is late.
func TestTheOldestItemOfBothQueuesIsWatched(t *testing.T) {
	t.Parallel()
	old, recent := []query.Expiry{{Due: 1}}, []query.Expiry{{Due: 2}}
	for _, q := range []twoQueues{{old, nil}, {nil, old}, {old, recent}, {recent, old}} {
		if got, err := firstDue(q, 3); err != nil || !slices.Equal(got, old) {
			t.Errorf("of %+v the first is %v, %v", q, got, err)
		}
	}
}
