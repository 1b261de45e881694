package engine

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/wal"

	"tidemark"
)

// finding is what the files of a database show before Pebble opens it.
//
// Pebble takes a damaged record of its manifest for the end that a loss of power left, and continues
// with the state before it. It does the same with its log, unless a later record says that this one was
// synced, which v2.1.7 says of some only. Two things must therefore be found without it.
//
// A hole: the lost record of the manifest was of a flush. The log that the flush replaced is gone, but
// later logs exist, and replaying them would give a state that never was. A removed log has the same
// effect. Each batch in a log says which index came before it, so each must follow on the tables or on
// another batch. Logs have data only in a store that was written through Pebble's own memtable.
//
// A lost end: what is left is a prefix, but a shorter one than was known to be durable.
type finding struct {
	layout *Layout
	// index is the log index of the tables, and then of what follows on them in the logs.
	index uint64
	// torn is the path of the manifest if it ends within a record, or empty.
	torn string
	// stops says where reading a log stopped before its end, or is empty. That is usual for the last
	// log after a crash.
	stops string
}

// inspect looks at a database without changing it. It refuses one of an unknown format, one with a
// hole, and one that ends before the index durable.
func inspect(fsys FS, dir string, durable uint64, o *Options, e *events) (*finding, error) {
	description, err := pebble.Peek(dir, fsys)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: directory %s is missing", tidemark.ErrCorrupt, dir)
	}
	if err != nil {
		return nil, openError(dir, err)
	}
	if !description.Exists {
		return nil, fmt.Errorf("%w: directory %s holds no database: its manifest is missing", tidemark.ErrCorrupt, dir)
	}
	f := &finding{layout: &o.Layout}
	torn, err := isTorn(fsys, description.ManifestFilename)
	if err != nil {
		return nil, err
	}
	if torn {
		f.torn = description.ManifestFilename
	}
	if f.index, err = indexOfTables(fsys, dir, o, e); err != nil {
		return nil, f.suspect(err)
	}
	if err := f.readLogs(fsys, dir); err != nil {
		return nil, f.suspect(err)
	}
	if f.index < durable {
		return nil, f.suspect(fmt.Errorf("%w: %s holds index %d, but it held index %d durably: its end is lost",
			tidemark.ErrCorrupt, dir, f.index, durable))
	}
	return f, nil
}

// suspect adds the files whose damage may explain an error.
func (f *finding) suspect(err error) error {
	if err != nil && f.torn != "" {
		err = fmt.Errorf("%w; %s ends in a damaged record", err, f.torn)
	}
	if err != nil && f.stops != "" {
		err = fmt.Errorf("%w; %s", err, f.stops)
	}
	return err
}

// isTorn reads a manifest, and reports whether it ends within a record.
func isTorn(fsys FS, path string) (bool, error) {
	file, err := fsys.Open(path)
	if err != nil {
		return false, openError(path, err)
	}
	defer file.Close()
	for reader := record.NewReader(file, 0); ; {
		edit, err := reader.Next()
		if err == nil {
			_, err = io.Copy(io.Discard, edit)
		}
		switch {
		case errors.Is(err, io.EOF):
			return false, nil
		case record.IsInvalidRecord(err):
			return true, nil
		case err != nil:
			return false, fmt.Errorf("read %s: %w", path, err)
		}
	}
}

// withoutLogs is a file system that does not list logs.
type withoutLogs struct{ FS }

func (w withoutLogs) List(dir string) ([]string, error) {
	names, err := w.FS.List(dir)
	return slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, ".log") }), err
}

// indexOfTables opens the database read-only and without its logs. An empty one, in which everything is
// still in the logs, has index 0.
func indexOfTables(fsys FS, dir string, o *Options, e *events) (uint64, error) {
	options := o.pebbleOptions(withoutLogs{fsys}, e)
	options.ReadOnly = true
	db, err := pebble.Open(dir, options)
	if err != nil {
		return 0, openError(dir, err)
	}
	defer db.Close()
	g := &generation{dir: dir, db: db}
	record, err := g.get(o.Layout.CommitKey)
	if err != nil || record == nil {
		return 0, err
	}
	return o.Layout.Index(record)
}

// readLogs reads the batches of all logs, which Pebble replays on top of the tables unless the tables
// have them already.
func (f *finding) readLogs(fsys FS, dir string) error {
	logs, err := wal.Scan(wal.Dir{FS: fsys, Dirname: dir})
	if err != nil {
		return fmt.Errorf("list logs of %s: %w", dir, err)
	}
	for _, log := range logs {
		reader := log.OpenForRead()
		if err := errors.Join(f.readLog(log, reader), reader.Close()); err != nil {
			return err
		}
	}
	return nil
}

// readLog reads the batches of one log. It notes damage within the log, and leaves that to Pebble.
func (f *finding) readLog(log wal.LogicalLog, reader wal.Reader) error {
	_, path := log.SegmentLocation(0)
	var batch bytes.Buffer
	for {
		record, offset, err := reader.NextRecord()
		if err == nil {
			batch.Reset()
			_, err = batch.ReadFrom(record)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			f.stops = fmt.Sprintf("%s cannot be read from byte %d on", path, offset.Physical)
			return nil
		}
		follows, index := f.indexesOf(batch.Bytes())
		if follows > f.index {
			return fmt.Errorf("%w: %s continues after index %d, but what is before it ends at %d", tidemark.ErrCorrupt,
				path, follows, f.index)
		}
		f.index = max(f.index, index)
	}
}

// indexesOf returns the index that a batch follows on, and the one that it leads to; 0 if it does not
// say so.
func (f *finding) indexesOf(batch []byte) (follows, index uint64) {
	for ops := batchrepr.Read(batch); ; {
		kind, key, value, ok, err := ops.Next()
		switch {
		case err != nil || !ok:
			return follows, index
		case kind == pebble.InternalKeyKindLogData && len(key) == 8:
			follows = binary.BigEndian.Uint64(key)
		case bytes.Equal(key, f.layout.CommitKey):
			index, _ = f.layout.Index(value) // 0 for a damaged record, which shows when it is read
		}
	}
}
