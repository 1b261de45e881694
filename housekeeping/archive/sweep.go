package archive

import (
	"context"
	"iter"
	"slices"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/internal/query"
	"tidemark/pebblestore"
)

// A sweep lists the last generations, and finds the uploads that were interrupted. A comparison lists everything. It
// also finds objects that came back with a copy of the bucket, and runs whose objects are gone.

const (
	// keptMarkers is how many generations keep their copy of the marker.
	keptMarkers = 128
	// loggedMissing is how many missing objects one comparison names in the log.
	loggedMissing = 10
)

// sweepEvery is the length of a generation.
func (a *Archive) sweepEvery() time.Duration { return min(24*time.Hour, a.Grace/2) }

// compareEvery is the time between two comparisons.
func (a *Archive) compareEvery() time.Duration { return min(7*24*time.Hour, 10*a.sweepEvery()) }

// list lists a prefix, and counts the request.
func (a *Archive) list(ctx context.Context, prefix string) iter.Seq2[bucket.Object, error] {
	return func(yield func(bucket.Object, error) bool) {
		a.objects.lists.Add(1)
		for listed, err := range a.Bucket.List(ctx, prefix) {
			if err != nil {
				a.objects.failed.Add(1)
				err = bucketError{err}
			}
			if !yield(listed, err) {
				return
			}
		}
	}
}

// survey lists what is due. What fails stays due, because only its success is recorded. aged says that the generation
// before the present one had its full length.
func (c *collector) survey(ctx context.Context, now time.Time, aged bool) error {
	state, err := c.state()
	if err != nil {
		return err
	}
	if !c.readOnly && state.Listed != state.Generation {
		if err := c.sweep(ctx, &state, aged); err != nil {
			return err
		}
	}
	if last := c.neighbors.Load(); c.everything || last == nil ||
		time.Since(last.taken) >= min(time.Hour, c.sweepEvery()) {
		if _, err := c.listOwners(ctx); err != nil {
			return err
		}
	}
	every := c.compareEvery()
	if state.Missing > 0 {
		every = c.sweepEvery() // to notice the repair
	}
	if c.everything || state.ComparedIn != c.location() || now.Sub(state.Compared.Go()) >= every {
		return c.compare(ctx, &state)
	}
	return nil
}

// sweep makes the orphans of the last generations garbage. The last of them is listed again by the next sweep, since a
// request that was given up may still arrive.
func (c *collector) sweep(ctx context.Context, state *query.ArchiveState, aged bool) error {
	if c.everything {
		return nil // the comparison lists them
	}
	own := c.own(state)
	for generation := state.Swept; generation < state.Generation; generation++ {
		if err := c.scan(ctx, state, own, query.GenerationPrefix(own, generation), nil); err != nil {
			return err
		}
	}
	done := fsm.TendArchive{Listed: state.Generation}
	if aged {
		done.Swept = state.Generation - 1
	}
	return c.record(ctx, done)
}

// compare lists all objects of the cluster and of its former owners, and looks for the object of each run among them.
func (c *collector) compare(ctx context.Context, state *query.ArchiveState) error {
	var present inventory
	for _, owner := range state.Owners {
		if owner.Foreign {
			continue
		}
		if err := c.scan(ctx, state, owner.History, query.OwnerPrefix(owner.History), &present); err != nil {
			return err
		}
	}
	slices.Sort(present)
	done := fsm.TendArchive{ComparedIn: c.location()}
	own := c.own(state)
	err := allRuns(c.store, func(run *query.Run) error {
		// The listing may have passed before an object of the present generation was written.
		recent := run.Object.Owner == own && run.Object.Generation >= state.Generation
		if !recent && state.Owner(run.Object.Owner) != nil && !present.has(inventoryKey(run.Object, run.Stored)) {
			if done.Missing++; done.Missing <= loggedMissing {
				c.logger.Error("the object store lacks an object of the archive, or it has another size",
					"object", run.Object.String(), "timeline", run.Timeline)
			}
		}
		return ctx.Err()
	})
	if err != nil {
		return err
	}
	if !c.readOnly {
		done.Listed = state.Generation
	}
	return c.record(ctx, done)
}

