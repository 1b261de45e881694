// Package wholefile writes files for users, such as exports and backups. A file appears under its
// name only when it is complete: nobody can mistake half a backup for a whole one.
//
// It decides how to treat what already exists under the name: a file, a link, a pipe or a device.
// Package durable replaces the file.
package wholefile

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"tidemark/internal/files/durable"
)

// File is a file that is being written. Call Commit when it is complete, or Abort to discard it.
type File struct {
	*os.File
	// name is the name that Commit gives the file; empty if it is written in place.
	name string
	// standard is true for the standard output or error of this process, which stays open.
	standard bool
}

// Create starts to write the named file.
//
// An existing file stays until Commit replaces it; the new one gets the same permissions. If there
// is none, the new file gets the permissions mode, less the umask. If the name is a symbolic link,
// its target is replaced.
//
// A pipe or a device is written in place, and so is the file to which the standard output or error
// of this process goes: other processes use them too. Create fails if the name is a directory, or
// if no file can be created there.
func Create(name string, mode fs.FileMode) (*File, error) {
	if name == "" {
		return nil, errors.New("the name of the file must not be empty")
	}
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return nil, err
	case info.IsDir():
		return nil, fmt.Errorf("%s is a directory, not a file", name)
	case isStandard(info, os.Stdout):
		return &File{File: os.Stdout, standard: true}, nil
	case isStandard(info, os.Stderr):
		return &File{File: os.Stderr, standard: true}, nil
	case !info.Mode().IsRegular():
		file, err := os.OpenFile(name, os.O_WRONLY, 0)
		return &File{File: file}, err
	}
	if name, err = follow(name); err != nil {
		return nil, err
	}
	if info != nil {
		mode = 0o600 // no other user may open it before it has the permissions of the old file
	}
	file, err := os.OpenFile(name+".unfinished-"+rand.Text()[:8], os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return nil, err
	}
	f := &File{File: file, name: name}
	if info != nil {
		if err := f.Chmod(info.Mode().Perm()); err != nil {
			return nil, errors.Join(err, f.Abort())
		}
	}
	return f, nil
}

func isStandard(file fs.FileInfo, standard *os.File) bool {
	info, err := standard.Stat()
	return err == nil && os.SameFile(file, info)
}

// follow returns the file that a name refers to after all symbolic links. The file need not exist.
func follow(name string) (string, error) {
	for range 40 { // the limit of Linux
		directory, base := filepath.Split(name)
		// A ".." in the target of a link refers to the real directory of the link.
		directory, err := filepath.EvalSymlinks(cmp.Or(directory, "."))
		if err != nil {
			return "", err
		}
		name = filepath.Join(directory, base)
		target, err := os.Readlink(name)
		if err != nil {
			return name, nil
		}
		if !filepath.IsAbs(target) {
			target = directory + string(filepath.Separator) + target
		}
		name = target
	}
	return "", fmt.Errorf("%s is one of too many links", name)
}

// Commit gives the file its name, and makes both durable. The errors are those of
// durable.WriteFile: the old file is still there unless the error wraps durable.ErrInDoubt.
func (f *File) Commit() error {
	if f.standard {
		return nil
	}
	if f.name == "" {
		return f.Close()
	}
	return durable.Commit(f.File, f.name)
}

// Abort discards the file and leaves the old one in place. Calling it after Commit is allowed and
// does nothing.
func (f *File) Abort() error {
	if f.standard {
		return nil
	}
	err := f.Close()
	if f.name == "" || errors.Is(err, os.ErrClosed) {
		return nil
	}
	return errors.Join(err, os.Remove(f.Name()))
}
