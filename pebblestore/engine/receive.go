package engine

import (
	"errors"
	"fmt"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// receiveSyncBytes makes the kernel write received files out while they come, so the sync of a large
// one does not delay all others on the disk.
const receiveSyncBytes = 1 << 20

// Incoming receives a snapshot stream, and builds a new generation from it beside the one in force. Its
// methods may be called from any goroutine, one at a time. After an error of Write or Finish it is to
// be aborted.
type Incoming struct {
	*unpacker
	db     *DB
	number uint64
	dir    string
	// tables are the names of the files that are tables.
	tables []string

	generation *generation
	installed  bool

	abort    sync.Once
	abortErr error
}

// Receive starts to receive a snapshot stream. The store continues as it is until Install. Several
// streams can be received at the same time.
func (db *DB) Receive() (*Incoming, error) {
	g, err := db.acquire()
	if err != nil {
		return nil, err
	}
	defer g.release()
	in := &Incoming{db: db, number: db.lastNumber.Add(1)}
	in.unpacker = newUnpacker(db.options.Layout.Index, in.createFile)
	in.dir = db.fs.PathJoin(db.dir, generationName(in.number))
	if err := db.fs.MkdirAll(in.dir, 0o755); err != nil {
		return nil, wrapDiskFull(fmt.Errorf("receive snapshot: %w", err))
	}
	return in, nil
}

func (in *Incoming) createFile(f streamFile) (unpackedFile, error) {
	fsys := in.db.fs
	file, err := fsys.Create(fsys.PathJoin(in.dir, f.name), vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	if f.isTable() {
		in.tables = append(in.tables, f.name)
	}
	return vfs.NewSyncingFile(file, vfs.SyncingFileOptions{BytesPerSync: receiveSyncBytes}), nil
}

// Finish verifies what was received: the checksums and the length of the stream, every block of every
// table, the store format, and that the record of the last commit is the announced one. Everything is
// synced when it returns. It returns the record that the state has from now on; see Layout.Installed.
func (in *Incoming) Finish() (record []byte, err error) {
	if in.err == nil {
		in.err = in.build()
	}
	if in.err != nil {
		return nil, in.err
	}
	return in.generation.last.Load().record, nil
}

// build opens what was received as a generation.
func (in *Incoming) build() error {
	if in.generation != nil {
		return nil
	}
	fail := func(err error) error { return fmt.Errorf("receive snapshot: %w", err) }
	if err := in.unpacker.finish(); err != nil {
		return fail(err)
	}
	db := in.db
	if err := errors.Join(syncDir(db.fs, in.dir), syncDir(db.fs, db.dir)); err != nil {
		return fail(err)
	}
	if _, _, err := verifyTables(db.fs, in.dir, in.tables, db.events.work.Step); err != nil {
		return fail(err)
	}
	index, err := in.index(in.header.record)
	if err != nil {
		return fail(err)
	}
	g, err := openGeneration(in.dir, in.number, index, &db.options, &db.events, db.fs)
	if err != nil {
		return fail(err)
	}
	g.compactions.start()
	if err := errors.Join(g.plantedLoss(), g.markInstalled(in.header.record)); err != nil {
		return errors.Join(fail(err), g.close(false))
	}
	in.generation = g
	return nil
}

// Abort removes what was received. It has no effect after a successful Install.
func (in *Incoming) Abort() error {
	in.abort.Do(func() {
		if in.installed {
			return
		}
		if in.err == nil {
			in.err = errors.New("receive snapshot: it was aborted")
		}
		var errs []error
		if in.file != nil {
			errs = append(errs, in.file.Close())
		}
		if in.generation != nil {
			errs = append(errs, in.generation.close(false))
		}
		in.abortErr = errors.Join(append(errs, in.db.removeGeneration(in.dir))...)
	})
	return in.abortErr
}
