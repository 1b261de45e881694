package node

import (
	"os"

	"golang.org/x/sys/unix"
)

// allocate gives an empty file a size, and room on the disk for all of it.
func allocate(file *os.File, size int64) error { return unix.Fallocate(int(file.Fd()), 0, 0, size) }