// scan lists some objects of an owner, and adds them to an inventory unless that is nil. It makes the orphans garbage
// if the cluster may delete them. The state machine judges each one again. Names of no run or marker are left alone.
func (c *collector) scan(
	ctx context.Context, state *query.ArchiveState, owner tidemark.History, prefix string, into *inventory,
) error {
	own := !c.readOnly && owner == c.own(state)
	discards := own || !c.readOnly && state.Owner(owner).Swept
	var orphans []string
	for listed, err := range c.list(ctx, prefix) {
		if err != nil {
			return err
		}
		if generation, ok := markedGeneration(owner, listed.Name); ok {
			if own && generation+keptMarkers < state.Generation {
				_ = c.deleteObject(ctx, listed.Name) // the next comparison tries again
			}
			continue
		}
		object, ok := query.ParseObject(listed.Name)
		if ok && into != nil {
			*into = append(*into, inventoryKey(object, uint64(listed.Size)))
		}
		if ok && discards {
			if orphan, err := c.store.Archive().IsOrphan(object); err != nil {
				return err
			} else if orphan {
				orphans = append(orphans, listed.Name)
			}
		}
		if c.done.Listed++; c.done.Listed%batchObjects == 0 {
			if err := c.discard(ctx, orphans); err != nil {
				return err
			}
			orphans = nil
		}
	}
	return c.discard(ctx, orphans)
}

func (c *collector) discard(ctx context.Context, orphans []string) (err error) {
	if len(orphans) > 0 {
		err = c.record(ctx, fsm.TendArchive{Orphans: orphans})
	}
	c.done.Orphans += uint64(len(orphans))
	c.progress(c.done)
	return err
}

// inventory has one inventoryKey for each object, so it takes 8 bytes for each.
type inventory []uint64

// inventoryKey stands for the name and the size of an object. The random part of a name is as good as a hash.
func inventoryKey(o query.Object, size uint64) uint64 { return o.Random + size }

// has needs a sorted inventory.
func (i inventory) has(key uint64) bool {
	_, found := slices.BinarySearch(i, key)
	return found
}

// allRuns calls a function for each run of a store, until it fails.
func allRuns(store *pebblestore.Store, do func(*query.Run) error) error {
	for page := (query.RunPage{More: true}); page.More; {
		var err error
		if page, err = store.Archive().Runs("", page.Next, batchObjects); err != nil {
			return err
		}
		for i := range page.Runs {
			if err := do(&page.Runs[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// Index is what a store needs from its archive. It needs no node and no open store, so it is for a restore.
type Index struct {
	owners  []tidemark.History
	objects inventory
}

// IndexOf reads the index of a store.
func IndexOf(store *pebblestore.Store) (index Index, err error) {
	err = allRuns(store, func(run *query.Run) error {
		if !slices.Contains(index.owners, run.Object.Owner) {
			index.owners = append(index.owners, run.Object.Owner)
		}
		index.objects = append(index.objects, inventoryKey(run.Object, run.Stored))
		return nil
	})
	return index, err
}

// Missing lists a bucket, and counts the runs whose objects it lacks.
func (i Index) Missing(ctx context.Context, b bucket.Bucket) (missing uint64, err error) {
	var present inventory
	for _, owner := range i.owners {
		for listed, err := range b.List(ctx, query.OwnerPrefix(owner)) {
			if err != nil {
				return 0, err
			}
			if object, ok := query.ParseObject(listed.Name); ok {
				present = append(present, inventoryKey(object, uint64(listed.Size)))
			}
		}
	}
	slices.Sort(present)
	for _, key := range i.objects {
		if !present.has(key) {
			missing++
		}
	}
	return missing, nil
}
