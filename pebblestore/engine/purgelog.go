package engine

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark/internal/files/durable"
)

// The file PURGE has the ranges that are still to be purged. A flush appends those of its memtable, and syncs them,
// before its table counts. Those of a memtable that a crash takes are named again when the caller's log is applied.
// The file has one record or more:
//
//	length u32  crc32c u32    of the rest
//	generation u64  since i64, in nanoseconds, or 0  bytes u64  all u8
//	ranges until the end: start text  end text
//
// A file that is missing, empty, damaged or of another generation says nothing, so all keys of Layout.Purged are
// searched.
const purgeName = "PURGE"

const (
	purgeFrameBytes = 4 + 4
	purgeHeadBytes  = 8 + 8 + 8 + 1
	// maxPurgeBytes bounds the ranges that wait, because a sweep has all of them in memory.
	maxPurgeBytes = 16 << 20
)

// purgeRecord is what some batches have to purge.
type purgeRecord struct {
	backlog
	// encoded has the ranges as in the file.
	encoded []byte
}

func (r *purgeRecord) addRange(next Range) {
	for _, key := range [][]byte{next.Start, next.End} {
		r.encoded = append(binary.AppendUvarint(r.encoded, uint64(len(key))), key...)
	}
}

func (r *purgeRecord) join(more *purgeRecord) {
	r.add(more.backlog)
	r.encoded = append(r.encoded, more.encoded...)
}

func (r *purgeRecord) encode(generation uint64) []byte {
	var since int64
	if !r.since.IsZero() {
		since = r.since.UnixNano()
	}
	var all byte
	if r.all {
		all = 1
	}
	b := make([]byte, purgeFrameBytes, purgeFrameBytes+purgeHeadBytes+len(r.encoded))
	b = binary.BigEndian.AppendUint64(b, generation)
	b = binary.BigEndian.AppendUint64(b, uint64(since))
	b = binary.BigEndian.AppendUint64(b, r.bytes)
	b = append(append(b, all), r.encoded...)
	binary.BigEndian.PutUint32(b, uint32(len(b)-purgeFrameBytes))
	binary.BigEndian.PutUint32(b[4:], crc32.Checksum(b[purgeFrameBytes:], castagnoli))
	return b
}

// parsePurges returns what a file says. If ok is false, that is only its beginning.
func parsePurges(file []byte, generation uint64) (sum backlog, ranges []Range, ok bool) {
	for len(file) >= purgeFrameBytes {
		size := int64(binary.BigEndian.Uint32(file))
		if size < purgeHeadBytes || size > int64(len(file)-purgeFrameBytes) {
			break
		}
		record := file[purgeFrameBytes:][:size]
		if crc32.Checksum(record, castagnoli) != binary.BigEndian.Uint32(file[4:]) ||
			binary.BigEndian.Uint64(record) != generation {
			break
		}
		more := backlog{bytes: binary.BigEndian.Uint64(record[16:]), all: record[24] != 0}
		if since := int64(binary.BigEndian.Uint64(record[8:])); since != 0 {
			more.since = time.Unix(0, since)
		}
		sum.add(more)
		if ranges, ok = parseRanges(ranges, record[purgeHeadBytes:]); !ok {
			break
		}
		file = file[purgeFrameBytes+size:]
	}
	return sum, ranges, ok && len(file) == 0
}

func parseRanges(ranges []Range, encoded []byte) ([]Range, bool) {
	for len(encoded) > 0 {
		var keys [2][]byte
		for i := range keys {
			size, n := binary.Uvarint(encoded)
			if n <= 0 || size > uint64(len(encoded)-n) {
				return ranges, false
			}
			keys[i] = encoded[n:][:size:size]
			encoded = encoded[n+int(size):]
		}
		ranges = append(ranges, Range{keys[0], keys[1]})
	}
	return ranges, true
}

// purgeLog is the file PURGE. It is safe for concurrent use.
type purgeLog struct {
	fs   FS
	path string
	// off says that nothing is purged by itself. There is no file then, because it would only grow.
	off bool
	// limit is the size from which the records that wait are condensed.
	limit int64

	// mu guards the fields below.
	mu         sync.Mutex
	generation uint64
	// The first taken of the size bytes belong to the purge that runs.
	size, taken int64
	// unwritten is the content that the file should have, if writing it has failed.
	unwritten []byte
}

