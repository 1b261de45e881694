package pebblestore

import (
	"math"
	"slices"
	"strings"
	"sync"

	"tidemark"
)

// threadChange says what a reader must count again. Without a root and a revised message, that is everything.
type threadChange struct {
	// revised is a message whose tags have changed.
	root, revised tidemark.SeqID
	// index is the applied index from which on views have the change.
	index uint64
}

// threadNote is a change for one user, or with the zero user for all users of a timeline.
type threadNote struct {
	userThreads
	threadChange
}

// noteThread must be called for each write that changes a threadTally, except for those that raise its beginning.
func (b *Batch) noteThread(of userThreads, c threadChange) {
	b.threadNotes = append(b.threadNotes, threadNote{of, c})
}

// threadCache keeps the tallies of readers with many unread threads. Other users decide how many those are, so no
// frequent read may count them all. The writer only queues its changes, and the next read applies those that its view
// has. It is safe for concurrent use.
type threadCache struct {
	mu         sync.Mutex
	byUser     map[userThreads][]*cachedThreads
	byTimeline map[uint64]map[*cachedThreads]struct{}
	// changed has the applied index of each timeline's last change. Timelines share slots.
	changed      [1 << 10]uint64
	bytes, limit int64
}

type cachedThreads struct {
	keys   userThreads
	reader tidemark.ReaderID

	mu    sync.Mutex
	tally threadTally

	// threadCache.mu guards these. The tally and the changes serve views from the applied index since on. lost says
	// that changes up to there are missing. With more than room changes, counting everything is cheaper.
	since         uint64
	changes       []threadChange
	room          int
	bytes         int64
	lost, dropped bool
}

// maxCachedReaders bounds the tallies of one user in one timeline. Each of its devices has a read mark of its own.
const maxCachedReaders = 8

// withTally calls use with the reader's tally, which use must not keep.
func (k *counting) withTally(use func(*threadTally) error) error {
	v := k.view
	if v.store == nil {
		return new(threadTally).serve(k, nil, use)
	}
	cache := &v.store.threads
	e := cache.find(k.keys, k.cursor.Reader)
	if e == nil {
		var t threadTally
		err := t.serve(k, nil, use)
		if err == nil && t.isCostly() {
			reader := tidemark.ReaderID(strings.Clone(string(k.cursor.Reader)))
			cache.add(&cachedThreads{keys: k.keys, reader: reader, tally: t, since: v.index})
		}
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	changes, serves := cache.take(e, v.index)
	if !serves {
		return new(threadTally).serve(k, nil, use)
	}
	err := e.tally.serve(k, changes, use)
	cache.release(e, err == nil && e.tally.isCostly())
	return err
}

func (t *threadTally) serve(k *counting, changes []threadChange, use func(*threadTally) error) error {
	if err := t.update(k, changes); err != nil {
		return err
	}
	return use(t)
}

func (c *threadCache) slot(number uint64) *uint64 { return &c.changed[number%uint64(len(c.changed))] }

// committing takes the notes of a batch that leads to an applied index, before any view has them.
func (c *threadCache) committing(notes []threadNote, index uint64) {
	if len(notes) == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range notes {
		n.index = index
		*c.slot(n.number) = index
		for _, e := range slices.Backward(c.byUser[n.userThreads]) { // a drop moves the later ones
			c.queue(e, n.threadChange)
		}
		if n.user == (userKey{}) {
			for e := range c.byTimeline[n.number] {
				c.queue(e, n.threadChange)
			}
		}
	}
}

func (c *threadCache) queue(e *cachedThreads, change threadChange) {
	switch {
	case change.root == 0 && change.revised == 0:
		c.drop(e) // it has a name, and no read follows the erasure of a user or the deletion of a timeline
	case len(e.changes) >= e.room:
		e.changes = nil
		e.lost = true
		e.since = change.index
	default:
		e.changes = append(e.changes, change)
	}
}

// find returns nil if a reader has no entry.
func (c *threadCache) find(keys userThreads, reader tidemark.ReaderID) *cachedThreads {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.byUser[keys] {
		if e.reader == reader {
			return e
		}
	}
	return nil
}

// add keeps an entry. If its timeline has changed during the count, the next read counts again, and misses nothing.
func (c *threadCache) add(e *cachedThreads) {
	c.mu.Lock()
	defer c.mu.Unlock()
	others := c.byUser[e.keys]
	if slices.ContainsFunc(others, func(other *cachedThreads) bool { return other.reader == e.reader }) {
		return
	}
	if len(others) == maxCachedReaders {
		c.drop(others[0])
	}
	if changed := *c.slot(e.keys.number); changed > e.since {
		e.lost = true
		e.since = changed
	}
	if c.byUser == nil {
		c.byUser = map[userThreads][]*cachedThreads{}
		c.byTimeline = map[uint64]map[*cachedThreads]struct{}{}
	}
	if c.byTimeline[e.keys.number] == nil {
		c.byTimeline[e.keys.number] = map[*cachedThreads]struct{}{}
	}
	c.byUser[e.keys] = append(c.byUser[e.keys], e)
	c.byTimeline[e.keys.number][e] = struct{}{}
	c.makeRoom(e)
}

// take returns the changes of an entry up to an applied index, or false if the entry cannot serve such a view. The
// caller holds e.mu.
func (c *threadCache) take(e *cachedThreads, index uint64) (changes []threadChange, serves bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e.dropped || index < e.since {
		return nil, false
	}
	changes, e.changes = e.changes, nil
	if later := slices.IndexFunc(changes, func(c threadChange) bool { return c.index > index }); later >= 0 {
		changes, e.changes = changes[:later], slices.Clone(changes[later:])
	}
	if len(changes) > 0 {
		e.since = changes[len(changes)-1].index
	}
	if e.lost {
		e.lost = false
		e.tally = threadTally{}
	}
	return changes, true
}

// release is called after a read has changed the tally of an entry. The caller holds e.mu.
func (c *threadCache) release(e *cachedThreads, keep bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case e.dropped:
	case keep:
		c.makeRoom(e)
	default:
		c.drop(e)
	}
}

// makeRoom counts the memory of an entry, and drops random others beyond the limit.
func (c *threadCache) makeRoom(e *cachedThreads) {
	const entryBytes, changeBytes, leastRoom = 320, 24, 16
	e.room = leastRoom + len(e.tally.threads) + e.tally.named/leastRoom
	bytes := e.tally.size() + int64(entryBytes+changeBytes*e.room)
	c.bytes += bytes - e.bytes
	e.bytes = bytes
	for _, entries := range c.byUser {
		if c.bytes <= c.limit {
			return
		}
		if entries[0] != e {
			c.drop(entries[0])
		}
	}
}

func (c *threadCache) drop(e *cachedThreads) {
	e.dropped = true
	c.bytes -= e.bytes
	c.byUser[e.keys] = slices.DeleteFunc(c.byUser[e.keys], func(other *cachedThreads) bool { return other == e })
	if len(c.byUser[e.keys]) == 0 {
		delete(c.byUser, e.keys)
	}
	if delete(c.byTimeline[e.keys.number], e); len(c.byTimeline[e.keys.number]) == 0 {
		delete(c.byTimeline, e.keys.number)
	}
}

// suspend is called before a change of the store that no notes describe. No entry serves a view until resume.
func (c *threadCache) suspend() { c.resume(math.MaxUint64) }

// resume drops all entries. New ones serve views from an applied index on.
func (c *threadCache) resume(index uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, entries := range c.byTimeline {
		for e := range entries {
			c.drop(e)
		}
	}
	for i := range c.changed {
		c.changed[i] = index
	}
}
