package filesystem

import "golang.org/x/sys/unix"

// blockBytes returns the unit of the counts.
func blockBytes(stat *unix.Statfs_t) uint64 { return uint64(stat.Bsize) }

// Born returns when a file was created, in nanoseconds since 1970, or 0 if the file system does not tell.
func Born(path string) int64 {
	var stat unix.Stat_t
	if unix.Stat(path, &stat) != nil {
		return 0
	}
	return max(0, stat.Btim.Nano())
}
