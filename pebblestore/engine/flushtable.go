package engine

import (
	"bytes"
	"errors"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	// flushName begins the names of the tables that are being written, in the directory of the generation. Pebble
	// ignores them.
	flushName = "flush"
	// allTables is the number of first bytes.
	allTables = 256
	// A memtable is cut at Layout.Cuts if it has one of cutShare parts of its room, or cutBytes. Each table costs a
	// sync, but one that spans all parts ties their compactions together.
	cutShare = 4
	cutBytes = 5 << 20
)

func (g *generation) flushPath(number int) string {
	name := flushName
	if number > 0 {
		name += "-" + strconv.Itoa(number)
	}
	return g.fs.PathJoin(g.dir, name)
}

// removeUnflushed removes the tables that a crash has left of a flush. They may have values that are to be purged.
func (g *generation) removeUnflushed() error {
	names, err := g.fs.List(g.dir)
	for _, name := range names {
		if strings.HasPrefix(name, flushName) {
			err = errors.Join(err, g.fs.Remove(g.fs.PathJoin(g.dir, name)))
		}
	}
	return err
}

// createTable begins a table for Pebble to ingest. Closing it syncs it.
func (g *generation) createTable(path string) (*sstable.Writer, error) {
	file, err := g.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	file = vfs.NewSyncingFile(file, vfs.SyncingFileOptions{BytesPerSync: g.options.BytesPerSync})
	options := g.options.MakeWriterOptions(0, g.db.TableFormat())
	return sstable.NewWriter(objstorageprovider.NewFileWritable(file), options), nil
}

// writeTables makes tables of a memtable, and returns their paths.
func (g *generation) writeTables(m *memtable, last *commit, pace *flushPace) ([]string, error) {
	w := tableWriter{generation: g, view: m.view(last), pace: pace}
	g.rows.beginFlush(m.number, last.tombstones.ranges())
	first := 0
	if m.size() >= min(m.room/cutShare, cutBytes) {
		for _, cut := range g.layout.Cuts {
			if err := w.part(first, int(cut), last); err != nil {
				return nil, err
			}
			first = int(cut)
		}
	}
	err := w.part(first, allTables, last)
	return w.paths, err
}

// tableWriter writes the keys of a memtable in order.
type tableWriter struct {
	*generation
	view memview
	pace *flushPace
	// out is the table that is being written, or nil. paths are those of all tables so far.
	out   *sstable.Writer
	paths []string
}

// open begins a table if there is none: a part without keys has no table.
func (w *tableWriter) open() (err error) {
	if w.out == nil {
		w.paths = append(w.paths, w.flushPath(len(w.paths)))
		w.out, err = w.createTable(w.paths[len(w.paths)-1])
	}
	return err
}

// part writes the keys whose first byte is from first to before end, and syncs their table. All keys of an ingested
// table are of one moment, at which a range tombstone does not hide the keys of its own table.
func (w *tableWriter) part(first, end int, last *commit) (err error) {
	defer func() {
		if w.out != nil {
			err = errors.Join(err, w.out.Close())
			w.out = nil
		}
	}()
	for _, r := range last.tombstones.ranges() {
		if err := w.deleteRange(r, first, end); err != nil {
			return err
		}
	}
	for table := first; table < end && err == nil; table++ {
		if byte(table) != w.layout.CommitKey[0] {
			err = w.table(byte(table))
		} else if err = w.open(); err == nil {
			err = w.out.Set(w.layout.CommitKey, last.record)
		}
	}
	return err
}

// deleteRange writes what a part has of a range tombstone.
func (w *tableWriter) deleteRange(r Range, first, end int) error {
	w.events.work.Step()
	if from := []byte{byte(first)}; first > 0 && bytes.Compare(r.Start, from) < 0 {
		r.Start = from
	}
	if to := []byte{byte(end)}; end < allTables && bytes.Compare(r.End, to) > 0 {
		r.End = to
	}
	if bytes.Compare(r.Start, r.End) >= 0 {
		return nil
	}
	if err := w.open(); err != nil {
		return err
	}
	return w.out.DeleteRange(r.Start, r.End)
}

// table writes the keys that begin with a byte.
func (w *tableWriter) table(first byte) error {
	start := []byte{first}
	var own, strays sectionIterator = none{}, none{}
	of := w.view.section(first)
	if of != nil {
		of.sort(w.pace.step)
		own = of.iterate(w.view.end, true)
		own.seekGE(start, nil)
	}
	if w.view.ordered.len() > 0 && w.view.inTree[first].Load() {
		strays = &orderedIterator{iter: w.view.ordered.tree.Iter(), table: first}
		strays.seekGE(start, nil)
	}
	for own.valid() || strays.valid() {
		next, order := own, 0
		if !own.valid() {
			next = strays
		} else if strays.valid() {
			if order = bytes.Compare(own.key(), strays.key()); order > 0 {
				next = strays
			}
		}
		key := next.key()
		value, at := next.record()
		if own.valid() && strays.valid() && order == 0 {
			if stray, strayAt := strays.record(); strayAt > at {
				value, at = stray, strayAt
			}
			strays.next()
		}
		if err := w.set(key, value, at); err != nil {
			return err
		}
		next.next()
	}
	return nil
}

func (w *tableWriter) set(key, value []byte, at place) error {
	w.events.work.Step()
	w.pace.wrote(len(key) + len(value))
	if w.view.tombstones.covering(key).at > at {
		return nil
	}
	if err := w.open(); err != nil {
		return err
	}
	if w.rows.has(key[0]) {
		w.rows.add(key, value, w.view.number)
	}
	if value == nil {
		return w.out.Delete(key)
	}
	return w.out.Set(key, value)
}

// none is an iterator over nothing.
type none struct{}

func (none) seekGE(_, _ []byte)      {}
func (none) seekLT(_, _ []byte)      {}
func (none) next()                   {}
func (none) prev()                   {}
func (none) valid() bool             { return false }
func (none) key() []byte             { return nil }
func (none) record() ([]byte, place) { return nil, 0 }
