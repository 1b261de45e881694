package archive

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
)

const (
	// batchObjects is how many objects one command names.
	batchObjects = 256
	// parallelRequests is how many requests a long job makes at a time.
	parallelRequests = 8
)

// Collection counts what a sweep and a collection have done so far.
type Collection struct {
	// Listed objects had Orphans among them. Deleted objects were garbage.
	Listed, Orphans, Deleted uint64
}

// collector is one sweep and collection.
type collector struct {
	*Archive
	grace    time.Duration
	progress func(Collection)
	done     Collection
}

// sweepEvery is the length of a generation.
func (a *Archive) sweepEvery() time.Duration { return min(24*time.Hour, a.Grace/2) }

// Tend is the leader's share of each round: it looks for orphans if that is due, and deletes garbage after its grace.
// It lists only the last generations, so its cost does not grow with the archive. It stops after a time, and goes on at
// the next call.
func (a *Archive) Tend(ctx context.Context, budget time.Duration) error {
	c := collector{Archive: a, grace: a.Grace, progress: func(Collection) {}}
	return a.failures.outcome(ctx, tending, c.run(ctx, false, time.Now().Add(budget)))
}

// Collect is Tend for an operator: it lists all objects of the cluster now, and deletes the garbage that is older than
// a grace. Backups from before that lose archived messages.
func (a *Archive) Collect(ctx context.Context, grace time.Duration, progress func(Collection)) (Collection, error) {
	c := collector{Archive: a, grace: grace, progress: progress}
	err := a.failures.outcome(ctx, tending, c.run(ctx, true, tidemark.MaxTime))
	return c.done, err
}

func (c *collector) run(ctx context.Context, everything bool, until time.Time) error {
	if !take(ctx, c.tending) {
		return ctx.Err()
	}
	defer func() { <-c.tending }()
	if err := c.claim(ctx); err != nil {
		return err
	}
	now, err := c.node.AgreedTime()
	if err != nil {
		return errClocks
	}
	state, err := c.store.Archive().State()
	if err == nil && (everything || now.Sub(time.Unix(0, int64(state.Begun))) >= c.sweepEvery()) {
		err = c.sweep(ctx, everything)
	}
	// The cluster itself is the last owner. A former one that is alive must not hold up its garbage.
	for _, owner := range slices.Backward(state.Owners) {
		switch {
		case err != nil:
		case owner.History == c.history():
			err = c.collect(ctx, owner.History, until)
		case owner.Adopted != 0:
			err = c.inherit(ctx, &owner, now, until)
		}
	}
	return err
}

// sweep begins a generation, and makes the orphans of those before it garbage. The last of them is listed again by the
// next sweep, since a request that was given up may still arrive.
func (c *collector) sweep(ctx context.Context, everything bool) error {
	if err := c.begin(ctx); err != nil {
		return err
	}
	state, err := c.store.Archive().State()
	if everything && err == nil {
		err = c.discard(ctx, query.OwnerPrefix(c.history()))
	}
	for generation := state.Swept; !everything && generation < state.Generation && err == nil; generation++ {
		err = c.discard(ctx, query.GenerationPrefix(c.history(), generation))
	}
	if err == nil && !everything {
		_, err = propose(ctx, c.node, fsm.TendArchive{Swept: state.Generation - 1}.Encode())
	}
	return err
}

// discard makes the orphans with a prefix garbage. The state machine judges each one again. Names that are not those
// of runs are left alone.
func (c *collector) discard(ctx context.Context, prefix string) error {
	var command fsm.TendArchive
	flush := func() (err error) {
		if len(command.Orphans) > 0 {
			_, err = propose(ctx, c.node, command.Encode())
		}
		c.done.Orphans += uint64(len(command.Orphans))
		command.Orphans = nil
		c.progress(c.done)
		return err
	}
	c.objects.lists.Add(1)
	for listed, err := range c.Bucket.List(ctx, prefix) {
		if err != nil {
			c.objects.failed.Add(1)
			return bucketError{err}
		}
		object, orphan := query.ParseObject(listed.Name)
		if orphan {
			orphan, err = c.store.Archive().IsOrphan(object)
		}
		if orphan {
			command.Orphans = append(command.Orphans, listed.Name)
		}
		c.done.Listed++
		if err == nil && c.done.Listed%batchObjects == 0 {
			err = flush()
		}
		if err != nil {
			return err
		}
	}
	return flush()
}

// inherit sweeps the objects of an adopted owner once, and collects its garbage, as soon as it is surely gone.
func (c *collector) inherit(ctx context.Context, owner *query.ArchiveOwner, now, until time.Time) error {
	if due, err := c.due(owner.History); err != nil || len(due) == 0 && owner.Swept {
		return err
	}
	if gone, err := c.isGone(ctx, owner, now); !gone {
		return err
	}
	if prefix := query.OwnerPrefix(owner.History); !owner.Swept {
		if err := c.discard(ctx, prefix); err != nil {
			return err
		}
		if _, err := propose(ctx, c.node, fsm.TendArchive{SweptOwner: prefix}.Encode()); err != nil {
			return err
		}
	}
	return c.collect(ctx, owner.History, until)
}

// due returns the next objects of an owner whose grace is over.
func (c *collector) due(owner tidemark.History) (names []string, err error) {
	now, err := c.node.AgreedTime()
	if err != nil {
		return nil, nil
	}
	oldest, err := c.store.Archive().Garbage(owner, batchObjects)
	for _, g := range oldest {
		if c.grace == 0 || now.Sub(time.Unix(0, int64(g.Since))) >= plantedEarly(c.grace) {
			names = append(names, g.Object.String())
		}
	}
	return names, err
}

// collect deletes garbage, and then has the cluster forget it. Garbage never counts again, so a node that no longer
// leads does no harm here.
func (c *collector) collect(ctx context.Context, owner tidemark.History, until time.Time) error {
	for {
		names, err := c.due(owner)
		if err != nil || len(names) == 0 {
			return err
		}
		deleted, failure := c.delete(ctx, names)
		if len(deleted) > 0 {
			if _, err := propose(ctx, c.node, fsm.TendArchive{Collected: deleted}.Encode()); err != nil {
				return err
			}
		}
		c.done.Deleted += uint64(len(deleted))
		c.progress(c.done)
		if failure != nil || time.Now().After(until) {
			return failure
		}
	}
}

// delete returns the objects that are certainly gone. It begins no request after one has failed.
func (c *collector) delete(ctx context.Context, names []string) (deleted []string, err error) {
	group, going := errgroup.WithContext(ctx)
	group.SetLimit(parallelRequests)
	deleted = make([]string, len(names))
	for i := 0; i < len(names) && going.Err() == nil; i++ {
		group.Go(func() error {
			err := c.objects.delete(ctx, names[i])
			if err == nil {
				deleted[i] = names[i]
			}
			return err
		})
	}
	if err = group.Wait(); err == nil {
		err = ctx.Err()
	}
	return slices.DeleteFunc(deleted, func(name string) bool { return name == "" }), err
}
