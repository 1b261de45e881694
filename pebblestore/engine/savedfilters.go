package engine

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"unsafe"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Filling a filter reads all keys of its table, which takes minutes in a large store. So Close saves the filters, and
// the next Open takes them and removes the file. It is only a cache: whatever is wrong with it, they are filled anew.
//
//	savedVersion u64  SHA-256 of the record of the last commit
//	for each filter:  table u64  room u64  number of parts u64
//	                  for each part: bytes u64  those bytes
//	noTable u64  CRC-32C of all before, u32
//
// Integers have the machine's byte order, like the parts, so a machine with another one sees another version.

const (
	savedFiltersName = "FILTERS"
	// savedVersion changes with the format, with filterHash, and with the bits that a hash sets.
	savedVersion uint64 = 1
	noTable      uint64 = allTables
)

var errFiltersDiffer = errors.New("they are of another state or version, or need more memory than there is")

func (p filterPart) bytes() []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(p))), len(p)*filterBlockBytes)
}

func savedHeader(record []byte) []byte {
	hash := sha256.Sum256(record)
	return append(binary.NativeEndian.AppendUint64(nil, savedVersion), hash[:]...)
}

// saveFilters is called when all commits are on the disk, and nothing adds to a filter any more.
func (g *generation) saveFilters(record []byte) {
	path := g.fs.PathJoin(g.dir, savedFiltersName)
	file, err := g.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err == nil {
		err = errors.Join(g.filters.write(file, record), file.Close())
	}
	if err != nil {
		_ = g.fs.Remove(path) // or the next start does
		g.events.log.Warn("cannot save the filters; the next start fills them anew", "error", err)
	}
}

// write leaves out a crowded filter. That may have many deleted keys, which only filling it anew takes out.
func (f *filters) write(to io.Writer, record []byte) error {
	pieces := [][]byte{savedHeader(record)}
	number := func(n uint64) { pieces = append(pieces, binary.NativeEndian.AppendUint64(nil, n)) }
	for table, filter := range f.byTable {
		if filter == nil || filter.completed.Load() == 0 || filter.off.Load() || filter.crowded {
			continue
		}
		parts := *filter.parts.Load()
		number(uint64(table))
		number(uint64(filter.room))
		number(uint64(len(parts)))
		for _, part := range parts {
			number(uint64(len(part.bytes())))
			pieces = append(pieces, part.bytes())
		}
	}
	number(noTable)
	sum := crc32.New(castagnoli)
	for _, piece := range pieces {
		// The checksum comes first, because a file may change what it is given.
		if _, err := io.MultiWriter(sum, to).Write(piece); err != nil {
			return err
		}
	}
	return binary.Write(to, binary.NativeEndian, sum.Sum32())
}

// openFilters returns the filters that were saved with the record of the last commit, or else empty ones.
func (g *generation) openFilters(record []byte, limit int64) (*filters, error) {
	f := newFilters(g.layout.Tables, limit)
	path := g.fs.PathJoin(g.dir, savedFiltersName)
	file, err := g.fs.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err == nil {
		err = errors.Join(f.read(file, record), file.Close())
	}
	if err != nil {
		g.events.log.Info("the saved filters are not used; they are filled anew", "file", path, "reason", err)
		f = newFilters(g.layout.Tables, limit)
	}
	// The file lacks the keys of the next commit, and two commits may have the same record.
	if err := g.fs.Remove(path); err != nil {
		return nil, fmt.Errorf("remove the saved filters: %w", err)
	}
	return f, syncDir(g.fs, g.dir)
}

// read fills new filters. They are of no use after an error.
func (f *filters) read(file io.Reader, record []byte) error {
	sum := crc32.New(castagnoli)
	from := io.TeeReader(file, sum)
	want := savedHeader(record)
	header := make([]byte, len(want))
	if _, err := io.ReadFull(from, header); err != nil {
		return err
	}
	if !bytes.Equal(header, want) {
		return errFiltersDiffer
	}
	for {
		var table uint64
		if err := binary.Read(from, binary.NativeEndian, &table); err != nil {
			return err
		}
		if table >= noTable {
			break
		}
		filter := f.of(byte(table))
		if filter == nil || filter.off.Load() {
			return errFiltersDiffer
		}
		if err := filter.read(from); err != nil {
			return err
		}
		filter.completed.Store(f.completed.Add(1))
	}
	var saved uint32
	if err := binary.Read(file, binary.NativeEndian, &saved); err != nil {
		return err
	}
	if saved != sum.Sum32() {
		return errors.New("their checksum is wrong")
	}
	return nil
}

// read replaces the parts of a new filter. It allocates only what the limits allow, whatever the file says.
func (f *keyFilter) read(from io.Reader) error {
	var head struct{ Room, Parts uint64 }
	if err := binary.Read(from, binary.NativeEndian, &head); err != nil {
		return err
	}
	f.free.Add(f.bytes)
	f.bytes = 0
	f.room = int(head.Room)
	var parts []filterPart
	for range head.Parts {
		var size int64
		if err := binary.Read(from, binary.NativeEndian, &size); err != nil {
			return err
		}
		if size < filterBlockBytes || size > f.limit-f.bytes || f.take(size, size) == 0 {
			return errFiltersDiffer
		}
		f.bytes += size
		part := make(filterPart, size/filterBlockBytes)
		if _, err := io.ReadFull(from, part.bytes()); err != nil {
			return err
		}
		parts = append(parts, part)
	}
	f.parts.Store(&parts)
	return nil
}
