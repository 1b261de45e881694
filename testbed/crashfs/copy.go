package crashfs

import "github.com/cockroachdb/pebble/v2/vfs"

// Copy returns a file system of its own with all that is synced.
func (f *FS) Copy() *FS { return f.CrashClone(vfs.CrashCloneCfg{}) }
