// Package filesystem asks the operating system what the standard library does not: the space of a file system, and
// when a file was created.
package filesystem

import "golang.org/x/sys/unix"

// Space is that of a file system, in bytes.
type Space struct {
	// Free is what a process without privileges can still write.
	Free uint64
	// Size is what is used plus Free, so that both give the percentage that df(1) shows.
	Size uint64
}

// SpaceOf returns the space of the file system that holds a path.
func SpaceOf(path string) (Space, error) {
	var stat unix.Statfs_t
	err := unix.Statfs(path, &stat)
	return spaceIn(&stat), err
}

func spaceIn(stat *unix.Statfs_t) Space {
	unit := blockBytes(stat)
	return Space{Free: stat.Bavail * unit, Size: (stat.Blocks - stat.Bfree + stat.Bavail) * unit}
}
