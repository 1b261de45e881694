package archive

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/internal/query"
)

const (
	// batchObjects is how many objects one command names.
	batchObjects = 256
	// parallelRequests is how many requests a long job makes at a time.
	parallelRequests = 8
	// outageFailures is how many deletions fail without a refusal before the bucket counts as down.
	outageFailures = 2 * parallelRequests
)

// Collection counts what a sweep and a collection have done so far.
type Collection struct {
	// Listed objects had Orphans among them. Deleted objects were garbage.
	Listed, Orphans, Deleted uint64
}

// collector is one sweep and collection.
type collector struct {
	*Archive
	grace time.Duration
	// everything asks for a comparison now. No deletion begins after until.
	everything bool
	until      time.Time
	progress   func(Collection)

	// readOnly says that the cluster has not claimed the archive.
	readOnly bool
	done     Collection
	// mu guards the failures of deletions: the first one, and the number of those that were no refusals.
	mu        sync.Mutex
	undeleted error
	failed    int
}

// Tend is the leader's share of each round: it sweeps and compares if that is due, and deletes garbage after its grace.
// It stops deleting after a time, and goes on at the next call.
func (a *Archive) Tend(ctx context.Context, budget time.Duration) error {
	c := collector{Archive: a, grace: a.PresentGrace(), until: time.Now().Add(budget), progress: func(Collection) {}}
	return a.failures.outcome(ctx, tending, c.run(ctx))
}

// Collect is Tend for an operator: it compares now, and deletes the garbage that is older than a grace. Backups from
// before that lose archived messages.
func (a *Archive) Collect(ctx context.Context, grace time.Duration, progress func(Collection)) (Collection, error) {
	c := collector{Archive: a, grace: grace, everything: true, until: tidemark.MaxTime, progress: progress}
	err := a.failures.outcome(ctx, tending, c.run(ctx))
	return c.done, err
}

func (c *collector) run(ctx context.Context) error {
	if !take(ctx, c.tending) {
		return ctx.Err()
	}
	defer func() { <-c.tending }()
	now, err := c.node.AgreedTime()
	if err != nil {
		return errClocks
	}
	aged := false
	err = c.exclusively(ctx, func(ctx context.Context) (err error) {
		aged, err = c.renew(ctx, now)
		return err
	})
	if c.readOnly = err == errUnclaimed; c.readOnly {
		return c.observe(ctx, now)
	}
	if err != nil {
		return err
	}
	// Known garbage is deleted although a listing fails.
	unlisted := c.survey(ctx, now, aged)
	return cmp.Or(unlisted, c.collectAll(ctx), c.undeleted)
}

// renew inspects the location, and begins a generation if that is due. It reports whether the last one had its full
// length.
func (c *collector) renew(ctx context.Context, now time.Time) (aged bool, err error) {
	if err := c.inspect(ctx); err != nil {
		return false, err
	}
	state, err := c.state()
	if aged = now.Sub(state.Begun.Go()) >= c.sweepEvery(); err == nil && (aged || c.everything) {
		err = c.begin(ctx)
	}
	return aged, err
}

// observe is run for a cluster that may only read.
func (c *collector) observe(ctx context.Context, now time.Time) error {
	state, err := c.state()
	if err == nil && state.Runs > 0 {
		err = c.find(ctx)
	}
	if err != nil {
		return err
	}
	return c.survey(ctx, now, false)
}

// collectAll collects the garbage of the cluster, which is the last owner, and of each owner that it has adopted. One
// that is alive does not hold up the others.
func (c *collector) collectAll(ctx context.Context) error {
	state, err := c.state()
	if err == nil {
		err = c.refuseDisputed(ctx, c.own(&state))
	}
	if err != nil {
		return err
	}
	for _, owner := range slices.Backward(state.Owners) {
		switch {
		case owner.History == c.own(&state):
			err = cmp.Or(err, c.collect(ctx, owner.History))
		case owner.Adopted != 0:
			err = cmp.Or(err, c.inherit(ctx, &state, &owner))
		}
	}
	return err
}

// inherit sweeps the objects of an adopted owner once, and collects its garbage, as soon as it is surely gone.
func (c *collector) inherit(ctx context.Context, state *query.ArchiveState, owner *query.ArchiveOwner) error {
	if due, err := c.due(owner.History, nil); err != nil || len(due) == 0 && owner.Swept && !owner.Foreign {
		return err
	}
	if gone, err := c.isGone(ctx, state, owner); !gone {
		return err
	}
	if prefix := query.OwnerPrefix(owner.History); !owner.Swept {
		state.Owner(owner.History).Swept = true // so that scan discards
		if err := c.scan(ctx, state, owner.History, prefix, nil); err != nil {
			return err
		}
		if err := c.record(ctx, fsm.TendArchive{SweptOwner: prefix}); err != nil {
			return err
		}
	}
	if err := c.collect(ctx, owner.History); err != nil || !owner.Foreign {
		return err
	}
	if left, err := c.store.Archive().Garbage(owner.History, 1); err != nil || len(left) > 0 {
		return err
	}
	return c.remove(ctx, owner.History)
}

// due returns the next objects of an owner whose grace is over.
func (c *collector) due(owner tidemark.History, after *query.Garbage) ([]query.Garbage, error) {
	now, err := c.node.AgreedTime()
	if err != nil {
		return nil, nil
	}
	oldest, err := c.store.Archive().GarbageAfter(owner, after, batchObjects)
	return slices.DeleteFunc(oldest, func(g query.Garbage) bool {
		return c.grace != 0 && now.Sub(g.Since.Go()) < plantedEarly(c.grace)
	}), err
}

// collect deletes garbage, and then has the cluster forget it. It goes past objects that it cannot delete. Garbage
// never counts again, so a node that no longer leads does no harm here.
func (c *collector) collect(ctx context.Context, owner tidemark.History) error {
	var after *query.Garbage
	for !c.down() {
		due, err := c.due(owner, after)
		if err != nil || len(due) == 0 {
			return err
		}
		if err := c.exclusively(ctx, c.clear); err != nil {
			return err
		}
		deleted := c.delete(ctx, due)
		if len(deleted) > 0 {
			if err := c.record(ctx, fsm.TendArchive{Collected: deleted}); err != nil {
				return err
			}
		}
		c.done.Deleted += uint64(len(deleted))
		c.progress(c.done)
		if after = &due[len(due)-1]; ctx.Err() != nil || time.Now().After(c.until) {
			return ctx.Err()
		}
	}
	return nil
}

// delete returns the objects that are certainly gone.
func (c *collector) delete(ctx context.Context, due []query.Garbage) (deleted []string) {
	var group errgroup.Group
	group.SetLimit(parallelRequests)
	for i := 0; i < len(due) && ctx.Err() == nil && !c.down(); i++ {
		group.Go(func() error {
			name := due[i].Object.String()
			err := c.deleteObject(ctx, name)
			c.mu.Lock()
			defer c.mu.Unlock()
			if c.undeleted = cmp.Or(c.undeleted, err); err == nil {
				deleted = append(deleted, name)
			} else if !bucket.IsRefusal(err) {
				c.failed++
			}
			return nil
		})
	}
	_ = group.Wait() // the failures are in c
	return deleted
}

func (c *collector) down() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.failed >= outageFailures
}
