package age

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"tidemark/bench/process"
)

// restore gives each node the data of a backup.
func (c *cluster) restore(ctx context.Context, backup string) error {
	if err := checkRoom(backup); err != nil {
		return err
	}
	first := c.nodes.Nodes[0]
	for _, node := range c.nodes.Nodes {
		args := []string{"restore", backup, "--data-dir", node.DataDir, "--node-id", node.ID}
		if err := process.Run(ctx, nil, c.Binary, slices.Concat(args, node.Args)...); err != nil {
			return err
		}
		if node == first {
			continue
		}
		if err := shareTables(first.DataDir, node.DataDir); err != nil {
			return err
		}
	}
	return nil
}

// checkRoom wants room for a copy on each node, beside the shared one: compactions replace shared tables one by one.
func checkRoom(backup string) error {
	info, err := os.Stat(backup)
	if err != nil {
		return err
	}
	var disk syscall.Statfs_t
	if err := syscall.Statfs(backup, &disk); err != nil {
		return fmt.Errorf("read the free space at %s: %w", backup, err)
	}
	free := int64(disk.Bavail) * int64(disk.Bsize)
	if needed := (clusterNodes + 1) * info.Size(); free < needed {
		return fmt.Errorf("%s needs %d MiB of free disk, and there are %d; choose another --dir, or smaller stores",
			backup, needed>>20, free>>20)
	}
	return nil
}

// shareTables replaces each table below dir by a hard link to its equal below original. Tables never change.
func shareTables(original, dir string) error {
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".sst" {
			return err
		}
		from := filepath.Join(original, name)
		to := filepath.Join(dir, name)
		if same, err := equalFiles(from, to); err != nil || !same {
			return err
		}
		if err := os.Remove(to); err != nil {
			return err
		}
		return os.Link(from, to)
	})
}

// equalFiles compares the bytes: a restore also writes tables of its own, whose names repeat between nodes.
func equalFiles(one, other string) (bool, error) {
	a, err := os.ReadFile(one)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	b, err := os.ReadFile(other)
	return bytes.Equal(a, b), err
}
