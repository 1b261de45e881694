package crashfs

import (
	"errors"
	"io"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// MemFS decides for each block of 4 KiB whether it survives, whereas a disk decides for each
// sector. A file whose pages can tear therefore stores each sector at the start of its own block
// and leaves the rest of the block empty or zero. This takes eight times the memory.
const (
	sectorSize = 512
	blockSize  = 4096
)

// NewTorn returns an empty file system. CrashClone keeps or loses each unsynced sector of 512
// bytes.
func NewTorn() *FS {
	f := New()
	f.torn = true
	return f
}

// stretched returns the offset in MemFS of the byte at the offset.
func stretched(offset int64) int64 { return offset/sectorSize*blockSize + offset%sectorSize }

// shrunk returns the size of a file whose size in MemFS is size.
func shrunk(size int64) int64 { return size/blockSize*sectorSize + min(size%blockSize, sectorSize) }

// tornFile is a file whose pages can tear. As with a file of MemFS, calls that use the position
// must not be concurrent.
type tornFile struct {
	vfs.File
	at int64
}

func (f *FS) wrap(file vfs.File, err error) (vfs.File, error) {
	if err != nil || !f.torn {
		return file, err
	}
	return &tornFile{File: file}, nil
}

// pieces calls do with each part of p that lies in one sector. It returns the number of bytes done.
func pieces(p []byte, offset int64, do func(piece []byte, at int64) (int, error)) (done int, err error) {
	for done < len(p) {
		piece := p[done:min(len(p), done+sectorSize-int(offset%sectorSize))]
		n, err := do(piece, stretched(offset))
		done, offset = done+n, offset+int64(n)
		if err != nil {
			return done, err
		}
	}
	return done, nil
}

func (f *tornFile) WriteAt(p []byte, offset int64) (int, error) {
	return pieces(p, offset, f.File.WriteAt)
}

func (f *tornFile) Write(p []byte) (int, error) {
	n, err := f.WriteAt(p, f.at)
	f.at += int64(n)
	return n, err
}

func (f *tornFile) ReadAt(p []byte, offset int64) (int, error) {
	return pieces(p, offset, f.File.ReadAt)
}

func (f *tornFile) Read(p []byte) (int, error) {
	n, err := f.ReadAt(p, f.at)
	f.at += int64(n)
	if n > 0 && errors.Is(err, io.EOF) {
		err = nil
	}
	return n, err
}

func (f *tornFile) Stat() (vfs.FileInfo, error) { return tornInfo(f.File.Stat()) }

// info is the FileInfo of MemFS with another size.
type info struct {
	vfs.FileInfo
	size int64
}

func (i info) Size() int64 { return i.size }

func tornInfo(of vfs.FileInfo, err error) (vfs.FileInfo, error) {
	if err != nil {
		return nil, err
	}
	return info{of, shrunk(of.Size())}, nil
}
