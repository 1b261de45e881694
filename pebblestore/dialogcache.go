package pebblestore

import (
	"strings"
	"sync"

	"tidemark"
	"tidemark/internal/query"
)

// dialogCache keeps what was derived from all dialogs of a user: totals and orders. A read brings that up to date as a
// device does, so the writer does not know of the cache.
type dialogCache struct {
	mu           sync.Mutex
	users        map[tidemark.Principal]*userCache
	bytes, limit int64
}

// userCache is locked while a read uses it.
type userCache struct {
	mu      sync.Mutex
	derived []*derived
	devices knownDevices
	// spills are those of the store.
	spills *journalSpills
	// bytes is its part of dialogCache.bytes, under that lock.
	bytes int64
}

// derivedKey says what was derived, and for which scope.
type derivedKey struct {
	kind           derivedKind
	prefix, rights string
}

type derivedKind byte

const (
	ofTotals derivedKind = iota
	ofDialogs
	ofAllDialogs
	ofCursors
)

// derived has a tally or a ranking, as of a point.
type derived struct {
	key     derivedKey
	point   query.DialogPoint
	tally   tally
	ranking ranking
}

// maxDerived bounds the scopes of a user, since a caller chooses its prefix.
const maxDerived = 8

// derive returns what belongs to a key, after update has seen the timelines that have changed.
func (c *userCache) derive(u *userView, key derivedKey, update func(*derived, []uint64) error) (*derived, error) {
	d := c.find(key)
	if d.point == u.now() {
		return d, nil
	}
	if !u.reaches(d.point) || !isUser(u.user) { // a device has no journal
		*d = derived{key: key}
	}
	numbers, err := u.candidatesOf(d)
	if err == nil {
		err = update(d, numbers)
	}
	d.point = u.now()
	if err != nil {
		*d = derived{key: key}
	}
	return d, err
}

// candidatesOf returns the timelines that an update must see. The first update of a narrow prefix goes by the timelines
// with that prefix, so it does not cost all dialogs of the user.
func (u *userView) candidatesOf(d *derived) (numbers []uint64, err error) {
	if left := u.journal.dialogs / 4; d.point.Index == 0 && d.key.prefix != "" && left > 0 {
		prefix := appendHeadKey(nil, tidemark.TimelineID(d.key.prefix))
		err = u.view.scan(prefix, prefix, func(key, record []byte) (bool, error) {
			h, _, err := decodeSummarized(key, record)
			if left--; !h.Deleted {
				numbers = append(numbers, h.Number)
			}
			return left > 0, err
		})
		if err != nil || left > 0 {
			return numbers, err
		}
	}
	numbers, _, err = u.changedSince(d.point, 0, unlimited)
	return numbers, err
}

func (c *userCache) find(key derivedKey) *derived {
	for _, d := range c.derived {
		if d.key == key {
			return d
		}
	}
	d := &derived{key: key}
	c.derived = append([]*derived{d}, c.derived[:min(len(c.derived), maxDerived-1)]...)
	return d
}

// size is about the memory of the cache, with the room that maps leave.
func (c *userCache) size() int64 {
	const userBytes, derivedBytes, shareBytes, placeBytes = 168, 448, 52, 88
	size := userBytes + c.devices.size()
	for _, d := range c.derived {
		size += derivedBytes + len(d.key.prefix) + shareBytes*len(d.tally.shares) + placeBytes*len(d.ranking.sorted)
	}
	return int64(size)
}

func (c *dialogCache) of(user tidemark.Principal) *userCache {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.users == nil {
		c.users = make(map[tidemark.Principal]*userCache)
	}
	cache := c.users[user]
	if cache == nil {
		cache = &userCache{}
		c.users[tidemark.Principal(strings.Clone(string(user)))] = cache
	}
	return cache
}

// release unlocks the cache of a user, and makes room for it by dropping random others.
func (c *dialogCache) release(user tidemark.Principal, cache *userCache) {
	defer cache.mu.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.users[user] != cache {
		return
	}
	size := cache.size() + int64(len(user))
	c.bytes += size - cache.bytes
	cache.bytes = size
	for name, other := range c.users {
		if c.bytes <= c.limit {
			break
		}
		if other != cache {
			c.bytes -= other.bytes
			delete(c.users, name)
		}
	}
}

// clear is called when a snapshot was installed.
func (c *dialogCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.users = nil
	c.bytes = 0
}

// cacheReader gives each user a view of the last commit. That is not older than the user's cache, and finds heads in
// the writer's memory. One view serves many users while nothing is committed.
type cacheReader struct {
	sight sight
	view  *view
}

func (r *cacheReader) with(user tidemark.Principal, read func(*view, *userCache) error) (err error) {
	all := &r.sight.store.dialogs
	cache := all.of(user)
	if !cache.mu.TryLock() {
		r.close() // nobody waits while it holds a view
		cache.mu.Lock()
	}
	defer all.release(user, cache)
	cache.spills = &r.sight.store.writer.spills
	if r.view == nil || r.view.index != r.sight.store.Applied().Index {
		r.close()
		if r.view, err = r.sight.view(); err != nil {
			return err
		}
	}
	return read(r.view, cache)
}

func (r *cacheReader) close() {
	if r.view != nil {
		r.view.close()
		r.view = nil
	}
}

// withUser calls read with a view of a user's dialogs, and its cache.
func (s sight) withUser(user tidemark.Principal, read func(*userView, *userCache) error) error {
	reader := cacheReader{sight: s}
	defer reader.close()
	return reader.with(user, func(v *view, cache *userCache) error {
		u, err := v.openUser(user, cache.spills)
		if err != nil {
			return err
		}
		return read(u, cache)
	})
}
