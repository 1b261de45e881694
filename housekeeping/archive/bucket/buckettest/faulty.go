package buckettest

import (
	"bytes"
	"context"
	"errors"
	"io"
	"iter"
	"slices"
	"sync"

	"tidemark/housekeeping/archive/bucket"
)

// Op is a kind of request.
type Op int

// Each method of a bucket is a kind.
const (
	Put Op = iota
	Get
	List
	Delete
	Check
	ops
)

// Fault is what goes wrong with a request.
type Fault int

const (
	// None lets requests through.
	None Fault = iota
	// Fail returns ErrInjected, and does nothing.
	Fail
	// Hang waits until the context ends, or until the fault is replaced. The new fault then applies.
	Hang
	// LoseAnswer carries the request out, and returns ErrAnswerLost. A listing ends so after its first object.
	LoseAnswer
	// Drop acknowledges a Put, and stores nothing. It affects no other kind.
	Drop
	// Damage flips a bit of what a Put stores, or of what a Get returns. It affects no other kind.
	Damage
)

// The errors of the faults.
var (
	ErrInjected   = errors.New("injected failure of the bucket")
	ErrAnswerLost = errors.New("injected loss of the bucket's answer")
)

// Faulty wraps a bucket, counts its requests, and injects faults. It is safe for concurrent use.
type Faulty struct {
	// Bucket is the wrapped bucket. Requests to it are not counted, and meet no faults.
	bucket.Bucket

	mu      sync.Mutex
	faults  [ops]Fault
	counts  [ops]int
	deleted []string
	observe func(op Op, name string)
	// changed is closed and replaced by Set.
	changed chan struct{}
}

// NewFaulty returns a wrapper without faults. For a bubble of testing/synctest, call it inside.
func NewFaulty(b bucket.Bucket) *Faulty { return &Faulty{Bucket: b, changed: make(chan struct{})} }

// Set sets the fault of some kinds of requests, or of all if none is named. Set(None) lifts all faults.
func (f *Faulty) Set(fault Fault, kinds ...Op) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for op := range ops {
		if len(kinds) == 0 || slices.Contains(kinds, op) {
			f.faults[op] = fault
		}
	}
	close(f.changed)
	f.changed = make(chan struct{})
}

// Count returns how many requests of some kinds have begun, or of all if none is named.
func (f *Faulty) Count(kinds ...Op) (n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for op := range ops {
		if len(kinds) == 0 || slices.Contains(kinds, op) {
			n += f.counts[op]
		}
	}
	return n
}

// Deleted returns the names of all deletes that were carried out, in order.
func (f *Faulty) Deleted() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.deleted)
}

// Observe sets a function that each request calls before it meets its fault. It may block, and may call Set.
func (f *Faulty) Observe(observe func(op Op, name string)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.observe = observe
}

// begin returns the fault of a request, or an error if the request is not to be carried out.
func (f *Faulty) begin(ctx context.Context, op Op, name string) (Fault, error) {
	f.mu.Lock()
	f.counts[op]++
	observe := f.observe
	f.mu.Unlock()
	if observe != nil {
		observe(op, name)
	}
	for {
		f.mu.Lock()
		fault := f.faults[op]
		changed := f.changed
		f.mu.Unlock()
		if fault == Fail {
			return fault, ErrInjected
		}
		if fault != Hang {
			return fault, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fault, ctx.Err()
		}
	}
}

func (fault Fault) answer(err error) error {
	if fault == LoseAnswer {
		return ErrAnswerLost
	}
	return err
}

func damaged(content io.Reader) (io.Reader, error) {
	data, err := io.ReadAll(content)
	if len(data) > 0 {
		data[len(data)/2] ^= 1
	}
	return bytes.NewReader(data), err
}

// Put implements bucket.Bucket.
func (f *Faulty) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	fault, err := f.begin(ctx, Put, name)
	switch fault {
	case Drop:
		_, err = io.Copy(io.Discard, content)
		return err
	case Damage:
		content, err = damaged(content)
	}
	if err != nil {
		return err
	}
	return fault.answer(f.Bucket.Put(ctx, name, content, size))
}

// Get implements bucket.Bucket.
func (f *Faulty) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	fault, err := f.begin(ctx, Get, name)
	if err := fault.answer(err); err != nil {
		return nil, err
	}
	content, err := f.Bucket.Get(ctx, name)
	if err != nil || fault != Damage {
		return content, err
	}
	defer content.Close()
	changed, err := damaged(content)
	return io.NopCloser(changed), err
}

// Delete implements bucket.Bucket.
func (f *Faulty) Delete(ctx context.Context, name string) error {
	fault, err := f.begin(ctx, Delete, name)
	if err != nil {
		return err
	}
	if err = f.Bucket.Delete(ctx, name); err == nil {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.deleted = append(f.deleted, name)
	}
	return fault.answer(err)
}

// List implements bucket.Bucket.
func (f *Faulty) List(ctx context.Context, prefix string) iter.Seq2[bucket.Object, error] {
	return func(yield func(bucket.Object, error) bool) {
		fault, err := f.begin(ctx, List, prefix)
		if err == nil {
			for object, err := range f.Bucket.List(ctx, prefix) {
				if !yield(object, err) || err != nil {
					return
				}
				if fault == LoseAnswer {
					break
				}
			}
		}
		if err := fault.answer(err); err != nil {
			yield(bucket.Object{}, err)
		}
	}
}

// Folders implements bucket.Bucket. It counts as a List with the name "/".
func (f *Faulty) Folders(ctx context.Context) ([]string, error) {
	fault, err := f.begin(ctx, List, "/")
	if err := fault.answer(err); err != nil {
		return nil, err
	}
	return f.Bucket.Folders(ctx)
}

// Check implements bucket.Bucket.
func (f *Faulty) Check(ctx context.Context) error {
	fault, err := f.begin(ctx, Check, "")
	if err != nil {
		return err
	}
	return fault.answer(f.Bucket.Check(ctx))
}
