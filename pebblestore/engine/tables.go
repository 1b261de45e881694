package engine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
)

// CheckFiles reads every block of every table on the disk and checks its checksum, and checks that newer
// keys lie above older ones. It returns the number of tables and their size, and the first damage as
// tidemark.ErrCorrupt. It calls progress after each table with the number of those that are done, and
// of all.
func (db *DB) CheckFiles(progress func(done, total int)) (count int, size uint64, err error) {
	g, err := db.acquire()
	if err != nil {
		return 0, 0, err
	}
	defer g.release()
	names, err := liveTables(g.db)
	if err != nil {
		return 0, 0, err
	}
	done := 0
	count, size, err = verifyTables(db.fs, g.dir, names, func() {
		done++
		progress(done, len(names))
	})
	if err != nil {
		return count, size, err
	}
	return count, size, wrapError(g.db.CheckLevels(nil))
}

const tableSuffix = ".sst"

func tableName(table *pebble.SSTableInfo) string {
	return fmt.Sprintf("%06d%s", uint64(table.FileNum), tableSuffix)
}

// liveTables returns the file names of the tables of a database.
func liveTables(db *pebble.DB) ([]string, error) {
	levels, err := db.SSTables()
	if err != nil {
		return nil, wrapError(err)
	}
	var names []string
	for _, tables := range levels {
		for i := range tables {
			names = append(names, tableName(&tables[i]))
		}
	}
	return names, nil
}

// verifyTables checks the blocks of tables. It skips a table that does not exist any more: compactions
// remove tables, and a missing one that is still needed shows when its keys are read.
func verifyTables(fsys FS, dir string, names []string, verified func()) (count int, size uint64, err error) {
	options := tableOptions(fsys)
	for _, name := range names {
		path := fsys.PathJoin(dir, name)
		n, err := verifyTable(fsys, path, options)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return count, size, err
		}
		count, size = count+1, size+n
		verified()
	}
	return count, size, nil
}

func tableOptions(fsys FS) sstable.ReaderOptions {
	options := (&Options{}).pebbleOptions(fsys, &events{})
	options.EnsureDefaults()
	return options.MakeReaderOptions()
}

func verifyTable(fsys FS, path string, options sstable.ReaderOptions) (size uint64, err error) {
	file, err := fsys.Open(path)
	if err != nil {
		return 0, err
	}
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return 0, errors.Join(err, file.Close())
	}
	return uint64(readable.Size()), verifyBlocks(readable, path, options)
}

// verifyBlocks closes the table.
func verifyBlocks(readable objstorage.Readable, path string, options sstable.ReaderOptions) error {
	table, err := sstable.NewReader(context.Background(), readable, options)
	if err != nil {
		// NewReader closed the file.
		return fmt.Errorf("%w: file %s: %w", tidemark.ErrCorrupt, path, err)
	}
	if err := errors.Join(table.ValidateBlockChecksums(), table.Close()); err != nil {
		return fmt.Errorf("%w: file %s: %w", tidemark.ErrCorrupt, path, err)
	}
	return nil
}

// SnapshotMagic is what a snapshot stream begins with.
const SnapshotMagic = streamMagic

// ReadSnapshotHeader returns the record that a snapshot stream begins with.
func ReadSnapshotHeader(from io.Reader) (record []byte, err error) {
	fixed := make([]byte, streamFixed)
	if _, err := io.ReadFull(from, fixed); err != nil {
		return nil, cutShort(err)
	}
	header, rest, err := parseStreamFixed(fixed)
	if err != nil {
		return nil, err
	}
	whole := append(fixed, make([]byte, rest)...)
	if _, err := io.ReadFull(from, whole[streamFixed:]); err != nil {
		return nil, cutShort(err)
	}
	return header.record, parseStreamRecord(&header, whole)
}

func cutShort(err error) error {
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return badStream("ends within its header")
	}
	return err
}

// VerifySnapshot reads a snapshot stream to its end, checks all of its checksums, and returns the record
// that it begins with. index is Layout.Index. If from is also an io.ReaderAt at its start, such as a
// file, VerifySnapshot reads every block of every table in it once more: a stored backup can have, under a good
// checksum, a table that was damaged on its node's disk.
func VerifySnapshot(from io.Reader, index func([]byte) (uint64, error)) (record []byte, err error) {
	var tables []streamTable
	var u *unpacker
	u = newUnpacker(index, func(f streamFile) (unpackedFile, error) {
		if f.isTable() {
			tables = append(tables, streamTable{f, u.offset})
		}
		return discarded{io.Discard}, nil
	})
	if _, err := io.Copy(u, from); err != nil {
		return nil, err
	}
	if err := u.finish(); err != nil {
		return nil, err
	}
	file, ok := from.(io.ReaderAt)
	if !ok {
		return u.header.record, nil
	}
	options := tableOptions(vfs.Default)
	for _, t := range tables {
		section := io.NewSectionReader(file, int64(t.begin), int64(t.size))
		if err := verifyBlocks(embeddedTable{section}, t.name, options); err != nil {
			return nil, fmt.Errorf("snapshot stream: %w", err)
		}
	}
	return u.header.record, nil
}

// streamTable is a table, and where its content begins in the stream.
type streamTable struct {
	streamFile
	begin uint64
}

// discarded is a file that nobody needs.
type discarded struct{ io.Writer }

func (discarded) Sync() error  { return nil }
func (discarded) Close() error { return nil }

// embeddedTable is a table within a larger file, which stays open.
type embeddedTable struct{ section *io.SectionReader }

var _ objstorage.Readable = embeddedTable{}

func (t embeddedTable) ReadAt(_ context.Context, p []byte, off int64) error {
	_, err := t.section.ReadAt(p, off)
	if err == io.EOF && off+int64(len(p)) == t.section.Size() {
		return nil
	}
	return err
}

func (t embeddedTable) Close() error { return nil }
func (t embeddedTable) Size() int64  { return t.section.Size() }

func (t embeddedTable) NewReadHandle(objstorage.ReadBeforeSize) objstorage.ReadHandle {
	handle := objstorage.MakeNoopReadHandle(t)
	return &handle
}
