package pebblestore

import (
	"encoding/binary"
	"fmt"
	"time"
	"unsafe"

	"tidemark"
	"tidemark/internal/raftlog"
)

const (
	storeFormat   = 2
	recordVersion = 1
	// appliedVersion is the version of an applied record that names a history.
	appliedVersion = 2
	// graceVersion is the version of an applied record that also has the grace of the archive.
	graceVersion = 3
)

// decoder reads the fields of a record. After the first read that fails, all reads return zero values, and finish
// returns the error.
type decoder struct {
	rest []byte
	bad  bool
}

func (d *decoder) take(n int) []byte {
	if d.bad || len(d.rest) < n {
		d.bad = true
		return nil
	}
	taken := d.rest[:n:n]
	d.rest = d.rest[n:]
	return taken
}

func (d *decoder) u8() byte {
	if b := d.take(1); b != nil {
		return b[0]
	}
	return 0
}

func (d *decoder) u32() uint32 {
	if b := d.take(4); b != nil {
		return binary.BigEndian.Uint32(b)
	}
	return 0
}

func (d *decoder) u64() uint64 {
	if b := d.take(8); b != nil {
		return binary.BigEndian.Uint64(b)
	}
	return 0
}

// uvarint accepts only the shortest encoding, so that equal records have equal bytes.
func (d *decoder) uvarint() uint64 {
	value, n := binary.Uvarint(d.rest)
	if d.bad || n <= 0 || (n > 1 && d.rest[n-1] == 0) {
		d.bad = true
		return 0
	}
	d.rest = d.rest[n:]
	return value
}

// text returns a slice of the record, not a copy.
func (d *decoder) text() []byte {
	size := d.uvarint()
	if size > uint64(len(d.rest)) {
		d.bad = true
		return nil
	}
	return d.take(int(size))
}

// ownString is text for a record that is never written again: the string is a part of the record.
func (d *decoder) ownString() string {
	text := d.text()
	return unsafe.String(unsafe.SliceData(text), len(text))
}

// boolean accepts only 0 and 1, so that equal records have equal bytes.
func (d *decoder) boolean() bool {
	b := d.u8()
	d.bad = d.bad || b > 1
	return b == 1
}

func (d *decoder) content() (hash tidemark.ContentHash) {
	copy(hash[:], d.take(len(hash)))
	return hash
}

func (d *decoder) time() tidemark.Time { return tidemark.Time(d.u64()) }

func (d *decoder) digest() (digest tidemark.Digest) {
	copy(digest[:], d.take(len(digest)))
	return digest
}

// version checks the version byte that every record starts with.
func (d *decoder) version(key []byte) error {
	_, err := d.versionUpTo(recordVersion, key)
	return err
}

// versionUpTo is version for records that have several versions.
func (d *decoder) versionUpTo(most byte, key []byte) (byte, error) {
	version := d.u8()
	if version > most {
		return version, fmt.Errorf("%w: %s has record version %d; this version of tidemark knows %d",
			tidemark.ErrNewerFormat, describeKey(key), version, most)
	}
	if version == 0 {
		d.bad = true
	}
	return version, nil
}

// finish reports damage unless exactly the whole record was read.
func (d *decoder) finish(key []byte) error {
	if d.bad || len(d.rest) != 0 {
		return damaged(key, "record is malformed")
	}
	return nil
}

// damaged returns ErrCorrupt with the name of the key.
func damaged(key []byte, format string, args ...any) error {
	return fmt.Errorf("%w: %s: %s", tidemark.ErrCorrupt, describeKey(key), fmt.Sprintf(format, args...))
}

func flagIf(set bool, flag byte) byte {
	if set {
		return flag
	}
	return 0
}

func appendText[T ~string | ~[]byte](b []byte, text T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

func appendTime(b []byte, t tidemark.Time) []byte {
	return binary.BigEndian.AppendUint64(b, uint64(t))
}

func appendApplied(b []byte, a *raftlog.Applied) []byte {
	plain := a.History.Cluster.IsZero() && a.Parent.Index == 0
	version := byte(appliedVersion)
	if plain {
		version = recordVersion
	} else if a.ArchiveGrace != 0 {
		version = graceVersion
	}
	b = append(b, version)
	b = binary.BigEndian.AppendUint64(b, a.Index)
	b = binary.BigEndian.AppendUint64(b, a.Term)
	b = binary.BigEndian.AppendUint64(b, a.MembershipIndex)
	b = binary.BigEndian.AppendUint64(b, a.InstalledIndex)
	b = appendText(b, a.Membership)
	if plain {
		return b
	}
	b = appendTime(appendHistory(b, a.History), a.Time)
	b = binary.BigEndian.AppendUint64(appendHistory(b, a.Parent.History), a.Parent.Index)
	if version == graceVersion {
		b = binary.BigEndian.AppendUint64(b, uint64(a.ArchiveGrace))
	}
	return b
}

func appendHistory(b []byte, h tidemark.History) []byte {
	return binary.BigEndian.AppendUint32(append(b, h.Cluster[:]...), h.Epoch)
}

func decodeApplied(record []byte) (raftlog.Applied, error) {
	d := decoder{rest: record}
	version, err := d.versionUpTo(graceVersion, keyApplied)
	if err != nil {
		return raftlog.Applied{}, err
	}
	a := raftlog.Applied{Index: d.u64(), Term: d.u64(), MembershipIndex: d.u64(), InstalledIndex: d.u64()}
	if membership := d.text(); len(membership) > 0 {
		a.Membership = append([]byte(nil), membership...)
	}
	if version >= appliedVersion {
		a.History, a.Time = d.history(), d.time()
		a.Parent = tidemark.Position{History: d.history(), Index: d.u64()}
		d.bad = d.bad || a.History.Cluster.IsZero() && a.Parent.Index == 0
	}
	if version == graceVersion {
		a.ArchiveGrace = time.Duration(d.u64())
		d.bad = d.bad || a.ArchiveGrace == 0
	}
	return a, d.finish(keyApplied)
}

// history accepts an epoch only with a cluster, and a cluster only with an epoch.
func (d *decoder) history() (h tidemark.History) {
	copy(h.Cluster[:], d.take(len(h.Cluster)))
	h.Epoch = d.u32()
	d.bad = d.bad || h.Cluster.IsZero() != (h.Epoch == 0)
	return h
}
