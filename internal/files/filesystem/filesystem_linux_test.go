package filesystem

import (
	"testing"

	"golang.org/x/sys/unix"
)

func TestSpaceCountsInFragments(t *testing.T) {
	got := spaceIn(&unix.Statfs_t{Bsize: 1 << 20, Frsize: 4096, Blocks: 100, Bfree: 30, Bavail: 20})
	if want := (Space{Free: 20 * 4096, Size: 90 * 4096}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
