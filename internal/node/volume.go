package node

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"golang.org/x/sys/unix"

	"tidemark/internal/files/dirsize"
)

// Volume is the file system that holds a data directory. Its methods are safe for concurrent use, and count
// in bytes.
type Volume interface {
	// Free returns how much a process without privileges can still write.
	Free() (uint64, error)
	// Used returns the size of the node's files, without the ballast.
	Used() (uint64, error)
	// CreateBallast occupies so much space, unless the ballast exists. After an error it occupies none.
	CreateBallast(size uint64) error
	// RemoveBallast frees that space, and returns false if there was no ballast.
	RemoveBallast() bool
}

// VolumeOf returns the file system of a directory that need not exist yet.
func VolumeOf(dataDir string) Volume { return directory(dataDir) }

// directory is a Volume of the operating system.
type directory string

// Free implements Volume.
func (d directory) Free() (uint64, error) {
	stat, err := fileSystemOf(string(d))
	return stat.Bavail * uint64(stat.Bsize), err
}

// sizeBytes returns what is used plus what Free returns, so that both give the percentage that df(1) shows.
func sizeBytes(dir string) (uint64, error) {
	stat, err := fileSystemOf(dir)
	return (stat.Blocks - stat.Bfree + stat.Bavail) * uint64(stat.Bsize), err
}

// fileSystemOf describes the file system of a directory that need not exist yet.
func fileSystemOf(dir string) (stat unix.Statfs_t, err error) {
	for {
		if err = unix.Statfs(dir, &stat); err == nil {
			return stat, nil
		}
		parent := filepath.Dir(dir)
		if !errors.Is(err, fs.ErrNotExist) || parent == dir {
			return unix.Statfs_t{}, fmt.Errorf("free space of %s: %w", dir, err)
		}
		dir = parent
	}
}

// Used implements Volume. It ignores files that vanish meanwhile.
func (d directory) Used() (uint64, error) {
	used, err := dirsize.Of(string(d), BallastName)
	return uint64(used), err
}
