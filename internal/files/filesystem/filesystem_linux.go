package filesystem

import (
	"cmp"

	"golang.org/x/sys/unix"
)

// blockBytes returns the unit of the counts. Bsize is only the best size of a transfer, and is 256 times larger on a
// folder that a virtual machine shares with its host.
func blockBytes(stat *unix.Statfs_t) uint64 { return uint64(cmp.Or(stat.Frsize, stat.Bsize)) }

// Born returns when a file was created, in nanoseconds since 1970, or 0 if the file system does not tell. Unlike the
// number of the device, it stays the same when a volume is attached again.
func Born(path string) int64 {
	var stat unix.Statx_t
	if unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_BTIME, &stat) != nil || stat.Mask&unix.STATX_BTIME == 0 {
		return 0
	}
	return stat.Btime.Sec*1e9 + int64(stat.Btime.Nsec)
}
