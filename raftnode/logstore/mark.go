package logstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"sync"

	"tidemark"
	"tidemark/internal/files/durable"
)

// The mark file says what the log must hold at least. A start compares the log with it, and notices
// when synced entries were lost. The file has two slots of 64 bytes, at offsets 0 and 4096, written
// in turn. The valid slot with the higher write number counts.
//
//	bytes  field
//	0-7    "TMLOGMRK"
//	8-11   format version, 1
//	12     kind of the log store: 1 wal, 2 boltdb
//	13     1 while the store is being created, else 0
//	14-15  0
//	16-23  write number
//	24-31  first: a log that is not empty starts at this index or before; 0: anywhere
//	32-39  last: the log reaches this index or further; 0: it may be empty
//	40-43  sum of the entry last, see trailer.go
//	44-47  removal, its lower half: the entry with this index is committed; 0: none is known to be
//	48-55  stable: the stable store holds this write or a later one
//	56-59  removal, its upper half
//	60-63  CRC-32C of bytes 0-59
//
// All numbers are little-endian. Invariant: what a slot on the disk says is true of the log on the
// disk, from the moment the slot is written. Therefore a slot is raised only after the log was
// synced, and both slots are lowered and synced before the log is cut.
const (
	markName    = "log.mark"
	markMagic   = "TMLOGMRK"
	markVersion = 1
	slotBytes   = 64
	slotStride  = 4096
	markBytes   = 2 * slotStride
)

// bounds says what the log and the stable store must hold at least.
type bounds struct {
	first, last uint64
	sum         uint32
	stable      uint64
	removal     uint64
}

type slot struct {
	bounds
	kind     Kind
	creating bool
	writes   uint64
}

func (s slot) encode() ([]byte, error) {
	code, err := s.kind.code()
	if err != nil {
		return nil, err
	}
	b := make([]byte, slotBytes)
	le := binary.LittleEndian
	copy(b, markMagic)
	le.PutUint32(b[8:], markVersion)
	b[12] = code
	if s.creating {
		b[13] = 1
	}
	le.PutUint64(b[16:], s.writes)
	le.PutUint64(b[24:], s.first)
	le.PutUint64(b[32:], s.last)
	le.PutUint32(b[40:], s.sum)
	le.PutUint32(b[44:], uint32(s.removal))
	le.PutUint64(b[48:], s.stable)
	le.PutUint32(b[56:], uint32(s.removal>>32))
	le.PutUint32(b[60:], crc32.Checksum(b[:60], castagnoli))
	return b, nil
}

var errBadSlot = errors.New("slot is not valid")

func decodeSlot(b []byte) (slot, error) {
	le := binary.LittleEndian
	if len(b) < slotBytes || string(b[:8]) != markMagic ||
		le.Uint32(b[60:]) != crc32.Checksum(b[:60], castagnoli) {
		return slot{}, errBadSlot
	}
	if v := le.Uint32(b[8:]); v > markVersion {
		return slot{}, fmt.Errorf("%w: log format %d, this version reads up to %d",
			tidemark.ErrNewerFormat, v, markVersion)
	}
	return slot{
		kind:     kindOf(b[12]),
		creating: b[13] == 1,
		writes:   le.Uint64(b[16:]),
		bounds: bounds{
			first:   le.Uint64(b[24:]),
			last:    le.Uint64(b[32:]),
			sum:     le.Uint32(b[40:]),
			stable:  le.Uint64(b[48:]),
			removal: uint64(le.Uint32(b[56:]))<<32 | uint64(le.Uint32(b[44:])),
		},
	}, nil
}

// mark is the open mark file. Its methods are safe for concurrent use.
type mark struct {
	path string
	f    *os.File
	disk Disk

	// syncing is held during a sync, and taken before mu. A caller whose writes another caller is
	// syncing waits for that sync, and sees its error: the kernel reports an error of a file only
	// once.
	syncing sync.Mutex
	failed  error // the first error of a sync; what was dirty then never becomes durable

	mu    sync.Mutex
	now   slot
	dirty bool // written since the last sync began
}

// readMark returns the valid slot that was written last. The error wraps fs.ErrNotExist if there is
// no file, and tidemark.ErrCorrupt if no slot is valid.
func readMark(path string) (slot, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return slot{}, err
	}
	var best slot
	found := false
	for off := 0; off < markBytes; off += slotStride {
		if off+slotBytes > len(b) {
			continue
		}
		s, err := decodeSlot(b[off:])
		if errors.Is(err, tidemark.ErrNewerFormat) {
			return slot{}, fmt.Errorf("%s: %w", path, err)
		}
		if err == nil && (!found || s.writes > best.writes) {
			best, found = s, true
		}
	}
	if !found {
		return slot{}, corrupt(path, "no slot is valid")
	}
	return best, nil
}

// createMark creates the file durably, with s in both slots.
func createMark(path string, s slot) error {
	b := make([]byte, markBytes)
	for off := 0; off < markBytes; off += slotStride {
		s.writes++
		enc, err := s.encode()
		if err != nil {
			return err
		}
		copy(b[off:], enc)
	}
	return durable.WriteFile(path, b, 0o600)
}

// openMark opens the file for writing. s is the slot that counts. The caller must call finish
// first.
func openMark(path string, s slot, disk Disk) (*mark, error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	return &mark{path: path, f: f, disk: disk, now: s}, nil
}

// finish notes that the store is completely created, and what it holds. It writes both slots, so
// that a slot damaged at rest is replaced.
func (m *mark) finish(b bounds) error {
	m.now.creating = false
	return m.set(func(now *bounds) { *now = b })
}

// removal returns the index that was last written.
func (m *mark) removal() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.now.removal
}

// raise writes new bounds to one slot without syncing it. The other slot stays true.
func (m *mark) raise(change func(*bounds)) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.write(change)
}

// set writes new bounds to both slots and syncs each. When it returns nil, no slot on the disk has
// older bounds.
func (m *mark) set(change func(*bounds)) error {
	m.syncing.Lock()
	defer m.syncing.Unlock()
	m.mu.Lock()
	defer m.mu.Unlock()
	for range 2 {
		if err := m.write(change); err != nil {
			return err
		}
		if err := m.datasync(); err != nil {
			return err
		}
		m.dirty = false
	}
	return nil
}

func (m *mark) write(change func(*bounds)) error {
	next := m.now
	change(&next.bounds)
	next.writes++
	b, err := next.encode()
	if err != nil {
		return err
	}
	n, err := m.f.WriteAt(b, int64(next.writes%2)*slotStride)
	m.disk.Wrote(m.path, int64(next.writes%2)*slotStride, n)
	if err != nil {
		return err
	}
	m.now, m.dirty = next, true
	return nil
}

// sync makes all writes durable. Other callers can write at the same time.
func (m *mark) sync() error {
	m.syncing.Lock()
	defer m.syncing.Unlock()
	m.mu.Lock()
	dirty := m.dirty
	m.dirty = false
	m.mu.Unlock()
	if !dirty {
		return m.failed
	}
	return m.datasync()
}

// datasync syncs the file. After an error all further calls return that error. The caller holds
// syncing.
func (m *mark) datasync() error {
	if m.failed == nil {
		m.failed = m.disk.Sync(m.path, func() error { return datasync(m.f) })
	}
	return m.failed
}

func (m *mark) close() error { return errors.Join(m.sync(), m.f.Close()) }

func exists(path string) (bool, error) {
	_, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}
