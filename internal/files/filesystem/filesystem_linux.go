package filesystem

import (
	"cmp"

	"golang.org/x/sys/unix"
)

// blockBytes returns the unit of the counts. Bsize is only the best size of a transfer, and is 256 times larger on a
// folder that a virtual machine shares with its host.
func blockBytes(stat *unix.Statfs_t) uint64 { return uint64(cmp.Or(stat.Frsize, stat.Bsize)) }
