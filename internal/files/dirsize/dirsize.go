// Package dirsize measures the files below a directory.
package dirsize

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// Of returns the size in bytes of all regular files below dir, except those with one of the given names. It follows
// symbolic links to directories, dir included, and counts each directory and file once. Files that vanish meanwhile
// count as empty, and so does a directory that does not exist.
func Of(dir string, except ...string) (int64, error) {
	w := walk{except: except, seen: map[string]bool{}, linked: map[inode]bool{}}
	err := w.link(dir)
	return w.bytes, err
}

type walk struct {
	except []string
	// seen holds the directories that were entered, by their absolute paths without links.
	seen map[string]bool
	// linked holds the files with several hard links that were counted.
	linked map[inode]bool
	bytes  int64
}

type inode struct{ device, number uint64 }

func (w *walk) count(info fs.FileInfo) {
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && stat.Nlink > 1 {
		file := inode{uint64(stat.Dev), stat.Ino}
		if w.linked[file] {
			return
		}
		w.linked[file] = true
	}
	w.bytes += info.Size()
}

// link measures the directory that a path leads to, if it leads to one.
func (w *walk) link(path string) error {
	target, err := filepath.Abs(path)
	if err == nil {
		target, err = filepath.EvalSymlinks(target)
	}
	if err != nil {
		return unlessGone(err)
	}
	if info, err := os.Stat(target); err != nil || !info.IsDir() {
		return unlessGone(err)
	}
	return filepath.WalkDir(target, w.visit)
}

func (w *walk) visit(path string, entry fs.DirEntry, err error) error {
	switch {
	case err != nil:
		return unlessGone(err)
	case entry.IsDir():
		if w.seen[path] {
			return fs.SkipDir
		}
		w.seen[path] = true
	case entry.Type()&fs.ModeSymlink != 0:
		return w.link(path)
	case entry.Type().IsRegular() && !slices.Contains(w.except, entry.Name()):
		info, err := entry.Info()
		if err != nil {
			return unlessGone(err)
		}
		w.count(info)
	}
	return nil
}

func unlessGone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
