package jobs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
)

// world is a node that leads, and that clients use all the time unless it is quiet.
type world struct {
	*Runner
	follows, doubts, quiet atomic.Bool
	starts                 atomic.Bool
	asked                  atomic.Uint64
}

func (w *world) IsLeader() bool { return !w.follows.Load() }

func (w *world) AgreedTime() (time.Time, error) {
	if w.starts.Load() {
		return time.Now(), raftlog.ErrClockUnknown
	}
	if w.doubts.Load() {
		return time.Now(), errors.New("doubt")
	}
	return time.Now(), nil
}

func newWorld(share int) *world {
	w := &world{}
	w.Runner = New(Options{
		Node: w, Level: func() uint32 { return 2 }, Share: share, OnFailure: func(error) bool { return true },
		Logger: slog.New(slog.DiscardHandler),
		Asked: func() uint64 {
			if w.quiet.Load() {
				return 0
			}
			return w.asked.Add(1)
		},
	})
	return w
}

func (w *world) start(t *testing.T) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		w.Run(t.Context())
	}()
	t.Cleanup(func() { <-ended })
}

func always(tidemark.Time) (Backlog, error) { return Backlog{Items: 1}, nil }

// endless adds a job that never catches up, and returns how long it has worked. work passes the time of a step.
func (w *world) endless(job Job, work func(context.Context)) *atomic.Int64 {
	var worked atomic.Int64
	job.Every = time.Second
	job.Pending = always
	job.Step = func(ctx context.Context, _ tidemark.Time) (bool, error) {
		work(ctx)
		worked.Add(int64(Slice))
		return true, nil
	}
	w.Add(job)
	return &worked
}

func compute(context.Context) { time.Sleep(Slice) }

// percentOf lets 100 seconds pass, and returns the part of them in which each job has worked.
func (w *world) percentOf(t *testing.T, jobs ...*atomic.Int64) (percent []int) {
	w.start(t)
	time.Sleep(101 * time.Second)
	for _, worked := range jobs {
		percent = append(percent, int(time.Duration(worked.Load()).Round(time.Second).Seconds()))
	}
	return percent
}

func TestAllJobsHaveOneShare(t *testing.T) {
	for _, share := range []int{20, 50} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(share)
			p := w.percentOf(t, w.endless(Job{}, compute), w.endless(Job{}, compute), w.endless(Job{}, compute))
			if all := p[0] + p[1] + p[2]; all < share-2 || all > share+2 || min(p[0], p[1], p[2]) < share/4 {
				t.Errorf("with a share of %d %%, the jobs work for %v", share, p)
			}
		})
	}
}

func TestAQuietNodeDoesNotRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(20)
		w.quiet.Store(true)
		if p := w.percentOf(t, w.endless(Job{}, compute)); p[0] != 100 {
			t.Errorf("the job works for %d %%", p[0])
		}
	})
}

func TestUrgentJobsGoFirstAndStarveNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(20)
		p := w.percentOf(t, w.endless(Job{}, compute), w.endless(Job{Urgent: true}, compute))
		if p[0] < 1 || p[1] < 16 || p[0]+p[1] > 21 {
			t.Errorf("the other job and the urgent one work for %v %%", p)
		}
	})
}

func TestAWaitForTheBucketCostsNoShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(20)
		w.endless(Job{Urgent: true}, func(ctx context.Context) {
			defer Waiting(ctx)()
			time.Sleep(time.Second)
		})
		if p := w.percentOf(t, w.endless(Job{}, compute)); p[0] != 20 {
			t.Errorf("the job works for %d %%", p[0])
		}
	})
}

func TestAnItemHoldsUpNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(100)
		var job *Worker
		var attempts [4]atomic.Int64
		var repaired atomic.Bool
		bucket := make(chan struct{})
		work := func(ctx context.Context, item int) error {
			attempts[item].Add(1)
			if item < 2 {
				defer Waiting(ctx)()
				select {
				case <-bucket:
				case <-ctx.Done():
				}
			}
			if item == 2 && !repaired.Load() {
				return fmt.Errorf("conv/private: %w", tidemark.ErrArchiveDamaged)
			}
			return ctx.Err()
		}
		job = w.Add(Job{Every: time.Second, MaxWaiting: 1, Pending: always,
			Step: func(ctx context.Context, _ tidemark.Time) (bool, error) {
				for item := range attempts {
					job.Do(ctx, item, func(ctx context.Context) error { return work(ctx, item) })
				}
				return false, nil
			}})
		w.start(t)
		time.Sleep(10*time.Second + time.Millisecond)
		// The first one waits, the second finds no room, and the third fails once for each backoff.
		if got := fmt.Sprint(attempts[0].Load(), attempts[1].Load(), attempts[2].Load(), attempts[3].Load()); got != "1 10 2 10" {
			t.Errorf("the attempts are %s", got)
		}
		s := w.Status()[0]
		if s.Failures != 2 || s.Failure != "an archived object is damaged" || s.FailingFor < 9*time.Second ||
			s.Age < 9*time.Second || !s.LastSuccess.IsZero() {
			t.Errorf("the job is %+v", s)
		}
		repaired.Store(true)
		time.Sleep(Backoff)
		if s := w.Status()[0]; s.Failures != 2 || s.Failure != "" || time.Since(s.LastSuccess) > time.Second {
			t.Errorf("the repaired job is %+v", s)
		}
	})
}

func TestAJobRunsOnlyWhenItMay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(100)
		w.doubts.Store(true)
		declared := []Job{{}, {Clock: TrustedClockInPart}, {Clock: TrustedClock}, {Level: 3}, {Unable: errors.New("no")}}
		var worked []*atomic.Int64
		for _, job := range declared {
			worked = append(worked, w.endless(job, compute))
		}
		if got := fmt.Sprint(w.percentOf(t, worked...)); got != "[100 100 0 0 0]" {
			t.Errorf("the jobs work for %s %%", got)
		}
		for i, s := range w.Status() {
			if (s.Held != "") != (i > 0) {
				t.Errorf("job %d is %+v", i, s)
			}
		}
		w.follows.Store(true)
		time.Sleep(time.Second)
		before := worked[0].Load()
		time.Sleep(time.Minute)
		if s := w.Status()[0]; worked[0].Load() != before || s.Backlog != 0 {
			t.Errorf("a follower works, or shows %+v", s)
		}
	})
}

func TestAFailingJobBacksOffAndPassesItsTurnOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(100)
		first := w.Add(Job{Every: time.Second, Pending: always,
			Step: func(context.Context, tidemark.Time) (bool, error) { return true, errors.New("/a/private/path") }})
		var steps atomic.Int64
		w.Add(Job{Every: time.Second, After: first, Pending: always,
			Step: func(context.Context, tidemark.Time) (bool, error) { return steps.Add(1) < 0, nil }})
		w.start(t)
		time.Sleep(2*Backoff + time.Millisecond)
		if s := w.Status()[0]; s.Failures != 2 || s.Failure != "see the leader's log" || steps.Load() != 10 {
			t.Errorf("the job is %+v, and the next one has done %d steps", s, steps.Load())
		}
	})
}

// A node leads a moment before it knows the cluster clock. A job that took that for a doubt would report a failure.
func TestJobWaitsUntilTheClockIsKnown(t *testing.T) {
	w := newWorld(100)
	var doubts []error
	job := w.Add(Job{Clock: TrustedClockInPart, Every: time.Second, Pending: always,
		Step: func(context.Context, tidemark.Time) (bool, error) {
			_, doubt := w.AgreedTime()
			doubts = append(doubts, doubt)
			return false, nil
		}})
	w.starts.Store(true)
	if job.Work(t.Context()); len(doubts) != 0 || job.held {
		t.Fatalf("the job has run with %v, or has warned: %v", doubts, job.held)
	}
	w.starts.Store(false)
	w.doubts.Store(true)
	if job.Work(t.Context()); len(doubts) != 1 || !job.held {
		t.Errorf("with clocks that disagree, the job has run with %v, and has warned: %v", doubts, job.held)
	}
}
