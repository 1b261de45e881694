package logstore

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
)

// Neither library removes the bytes of a deleted entry: raft-wal frees whole segments, which on a quiet node last for
// months, and bbolt only reuses pages. Both formats allow zeros in their place.

// scrub is Store.Scrub.
func (l *log) scrub() (before uint64, err error) {
	l.prune.Lock()
	defer l.prune.Unlock()
	l.write.Lock() // all entries are durable while it is held
	first, last := l.bounds()
	l.reading.Lock() // reads of deleted entries have ended
	release := func() {
		l.reading.Unlock()
		l.write.Unlock()
	}
	if l.o.Kind == WAL {
		release()
	} else {
		defer release() // an append would take free pages, and a read may see them
	}
	before = first
	err = l.stop.run("overwrite deleted entries", l.o.logPath(), func() (err error) {
		switch {
		case l.o.Kind == BoltDB:
			err = l.scrubBolt()
		case first != 0: // an empty log has a new segment
			before, err = l.scrubWAL(first, last)
		}
		return err
	})
	if first == 0 {
		before = math.MaxUint64
	}
	return before, err
}

// scrubWAL overwrites the entries before first in the oldest segment. It leaves the frames, by which entries are
// counted. It spares the last append of the last segment, whose checksum tells after a crash whether it is whole.
func (l *log) scrubWAL(first, last uint64) (before uint64, err error) {
	path := l.inner.fileOf(first)
	var base, id uint64
	if _, err := fmt.Sscanf(filepath.Base(path), "%020d-%016x.wal", &base, &id); err != nil {
		return 0, fmt.Errorf("no segment has entry %d: %w", first, err)
	}
	file, err := l.openScrubbed(path)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, file.close()) }()
	frames, _, err := newWALReader(io.NewSectionReader(file, 0, file.size), file.size)
	if err != nil {
		return 0, err
	}
	// A later segment exists only when the metadata calls this one sealed.
	sealed := l.inner.fileOf(math.MaxUint64) != path
	var batch []walFrame
	before = base
	for next := base; before < first; {
		frame, ok, err := frames.next()
		if err != nil || !ok {
			return before, errors.Join(err, corrupt(path, "the file ends before entry %d", next))
		}
		switch {
		case frame.kind == walEntry:
			if next < first && !allZero(frame.payload) {
				batch = append(batch, frame) // only the length of its payload is used
			}
			next++
		case frame.kind != walCommit:
		case next > last && !sealed:
			return before, nil
		default:
			for _, dead := range batch {
				if err := file.zero(dead.off+walFrameHead, int64(len(dead.payload))); err != nil {
					return before, err
				}
			}
			batch, before = batch[:0], min(next, first)
		}
	}
	return before, nil
}

// scrubBolt overwrites the pages that are not in use.
func (l *log) scrubBolt() (err error) {
	file, err := l.openScrubbed(l.o.logPath())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.close()) }()
	used := boltWalk{r: file, size: file.size, visit: func(string, []byte, []byte) error {
		l.stop.progress()
		return nil
	}}
	if err := used.run(); err != nil {
		return corrupt(file.Name(), "%v", err)
	}
	page := make([]byte, used.meta.pageSize)
	for id := range uint64(file.size) / used.meta.pageSize {
		if id < used.meta.pages && used.seen[id/64]&(1<<(id%64)) != 0 {
			continue
		}
		at := int64(id * used.meta.pageSize)
		if _, err = file.ReadAt(page, at); err == nil && !allZero(page) {
			err = file.zero(at, int64(len(page)))
		}
		if err != nil {
			return err
		}
		l.stop.progress()
	}
	return nil
}

func allZero(b []byte) bool { return bytes.Count(b, []byte{0}) == len(b) }

// scrubbedFile is a file of the log that is being overwritten.
type scrubbedFile struct {
	*os.File
	log  *log
	size int64
	// unsynced is how many bytes were written since the last sync.
	unsynced int64
}

// scrubSyncBytes bounds what one sync has to write. The syncs of appends wait for it.
const scrubSyncBytes = 4 << 20

func (l *log) openScrubbed(path string) (*scrubbedFile, error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &scrubbedFile{File: file, log: l, size: info.Size()}, nil
}

func (f *scrubbedFile) zero(at, size int64) error {
	for end := at + size; at < end; {
		n, err := f.WriteAt(zeros[:min(int64(len(zeros)), end-at)], at)
		f.log.o.Disk.Wrote(f.Name(), at, n)
		if err != nil {
			return err
		}
		at += int64(n)
	}
	if f.unsynced += size; f.unsynced < scrubSyncBytes {
		return nil
	}
	return f.sync()
}

func (f *scrubbedFile) sync() error {
	defer f.log.stop.progress()
	f.unsynced = 0
	return f.log.o.Disk.Sync(f.Name(), f.Sync)
}

func (f *scrubbedFile) close() (err error) {
	if f.unsynced > 0 {
		err = f.sync()
	}
	return errors.Join(err, f.Close())
}
