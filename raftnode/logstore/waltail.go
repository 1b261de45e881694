package logstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"

	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/types"
)

// walTail is the last segment, which receives appends, as the library will open it.
type walTail struct {
	info types.SegmentInfo
	path string
	// end is the offset after the last commit that counts, last the index of its last entry.
	end  int64
	last uint64
	// dirty is the offset after the last byte that is not zero, if there is one after end: the rest
	// of a torn append, or of a damaged log.
	dirty int64
	// index is the offset of the segment's index, if the segment is sealed and a crash came before
	// the next one was created; else 0.
	index uint64
}

// scanTail checks the last segment and adds its entries to c. It ends the log where the library
// does, and then examines the bytes after the end.
func scanTail(path string, info types.SegmentInfo, c *chain) (walTail, error) {
	t := walTail{info: info, path: path}
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		// The library writes the metadata before it creates the file. If the file is lost and held
		// entries, the mark says so.
		return t, nil
	}
	if err != nil {
		return t, err
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		return t, err
	}
	s, err := scanSegment(f, st.Size(), info, math.MaxUint64, c)
	if err != nil {
		return t, err
	}
	p := s.last
	if p != nil && s.entries == p.entries && !p.crcOK {
		p = s.before // the last append is torn
	}
	if p != nil {
		if err := checkWALHeader(s.header, info.BaseIndex, info.ID); err != nil {
			return t, err
		}
		if p.bad != nil {
			return t, p.bad
		}
		*c = p.chain
		t.end, t.index = p.end, p.index
		t.last = info.BaseIndex + uint64(p.entries) - 1
		if t.last < info.MinIndex {
			return t, fmt.Errorf("the file ends at entry %d, but must reach %d", t.last, info.MinIndex)
		}
	}
	if t.dirty, err = lastByte(f, t.end, st.Size()); err != nil {
		return t, err
	}
	synced := max(c.last, info.BaseIndex-1)
	return t, findWitness(f, t.end, t.dirty, synced)
}

// lastByte returns the offset after the last byte in [from, to) that is not zero, or 0 if all are.
func lastByte(f io.ReaderAt, from, to int64) (int64, error) {
	buf := make([]byte, 1<<20)
	last := int64(0)
	for off := from; off < to; off += int64(len(buf)) {
		b := buf[:min(int64(len(buf)), to-off)]
		if _, err := f.ReadAt(b, off); err != nil {
			return 0, err
		}
		// Most of a preallocated segment is zeros, which Count passes many at a time.
		if bytes.Count(b, []byte{0}) < len(b) {
			last = off + int64(len(bytes.TrimRight(b, "\x00")))
		}
	}
	return last, nil
}

// findWitness searches the bytes after the end of a log, in [from, to), for an entry whose trailer
// says that entries after last were synced before it was written. A torn append leaves none: its
// entries say last. Such an entry proves that synced entries were damaged, even if the mark is
// older.
func findWitness(f io.ReaderAt, from, to int64, last uint64) error {
	var head [walFrameHead]byte
	var l raft.Log
	for off := (from + 7) &^ 7; off+walFrameHead <= to; off += walFrameHead {
		if _, err := f.ReadAt(head[:], off); err != nil {
			return err
		}
		n := int64(binary.LittleEndian.Uint32(head[4:]))
		isEntry := [4]byte(head[:4]) == [4]byte{walEntry}
		if !isEntry || n == 0 || n > to-off-walFrameHead {
			continue
		}
		payload := make([]byte, n)
		if _, err := f.ReadAt(payload, off+walFrameHead); err != nil {
			return err
		}
		if parseWALEntry(payload, &l) != nil {
			continue
		}
		if t, ok := cutTrailer(&l); ok && t.synced > last {
			return fmt.Errorf("the log ends at entry %d, but entry %d at offset %d was written after %d was synced",
				last, l.Index, off, t.synced)
		}
	}
	return nil
}

// clearTorn durably overwrites the rest of a torn append with zeros. If there were an index frame
// in it, the library would take the segment for sealed, and refuse every append.
func (t walTail) clearTorn(disk Disk) error {
	if t.dirty <= t.end {
		return nil
	}
	f, err := os.OpenFile(t.path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	zeros := make([]byte, 64<<10)
	for off := t.end; off < t.dirty && err == nil; off += int64(len(zeros)) {
		var n int
		n, err = f.WriteAt(zeros[:min(int64(len(zeros)), t.dirty-off)], off)
		disk.Wrote(t.path, off, n)
	}
	return errors.Join(err, disk.Sync(t.path, f.Sync), f.Close())
}
