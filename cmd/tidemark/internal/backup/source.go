package backup

import (
	"bufio"
	"compress/flate"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"

	"tidemark"
	"tidemark/pebblestore"
	"tidemark/raftnode/increment"
)

const (
	gzipMagic = "\x1f\x8b"
	// A tar archive has its magic behind the name of its first file.
	tarMagic, tarOffset = "ustar", 257
	// headBytes is enough for the magic of a backup, and for that of each wrapper.
	headBytes  = tarOffset + len(tarMagic)
	bufferSize = 256 << 10
)

// wrappers are formats in which operators keep backups, and that another program must remove.
var wrappers = []struct{ magic, is, undo string }{
	{"\x28\xb5\x2f\xfd", "compressed with zstd", "zstd -dc"},
	{"\xfd7zXZ\x00", "compressed with xz", "xz -dc"},
	{"BZh", "compressed with bzip2", "bzip2 -dc"},
	{"\x04\x22\x4d\x18", "compressed with lz4", "lz4 -dc"},
	{gzipMagic, "compressed with gzip twice", "gzip -dc"},
	{"PK\x03\x04", "a zip archive", "unzip -p"},
	{"age-encryption.org/", "encrypted with age", "age -d"},
	{"-----BEGIN AGE ENCRYPTED", "encrypted with age", "age -d"},
	{"-----BEGIN PGP MESSAGE", "encrypted with OpenPGP", "gpg -d"},
	{"Salted__", "encrypted with OpenSSL", "openssl enc -d"},
}

// unwrap returns the first bytes of the backup in from, and a reader at its start. It decompresses gzip. It returns
// a regular file as it is, because verifying tables needs an io.ReaderAt.
func unwrap(from io.Reader) (head string, backup io.Reader, err error) {
	if head, backup, err = peek(from); err != nil {
		return "", nil, err
	}
	if strings.HasPrefix(head, gzipMagic) {
		packed, err := gzip.NewReader(backup)
		if err != nil {
			return "", nil, gzipError(err)
		}
		if head, backup, err = peek(gzipReader{packed}); err != nil {
			return "", nil, err
		}
	}
	if is, undo := wrapperOf(head); is != "" {
		return "", nil, fmt.Errorf("the file is %s: pipe it through `%s`, and give - as its name", is, undo)
	}
	return head, backup, nil
}

// wrapperOf returns empty texts unless the first bytes of a file are those of a wrapper.
func wrapperOf(head string) (is, undo string) {
	for _, w := range wrappers {
		if strings.HasPrefix(head, w.magic) {
			return w.is, w.undo
		}
	}
	switch {
	case isOpenPGP(head):
		return "encrypted with OpenPGP", "gpg -d"
	case len(head) == headBytes && head[tarOffset:] == tarMagic && !isBackup(head):
		return "a tar archive", "tar -xO"
	}
	return "", ""
}

// isOpenPGP recognizes the binary form, which has no magic. It begins with the packet of a session key: a tag, a length
// of one or two bytes, and a version.
func isOpenPGP(head string) bool {
	if len(head) < 4 || strings.IndexByte("\x84\x85\x8c\xc1\xc3", head[0]) < 0 {
		return false
	}
	version := head[2]
	if head[0] == 0x85 || head[0] >= 0xc0 && head[1] >= 192 {
		version = head[3]
	}
	return 3 <= version && version <= 6
}

// isBackup keeps the text of a message in a backup from passing for the magic of tar.
func isBackup(head string) bool {
	return strings.HasPrefix(head, pebblestore.SnapshotMagic) || strings.HasPrefix(head, increment.Magic)
}

// peek returns the first bytes of from, and a reader that still has them.
func peek(from io.Reader) (head string, whole io.Reader, err error) {
	first := make([]byte, headBytes)
	if file, ok := from.(regularFile); ok {
		var n int
		n, err = file.ReadAt(first, 0)
		first = first[:n]
	} else {
		buffered := bufio.NewReaderSize(from, bufferSize)
		first, err = buffered.Peek(headBytes)
		from = buffered
	}
	if err == io.EOF {
		err = nil
	}
	return string(first), from, err
}

// regularFile is a file that can be read at any offset, unlike a pipe.
type regularFile struct {
	*os.File
	progress *atomic.Int64
}

func (f regularFile) Read(p []byte) (int, error) {
	return (&counter{Reader: f.File, progress: f.progress}).Read(p)
}

// gzipReader reports damage of the compressed data as tidemark.ErrCorrupt.
type gzipReader struct{ packed *gzip.Reader }

func (r gzipReader) Read(p []byte) (int, error) {
	n, err := r.packed.Read(p)
	return n, gzipError(err)
}

func gzipError(err error) error {
	_, corrupt := errors.AsType[flate.CorruptInputError](err)
	if corrupt || err == io.ErrUnexpectedEOF || err == gzip.ErrChecksum || err == gzip.ErrHeader {
		return fmt.Errorf("%w: decompress: %v", tidemark.ErrCorrupt, err)
	}
	return err
}

// counter counts the bytes that are read through it.
type counter struct {
	io.Reader
	bytes int64
	// progress counts them too, unless it is nil.
	progress *atomic.Int64
}

func (c *counter) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.bytes += int64(n)
	if c.progress != nil {
		c.progress.Add(int64(n))
	}
	return n, err
}

// readCloser reads from one thing and closes another.
type readCloser struct {
	io.Reader
	io.Closer
}
