package suite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"tidemark/bench/process"
)

// A large store needs minutes to be restored and searched for removed text, and to fill its filters. So the data
// directories of a cluster that has done all that are kept, and each turn gets a copy.

// keptCluster returns the directory of such a cluster, and makes it first if it is missing.
func (r *Runner) keptCluster(ctx context.Context, name string, build Build, c Cluster, fill Fill) (string, error) {
	dir := fmt.Sprintf("%s-on-%d", r.storePath(build, fill), c.Nodes)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return dir, err
	}
	r.say("  preparing %s", dir)
	restored := Fill{Work: fill.Work, Store: fill.Store}
	return dir, r.onCluster(ctx, name, build, c, restored, func(ctx context.Context, t *Turn) error {
		if err := fill.Warm(ctx, t); err != nil {
			return err
		}
		return t.keep(ctx, dir)
	})
}

// keep stops the nodes, and leaves no directory of that name unless it has the data of all.
func (t *Turn) keep(ctx context.Context, dir string) error {
	stopping, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	part := dir + ".part"
	if err := errors.Join(t.Stop(stopping), os.RemoveAll(part)); err != nil {
		return err
	}
	for _, node := range t.Nodes {
		if err := copyData(node.DataDir, filepath.Join(part, node.ID)); err != nil {
			return err
		}
	}
	return os.Rename(part, dir)
}

// copyCluster gives each node the data of a kept one, and the addresses of this turn.
func (t *Turn) copyCluster(ctx context.Context, dir string) error {
	var addresses []string
	for _, node := range t.Nodes {
		addresses = append(addresses, node.ID+"="+node.RaftListen)
	}
	for _, node := range t.Nodes {
		if err := copyData(filepath.Join(dir, node.ID), node.DataDir); err != nil {
			return err
		}
		args := []string{"recover", "--data-dir", node.DataDir, "--address", strings.Join(addresses, ",")}
		if err := process.Run(ctx, nil, t.Build.Path, args...); err != nil {
			return err
		}
	}
	return nil
}

// copyData copies a data directory. Tables never change, so within a file system they are linked.
func copyData(original, dir string) error {
	return fs.WalkDir(os.DirFS(original), ".", func(name string, entry fs.DirEntry, err error) error {
		from := filepath.Join(original, name)
		to := filepath.Join(dir, name)
		switch {
		case err != nil:
			return fmt.Errorf("copy %s: %w", original, err)
		case entry.IsDir():
			return os.MkdirAll(to, 0o700)
		case filepath.Ext(name) == ".sst" && os.Link(from, to) == nil:
			return nil
		}
		return copyFile(from, to)
	})
}

func copyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}
