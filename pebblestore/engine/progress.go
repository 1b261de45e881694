package engine

import (
	"errors"
	"io"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark/internal/failstop/progress"
)

// Meters returns the meters by which a watchdog finds work that hangs: the locks that are held for long,
// and the flush. A lock whose holder waits for a flush or a compaction that makes progress does too.
func (db *DB) Meters() []progress.Meter {
	lock := func(name string, m func() *progress.Mutex) progress.Meter {
		return progress.Meter{Name: name, Read: func() (bool, uint64) {
			held, turns := m().Read()
			return held, turns + db.Steps()
		}}
	}
	return []progress.Meter{
		lock("store_write_lock", func() *progress.Mutex { return &db.present().writer }),
		lock("store_install_lock", func() *progress.Mutex { return &db.swapping }),
		lock("store_current_lock", func() *progress.Mutex { return &db.currentMu }),
		{Name: "store_flush", Read: db.events.work.Read},
	}
}

// Steps returns a count that grows with every step of a batch, a flush, a compaction, an install and the
// check of a received snapshot. It never blocks.
func (db *DB) Steps() uint64 { return db.events.work.Steps() + db.events.batchReads.Load() }

// removeGeneration removes the directory of a generation that was closed or never opened. Each file is a
// step: a large one has thousands of them.
func (db *DB) removeGeneration(dir string) error {
	names, err := db.fs.List(dir)
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := db.fs.RemoveAll(db.fs.PathJoin(dir, name)); err != nil {
			return err
		}
		db.events.work.Step()
	}
	return db.fs.RemoveAll(dir)
}

// wrote counts a write to the database's files as a step, unless compactions fail.
func (e *events) wrote() {
	if !e.compactionsFail.Load() {
		e.work.Step()
	}
}

// compactionPause is longer than Pebble leaves tables alone after their compaction has failed (30 s, see
// problemspans in its compaction.go).
const compactionPause = 40 * time.Second

// compacted records the end of a compaction. Pebble repeats a failed one forever. A second failure in a row
// shows that this leads nowhere. But on a full disk it is right to wait, and a cancelled compaction did not
// fail.
func (e *events) compacted(err error) {
	failed := err != nil && !errors.Is(err, pebble.ErrCancelledCompaction)
	again := failed && !isDiskFull(err) && e.pausedUntil.Load() != nil
	e.compactionsFail.Store(again)
	switch {
	case !failed:
		e.pausedUntil.Store(nil)
	case !again:
		until := time.Now().Add(compactionPause)
		e.pausedUntil.Store(&until)
	}
	e.wrote()
}

// awaitsCompactions is called now and then by a flush that waits for a compaction. That counts as a step
// while Pebble pauses.
func (e *events) awaitsCompactions() {
	if until := e.pausedUntil.Load(); until != nil && time.Now().Before(*until) {
		e.work.Step()
	}
}

// steppedFS counts each completed write and sync as a step. Some work waits for a whole compaction, such as
// the removal of a replaced generation, and on a slow disk one takes minutes. Reads are not counted: those of
// callers continue even if the store is stuck.
type steppedFS struct {
	FS
	events *events
}

func (f steppedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.Create(name, category)
	if err != nil {
		return nil, err
	}
	file = steppedFile{file, f.events}
	if category == compactionCategory {
		file = &pacedFile{file, f.events.pace.worker()}
	}
	return file, nil
}

// Unwrap lets Pebble find the file system below.
func (f steppedFS) Unwrap() FS { return f.FS }

type steppedFile struct {
	vfs.File
	events *events
}

func (f steppedFile) Write(p []byte) (int, error) {
	defer f.events.wrote()
	return f.File.Write(p)
}

func (f steppedFile) Sync() error {
	defer f.events.wrote()
	return f.File.Sync()
}

func (f steppedFile) SyncData() error {
	defer f.events.wrote()
	return f.File.SyncData()
}

func (f steppedFile) SyncTo(length int64) (fullSync bool, err error) {
	defer f.events.wrote()
	return f.File.SyncTo(length)
}

// steppedReader counts each read of up to a MiB as a step, for a file that the writer waits for.
type steppedReader struct {
	io.Reader
	events *events
}

func (r steppedReader) Read(p []byte) (int, error) {
	defer r.events.work.Step()
	return r.Reader.Read(p[:min(len(p), 1<<20)])
}
