package crashfs

import (
	"fmt"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// CrashClone may run during any call. MemFS alone deadlocks here within a few thousand calls.
func TestCrashCloneBesideEachCall(t *testing.T) {
	const calls = 20_000
	for name, call := range map[string]func(*FS, string) error{
		"Link": func(fs *FS, name string) error { return fs.Link("f", name) },
		"Lock": func(fs *FS, name string) error {
			lock, err := fs.Lock(name)
			if err != nil {
				return err
			}
			return lock.Close()
		},
		"ReuseForWrite": func(fs *FS, name string) error {
			create(t, fs, name)
			_, err := fs.ReuseForWrite(name, name+"-reused", vfs.WriteCategoryUnspecified)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fs := New()
			create(t, fs, "f")
			stop := make(chan struct{})
			var cloning sync.WaitGroup
			cloning.Go(func() {
				for {
					select {
					case <-stop:
						return
					default:
						fs.CrashClone(vfs.CrashCloneCfg{})
					}
				}
			})
			defer cloning.Wait()
			defer close(stop)
			for i := range calls {
				name := fmt.Sprint("g", i)
				if err := call(fs, name); err != nil {
					t.Fatal(err)
				}
				for _, made := range []string{name, name + "-reused"} {
					if _, err := fs.Stat(made); err == nil {
						if err := fs.Remove(made); err != nil {
							t.Fatal(err)
						}
					}
				}
			}
		})
	}
}
