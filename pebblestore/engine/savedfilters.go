package engine

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"unsafe"
)

// The file FILTERS (filterlog.go) begins with an image of the filters:
//
//	savedVersion u64  SHA-256 of the record of the last commit in the database
//	for each filter:  table u64  room u64  number of parts u64
//	                  for each part: bytes u64  those bytes
//	noTable u64  checksum u32
//
// Each later flush appends:
//
//	SHA-256 of the record of its last commit
//	for each filter of the image:  number of hashes u64  those hashes, each u64
//	checksum u32
//
// A checksum is the CRC-32C of all before it but the other checksums, so it also shows that a flush is missing.
// Integers have the machine's byte order, like the parts, so a machine with another one sees another version.

const (
	// savedVersion changes with the format of the image, with filterHash, and with the bits that a hash sets.
	savedVersion uint64 = 1
	noTable      uint64 = allTables
	// savedBufferBytes is how much is read or written at once.
	savedBufferBytes = 64 << 10
)

var errFiltersDiffer = errors.New("they are of another state or version, or need more memory than there is")

var native = binary.NativeEndian

// savedFilters describes the file up to some byte.
type savedFilters struct {
	// tables are those that the image has a filter of.
	tables           []byte
	imageBytes, size int64
	sum              uint32
}

// hashBytes returns the size of what follows the image.
func (s *savedFilters) hashBytes() int64 { return s.size - s.imageBytes }

// Write implements io.Writer. It takes the next bytes of the file.
func (s *savedFilters) Write(p []byte) (int, error) {
	s.size += int64(len(p))
	s.sum = crc32.Update(s.sum, castagnoli, p)
	return len(p), nil
}

// seal takes the next bytes of the file, and appends the checksum to them.
func (s *savedFilters) seal(b []byte) []byte {
	_, _ = s.Write(b) // never fails
	s.size += crc32.Size
	return native.AppendUint32(b, s.sum)
}

// verify reads a checksum.
func (s *savedFilters) verify(file io.Reader) error {
	var sum uint32
	if err := binary.Read(file, native, &sum); err != nil {
		return err
	}
	if sum != s.sum {
		return errors.New("their checksum is wrong")
	}
	s.size += crc32.Size
	return nil
}

func (p filterPart) bytes() []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(p))), len(p)*filterBlockBytes)
}

// filterImage is a complete filter at one moment. The writer may set more bits in its parts, which does no harm.
type filterImage struct {
	table byte
	room  int
	bytes int64
	parts []filterPart
}

// images leaves out a crowded filter. That may have many deleted keys, which only filling it anew takes out.
func (f *filters) images() (images []filterImage) {
	for table, filter := range f.byTable {
		if filter == nil || filter.completed.Load() == 0 {
			continue
		}
		filter.adding.Lock()
		if !filter.off.Load() && !filter.crowded {
			images = append(images, filterImage{byte(table), filter.room, filter.bytes, *filter.parts.Load()})
		}
		filter.adding.Unlock()
	}
	return images
}

// writeImages begins the file of a database whose last commit has the record.
func writeImages(file io.Writer, images []filterImage, record []byte) (*savedFilters, error) {
	saved := new(savedFilters)
	// The checksum comes first, because a file may change what it is given.
	to := io.MultiWriter(saved, file)
	state := sha256.Sum256(record)
	b := append(native.AppendUint64(nil, savedVersion), state[:]...)
	for _, image := range images {
		saved.tables = append(saved.tables, image.table)
		b = native.AppendUint64(b, uint64(image.table))
		b = native.AppendUint64(b, uint64(image.room))
		b = native.AppendUint64(b, uint64(len(image.parts)))
		for _, part := range image.parts {
			b = native.AppendUint64(b, uint64(len(part))*filterBlockBytes)
			for i := range part {
				if b = part[i].appendTo(b); len(b) < savedBufferBytes {
					continue
				}
				if _, err := to.Write(b); err != nil {
					return nil, err
				}
				b = b[:0]
			}
		}
	}
	_, err := file.Write(saved.seal(native.AppendUint64(b, noTable)))
	saved.imageBytes = saved.size
	return saved, err
}

func (block *filterBlock) appendTo(b []byte) []byte {
	for i := range block {
		b = native.AppendUint64(b, block[i].Load())
	}
	return b
}

// addFlush returns what the flush of a memtable appends to the file.
func (s *savedFilters) addFlush(m *memtable) []byte {
	size := sha256.Size + crc32.Size
	for _, table := range s.tables {
		count, _ := m.sections[table].names()
		size += 8 * (1 + int(count))
	}
	state := sha256.Sum256(m.last.Load().record)
	b := append(make([]byte, 0, size), state[:]...)
	for _, table := range s.tables {
		count, name := m.sections[table].names()
		if s.plantedLostHashes() {
			count = 0
		}
		b = native.AppendUint64(b, uint64(count))
		for number := range count {
			b = native.AppendUint64(b, filterHash(name(number)))
		}
	}
	return s.seal(b)
}

// read fills new filters from the file, up to the commit with the record. They are of no use after an error.
func (f *filters) read(file io.Reader, record []byte) (*savedFilters, error) {
	file = bufio.NewReaderSize(file, savedBufferBytes)
	saved := new(savedFilters)
	from := io.TeeReader(file, saved)
	var version uint64
	if err := binary.Read(from, native, &version); err != nil {
		return nil, err
	}
	if version != savedVersion {
		return nil, errFiltersDiffer
	}
	var state [sha256.Size]byte
	for want := sha256.Sum256(record); state != want; {
		_, err := io.ReadFull(from, state[:])
		switch {
		case errors.Is(err, io.EOF):
			err = errFiltersDiffer
		case err != nil:
		case saved.imageBytes == 0:
			saved.tables, err = f.readImages(from)
			saved.imageBytes = saved.size + crc32.Size
		default:
			err = f.readHashes(from, saved.tables)
		}
		if err == nil {
			err = saved.verify(file)
		}
		if err != nil {
			return nil, err
		}
	}
	return saved, nil
}

// readImages returns the tables whose filters it has read.
func (f *filters) readImages(from io.Reader) (tables []byte, err error) {
	for {
		var table uint64
		if err := binary.Read(from, native, &table); err != nil || table >= noTable {
			return tables, err
		}
		filter := f.of(byte(table))
		if filter == nil || filter.off.Load() {
			return nil, errFiltersDiffer
		}
		if err := filter.read(from); err != nil {
			return nil, err
		}
		tables = append(tables, byte(table))
	}
}

// readHashes adds the hashes of one flush.
func (f *filters) readHashes(from io.Reader, tables []byte) error {
	hashes := make([]uint64, hashesAtATime)
	for _, table := range tables {
		var left uint64
		if err := binary.Read(from, native, &left); err != nil {
			return err
		}
		for left > 0 {
			some := hashes[:min(left, hashesAtATime)]
			if err := binary.Read(from, native, some); err != nil {
				return err
			}
			f.of(table).addAll(some)
			left -= uint64(len(some))
		}
	}
	return nil
}

// read replaces the parts of a new filter. It allocates only what the limits allow, whatever the file says.
func (f *keyFilter) read(from io.Reader) error {
	var head struct{ Room, Parts uint64 }
	if err := binary.Read(from, native, &head); err != nil {
		return err
	}
	if head.Parts == 0 {
		return errFiltersDiffer
	}
	f.free.Add(f.bytes)
	f.bytes = 0
	f.room = int(head.Room)
	var parts []filterPart
	for range head.Parts {
		var size int64
		if err := binary.Read(from, native, &size); err != nil {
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
