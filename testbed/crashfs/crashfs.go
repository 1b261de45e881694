// Package crashfs is an in-memory file system that can lose power, for tests of the store.
package crashfs

import (
	"io"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// FS is Pebble's MemFS with a CrashClone that may be called at any time. In MemFS itself (v2.1.7),
// Link, Lock and ReuseForWrite take twice the lock that CrashClone waits for. If CrashClone comes
// between the two, both sides deadlock.
type FS struct {
	*vfs.MemFS
	// cloning excludes CrashClone from the calls that take the lock of MemFS twice.
	cloning sync.RWMutex
	// torn makes CrashClone decide for each sector, not for each block.
	torn bool
}

// New returns an empty file system. CrashClone keeps or loses each unsynced block of 4 KiB as a
// whole.
func New() *FS { return &FS{MemFS: vfs.NewCrashableMem()} }

// Link implements vfs.FS.
func (f *FS) Link(old, new string) error {
	f.cloning.RLock()
	defer f.cloning.RUnlock()
	return f.MemFS.Link(old, new)
}

// Lock implements vfs.FS.
func (f *FS) Lock(name string) (io.Closer, error) {
	f.cloning.RLock()
	defer f.cloning.RUnlock()
	return f.MemFS.Lock(name)
}

// Create implements vfs.FS.
func (f *FS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return f.wrap(f.MemFS.Create(name, category))
}

// Open implements vfs.FS.
func (f *FS) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	return f.wrap(f.MemFS.Open(name, options...))
}

// OpenReadWrite implements vfs.FS.
func (f *FS) OpenReadWrite(name string, category vfs.DiskWriteCategory, options ...vfs.OpenOption) (vfs.File, error) {
	return f.wrap(f.MemFS.OpenReadWrite(name, category, options...))
}

// ReuseForWrite implements vfs.FS.
func (f *FS) ReuseForWrite(old, new string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f.cloning.RLock()
	defer f.cloning.RUnlock()
	return f.wrap(f.MemFS.ReuseForWrite(old, new, category))
}

// Stat implements vfs.FS.
func (f *FS) Stat(name string) (vfs.FileInfo, error) {
	info, err := f.MemFS.Stat(name)
	if !f.torn {
		return info, err
	}
	return tornInfo(info, err)
}

// CrashClone returns the file system that a power failure now would leave.
func (f *FS) CrashClone(how vfs.CrashCloneCfg) *FS {
	f.cloning.Lock()
	defer f.cloning.Unlock()
	return &FS{MemFS: f.MemFS.CrashClone(how), torn: f.torn}
}
