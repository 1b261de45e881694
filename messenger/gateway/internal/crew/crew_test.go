package crew

import (
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestTasksThatWaitDelayNoOtherAndAddNoWorker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size, tasks = 2, 10_000
		c, release := New(size), make(chan struct{})
		var done atomic.Int64
		for round := range 2 { // the crew has its size again after the first
			done.Store(0)
			for i := range 2 * tasks {
				c.Go(func(w *Worker) {
					if i%2 == 0 {
						w.StepAside()
						w.StepAside()
						<-release
						return
					}
					time.Sleep(time.Millisecond)
					done.Add(1)
				})
			}
			time.Sleep(tasks/size*time.Millisecond - time.Microsecond)
			early := done.Load()
			time.Sleep(2 * time.Microsecond)
			if early != tasks-size || done.Load() != tasks {
				t.Errorf("round %d: %d and then %d tasks are done", round, early, done.Load())
			}
			for range tasks {
				release <- struct{}{}
			}
		}
	})
}

func TestALateTaskPassesACrowdAndStarvesNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, start := New(1), make(chan struct{})
		c.Go(func(*Worker) { <-start })
		synctest.Wait()
		var order []int
		for i := range 6 {
			c.Go(func(*Worker) { order = append(order, i) })
		}
		close(start)
		synctest.Wait()
		if !slices.Equal(order, []int{5, 0, 4, 1, 3, 2}) {
			t.Errorf("the order is %v", order)
		}
	})
}

// The reader of TLS may wait in a write, with the lock that the worker needs.
func TestAWorkerStepsAsideForTheWriteOfAnotherGoroutine(t *testing.T) {
	for _, readerFirst := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			near, far := net.Pipe()
			c, o, lock := New(1), NewOutlet(near), make(chan struct{})
			answer := func() {
				go func() {
					_, _ = o.Write([]byte("answer"))
					close(lock)
				}()
				synctest.Wait()
			}
			if readerFirst {
				answer()
			}
			c.Go(func(w *Worker) {
				o.Attend(w)
				defer o.Leave()
				<-lock
			})
			synctest.Wait()
			var served atomic.Bool
			c.Go(func(*Worker) { served.Store(true) })
			if !readerFirst {
				answer()
			}
			if synctest.Wait(); !served.Load() {
				t.Errorf("reader first %v: the next task waits", readerFirst)
			}
			far.Close()
		})
	}
}
