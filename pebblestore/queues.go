package pebblestore

import (
	"bytes"
	"sync"
	"sync/atomic"
)

// A queue is the keys with one prefix, which a job takes from the front. Each item that was taken leaves a tombstone
// until a compaction drops it, and a scan from the prefix would pass them all. So the store remembers where each queue
// begins. That is only a cache: a scan from there finds the same keys.

// queueFronts has the fronts of all queues. Commits move them back, and scans move them on.
type queueFronts struct {
	// changes counts the commits that have added items, and the installs. It grows under mu, after views show them.
	changes atomic.Uint64
	mu      sync.Mutex
	// installed is the value of changes after the last install.
	installed uint64
	byPrefix  map[string]*queueFront
}

type queueFront struct {
	// key is at most the first key of the queue in the last commit, or nil.
	key []byte
	// added is the least key that the changes after since have added, or nil. last is the last of those changes.
	added       []byte
	since, last uint64
}

// queueView is what a view knows of the queues. With the zero value, it scans each one from its prefix.
type queueView struct {
	fronts *queueFronts
	// changes counts those that the view certainly shows.
	changes uint64
	// ofBatch is set for the view of a batch. added has the least key that the batch has added to each queue.
	ofBatch bool
	added   map[string][]byte
}

// beforeView must be called before the view is opened.
func (f *queueFronts) beforeView() queueView { return queueView{fronts: f, changes: f.changes.Load()} }

// of is called with mu held.
func (f *queueFronts) of(prefix string) *queueFront {
	front := f.byPrefix[prefix]
	if front == nil {
		if f.byPrefix == nil {
			f.byPrefix = make(map[string]*queueFront)
		}
		front = &queueFront{since: f.installed}
		f.byPrefix[prefix] = front
	}
	return front
}

// committed is called after a commit, and before the next batch.
func (f *queueFronts) committed(added map[string][]byte) {
	if len(added) == 0 {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	change := f.changes.Add(1)
	for prefix, key := range added {
		front := f.of(prefix)
		if front.key != nil {
			front.key = leastKey(front.key, key)
		}
		front.added = leastKey(key, front.added)
		front.last = change
	}
}

// forget is called after an install, and before the next batch.
func (f *queueFronts) forget() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.installed = f.changes.Add(1)
	f.byPrefix = nil
}

func (f *queueFronts) start(prefix []byte) []byte {
	f.mu.Lock()
	defer f.mu.Unlock()
	if key := f.of(string(prefix)).key; key != nil {
		return key
	}
	return prefix
}

// found moves a front to the first key of a view that shows so many changes, but not past what was added since.
func (f *queueFronts) found(prefix, first []byte, changes uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch front := f.of(string(prefix)); {
	case changes < front.since:
	case changes < front.last:
		front.key = leastKey(first, front.added)
	default:
		*front = queueFront{key: first, since: changes}
	}
}

// leastKey returns the lesser key. b may be nil for none.
func leastKey(a, b []byte) []byte {
	if b != nil && bytes.Compare(b, a) < 0 {
		return b
	}
	return a
}

// afterQueue follows the prefix in a key that is greater than all items, which begin with a time or a number.
const afterQueue = "\xff\xff\xff\xff\xff\xff\xff\xff\xff"

// scanQueue is scan from the front of a queue. It may leave out items that a later commit has removed.
func (v *rows) scanQueue(prefix []byte, visit func(key, value []byte) (bool, error)) error {
	q := &v.queues
	if q.fronts == nil {
		return v.scan(prefix, prefix, visit)
	}
	from := leastKey(q.fronts.start(prefix), q.added[string(prefix)])
	if string(from[len(prefix):]) == afterQueue {
		// The queue is empty. A seek would pass the tombstones of the next queue in the same table.
		return nil
	}
	var first []byte
	err := v.scan(prefix, from, func(key, value []byte) (bool, error) {
		if first == nil {
			first = bytes.Clone(key)
		}
		return visit(key, value)
	})
	if err != nil || q.ofBatch { // a batch may be discarded
		return err
	}
	if first == nil {
		first = append(bytes.Clone(prefix), afterQueue...)
	}
	q.fronts.found(prefix, first, q.changes)
	return nil
}

// enqueue writes an item of the queue whose prefix is the first prefixBytes of the key. It keeps the key.
func (b *stage) enqueue(prefixBytes int, key, value []byte) {
	b.engine.Set(key, value)
	q := &b.view.queues
	if q.added == nil {
		q.added = make(map[string][]byte)
	}
	prefix := string(key[:prefixBytes])
	q.added[prefix] = leastKey(key, q.added[prefix])
}
