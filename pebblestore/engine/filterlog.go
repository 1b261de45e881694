package engine

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Filling a filter reads all keys of its table, which takes minutes in a large store. So the file FILTERS has an image
// of the complete filters, and then the hashes of each later flush. savedfilters.go has its format.
//
// A filter that lacks a key would let a retry through. Two rules prevent that:
//
//   - Before its tables count, a flush has either appended its hashes or removed the file, durably.
//   - A start uses the file only if it leads without damage to the record that the database has.
//
// Otherwise the file is only a cache: whatever is wrong with it, the filters are filled anew.

const (
	savedFiltersName = "FILTERS"
	// nextFiltersName is the image that is being written. A start removes it with the tables of an unfinished flush.
	nextFiltersName = flushName + "-filters"
	// The image is replaced when the hashes take one of hashesShare parts of its size. More would slow down a start.
	hashesShare = 2
	// An image may take one of imageDiskShare parts of the free space. It must not fill the disk of the caller's log.
	imageDiskShare = 4
)

// filterLog is the file FILTERS. generation.flushing guards it once it is read.
type filterLog struct {
	fs      FS
	dir     string
	events  *events
	filters *filters
	// index and record are those of the last commit in the database.
	index  uint64
	record []byte
	// saved describes the file. It is nil unless the file is known to end with that commit.
	saved *savedFilters
}

func (l *filterLog) path() string { return l.fs.PathJoin(l.dir, savedFiltersName) }

// readFilters begins to read the saved filters. That takes seconds in a large store, and the node must vote and copy
// the log meanwhile.
func (g *generation) readFilters() {
	g.filters.loading.Add(1)
	g.loading.Go(func() {
		defer close(g.filtersRead)
		defer g.filters.loading.Add(-1)
		g.filterLog.read()
		g.loadSmallFilters()
	})
}

// read completes the filters that the file has for the database, and leaves the others empty.
func (l *filterLog) read() {
	file, err := l.fs.Open(l.path())
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	var saved *savedFilters
	if err == nil {
		saved, err = l.filters.read(steppedReader{file, l.events}, l.record)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		l.filters.empty()
		err = errors.Join(err, l.remove()) // if this fails, the next flush removes the file
		l.events.log.Info("the saved filters are not used; they are filled anew", "file", l.path(), "reason", err)
		return
	}
	for _, table := range saved.tables {
		l.filters.complete(table)
	}
	// A longer file has a part of a flush that a crash has interrupted.
	if info, err := l.fs.Stat(l.path()); err == nil && info.Size() == saved.size {
		l.saved = saved
	}
}

// remove removes the file durably, if there is one.
func (l *filterLog) remove() error {
	l.saved = nil
	err := l.fs.Remove(l.path())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("remove the saved filters: %w", err)
	}
	return syncDir(l.fs, l.dir)
}

// beforeIngest makes sure that no start takes filters without the keys of a memtable. After an error, its tables must
// not be ingested.
func (l *filterLog) beforeIngest(m *memtable) error {
	// Commits with one index may have the same record. A start could not tell their states apart.
	if l.saved == nil || m.last.Load().index == l.index {
		return l.remove()
	}
	if err := l.append(m); err != nil {
		l.warn(err)
		return l.remove()
	}
	return nil
}

// ingested is called when the database has a commit.
func (l *filterLog) ingested(last *commit) {
	l.index = last.index
	l.record = last.record
}

func (l *filterLog) append(m *memtable) error {
	file, err := l.fs.OpenReadWrite(l.path(), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	end := l.saved.size
	if _, err = file.WriteAt(l.saved.addFlush(m), end); err == nil {
		err = file.Sync()
	}
	return errors.Join(err, file.Close())
}

// refresh writes a new image if the file lacks a filter, or has too many hashes. With fold, any hash is too many.
func (l *filterLog) refresh(fold bool) {
	images := l.filters.images()
	lacks := slices.ContainsFunc(images, func(image filterImage) bool {
		return l.saved == nil || !slices.Contains(l.saved.tables, image.table)
	})
	long := l.saved != nil && l.saved.hashBytes() > 0 && (fold || l.saved.hashBytes() > l.saved.imageBytes/hashesShare)
	if !lacks && !long {
		return
	}
	if err := l.replace(images); err != nil {
		l.warn(err)
	}
}

func (l *filterLog) replace(images []filterImage) error {
	var size uint64
	for _, image := range images {
		size += uint64(image.bytes)
	}
	if disk, err := l.fs.GetDiskUsage(l.dir); err == nil && size > disk.AvailBytes/imageDiskShare {
		return fmt.Errorf("they have %d bytes, and only %d are free on the disk", size, disk.AvailBytes)
	}
	next := l.fs.PathJoin(l.dir, nextFiltersName)
	file, err := l.fs.Create(next, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	file = vfs.NewSyncingFile(file, vfs.SyncingFileOptions{BytesPerSync: syncBytes})
	saved, err := writeImages(file, images, l.record)
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err == nil {
		l.saved = nil // after a failure from here on, it is unknown which file has the name
		err = l.fs.Rename(next, l.path())
	}
	if err != nil {
		return errors.Join(err, l.fs.Remove(next))
	}
	if err := syncDir(l.fs, l.dir); err != nil {
		return err
	}
	l.saved = saved
	return nil
}

func (l *filterLog) warn(err error) {
	l.events.lines.Warn(l.events.log, "filters", "cannot save the filters; the next start may have to fill them anew",
		"error", err)
}

// saveFilters calls filterLog.refresh, unless filling the filters costs less than applying one memtable again.
func (g *generation) saveFilters(fold bool) {
	<-g.filtersRead
	small := g.db.Metrics().Total().TablesSize <= min(smallStoreBytes, int64(g.memtableBytes))
	g.flushing.Lock()
	defer g.flushing.Unlock()
	if !small || g.filterLog.saved != nil {
		g.filterLog.refresh(fold)
	}
}

// eraseHashes leaves no hash in the file. One would confirm the guess of a name that was purged.
func (g *generation) eraseHashes() error {
	<-g.filtersRead
	g.flushing.Lock()
	defer g.flushing.Unlock()
	l := &g.filterLog
	if l.saved != nil {
		l.refresh(true)
	}
	if l.saved == nil || l.saved.hashBytes() > 0 {
		return l.remove()
	}
	return nil
}
