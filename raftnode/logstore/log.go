package logstore

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/planted"
)

// log is the raft.LogStore. It adds trailers, the mark, the cache and fail-stop to a backend, and
// keeps the first and last index in memory.
//
// It does not implement raft.MonotonicLogStore, although raft-wal does: raft would then delete the
// whole log after it installed a snapshot, including entries after the snapshot that this node has
// acknowledged. SnapshotInstalled does what such a store needs instead.
type log struct {
	o     Options
	inner backend
	mark  *mark
	stop  *failStop
	cache *cache
	// changed wakes syncMark.
	changed chan struct{}
	// removeFile is os.Remove, which tests replace.
	removeFile func(path string) error

	// write is held by everything except reads and prefix deletions.
	write writeLock
	// prune is held by deletions. It is taken before write.
	prune sync.Mutex
	// reading is held for reading while an entry is read from the backend, and by scrub.
	reading sync.RWMutex
	// mu guards the fields below. first and last are 0 while the log is empty; sum is the checksum
	// of entry last. A deletion also holds it while the cache forgets, because GetLog asks the cache first.
	mu          sync.RWMutex
	first, last uint64
	sum         uint32

	// unsynced holds the entries that storeUnsynced has written and not yet synced, or nil.
	unsynced atomic.Pointer[unsynced]
}

var _ raft.LogStore = (*log)(nil)

func (l *log) bounds() (first, last uint64) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.first, l.last
}

func (l *log) FirstIndex() (uint64, error) {
	first, _ := l.bounds()
	return first, l.stop.failed()
}

func (l *log) LastIndex() (uint64, error) {
	_, last := l.bounds()
	return last, l.stop.failed()
}

func (l *log) GetLog(index uint64, out *raft.Log) error {
	if err := l.stop.failed(); err != nil {
		return err
	}
	if l.cache.get(index, out) {
		return nil
	}
	l.reading.RLock()
	defer l.reading.RUnlock()
	if !l.holds(index) {
		return raft.ErrLogNotFound
	}
	return l.stop.run(fmt.Sprintf("read entry %d", index), l.o.logPath(), func() error {
		_, err := l.read(index, out)
		return err
	})
}

func (l *log) holds(index uint64) bool {
	first, last := l.bounds()
	return first != 0 && index >= first && index <= last
}

// read reads an entry of the log from disk and verifies it.
func (l *log) read(index uint64, out *raft.Log) (trailer, error) {
	var entry raft.Log
	err := l.inner.GetLog(index, &entry)
	if !l.holds(index) {
		return trailer{}, raft.ErrLogNotFound // deleted in the meantime
	}
	if err != nil {
		// This includes ErrLogNotFound: the log holds the entry.
		return trailer{}, corrupt(l.inner.fileOf(index), "entry %d: %v", index, err)
	}
	t, ok := cutTrailer(&entry)
	if !ok || entry.Index != index {
		return trailer{}, corrupt(l.inner.fileOf(index), "entry %d: checksum is wrong", index)
	}
	*out = entry
	return t, nil
}

func (l *log) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

func (l *log) StoreLogs(entries []*raft.Log) error {
	if len(entries) == 0 {
		return l.stop.failed()
	}
	l.write.Lock()
	defer l.write.Unlock()
	from, to := entries[0].Index, entries[len(entries)-1].Index
	start := time.Now()
	err := l.stop.run(fmt.Sprintf("append entries %d to %d", from, to), l.o.logPath(), func() error {
		return l.store(entries, l.plantedRaise())
	})
	if err != nil {
		return err
	}
	l.cache.add(entries)
	l.reportAppend(entries, start)
	return nil
}

func (l *log) reportAppend(entries []*raft.Log, start time.Time) {
	if l.o.OnAppend == nil {
		return
	}
	bytes := 0
	for _, entry := range entries {
		bytes += len(entry.Data)
	}
	l.o.OnAppend(len(entries), bytes, time.Since(start))
}

// store appends entries, and then calls raise with the new bounds of the log. The mark is written
// but not synced: syncMark does that soon, and the next append is a witness of this one.
func (l *log) store(entries []*raft.Log, raise func(first, last uint64, sum uint32) error) error {
	l.mu.RLock()
	first, last, sum := l.first, l.last, l.sum
	l.mu.RUnlock()
	next := last + 1
	if last == 0 {
		next = entries[0].Index
	}
	for _, entry := range entries {
		if entry.Index != next || next == 0 {
			return fmt.Errorf("entry %d cannot follow entry %d", entry.Index, next-1)
		}
		next++
	}
	synced := last
	if planted.Is(planted.EarlyAck) {
		synced = 0
	}
	withTrailers, sum := addTrailers(entries, sum, synced)
	if err := l.inner.StoreLogs(withTrailers); err != nil {
		return err
	}
	if first == 0 {
		first = entries[0].Index
	}
	last = entries[len(entries)-1].Index
	if err := raise(first, last, sum); err != nil {
		return err
	}
	l.mu.Lock()
	if l.last == 0 {
		l.first = first
	}
	l.last, l.sum = last, sum
	l.mu.Unlock()
	return nil
}

// raise notes the bounds of the log in the mark, without syncing it.
func (l *log) raise(first, last uint64, sum uint32) error {
	err := l.mark.raise(func(b *bounds) {
		if b.last == 0 {
			b.first = first
		}
		b.last, b.sum = last, sum
	})
	l.notifySyncer()
	return err
}

func (l *log) notifySyncer() {
	select {
	case l.changed <- struct{}{}:
	default:
	}
}

// syncMark syncs the mark MarkInterval after an append, once for all appends until then. It returns
// when stop is closed.
func (l *log) syncMark(stop <-chan struct{}) {
	for {
		select {
		case <-stop:
			return
		case <-l.changed:
		}
		wait := time.NewTimer(l.o.MarkInterval)
		select {
		case <-stop:
			wait.Stop()
			return
		case <-wait.C:
		}
		if l.plantedSync() != nil || l.stop.run("sync", l.mark.path, l.mark.sync) != nil {
			return
		}
	}
}
