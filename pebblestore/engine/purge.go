package engine

import (
	"context"
	"errors"
	"sync"
	"time"

	"tidemark"
)

// Overwriting or deleting a value in a log-structured store only hides the old one, which stays in an older table
// until a compaction happens to meet both. A purge removes such values on purpose.
//
// A batch names the keys (Batch.Purge). Its flush notes them in the file PURGE (purgelog.go). Options.PurgeDelay
// after the first of them, one sweep removes the old values of all (sweep.go). This file says when.

const (
	// purgeRetry is the longest wait after a purge has failed.
	purgeRetry = time.Minute
	// A purge does not wait for its time if it frees one of spaceShare parts of the store, and at least leastSpace.
	// It then waits spaceDelay for further deletions.
	spaceShare = 4
	leastSpace = 16 << 20
	spaceDelay = 5 * time.Second
	// purgeSpacing divides Options.PurgeDelay into the least time between two purges that are due by their age.
	// Otherwise a clock that is far ahead would start one for each batch.
	purgeSpacing = 8
)

// backlog sums up what is to be purged. The zero value is nothing.
type backlog struct {
	// since is the time of the oldest write.
	since time.Time
	// bytes is about the size of the old values.
	bytes uint64
	// all says that the keys are not known, and neither is their age.
	all bool
}

func (b *backlog) add(more backlog) {
	if b.since.IsZero() || !more.since.IsZero() && more.since.Before(b.since) {
		b.since = more.since
	}
	b.bytes += more.bytes
	b.all = b.all || more.all
}

type purger struct {
	db    *DB
	delay time.Duration
	log   *purgeLog
	// wake has room for one. So has turn, which the running purge holds.
	wake, turn chan struct{}
	stop       context.CancelFunc
	// done is closed when the background work has ended.
	done chan struct{}

	// mu guards the fields below.
	mu sync.Mutex
	// waiting is left to the next purge, and running belongs to the present one.
	waiting, running backlog
	// doneBytes of totalBytes are behind the present purge.
	doneBytes, totalBytes uint64
	// interrupt ends the present purge.
	interrupt context.CancelFunc
}

// start reads what the process before has left, and starts the background work.
func (p *purger) start(db *DB) (err error) {
	p.db = db
	p.delay = db.options.PurgeDelay
	p.wake = make(chan struct{}, 1)
	p.turn = make(chan struct{}, 1)
	p.done = make(chan struct{})
	p.interrupt = func() {}
	p.log = &db.events.purges
	*p.log = purgeLog{fs: db.fs, path: db.fs.PathJoin(db.dir, purgeName), off: p.delay == 0, limit: maxPurgeBytes}
	if p.waiting, err = p.log.open(db.generation.number, db.Index() == 0); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(context.Background())
	p.stop = stop
	go p.run(ctx)
	return nil
}

// shutDown interrupts a purge. What is left is purged after the next Open.
func (p *purger) shutDown() {
	p.stop()
	p.mu.Lock()
	p.interrupt()
	p.mu.Unlock()
	<-p.done
}

// committing is called by a batch that has something to purge.
func (p *purger) committing(more backlog) {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.waiting
	p.waiting.add(more)
	// Finding out what is due costs more than a batch, so only a large step asks for it.
	larger := p.waiting.bytes>>20 != before.bytes>>20
	if larger || p.waiting.since != before.since {
		signal(p.wake)
	}
}

// installed is called when a snapshot has replaced the state. Its sender may not have purged it yet.
func (p *purger) installed(generation uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.interrupt()
	p.waiting.add(backlog{since: time.Now(), all: true})
	p.log.restart(generation, p.waiting)
	signal(p.wake)
}

func (p *purger) run(ctx context.Context) {
	defer close(p.done)
	if p.delay == 0 {
		return
	}
	var ended, retryAt time.Time
	var due <-chan time.Time
	var dueAt time.Time
	for {
		if at, ok := p.nextAt(ended); ok && (due == nil || at.Before(dueAt)) {
			dueAt = at
			due = time.After(max(time.Until(at), time.Until(retryAt)))
		}
		select {
		case <-ctx.Done():
			return
		case <-p.wake:
			continue
		case <-due:
			due = nil
		}
		err := p.purge(ctx, false)
		ended = time.Now()
		if err != nil && !errors.Is(err, context.Canceled) && ctx.Err() == nil {
			p.db.events.lines.Warn(p.db.log, "purge", "cannot erase old values; trying again", "error", err)
			retryAt = ended.Add(min(p.delay, purgeRetry))
		}
	}
}

// nextAt returns when the next purge is due, or false if there is nothing to purge. ended is the end of the last one.
func (p *purger) nextAt(ended time.Time) (time.Time, bool) {
	p.mu.Lock()
	waiting := p.waiting
	p.mu.Unlock()
	now := time.Now()
	switch {
	case waiting.since.IsZero():
		return now, false
	case waiting.all:
		return now, true
	}
	wait := max(min(waiting.since.Sub(now), 0)+p.delay, ended.Sub(now)+p.delay/purgeSpacing)
	if waiting.bytes >= leastSpace && waiting.bytes >= uint64(p.db.Metrics().TableBytes)/spaceShare {
		wait = min(wait, spaceDelay)
	}
	return now.Add(wait), true
}

// Purge removes from all files what Batch.Purge and Batch.PurgeRange have named so far. It does not wait for
// Options.PurgeDelay, and does not rest. It waits for views and snapshots that still have the old values.
func (db *DB) Purge(ctx context.Context) error {
	defer db.events.pace.hurry()()
	for {
		err := db.purger.purge(ctx, true)
		if !errors.Is(err, context.Canceled) || ctx.Err() != nil {
			return err
		}
		// An install has interrupted it, or Close has: then the next try fails.
	}
}

// purge removes the old values of what was committed by now. asked says that a caller waits for it.
func (p *purger) purge(ctx context.Context, asked bool) (err error) {
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	taken := p.begin(cancel)
	defer func() { p.end(err) }()
	g, err := p.db.acquire()
	if err != nil {
		return err
	}
	defer g.release()
	if taken.since.IsZero() && !(asked && p.log.off) {
		return nil
	}
	g.flushAll(&g.writer)
	defer p.log.giveBack()
	ranges, err := p.log.take(g)
	if err != nil {
		return err
	}
	s := sweep{generation: g, worker: g.events.pace.worker(), progress: p.progress}
	if err := s.run(ctx, ranges); err != nil {
		return err
	}
	if err := p.db.awaitRemovals(ctx, g); err != nil {
		return err
	}
	if err := g.eraseHashes(); err != nil {
		return err
	}
	return p.log.drop(g.number)
}

// begin gives all that waits to a purge.
func (p *purger) begin(interrupt context.CancelFunc) backlog {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running, p.waiting = p.waiting, backlog{}
	p.interrupt = interrupt
	return p.running
}

// end leaves the work of a purge that has failed to the next one.
func (p *purger) end(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err != nil {
		p.waiting.add(p.running)
		if !errors.Is(err, tidemark.ErrStopping) {
			signal(p.wake)
		}
	}
	p.running = backlog{}
	p.doneBytes, p.totalBytes = 0, 0
}

func (p *purger) progress(done, total uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.doneBytes, p.totalBytes = done, total
}

// report fills in the metrics of purges.
func (p *purger) report(m *Metrics) {
	p.mu.Lock()
	defer p.mu.Unlock()
	pending := p.running
	pending.add(p.waiting)
	m.PurgePendingSince = pending.since
	m.PurgeDoneBytes, m.PurgeTotalBytes = p.doneBytes, p.totalBytes
}
