package pebblestore

import (
	"encoding/binary"
	"slices"
	"sort"

	"tidemark"
	"tidemark/internal/query"
)

// The change feed is bounded by a number of log entries. From DialogLevel on, only those count that have changed more
// than dialogs, so acknowledgements do not use up the room of messages. Each record has the count so far: its ordinal.
// A record from below that level has its log index as its ordinal.

// countedChangesVersion is the version of a record of changes that has its ordinal.
const countedChangesVersion = 2

// allEntriesFactor times the bound is that of all log entries, so acknowledgements alone cannot fill a disk.
const allEntriesFactor = 32

var keyFeedCount = []byte{tableFeedCount}

// feedCount returns the ordinal of the newest record, and false if no record has had one.
func (v *rows) feedCount() (uint64, bool, error) {
	record, found, err := v.find(keyFeedCount)
	if !found {
		return 0, false, err
	}
	d := decoder{rest: record}
	count := d.u64()
	return count, true, d.finish(keyFeedCount)
}

// nextOrdinal returns that of the record of a log entry, or 0 below DialogLevel.
func (b *Batch) nextOrdinal(index uint64, runs []query.ChangeRun) uint64 {
	if b.Level() < DialogLevel {
		return 0
	}
	count, found, err := b.view.feedCount()
	b.fail(err)
	switch {
	case !found:
		count = index
	case slices.ContainsFunc(runs, func(r query.ChangeRun) bool { return r.Kind != tidemark.ChangeDialog }):
		count++
	default:
		return count
	}
	b.engine.Set(keyFeedCount, binary.BigEndian.AppendUint64(b.value[:0], count))
	return count
}

// changesHeader reads what a record of changes begins with.
func (d *decoder) changesHeader(key []byte) (now tidemark.Time, ordinal uint64, err error) {
	version, err := d.versionUpTo(countedChangesVersion, key)
	if err != nil {
		return 0, 0, err
	}
	now = d.time()
	if ordinal, _ = splitChangeKey(key); version == countedChangesVersion {
		ordinal = d.uvarint()
	}
	if d.bad {
		return 0, 0, damaged(key, "record is malformed")
	}
	return now, ordinal, nil
}

// firstWithRoom returns the log index from which on a feed that starts at first has at most maxEntries that count.
func (v *view) firstWithRoom(first, maxEntries uint64) (uint64, error) {
	count, found, err := v.feedCount()
	switch {
	case err != nil || maxEntries == 0 || v.index+1-first <= maxEntries:
		return first, err
	case !found:
		return v.index - maxEntries + 1, nil
	}
	if (v.index+1-first)/allEntriesFactor >= maxEntries {
		first = v.index + 1 - maxEntries*allEntriesFactor
	}
	hasRoom := func(offset int) bool {
		ordinal := count
		if err == nil {
			from := appendChangeKey(nil, first+uint64(offset))
			err = v.scanSeries(from, func(key, record []byte) (_ bool, err error) {
				_, ordinal, err = (&decoder{rest: record}).changesHeader(key)
				return false, err
			})
		}
		return count-ordinal < maxEntries
	}
	if hasRoom(0) {
		return first, err
	}
	offset := sort.Search(int(v.index+1-first), hasRoom)
	return first + uint64(offset), err
}
