package service

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/housekeeping/archive"
)

const (
	maxCollectionIDBytes = 64
	// collectionAnswer is how long a call waits for the end of its collection.
	collectionAnswer = time.Second
	// collectionIdle is how long a collection goes on unasked. It deletes, so it must not outlast its operator.
	collectionIdle = 10 * time.Second
)

// CollectRequest names a collection of the archive's garbage.
type CollectRequest struct {
	ID string
	// Grace is nil for that of the leader.
	Grace *time.Duration
}

func (r *CollectRequest) validate() error {
	switch {
	case r.ID == "" || len(r.ID) > maxCollectionIDBytes:
		return tidemark.Invalid("collection_id", "has %d bytes; limit is 1 to %d bytes", len(r.ID),
			maxCollectionIDBytes)
	case r.Grace != nil && *r.Grace < 0:
		return tidemark.Invalid("grace", "must not be negative; it is %v", *r.Grace)
	}
	return nil
}

// Collected says how far a collection is.
type Collected struct {
	archive.Collection
	Done   bool
	NodeID string
	// Garbage counts the objects that are left.
	Garbage uint64
}

// collections runs one collection at a time. A listing of a large bucket takes longer than a call may, so it runs
// beside the calls that ask for it.
type collections struct {
	archive *archive.Archive
	trail   *auditTrail
	faults  *faults
	running sync.WaitGroup

	mu   sync.Mutex
	last *collection
}

type collection struct {
	id    string
	grace time.Duration
	// ctx ends when the collection is given up. The next call with its id then begins it again.
	ctx    context.Context
	giveUp context.CancelFunc
	idle   *time.Timer
	counts atomic.Pointer[archive.Collection]
	// err is set before ended is closed.
	err   error
	ended chan struct{}
}

// follow waits a moment for the collection of a request.
func (c *collections) follow(ctx context.Context, r CollectRequest) (collected Collected, err error) {
	job, err := c.join(ctx, r)
	if err != nil {
		return collected, err
	}
	moment, cancel := beforeDeadline(ctx)
	defer cancel()
	select {
	case <-job.ended:
		if collected.Done = job.err == nil; !collected.Done && job.ctx.Err() == nil {
			err = job.err
			job.giveUp()
		}
	case <-time.After(collectionAnswer):
	case <-moment.Done():
		if errors.Is(ctx.Err(), context.Canceled) {
			job.giveUp()
		}
	}
	collected.Collection = *job.counts.Load()
	return collected, err
}

// join returns the collection of a request, which it begins if need be.
func (c *collections) join(ctx context.Context, r CollectRequest) (*collection, error) {
	grace := c.archive.PresentGrace()
	if r.Grace != nil {
		grace = *r.Grace
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch last := c.last; {
	case last == nil || last.ctx.Err() != nil:
	case last.id == r.ID && last.grace != grace:
		return nil, tidemark.Invalid("grace", "is %v, but the collection began with %v", grace, last.grace)
	case last.id == r.ID:
		last.idle.Reset(collectionIdle)
		return last, nil
	case !last.hasEnded():
		return nil, fmt.Errorf("%w: another collection is running", tidemark.ErrOverloaded)
	}
	job := &collection{id: r.ID, grace: grace, ended: make(chan struct{})}
	job.ctx, job.giveUp = context.WithCancel(context.WithoutCancel(ctx))
	job.idle = time.AfterFunc(collectionIdle, job.giveUp)
	job.counts.Store(&archive.Collection{})
	c.last = job
	c.running.Go(func() { c.run(job) })
	return job, nil
}

func (c *collections) run(job *collection) {
	defer close(job.ended)
	defer c.faults.recovered("CollectArchive", func(err error) { job.err = err })
	const action = "archive.collect"
	detail := fmt.Sprintf("with a grace of %v", job.grace)
	job.err = c.trail.recordedWith(job.ctx, action, &detail, func() error {
		c.trail.record(job.ctx, action, detail, outcomeBegun)
		done, err := c.archive.Collect(job.ctx, job.grace, func(now archive.Collection) { job.counts.Store(&now) })
		job.counts.Store(&done)
		detail += fmt.Sprintf(": %d objects deleted", done.Deleted)
		return err
	})
}

func (job *collection) hasEnded() bool {
	select {
	case <-job.ended:
		return true
	default:
		return false
	}
}

func (c *collections) close() {
	c.mu.Lock()
	if c.last != nil {
		c.last.giveUp()
	}
	c.mu.Unlock()
	c.running.Wait()
}