// open returns what is to be purged. empty says that the store has never had anything.
func (l *purgeLog) open(generation uint64, empty bool) (backlog, error) {
	l.generation = generation
	if l.off {
		if err := l.fs.Remove(l.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return backlog{}, err
		}
		return backlog{}, nil
	}
	file, err := l.content()
	if err != nil {
		return backlog{}, err
	}
	sum, _, ok := parsePurges(file, generation)
	if ok {
		l.size = int64(len(file))
		return sum, nil
	}
	if !empty {
		sum.add(backlog{since: time.Now(), all: true})
	}
	l.restart(generation, sum)
	return sum, nil
}

func (l *purgeLog) content() ([]byte, error) {
	if l.unwritten != nil {
		return l.unwritten, nil
	}
	file, err := l.fs.Open(l.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	content, err := io.ReadAll(file)
	return content, errors.Join(err, file.Close())
}

// restart begins the file of a generation. A failure loses nothing: the file before does not count for this
// generation, and the next write tries again.
func (l *purgeLog) restart(generation uint64, first backlog) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.generation = generation
	l.taken = 0
	if !l.off {
		_ = l.replace((&purgeRecord{backlog: first}).encode(generation))
	}
}

func (l *purgeLog) replace(content []byte) error {
	l.size = int64(len(content))
	l.unwritten = content
	if err := durable.WriteFileFS(durableFS{l.fs}, l.path, content); err != nil {
		return wrapDiskFull(fmt.Errorf("note what is to be erased: %w", err))
	}
	l.unwritten = nil
	return nil
}

// append adds a record durably, unless its generation was replaced.
func (l *purgeLog) append(generation uint64, r *purgeRecord) error {
	if len(r.encoded) == 0 || l.off {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if generation != l.generation {
		return nil
	}
	if err := l.write(r.encode(generation)); err != nil {
		return err
	}
	if l.size-l.taken > l.limit {
		_ = l.condense() // the old file and the new one both cover all ranges, and the next append tries again
	}
	return nil
}

// condense replaces the records that wait by one of half the limit, which covers all their keys. Wider ranges cost the
// sweep more reads, but do not bring it forward.
func (l *purgeLog) condense() error {
	file, err := l.content()
	if err != nil || int64(len(file)) < l.taken {
		return err
	}
	sum, ranges, ok := parsePurges(file[l.taken:], l.generation)
	if !ok {
		sum.add(backlog{since: time.Now(), all: true})
	}
	record := purgeRecord{backlog: sum}
	for ranges = joinRanges(ranges); ; ranges = widenRanges(ranges) {
		record.encoded = record.encoded[:0]
		for _, r := range ranges {
			record.addRange(r)
		}
		if int64(len(record.encoded)) <= l.limit/2 || len(ranges) == 1 {
			return l.replace(slices.Concat(file[:l.taken], record.encode(l.generation)))
		}
	}
}

func (l *purgeLog) write(record []byte) error {
	if l.unwritten != nil {
		return l.replace(append(l.unwritten, record...))
	}
	file, err := l.fs.OpenReadWrite(l.path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	if _, err = file.WriteAt(record, l.size); err == nil {
		err = file.Sync()
	}
	l.size += int64(len(record))
	return errors.Join(err, file.Close())
}

// take gives the ranges of a generation to a purge, until drop or giveBack. It waits for a flush, whose
// ranges are in the file before its table hides their values.
func (l *purgeLog) take(g *generation) ([]Range, error) {
	if l.off {
		return g.layout.purged(), nil
	}
	g.flushing.Lock()
	defer g.flushing.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	if g.number != l.generation {
		return nil, context.Canceled // an install is about to interrupt the purge
	}
	file, err := l.content()
	if err != nil {
		return nil, err
	}
	sum, ranges, ok := parsePurges(file, g.number)
	if sum.all || !ok {
		ranges = append(ranges, g.layout.purged()...)
	}
	l.taken = l.size
	return ranges, nil
}

// giveBack leaves what was taken and not dropped to the next purge.
func (l *purgeLog) giveBack() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.taken = 0
}

// drop removes the ranges that were taken.
func (l *purgeLog) drop(generation uint64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.off || generation != l.generation {
		return nil
	}
	file, err := l.content()
	if err != nil {
		return err
	}
	rest := bytes.Clone(file[min(l.taken, int64(len(file))):])
	l.taken = 0
	if len(rest) == 0 {
		rest = new(purgeRecord).encode(generation)
	}
	return l.replace(rest)
}
