package gateway

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// replicatedLog commits as a leader does: one round of replication at a time, for all appends that wait.
type replicatedLog struct {
	mu sync.Mutex
	// A round takes roundTrip, and each append takes each of one processor before that.
	roundTrip, each time.Duration
	// busy is when the processor is free. The last round that is planned lasts from begins to ends.
	busy, begins, ends time.Time
}

func (l *replicatedLog) set(roundTrip, each time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.roundTrip, l.each = roundTrip, each
}

func (l *replicatedLog) append(context.Context) error {
	later := func(a, b time.Time) time.Time { return a.Add(max(b.Sub(a), 0)) }
	l.mu.Lock()
	l.busy = later(l.busy, time.Now()).Add(l.each)
	if l.busy.After(l.begins) {
		l.begins = later(l.ends, l.busy)
		l.ends = l.begins.Add(l.roundTrip)
	}
	ends := l.ends
	l.mu.Unlock()
	time.Sleep(time.Until(ends))
	return nil
}

// offered is a load of 300 devices that do not wait for their answers.
type offered struct {
	calls   calls
	log     replicatedLog
	sent    sync.WaitGroup
	served  atomic.Int64
	refused atomic.Int64
	// late counts the appends that were answered or refused after more than 1.5 s.
	late atomic.Int64
}

func (o *offered) run(perSecond int, d time.Duration) {
	for n := range perSecond * int(d/time.Second) {
		time.Sleep(time.Second / time.Duration(perSecond))
		o.sent.Go(func() {
			began := time.Now()
			err := o.calls.do(context.Background(), fmt.Sprint(n%300), pb.TimelineService_Append_FullMethodName,
				o.log.append)
			if err != nil {
				o.refused.Add(1)
			} else {
				o.served.Add(1)
			}
			if time.Since(began) > maxQueueTime*3/2 {
				o.late.Add(1)
			}
		})
	}
}

func TestMoreDelayRefusesNothing(t *testing.T) {
	t.Parallel()
	for _, roundTrips := range [][]time.Duration{{70, 200}, {1, 600}, {1, 70, 200, 350, 600, 1, 350}} {
		for _, perSecond := range []int{250, 1000} {
			bubble.Subtest(t, fmt.Sprintf("%d a second at %d ms", perSecond, roundTrips), func(t *testing.T) {
				o := &offered{calls: newCalls()}
				for _, millis := range roundTrips {
					o.log.set(millis*time.Millisecond, 10*time.Microsecond)
					o.run(perSecond, 6*time.Second)
				}
				o.sent.Wait()
				if refused, limit := o.refused.Load(), o.calls.underWay.Size(); refused > 0 || limit < maxCallsUnderWay {
					t.Errorf("%d refusals, the limit is %d", refused, limit)
				}
			})
		}
	}
}

func TestOverloadIsRefusedEarlyAtAnyDistance(t *testing.T) {
	t.Parallel()
	const capacity = 500
	for _, roundTrip := range []time.Duration{time.Millisecond, 70 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			o := &offered{calls: newCalls()}
			o.log.set(roundTrip, time.Second/capacity)
			o.run(capacity/2, 2*time.Second)
			o.run(2*capacity, 5*time.Second)
			o.late.Store(0)
			o.served.Store(0)
			o.run(2*capacity, 5*time.Second)
			// Up to a second of calls waits at either end of the period, so its refusals do not tell what is turned away.
			excess, limit := 10*capacity-o.served.Load(), o.calls.underWay.Size()
			o.sent.Wait()
			late := o.late.Load()
			if excess < 4*capacity || excess > 6*capacity || late > 0 || limit > capacity/2 {
				t.Errorf("at %v: %d of %d not served, %d late, the limit is %d", roundTrip, excess, 10*capacity, late, limit)
			}
		})
	}
}

func TestABusyClusterThatKeepsUpKeepsTheWholeLimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := &offered{calls: newCalls()}
		o.log.set(time.Millisecond, 0)
		o.run(100, time.Second)
		o.log.set(80*time.Millisecond, 0) // its entries have become large
		lowest := int64(maxCallsUnderWay)
		o.sent.Go(func() {
			for range 200 {
				time.Sleep(10 * time.Millisecond)
				lowest = min(lowest, o.calls.underWay.Size())
			}
		})
		o.run(2000, 2*time.Second)
		if o.sent.Wait(); lowest < maxCallsUnderWay {
			t.Errorf("the limit fell to %d", lowest)
		}
	})
}
