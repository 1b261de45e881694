package staging

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
	"sync/atomic"

	"tidemark/internal/exchange"
)

// The files that a reader takes from a zip file may be MaxInflation times as large as the zip file, or
// AnyInflationBytes if that is more. Exports of messengers stay far below.
const (
	MaxInflation      = 200
	AnyInflationBytes = 64 << 20
)

// Input is a file, a directory or standard input.
type Input struct {
	Name   string
	source io.Reader
	// file and info are nil for standard input.
	file *os.File
	info fs.FileInfo
	read *atomic.Int64
}

// Open opens a file, or takes stdin if the name is "-". It adds the bytes that it reads to read.
func Open(name string, stdin io.Reader, read *atomic.Int64) (*Input, error) {
	if name == exchange.Stdin {
		return &Input{Name: name, source: stdin, read: read}, nil
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &Input{Name: name, source: file, file: file, info: info, read: read}, nil
}

// Read implements io.Reader.
func (in *Input) Read(p []byte) (int, error) {
	n, err := in.source.Read(p)
	in.read.Add(int64(n))
	return n, err
}

// ReadAt implements io.ReaderAt for an Input that is a file.
func (in *Input) ReadAt(p []byte, offset int64) (int, error) {
	n, err := in.file.ReadAt(p, offset)
	in.read.Add(int64(n))
	return n, err
}

// Close closes a file.
func (in *Input) Close() error {
	if in.file == nil {
		return nil
	}
	return in.file.Close()
}

// Folder returns the content of a zip file or a directory, or nil if the input is neither. The caller must read only
// the files with the extension, which Folder has checked against MaxInflation.
func (in *Input) Folder(extension string) (fs.FS, error) {
	if in.file != nil && in.info.IsDir() {
		return os.DirFS(in.Name), nil
	}
	start := make([]byte, 2)
	if in.file == nil || !in.info.Mode().IsRegular() {
		return nil, nil
	}
	if _, err := in.file.ReadAt(start, 0); err != nil || string(start) != "PK" {
		return nil, nil // Reading it as text reports the error.
	}
	archive, err := zip.NewReader(in, in.info.Size())
	if err != nil {
		return nil, fmt.Errorf("the zip file is damaged or cut off: %w", err)
	}
	// Package zip fails when a file is longer than it says, so these sizes hold.
	limit := max(uint64(in.info.Size())*MaxInflation, AnyInflationBytes)
	left := limit
	for _, file := range archive.File {
		if path.Ext(path.Clean(strings.ReplaceAll(file.Name, `\`, "/"))) != extension {
			continue
		}
		if file.UncompressedSize64 > left {
			return nil, fmt.Errorf("the zip file inflates to more than %d bytes; limit is %d times its size: "+
				"if you trust it, unpack it and give the directory", limit, MaxInflation)
		}
		left -= file.UncompressedSize64
	}
	return archive, nil
}
