// Package durable replaces files atomically and durably. After a crash or a loss of power, a file
// has its old content or the new one, never a part of either. Once the call has succeeded, it has
// the new one.
//
// The package writes a temporary file in the same directory, syncs it, renames it over the old one,
// and syncs the directory. The libraries github.com/google/renameio and github.com/natefinch/atomic
// leave out the last step: a loss of power could bring the old file back after the caller has acted
// on the new one.
//
// What is on the disk after a crash:
//
//	during the write or its sync   the old content, and perhaps a part of the temporary file
//	from the rename on             the old content or the new
//	after a nil error              the new content
//
// The package must not import anything of this module: every layer may use it.
package durable

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// TempSuffix is the suffix of the temporary file that WriteFile creates. A crash may leave such a
// file. The next WriteFile with the same name replaces it. It may be removed while no WriteFile is
// running.
const TempSuffix = ".tmp"

// ErrInDoubt is returned when the rename, or the sync of the directory after it, failed. A crash
// may then leave the old content or the new. After any other error the old content is in place and
// stays.
var ErrInDoubt = errors.New("a crash may leave the old file or the new one")

// File is an open file or directory of an FS.
type File interface {
	io.WriteCloser
	Sync() error
}

// FS is the part of a file system that the package needs. Tests use one in memory that can lose
// power.
type FS interface {
	// Create creates a file for writing, or empties an existing one.
	Create(name string) (File, error)
	// OpenDir opens a directory for Sync and Close only.
	OpenDir(name string) (File, error)
	Rename(oldName, newName string) error
	Remove(name string) error
}

// WriteFile replaces the content of the named file, or creates the file. The new file has the
// permissions perm, less the umask, whatever those of the old one were. A symbolic link is
// replaced, not followed.
//
// An error names the file, wraps that of the operating system, and wraps ErrInDoubt if it is
// unknown which content a crash would leave. Two calls for the same file must not run at the same
// time: they would share the temporary file.
func WriteFile(name string, data []byte, perm fs.FileMode) error {
	return WriteFileFS(osFS{perm}, name, data)
}

// WriteFileFS is WriteFile on another file system, which decides about permissions.
func WriteFileFS(fsys FS, name string, data []byte) error {
	temp := name + TempSuffix
	file, err := fsys.Create(temp)
	if err != nil {
		return fmt.Errorf("replace %s: %w", name, err)
	}
	if _, err := file.Write(data); err != nil {
		return fmt.Errorf("replace %s: %w", name, errors.Join(err, file.Close(), fsys.Remove(temp)))
	}
	return commit(fsys, file, temp, name)
}

// Commit gives the written file the name, which must be in the same directory, and closes it in any
// case. The file is removed unless it got the name. The errors are those of WriteFile.
func Commit(file *os.File, name string) error {
	return commit(osFS{}, file, file.Name(), name)
}

func commit(fsys FS, file File, temp, name string) error {
	if err := errors.Join(file.Sync(), file.Close()); err != nil {
		return fmt.Errorf("replace %s: %w", name, errors.Join(err, fsys.Remove(temp)))
	}
	// POSIX guarantees that a failed rename changes nothing, except after an I/O error. Every
	// failed rename counts as in doubt, which is safe in both cases.
	if err := fsys.Rename(temp, name); err != nil {
		return fmt.Errorf("replace %s: %w: %w", name, ErrInDoubt, errors.Join(err, fsys.Remove(temp)))
	}
	if err := SyncDirFS(fsys, filepath.Dir(name)); err != nil {
		return fmt.Errorf("replace %s: %w: %w", name, ErrInDoubt, err)
	}
	return nil
}

// SyncDir makes the names in a directory durable. After a crash, files that were created, renamed
// or removed in it before the call still are.
func SyncDir(path string) error { return SyncDirFS(osFS{}, path) }

// SyncDirFS is SyncDir on another file system.
func SyncDirFS(fsys FS, path string) error {
	dir, err := fsys.OpenDir(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// osFS is the operating system's file system. Files that it creates get the permissions perm.
type osFS struct{ perm fs.FileMode }

func (f osFS) Create(name string) (File, error) {
	return os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, f.perm)
}

func (osFS) OpenDir(name string) (File, error)    { return os.Open(name) }
func (osFS) Rename(oldName, newName string) error { return os.Rename(oldName, newName) }
func (osFS) Remove(name string) error             { return os.Remove(name) }
