package filesystem

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"tidemark/testbed/must"
)

func TestSpaceCountsInFragments(t *testing.T) {
	got := spaceIn(&unix.Statfs_t{Bsize: 1 << 20, Frsize: 4096, Blocks: 100, Bfree: 30, Bavail: 20})
	if want := (Space{Free: 20 * 4096, Size: 90 * 4096}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestAFileKeepsItsBirth(t *testing.T) {
	name := filepath.Join(t.TempDir(), "NODE")
	must.Get(0, os.WriteFile(name, nil, 0o600))
	born := Born(name)
	if born == 0 {
		t.Skip("the file system of the temporary directory has no birth times")
	}
	if age := time.Since(time.Unix(0, born)); age.Abs() > time.Hour {
		t.Errorf("the file is %v old", age)
	}
	must.Get(0, os.Chtimes(name, time.Unix(1, 0), time.Unix(1, 0)))
	must.Get(0, os.Rename(name, name+".moved"))
	if Born(name+".moved") != born || Born(name) != 0 {
		t.Errorf("the birth was %d, and is %d", born, Born(name+".moved"))
	}
}
