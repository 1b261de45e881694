package bubble

// LogSegmentBytes keeps a node in a bubble from reserving the 64 MiB of a usual log segment.
const LogSegmentBytes = 4 << 20

// UnsyncedDisk is a logstore.Disk that never syncs. Only a test that loses power can tell.
type UnsyncedDisk struct{}

// Wrote implements logstore.Disk.
func (UnsyncedDisk) Wrote(string, int64, int) {}

// Sync implements logstore.Disk.
func (UnsyncedDisk) Sync(string, func() error) error { return nil }
