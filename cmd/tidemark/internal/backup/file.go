package backup

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/raftnode/increment"
)

// ErrDamaged is returned for a file that is not a backup, or is damaged.
var ErrDamaged = errors.New("backup is damaged")

// File describes a backup.
type File struct {
	Name string
	// Full is true if the backup holds the state at To. An increment holds the log entries after
	// After, up to To.
	Full      bool
	History   tidemark.History
	After, To uint64
	// Time is the latest server time of an entry up to To. It is 0 in a backup of a cluster without
	// a name.
	Time tidemark.Time
	// ArchiveGrace is how long the cluster kept the objects of its archive for backups. It is 0 in an increment, and
	// if the cluster had no archive or did not record it.
	ArchiveGrace time.Duration
	// Bytes is the size of the file. That of a pipe is 0 unless it was read to its end.
	Bytes int64
	// Modified is the time of the file or object, if the caller has set it.
	Modified time.Time
	// stream is the whole backup if it comes from a pipe, which cannot be opened again.
	stream *readCloser
	// object is not nil if the backup is in a bucket.
	object *Object
	// Progress, if not nil, is increased by the bytes that Content reads, before they are decompressed.
	Progress *atomic.Int64
}

func full(a raftlog.Applied) File {
	return File{Full: true, History: a.History, To: a.Index, Time: a.Time, ArchiveGrace: a.ArchiveGrace}
}

func partial(h increment.Header) File {
	return File{History: h.History, After: h.After, To: h.To, Time: h.Time}
}

// Open reads the header of a backup, which may be compressed with gzip. A pipe stays open until Close.
func Open(name string) (File, error) {
	file, info, err := open(name)
	if err != nil {
		return File{}, err
	}
	if !info.Mode().IsRegular() {
		return OpenStream(name, file)
	}
	defer file.Close()
	f, err := read(name, regularFile{File: file}, readHeader)
	f.Bytes = info.Size()
	return f, err
}

// OpenStream is Open for a backup that can be read only once. It closes from if it fails.
func OpenStream(name string, from io.ReadCloser) (File, error) {
	var consumed bytes.Buffer
	f, err := read(name, io.TeeReader(from, &consumed), readHeader)
	if err != nil {
		return f, errors.Join(err, from.Close())
	}
	f.stream = &readCloser{io.MultiReader(&consumed, from), from}
	return f, nil
}

// Content returns the whole backup, decompressed. The caller must close it. That of a pipe can be read only once.
func (f *File) Content() (io.ReadCloser, error) {
	from, err := f.reopen()
	if err != nil {
		return nil, err
	}
	_, content, err := unwrap(&counter{Reader: from, progress: f.Progress})
	if err != nil {
		return nil, errors.Join(err, from.Close())
	}
	return readCloser{content, from}, nil
}

func (f *File) reopen() (io.ReadCloser, error) {
	switch {
	case f.stream != nil:
		return io.NopCloser(f.stream), nil
	case f.object != nil:
		return f.object.get()
	}
	return os.Open(f.Name)
}

// Close closes the pipe of a backup, if it has one.
func (f *File) Close() error {
	if f.stream == nil {
		return nil
	}
	return f.stream.Close()
}

// VerifyFile reads a backup to its end, and verifies all checksums in it: its own and, in a full
// backup that is a regular file and not compressed, those in the tables. It adds the bytes
// that it reads to progress, which may be nil.
func VerifyFile(name string, progress *atomic.Int64) (File, error) {
	file, info, err := open(name)
	if err != nil {
		return File{}, err
	}
	defer file.Close()
	if !info.Mode().IsRegular() {
		return VerifyStream(name, file, progress)
	}
	f, err := read(name, regularFile{file, progress}, verify)
	f.Bytes = info.Size()
	return f, err
}

// VerifyStream is VerifyFile for a backup that can be read only once.
func VerifyStream(name string, from io.Reader, progress *atomic.Int64) (File, error) {
	counted := &counter{Reader: from, progress: progress}
	f, err := read(name, counted, verify)
	f.Bytes = counted.bytes
	return f, err
}

// Verify verifies a backup while it is being made. It checks only the backup's own checksums.
func Verify(from io.Reader) (File, error) {
	head, whole, err := peek(from)
	if err != nil {
		return File{}, err
	}
	f, err := verify(head, whole)
	return f, AsDamaged(err)
}

func readHeader(head string, from io.Reader) (File, error) {
	if strings.HasPrefix(head, pebblestore.SnapshotMagic) {
		applied, err := pebblestore.ReadSnapshotHeader(from)
		return full(applied), err
	}
	r, err := increment.NewReader(from)
	if err != nil {
		return File{}, err
	}
	return partial(r.Header), nil
}

func verify(head string, from io.Reader) (File, error) {
	if strings.HasPrefix(head, pebblestore.SnapshotMagic) {
		applied, err := pebblestore.VerifySnapshot(from)
		return full(applied), err
	}
	r, err := increment.NewReader(from)
	for err == nil {
		_, err = r.Next()
	}
	if err != io.EOF {
		return File{}, err
	}
	return partial(r.Header), nil
}

func open(name string) (*os.File, os.FileInfo, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, nil, err
	}
	info, err := file.Stat()
	if err == nil && info.IsDir() {
		err = foreignError{fmt.Errorf("%s is not a file", name)}
	}
	if err != nil {
		return nil, nil, errors.Join(err, file.Close())
	}
	return file, info, nil
}

// read calls parse with the first bytes of a backup, and with a reader at its start.
func read(name string, from io.Reader, parse func(head string, from io.Reader) (File, error)) (f File, err error) {
	head, backup, err := unwrap(from)
	if err != nil {
		return File{}, fmt.Errorf("%s: %w", name, AsDamaged(err))
	}
	if f, err = parse(head, backup); err != nil {
		err = fmt.Errorf("%s: %w", name, AsDamaged(err))
		if !isBackup(head) {
			err = foreignError{err}
		}
		return File{}, err
	}
	f.Name = name
	return f, nil
}

// AsDamaged turns tidemark.ErrCorrupt, which concerns a node's own data, into ErrDamaged.
func AsDamaged(err error) error {
	if errors.Is(err, tidemark.ErrCorrupt) {
		return fmt.Errorf("%w: %v", ErrDamaged, err)
	}
	return err
}
