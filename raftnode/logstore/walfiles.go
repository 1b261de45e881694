package logstore

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"
)

// minFillBytes and maxFillBytes bound how far ahead of an append a segment is filled with zeros.
// The first fill is small, for a log that stays short; each further one is twice as long. The
// longest covers at least 128 appends, and one of them waits while it is written.
const minFillBytes, maxFillBytes = 64 << 10, 1 << 20

// maxPreparedBytes is the length of the longest append that the file is filled for. Longer ones wait for
// the journal, because they would double what a busy node writes. DESIGN.md has the figures.
const maxPreparedBytes = 8 << 10

// walFiles is the file system of a WAL. It syncs an append more cheaply than the library's own,
// which only allocates the blocks of a segment. The first write to an allocated block changes the
// file system's metadata, and fsync also writes the modification time: every append waits for the
// journal twice. walFiles writes zeros to a block before the short append that uses it, and syncs
// with fdatasync, which leaves out the times.
//
// While deferSyncs is set, Sync only notes the file, and flush syncs it later.
type walFiles struct {
	*fs.FS
	disk Disk
	// datasync is the package's function datasync, which tests replace.
	datasync   func(*os.File) error
	deferSyncs atomic.Bool
	// progress is called after each deletion of a segment. The library may delete many segments in
	// one call, and waits for the disk after each.
	progress func()

	// flushing is held during a flush: another one waits for it. failed is the first error of a
	// flush. All later ones return it, because the data it did not sync stays unsynced.
	flushing sync.Mutex
	failed   error

	// mu guards the fields below. deletions are the paths that Delete has noted while deferring was set.
	mu        sync.Mutex
	unsynced  map[*walFile]bool
	deferring bool
	deletions []string
}

func newWALFiles(disk Disk, progress func()) *walFiles {
	return &walFiles{FS: fs.New(), disk: disk, datasync: datasync, progress: progress, unsynced: map[*walFile]bool{}}
}

func (w *walFiles) Create(dir, name string, size uint64) (types.WritableFile, error) {
	created, err := w.FS.Create(dir, name, size)
	if err != nil {
		return nil, err
	}
	return &walFile{
		WritableFile: created, files: w, file: &created.(*fs.File).File, size: int64(size), created: true,
	}, nil
}

func (w *walFiles) OpenWriter(dir, name string) (types.WritableFile, error) {
	opened, err := w.FS.OpenWriter(dir, name)
	if err != nil {
		return nil, err
	}
	file := opened.(*os.File)
	stat, err := file.Stat()
	if err != nil {
		file.Close()
		return nil, err
	}
	return &walFile{WritableFile: opened, files: w, file: file, size: stat.Size()}, nil
}

// Delete removes a segment durably. From deferDeletions to takeDeletions it only notes the segment.
func (w *walFiles) Delete(dir, name string) error {
	defer w.progress()
	w.mu.Lock()
	deferring := w.deferring
	if deferring {
		w.deletions = append(w.deletions, filepath.Join(dir, name))
	}
	w.mu.Unlock()
	if deferring {
		return nil
	}
	return w.FS.Delete(dir, name)
}

func (w *walFiles) deferDeletions() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.deferring = true
}

// takeDeletions ends deferDeletions, and returns the paths of the segments that are still to be removed.
func (w *walFiles) takeDeletions() (paths []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	paths, w.deletions, w.deferring = w.deletions, nil, false
	return paths
}

// flush syncs the files that were noted while deferSyncs was set.
func (w *walFiles) flush() error {
	w.flushing.Lock()
	defer w.flushing.Unlock()
	if w.failed != nil {
		return w.failed
	}
	w.mu.Lock()
	files := w.unsynced
	w.unsynced = map[*walFile]bool{}
	w.mu.Unlock()
	var errs []error
	for f := range files {
		errs = append(errs, f.sync())
	}
	w.failed = errors.Join(errs...)
	return w.failed
}

// walFile is the segment that receives appends.
type walFile struct {
	types.WritableFile
	files *walFiles
	file  *os.File
	size  int64
	// filled is the offset up to which the last fill went; 0 if there was none.
	filled int64
	// ahead is the length of the last fill.
	ahead int64

	// syncing is held during a sync.
	syncing sync.Mutex
	// created is true until the first sync of a new file. Its name may not be durable either.
	created bool
}

// WriteAt appends b. If b is short, it fills the file ahead of it with zeros when the last fill is used
// up. That loses nothing: the library only appends, and clearTorn has removed what a crash left after the
// end.
func (f *walFile) WriteAt(b []byte, at int64) (int, error) {
	n, err := f.WritableFile.WriteAt(b, at)
	f.files.disk.Wrote(f.file.Name(), at, n)
	end := at + int64(len(b))
	if len(b) > maxPreparedBytes {
		f.ahead = 0 // a short append among long ones needs only a short fill
		return n, err
	}
	if err != nil || end <= f.filled {
		return n, err
	}
	f.ahead = min(max(2*f.ahead, minFillBytes), maxFillBytes)
	f.filled = max(end, min((end+f.ahead)&^(f.ahead-1), f.size))
	for ; end < f.filled && err == nil; end += int64(len(zeros)) {
		var more int
		more, err = f.WritableFile.WriteAt(zeros[:min(int64(len(zeros)), f.filled-end)], end)
		f.files.disk.Wrote(f.file.Name(), end, more)
	}
	return n, err
}

// zeros must not be changed. It is this short because Linux keeps the bytes of one write in one large page,
// and counts all of that as written again after an append to a part of it (write_bytes in /proc/PID/io).
var zeros [32 << 10]byte

// Sync makes the file's content durable, and at the first call its name.
func (f *walFile) Sync() error {
	if f.files.deferSyncs.Load() {
		f.files.mu.Lock()
		defer f.files.mu.Unlock()
		f.files.unsynced[f] = true
		return nil
	}
	return f.sync()
}

func (f *walFile) sync() error {
	f.syncing.Lock()
	defer f.syncing.Unlock()
	if !f.created {
		return f.files.disk.Sync(f.file.Name(), func() error { return f.files.datasync(f.file) })
	}
	if err := f.files.disk.Sync(f.file.Name(), f.WritableFile.Sync); err != nil {
		return err
	}
	f.created = false
	return nil
}

func (f *walFile) Close() error {
	return errors.Join(f.files.flush(), f.WritableFile.Close())
}
