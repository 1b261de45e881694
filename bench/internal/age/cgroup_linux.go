package age

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"golang.org/x/sys/unix"

	"tidemark/internal/testbed/localcluster"
)

// cgroup limits the memory of the starved nodes together, and with it their page cache. It is below the cgroup of this
// process. That needs version 1: in version 2, a cgroup with processes cannot limit the memory of its children.
type cgroup struct {
	dir   string
	limit int64
}

func newCgroup() (*cgroup, error) {
	own, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return nil, err
	}
	found := regexp.MustCompile(`(?m)^\d+:memory:(.*)$`).FindSubmatch(own)
	if found == nil {
		return nil, errors.New("this machine has no memory cgroups of version 1")
	}
	var machine unix.Sysinfo_t
	if err := unix.Sysinfo(&machine); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(filepath.Join("/sys/fs/cgroup/memory", string(found[1])), "starved-")
	if err != nil {
		return nil, err
	}
	g := &cgroup{dir: dir, limit: int64(machine.Totalram) * int64(machine.Unit) / starvedBy * clusterNodes}
	if err := g.write("memory.limit_in_bytes", g.limit); err != nil {
		return nil, errors.Join(err, g.remove())
	}
	return g, nil
}

func (g *cgroup) write(file string, value int64) error {
	return os.WriteFile(filepath.Join(g.dir, file), strconv.AppendInt(nil, value, 10), 0)
}

// take moves running nodes into the cgroup. A page counts for whoever read it first, so it also drops their files from
// the page cache.
func (g *cgroup) take(nodes []*localcluster.Node) error {
	for _, node := range nodes {
		if err := g.write("cgroup.procs", int64(node.PID())); err != nil {
			return err
		}
		if err := filepath.WalkDir(node.DataDir, uncache); err != nil {
			return err
		}
	}
	return nil
}

// uncache ignores a file that a compaction has removed meanwhile.
func uncache(path string, _ fs.DirEntry, _ error) error {
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED), file.Close())
}

// remove needs the nodes to have exited.
func (g *cgroup) remove() error { return os.Remove(g.dir) }
