package durable_test

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"tidemark/internal/files/durable"
	"tidemark/testbed/crashfs"
)

// memFS is a vfs.FS as a durable.FS.
type memFS struct{ vfs.FS }

func (f memFS) Create(name string) (durable.File, error) {
	return f.FS.Create(name, vfs.WriteCategoryUnspecified)
}

func (f memFS) OpenDir(name string) (durable.File, error) { return f.FS.OpenDir(name) }

// newDisk returns a disk with the file /dir/file, whose content "old" is durable.
func newDisk(t *testing.T) *crashfs.FS {
	t.Helper()
	disk := crashfs.New()
	if err := errors.Join(disk.MkdirAll("/dir", 0o755), durable.SyncDirFS(memFS{disk}, "/"),
		durable.WriteFileFS(memFS{disk}, "/dir/file", []byte("old"))); err != nil {
		t.Fatal(err)
	}
	return disk
}

func content(t *testing.T, disk vfs.FS) string {
	t.Helper()
	file, err := disk.Open("/dir/file")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	b := make([]byte, 16)
	n, _ := file.Read(b)
	return string(b[:n])
}

// afterCrashes returns the contents that the file has after some losses of power at this moment.
func afterCrashes(t *testing.T, disk *crashfs.FS) []string {
	t.Helper()
	random := rand.New(rand.NewPCG(1, 2))
	var found []string
	for range 20 {
		for _, percent := range []int{0, 50, 100} {
			found = append(found, content(t, disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: random})))
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// steps are the operations of a WriteFile in their order, each with what a crash just before it may
// leave. errorfs does not see that a file is closed.
var steps = []struct {
	kind  errorfs.OpKind
	crash []string
	// inDoubt says that an error of the operation leaves it unknown what a crash would leave.
	inDoubt bool
}{
	{errorfs.OpCreate, []string{"old"}, false},
	{errorfs.OpFileWrite, []string{"old"}, false},
	{errorfs.OpFileSync, []string{"old"}, false},
	{errorfs.OpRename, []string{"old"}, true},
	{errorfs.OpOpenDir, []string{"new", "old"}, true},
	{errorfs.OpFileSync, []string{"new", "old"}, true},
}

func TestCrashAtEachStepLeavesOneOfBothFiles(t *testing.T) {
	disk := newDisk(t)
	step := 0
	watched := errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if step >= len(steps) || op.Kind != steps[step].kind {
			t.Fatalf("operation %d is %+v", step, op)
		}
		if got := afterCrashes(t, disk); !slices.Equal(got, steps[step].crash) {
			t.Errorf("a crash before operation %d, %+v, leaves %q, want %q", step, op, got, steps[step].crash)
		}
		step++
		return nil
	}))
	if err := durable.WriteFileFS(memFS{watched}, "/dir/file", []byte("new")); err != nil {
		t.Fatal(err)
	}
	if got := afterCrashes(t, disk); step != len(steps) || !slices.Equal(got, []string{"new"}) {
		t.Errorf("after %d operations a crash leaves %q", step, got)
	}
}

func TestErrorSaysWhetherTheOldFileStays(t *testing.T) {
	for failing, step := range steps {
		disk := newDisk(t)
		done := 0
		broken := errors.New("broken")
		err := durable.WriteFileFS(memFS{errorfs.Wrap(disk, errorfs.InjectorFunc(func(errorfs.Op) error {
			if done++; done == failing+1 {
				return broken
			}
			return nil
		}))}, "/dir/file", []byte("new"))
		if !errors.Is(err, broken) || errors.Is(err, durable.ErrInDoubt) != step.inDoubt {
			t.Errorf("operation %d fails: %v, want in doubt: %v", failing, err, step.inDoubt)
		}
		if got := afterCrashes(t, disk); !step.inDoubt && !slices.Equal(got, []string{"old"}) {
			t.Errorf("operation %d failed, and a crash leaves %q", failing, got)
		}
		if _, err := disk.Stat("/dir/file" + durable.TempSuffix); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("operation %d failed, and the temporary file is there: %v", failing, err)
		}
	}
}

func TestWriteFile(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "file")
	// A crash left a longer temporary file, and the old file had other permissions.
	if err := errors.Join(os.WriteFile(name+durable.TempSuffix, []byte("left over"), 0o600),
		os.WriteFile(name, []byte("old"), 0o644)); err != nil {
		t.Fatal(err)
	}
	if err := durable.WriteFile(name, []byte("new"), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(name)
	info, statErr := os.Stat(name)
	if err := errors.Join(err, statErr); err != nil || string(got) != "new" || info.Mode().Perm() != 0o600 {
		t.Errorf("the file has %q, %v, %v", got, info, err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 1 {
		t.Errorf("the directory has %v, %v", left, err)
	}
	err = durable.WriteFile(filepath.Join(dir, "none", "file"), nil, 0o600)
	if !errors.Is(err, fs.ErrNotExist) || errors.Is(err, durable.ErrInDoubt) {
		t.Errorf("without a directory: %v", err)
	}
}

func TestCommit(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct {
		name string
		ok   bool
	}{{"file", true}, {"directory", false}} {
		if err := os.MkdirAll(filepath.Join(dir, "directory"), 0o700); err != nil {
			t.Fatal(err)
		}
		file, err := os.Create(filepath.Join(dir, "written"))
		if err != nil {
			t.Fatal(err)
		}
		if err := durable.Commit(file, filepath.Join(dir, c.name)); (err == nil) != c.ok {
			t.Errorf("%s: %v", c.name, err)
		}
		if err := file.Close(); !errors.Is(err, os.ErrClosed) {
			t.Errorf("%s: the file was open: %v", c.name, err)
		}
		if _, err := os.Stat(file.Name()); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: the file has its old name: %v", c.name, err)
		}
	}
}
