package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/blevesearch/bleve/v2/index/scorch"
)

// errIndexFails is wrapped by each error of Bleve's background work. A full disk is the usual cause.
var errIndexFails = errors.New("the index cannot write its files")

// The kinds of background work. The first two are Bleve's names of its goroutines.
const (
	persisting = "persister"
	merging    = "merger"
	purging    = "purge"
)

const (
	// stallPatience is how long a caller waits for Bleve while its work fails.
	stallPatience = time.Second
	// maxRetryPause bounds the pause after a failure of the index.
	maxRetryPause = time.Minute
)

// nextPause returns the pause after another failure. It grows quickly, because each attempt may fill the disk.
func nextPause(last, limit time.Duration) time.Duration { return min(max(4*last, retryPause), limit) }

// background follows the goroutines of one open Bleve index. They report a failure only to a callback, and then repeat
// the work without a pause.
type background struct {
	logger *slog.Logger
	// tidy has Bleve remove the files that a failed merge has left. It does not block.
	tidy func()
	// panicked receives the error of a goroutine that has ended.
	panicked chan<- error
	// closing is closed when Bleve begins to close.
	closing chan struct{}
	// forced is closed when the last ForceMerge has returned; nil before the first. It belongs to index.merge.
	forced chan struct{}

	mu      sync.Mutex
	failing map[string]failure
	// abandon is set while the merger works for a purge, and ends that purge.
	abandon context.CancelCauseFunc
	// overdue is closed when the last write that nobody waits for any more is durable; nil if there was none.
	overdue chan struct{}
}

type failure struct {
	err   error
	pause time.Duration
}

// callbacks is the name under which Bleve knows the two functions below.
const callbacks = "tidemark"

// backgrounds has each open index twice: Bleve gives one callback the path of the store, and the other the engine.
var backgrounds sync.Map

func init() {
	scorch.RegistryAsyncErrorCallbacks[callbacks] = func(err error, path string) {
		if b, ok := backgrounds.Load(path); ok {
			b.(*background).onError(err)
		}
	}
	scorch.RegistryEventCallbacks[callbacks] = func(event scorch.Event) bool {
		if b, ok := backgrounds.Load(event.Scorch); ok {
			b.(*background).onEvent(event.Kind)
		}
		return true
	}
}

func (b *background) onEvent(kind scorch.EventKind) {
	switch kind {
	case scorch.EventKindCloseStart:
		close(b.closing)
	case scorch.EventKindPreMergeCheck:
		b.mergesFor(nil)
	case scorch.EventKindMergerProgress:
		b.succeeded(merging)
	case scorch.EventKindPersisterProgress:
		b.succeeded(persisting)
	}
}

// onError runs in the goroutine that has failed, which repeats its work when onError returns.
func (b *background) onError(cause error) {
	var work string
	if known, ok := errors.AsType[*scorch.ScorchError](cause); ok {
		work = known.Source
	}
	b.mu.Lock()
	abandon := b.abandon
	b.mu.Unlock()
	switch {
	case errors.Is(cause, scorch.ErrAsyncPanic):
		err := fmt.Errorf("%w; run `tidemark search rebuild` if it happens again", b.failed(work, cause).err)
		if work != merging && work != persisting {
			panic(err) // each write would now hang with its locks, and so would closing
		}
		select {
		case b.panicked <- err:
		default:
		}
	case !errors.Is(cause, scorch.ErrPersist):
		b.logger.Warn("cannot remove old files of the index", "error", cause)
	case work == merging && abandon != nil:
		b.tidy()
		abandon(b.failed(purging, cause).err)
	default:
		if work == merging {
			b.tidy()
		}
		select {
		case <-time.After(b.failed(work, cause).pause):
		case <-b.closing:
		}
	}
}

func (b *background) mergesFor(abandon context.CancelCauseFunc) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.abandon = abandon
}

func (b *background) failed(work string, cause error) failure {
	b.logger.Error("the index cannot write its files; check the free space of its disk", "work", work, "error", cause)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.failing[work] = failure{
		err: fmt.Errorf("%w: %w", errIndexFails, cause), pause: nextPause(b.failing[work].pause, maxRetryPause),
	}
	return b.failing[work]
}

func (b *background) succeeded(work string) {
	b.mu.Lock()
	_, failed := b.failing[work]
	delete(b.failing, work)
	b.mu.Unlock()
	if failed {
		b.logger.Info("the index writes its files again", "work", work)
	}
}

// errorOf returns an error if the last attempt at one of these kinds of work has failed.
func (b *background) errorOf(works ...string) (err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, work := range works {
		err = cmp.Or(err, b.failing[work].err)
	}
	return err
}

// await waits until done is closed, unless it is nil. It gives up while one of Bleve's goroutines fails: each of them
// can hold up the other.
func (b *background) await(ctx context.Context, done <-chan struct{}) error {
	for done != nil {
		select {
		case <-done:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(stallPatience):
			if err := b.errorOf(persisting, merging); err != nil {
				return err
			}
		}
	}
	return nil
}

// awaitWrite calls write, and waits until that has called durable. After errIndexFails, the write can still become
// durable. Until then no other one begins, since Bleve would keep them all in memory.
func (b *background) awaitWrite(write func(durable func(error)) error) error {
	b.mu.Lock()
	overdue := b.overdue
	b.mu.Unlock()
	if err := b.await(context.Background(), overdue); err != nil {
		return err
	}
	done := make(chan struct{})
	if err := write(func(error) { close(done) }); err != nil { // Bleve calls it only after a success
		return err
	}
	err := b.await(context.Background(), done)
	if err != nil {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.overdue = done
	}
	return err
}
