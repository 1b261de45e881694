package tail

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/query"
)

const (
	// maxFetches bounds the goroutines of a stream that wait for the archive, and the runs that it holds.
	maxFetches = 8
	// fetchPause is how long a fetch that has failed keeps its place.
	fetchPause = time.Second
	// withheldPause is how long a subscription waits before it asks for a withheld message again.
	withheldPause = time.Second
)

// parking has the subscriptions of a stream that wait for the archive. It belongs to the sender. A few have a fetch.
// The others cost a place in a queue: the turn that comes with their fetch finds out again which run they need.
type parking struct {
	fetches []*fetch
	queue   readyQueue
}

// fetch gets the runs for the next page of one subscription, and holds them until that is read.
type fetch struct {
	subscription *subscription
	// While busy is set, the fields below belong to the goroutine that waits for the archive.
	busy atomic.Bool
	held Holding
	// err is why object could not be fetched.
	object query.Object
	err    error
}

func (p *parking) empty() bool { return len(p.fetches) == 0 && p.queue.len() == 0 }

// fetchOf returns nil for a subscription without one.
func (p *parking) fetchOf(s *subscription) *fetch {
	for _, f := range p.fetches {
		if f.subscription == s {
			return f
		}
	}
	return nil
}

func (p *parking) remove(f *fetch) {
	p.fetches = slices.DeleteFunc(p.fetches, func(other *fetch) bool { return other == f })
}

// turn gives a subscription its turn, and parks it if that needs a run.
func (t *tailStream) turn(s *subscription, may allowance, response *batch) (size int, err error) {
	f, see := t.parking.fetchOf(s), t.server.Guard.Sight
	busy := f != nil && f.busy.Load()
	if f != nil && !busy {
		see = f.held.Sight
	}
	size, err = t.advance(s, see, may, response)
	if errors.Is(err, tidemark.ErrWithheld) {
		t.retryLater(s)
		err = nil
	}
	needed, archived := errors.AsType[*query.ArchivedError](err)
	switch {
	case busy:
	case archived:
		t.await(s, f, &needed.Run, response)
	case f != nil:
		t.parking.remove(f)
	}
	if archived {
		return size, nil
	}
	return size, err
}

// retryLater has a subscription wait before a message that is withheld. A trim wakes it, but a change of the clock or
// of another timeline's lifetime does not. An error would end the subscription for good.
func (t *tailStream) retryLater(s *subscription) {
	if s.retrying.Swap(true) {
		return
	}
	time.AfterFunc(withheldPause, func() {
		s.retrying.Store(false)
		t.ready(s)
	})
}

// seer returns the store as a tail with the permissions sees it.
type seer func(context.Context, *access.Permissions, tidemark.ReaderID) query.Sight

// await has a subscription wait for a run, or ends it if the run is damaged. f is its fetch, or nil.
func (t *tailStream) await(s *subscription, f *fetch, run *query.Run, response *batch) {
	switch {
	case f == nil:
		t.park(s)
	case f.err == nil || f.object != run.Object:
		f.busy.Store(true)
		go t.fetch(f, run)
	case errors.Is(f.err, tidemark.ErrArchiveDamaged):
		t.parking.remove(f)
		if t.end(s) {
			response.add(TailEvent{Tag: s.tag, Kind: TailFailed, Err: f.err})
		}
	default:
		t.parking.remove(f)
		t.park(s)
	}
}

func (t *tailStream) park(s *subscription) {
	if !s.parked {
		s.parked = true
		t.parking.queue.push(s)
	}
}

func (t *tailStream) fetch(f *fetch, run *query.Run) {
	f.object, f.err = run.Object, f.held.Fetch(t.ctx, run)
	if f.err != nil && !errors.Is(f.err, tidemark.ErrArchiveDamaged) {
		pause.For(t.ctx, fetchPause)
	}
	f.busy.Store(false)
	t.enqueue(f.subscription)
	signal(t.wake) // also if it has ended: another one gets its fetch
}

// unpark gives the fetches that are free to parked subscriptions, and queues those. The caller holds mu.
func (t *tailStream) unpark() {
	p := &t.parking
	if p.empty() {
		return
	}
	p.fetches = slices.DeleteFunc(p.fetches, func(f *fetch) bool { return f.subscription.ended && !f.busy.Load() })
	if p.queue.len() > 2*len(t.subscriptions) { // most have ended
		var left readyQueue
		for s := p.queue.pop(); s != nil; s = p.queue.pop() {
			if !s.ended {
				left.push(s)
			}
		}
		p.queue = left
	}
	for len(p.fetches) < maxFetches && p.queue.len() > 0 {
		s := p.queue.pop()
		if s.parked = false; s.ended {
			continue
		}
		p.fetches = append(p.fetches, &fetch{subscription: s, held: t.server.Archive.Hold()})
		if !s.queued {
			s.queued = true
			t.queue.push(s)
		}
	}
}
