package archive

import (
	"container/list"
	"context"
	"sync"
	"time"
	"unsafe"

	"tidemark"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
)

const (
	// maxFlights bounds the requests for runs, and maxWaiters the calls that wait for them. Each of those has a place
	// among the calls of the node, which appends need too.
	maxFlights, maxWaiters = 128, 512
	// While the bucket fails, one request is made each probeEvery, and its caller waits for probePatience.
	probeEvery    = time.Second
	probePatience = 500 * time.Millisecond
)

// fetcher gets the contents of runs: each once for all who ask at the same time, and from a cache if it can. A request
// goes on when its callers give up, so their retries find a slow answer.
type fetcher struct {
	load   func(context.Context, *query.Run) (*query.RunContent, error)
	ctx    context.Context
	cancel context.CancelFunc

	mu      sync.Mutex
	flights map[query.Object]*flight
	waiters int
	// failure is why the bucket counts as failing, or nil. launched is when the last request began, and answered when
	// the last one ended well.
	failure            error
	launched, answered time.Time
	// recent has the cached contents, the last used first. They take used of limit bytes.
	cached      map[query.Object]*list.Element
	recent      list.List
	used, limit int64
}

// flight is one request. Its result is good once done is closed.
type flight struct {
	began   time.Time
	done    chan struct{}
	content *query.RunContent
	err     error
}

func newFetcher(cacheBytes int64, load func(context.Context, *query.Run) (*query.RunContent, error)) *fetcher {
	f := &fetcher{
		load: load, limit: cacheBytes,
		flights: make(map[query.Object]*flight), cached: make(map[query.Object]*list.Element),
	}
	f.ctx, f.cancel = context.WithCancel(context.Background())
	return f
}

// peek returns a cached content, or nil.
func (f *fetcher) peek(o query.Object) *query.RunContent {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.use(o)
}

func (f *fetcher) use(o query.Object) *query.RunContent {
	element := f.cached[o]
	if element == nil {
		return nil
	}
	f.recent.MoveToFront(element)
	return element.Value.(*query.RunContent)
}

// fetch returns the content of a run, and waits for it until a time at most.
func (f *fetcher) fetch(ctx context.Context, run query.Run, until time.Time) (*query.RunContent, error) {
	f.mu.Lock()
	if content := f.use(run.Object); content != nil {
		f.mu.Unlock()
		return content, nil
	}
	flight, err := f.join(&run)
	patience := time.Until(until)
	if f.failure != nil {
		patience = min(patience, probePatience)
	}
	f.mu.Unlock()
	if err != nil {
		return nil, err
	}
	defer f.leave()
	defer jobs.Waiting(ctx)()
	timer := time.NewTimer(patience)
	defer timer.Stop()
	select {
	case <-flight.done:
		return flight.content, flight.err
	case <-timer.C:
		return nil, errSlow
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// join returns the flight for a run. leave must follow.
func (f *fetcher) join(run *query.Run) (*flight, error) {
	now := time.Now()
	for _, other := range f.flights {
		if f.failure == nil && now.Sub(other.began) > shortPatience && f.answered.Before(other.began) {
			f.failure = errSlow
		}
	}
	joined := f.flights[run.Object]
	switch {
	case f.ctx.Err() != nil:
		return nil, tidemark.ErrStopping
	case f.failure != nil && now.Sub(f.launched) < probeEvery:
		return nil, f.failure
	case f.waiters >= maxWaiters || joined == nil && len(f.flights) >= maxFlights:
		return nil, errBusy
	case joined == nil:
		joined = &flight{began: now, done: make(chan struct{})}
		f.flights[run.Object], f.launched = joined, now
		go f.fly(run, joined)
	}
	f.waiters++
	return joined, nil
}

func (f *fetcher) leave() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.waiters--
}

func (f *fetcher) fly(run *query.Run, own *flight) {
	own.content, own.err = f.load(f.ctx, run)
	f.mu.Lock()
	defer f.mu.Unlock()
	defer close(own.done)
	delete(f.flights, run.Object)
	if IsOutage(own.err) {
		if f.answered.Before(own.began) {
			f.failure = own.err
		}
		return
	}
	f.failure, f.answered = nil, time.Now()
	if own.err != nil {
		return
	}
	f.cached[run.Object] = f.recent.PushFront(own.content)
	for f.used += sizeOf(own.content); f.used > f.limit; {
		oldest := f.recent.Remove(f.recent.Back()).(*query.RunContent)
		delete(f.cached, oldest.Run.Object)
		f.used -= sizeOf(oldest)
	}
}

func sizeOf(c *query.RunContent) int64 {
	const overhead = 512 // the run, its place in the map and in the list
	return int64(cap(c.Encoded)+cap(c.Records)*int(unsafe.Sizeof(query.RunRecord{}))) + overhead
}

func (f *fetcher) cacheBytes() int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.used
}
