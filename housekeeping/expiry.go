package housekeeping

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/archive"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// expiryStore is a Store that has lifetimes; a *pebblestore.Store is one.
type expiryStore interface {
	Expiries(after query.Expiry, now tidemark.Time, limit int) ([]query.Expiry, error)
	Expired(number uint64, now tidemark.Time) (query.Expired, error)
}

const (
	// expiryBackoff is how long a timeline is left out after a failure.
	expiryBackoff = 5 * time.Second
	// expiryThaws is how many timelines wait for the archive at a time.
	expiryThaws = 16
)

// expirer trims the entries whose lifetime has ended. It asks no policy, and does not wait for the rounds.
//
// A trim may be applied after the lifetime has changed. It then removes only entries that had expired before.
type expirer struct {
	keeper *Keeper
	store  expiryStore
	trims  trims
	// aside has the numbers of the timelines that passes leave out: they are being thawed, or have failed.
	aside sync.Map
	// slots has an item for each goroutine in thaws.
	slots chan struct{}
	thaws sync.WaitGroup
	// thawed starts the next pass early. It has room for one.
	thawed chan struct{}
}

func newExpirer(k *Keeper, store expiryStore) *expirer {
	return &expirer{
		keeper: k, store: store, trims: trims{keeper: k},
		slots: make(chan struct{}, expiryThaws), thawed: make(chan struct{}, 1),
	}
}

func (e *expirer) run(ctx context.Context) {
	defer e.thaws.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-e.thawed:
		case <-time.After(e.keeper.PollInterval):
		}
		e.keeper.report(ctx, "trimming expired messages was given up for now", e.expire(ctx))
	}
}

// expire returns when it has caught up with all timelines that are not aside.
func (e *expirer) expire(ctx context.Context) error {
	k := e.keeper
	e.trims.begin()
	for k.Node.IsLeader() && k.Store.Level() >= fsm.LevelLifetimes && ctx.Err() == nil {
		now, err := k.Node.AgreedTime()
		if err != nil {
			return nil // the clocks do not say what is old, and the rounds log that
		}
		if more, err := e.pass(ctx, timeOf(now)); err != nil || !more {
			return err
		}
	}
	return nil
}

// pass goes through the queue. A timeline gets one command at a time, so a long history holds up no other.
func (e *expirer) pass(ctx context.Context, now tidemark.Time) (more bool, err error) {
	for after := (query.Expiry{}); ctx.Err() == nil; {
		due, err := e.store.Expiries(after, now, maxTrims)
		if err != nil {
			return false, err
		}
		for i, item := range due {
			more = e.visit(ctx, item.Number, now) || more
			if i == len(due)-1 || e.trims.messages >= raftlog.MaxTrimMessages {
				unfinished, err := e.propose(ctx)
				if err != nil {
					return false, err
				}
				more = more || unfinished
			}
		}
		if len(due) < maxTrims {
			break
		}
		after = due[len(due)-1]
	}
	return more, ctx.Err()
}

// visit adds the next trim of a timeline to those that wait, and reports whether that one leaves expired entries.
func (e *expirer) visit(ctx context.Context, number uint64, now tidemark.Time) (more bool) {
	if _, aside := e.aside.Load(number); aside {
		return false
	}
	switch expired, err := e.store.Expired(number, now); {
	case err != nil:
		e.fail(ctx, number, fmt.Errorf("timeline number %d: %w", number, err))
	case expired.Step > expired.From:
		e.trims.waiting = append(e.trims.waiting, fsm.Trim{Timeline: expired.Timeline, First: expired.Step})
		e.trims.messages += uint64(expired.Step - expired.From)
		return expired.Step < expired.Kept
	case expired.Kept > expired.From:
		e.startThaw(ctx, number, expired)
	}
	return false
}

// propose applies each waiting trim once. One that stops early is still in the queue for the next pass.
func (e *expirer) propose(ctx context.Context) (unfinished bool, err error) {
	if len(e.trims.waiting) == 0 {
		return false, nil
	}
	err = e.trims.propose(ctx)
	unfinished = len(e.trims.waiting) > 0
	e.trims.waiting = e.trims.waiting[:0]
	return unfinished, cmp.Or(err, e.trims.rest(ctx))
}

// startThaw brings back the runs that the next trim needs, unless too many timelines wait for the archive.
func (e *expirer) startThaw(ctx context.Context, number uint64, expired query.Expired) {
	select {
	case e.slots <- struct{}{}:
	default:
		return
	}
	e.aside.Store(number, nil)
	e.thaws.Go(func() {
		err := e.thaw(ctx, expired)
		<-e.slots
		if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
			e.fail(ctx, number, &tidemark.TimelineError{Timeline: expired.Timeline, Err: err})
			return
		}
		e.aside.Delete(number)
		select {
		case e.thawed <- struct{}{}:
		default:
		}
	})
}

func (e *expirer) thaw(ctx context.Context, expired query.Expired) error {
	if e.keeper.Archive == nil {
		return archive.ErrNotConfigured
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	_, err := e.keeper.Archive.TrimStep(ctx, expired.Timeline, expired.Kept, true)
	return err
}

// fail sets a timeline aside for a while. The archive logs its own outage, which may hold up any number of them.
func (e *expirer) fail(ctx context.Context, number uint64, err error) {
	if !archive.IsOutage(err) {
		e.keeper.report(ctx, "the expired messages of a timeline stay for now", err)
	}
	e.aside.Store(number, nil)
	time.AfterFunc(expiryBackoff, func() { e.aside.Delete(number) })
}
