package bucket

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// tempDir, in the root, has the objects that are being written.
	tempDir = ".tidemark-tmp"
	// abandonedAfter is the time without a write after which a file in tempDir counts as left by a crash. A younger one
	// may belong to another process that shares the directory.
	abandonedAfter = time.Hour
)

// directory keeps each object in a file. It sees the end of a context between system calls.
type directory struct {
	path string
	flat bool
	// seen is true once the root has existed. If it is missing after that, its volume is gone.
	seen atomic.Bool
}

func openDirectory(name string, flat bool) (Bucket, error) {
	if !filepath.IsAbs(name) {
		return nil, errors.New("the location of a directory has three slashes and an absolute path: file:///path")
	}
	return &directory{path: filepath.Clean(name), flat: flat}, nil
}

func (d *directory) String() string { return "file://" + d.path }

// in calls do with the root, which no name or link can leave.
func (d *directory) in(ctx context.Context, do func(*os.Root) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	root, err := os.OpenRoot(d.path)
	if err != nil {
		return fmt.Errorf("the directory is not available: %w", err)
	}
	defer root.Close()
	d.seen.Store(true)
	return do(root)
}

func (d *directory) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	err := cmp.Or(CheckName(name), ctx.Err())
	if err == nil && !d.seen.Load() {
		err = d.create()
	}
	if err == nil {
		err = d.in(ctx, func(root *os.Root) error {
			return writeFile(root, name, &source{ctx: ctx, from: content, size: size})
		})
	}
	return failure("put", d, name, err)
}

// create makes the root, but not its parent.
func (d *directory) create() error {
	err := os.Mkdir(d.path, 0o700)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return syncAndClose(os.Open(filepath.Dir(d.path)))
}

func writeFile(root *os.Root, name string, content io.Reader) error {
	if err := root.MkdirAll(tempDir, 0o700); err != nil {
		return err
	}
	if err := removeAbandoned(root); err != nil {
		return err
	}
	temp := path.Join(tempDir, rand.Text())
	file, err := root.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if _, err = io.Copy(file, content); err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err == nil {
		err = root.MkdirAll(path.Dir(name), 0o700)
	}
	if err == nil {
		err = root.Rename(temp, name)
	}
	if err != nil {
		return errors.Join(err, root.Remove(temp))
	}
	// Any of the directories may be new, also one that a concurrent Put made and has not synced yet.
	for err == nil && name != "." {
		name = path.Dir(name)
		err = syncAndClose(root.Open(name))
	}
	return err
}

func syncAndClose(file *os.File, err error) error {
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}

// removeAbandoned removes what crashes left. These files hold messages that may have been redacted since.
func removeAbandoned(root *os.Root) error {
	entries, err := fs.ReadDir(root.FS(), tempDir)
	for _, entry := range entries {
		name := path.Join(tempDir, entry.Name())
		if info, err := root.Lstat(name); err != nil || time.Since(info.ModTime()) < abandonedAfter {
			continue
		}
		if err := root.Remove(name); err != nil && !absent(err) {
			return err
		}
	}
	if absent(err) {
		return nil
	}
	return err
}

func absent(err error) bool { return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) }

// findFile returns ErrNotFound unless a name is that of a regular file.
func findFile(root *os.Root, name string) (fs.FileInfo, error) {
	if err := CheckName(name); err != nil {
		return nil, err
	}
	info, err := root.Stat(name)
	if absent(err) || err == nil && !info.Mode().IsRegular() {
		return nil, ErrNotFound
	}
	return info, err
}

func (d *directory) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	var file *os.File
	err := d.in(ctx, func(root *os.Root) (err error) {
		if _, err = findFile(root, name); err == nil {
			file, err = root.Open(name)
		}
		if absent(err) {
			return ErrNotFound
		}
		return err
	})
	if err != nil {
		return nil, failure("get", d, name, err)
	}
	return download{file, ctx, d, name}, nil
}

func (d *directory) Delete(ctx context.Context, name string) error {
	return failure("delete", d, name, d.in(ctx, func(root *os.Root) (err error) {
		if _, err = findFile(root, name); err == nil {
			err = root.Remove(name)
		}
		if err == nil {
			return syncAndClose(root.Open(path.Dir(name)))
		}
		if err == ErrNotFound || absent(err) {
			return nil
		}
		return err
	}))
}

func (d *directory) List(ctx context.Context, prefix string) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		err := CheckPrefix(prefix)
		if err == nil {
			err = d.in(ctx, func(root *os.Root) error {
				// A reader may lack the right to remove. Put and Check report this error.
				_ = removeAbandoned(root)
				return d.walk(ctx, root, prefix, yield)
			})
		}
		if err != nil {
			yield(Object{}, failure("list", d, prefix, err))
		}
	}
}

func (d *directory) walk(ctx context.Context, root *os.Root, prefix string, yield func(Object, error) bool) error {
	start := path.Dir(prefix + "x")
	return fs.WalkDir(root.FS(), start, func(name string, entry fs.DirEntry, err error) error {
		switch err = cmp.Or(ctx.Err(), err); {
		case absent(err):
			return nil
		case err != nil || name == start:
			return err
		case !strings.HasPrefix(name, prefix) || CheckName(name) != nil || d.flat && entry.IsDir():
			if entry.IsDir() {
				return fs.SkipDir
			}
			return nil
		}
		info, err := findFile(root, name)
		if err == ErrNotFound {
			return nil
		}
		if err == nil && !yield(Object{Name: name, Size: info.Size(), Modified: info.ModTime()}, nil) {
			return fs.SkipAll
		}
		return err
	})
}

// Check removes what crashes left. A directory keeps no other deleted objects.
func (d *directory) Check(ctx context.Context) error {
	err := d.in(ctx, removeAbandoned)
	if errors.Is(err, fs.ErrNotExist) && !d.seen.Load() {
		_, err = os.Stat(filepath.Dir(d.path)) // Put will create the root.
	}
	return failure("check", d, "", err)
}
