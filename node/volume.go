package node

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"tidemark/internal/files/dirsize"
	"tidemark/internal/files/filesystem"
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
	space, err := spaceOf(string(d))
	return space.Free, err
}

// spaceOf returns the space of the file system of a directory that need not exist yet.
func spaceOf(dir string) (filesystem.Space, error) {
	for {
		space, err := filesystem.SpaceOf(dir)
		if err == nil {
			return space, nil
		}
		parent := filepath.Dir(dir)
		if !errors.Is(err, fs.ErrNotExist) || parent == dir {
			return filesystem.Space{}, fmt.Errorf("free space of %s: %w", dir, err)
		}
		dir = parent
	}
}

// Used implements Volume. It ignores files that vanish meanwhile.
func (d directory) Used() (uint64, error) {
	used, err := dirsize.Of(string(d), BallastName)
	return uint64(used), err
}
