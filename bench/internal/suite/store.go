package suite

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"tidemark/bench/process"
	"tidemark/internal/files/filesystem"
)

// storePath begins the names of what is kept of a fill. Each build has its own: an older one cannot read that of a
// newer one, and a newer one would be measured on records that it no longer writes.
func (r *Runner) storePath(build Build, fill Fill) string {
	writer := cmp.Or(build.Stores, fingerprint([]any{build.SHA256, r.ServeFlags}))
	return filepath.Join(r.Stores, fill.Store+"-"+writer)
}

// store returns the backup of a kept fill, or its kept cluster. It has the build write that first if it is missing.
func (r *Runner) store(ctx context.Context, name string, build Build, c Cluster, fill Fill) (file string, err error) {
	if fill.Store == "" {
		return "", nil
	}
	if fill.Warm != nil {
		return r.keptCluster(ctx, name, build, c, fill)
	}
	file = r.storePath(build, fill) + ".tmb"
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		return file, err
	}
	if err := os.MkdirAll(r.Stores, 0o755); err != nil {
		return "", err
	}
	r.say("  filling %s", file)
	c.Nodes = 1 // a third of the work of three
	return file, r.onCluster(ctx, name, build, c, Fill{Work: fill.Work}, func(ctx context.Context, t *Turn) error {
		if err := t.Erase(ctx); err != nil {
			return err
		}
		return t.backUp(ctx, file)
	})
}

// backUp leaves no file of that name unless the backup is whole: the next run would take it for a store.
func (t *Turn) backUp(ctx context.Context, file string) error {
	part, err := os.Create(file + ".part")
	if err != nil {
		return err
	}
	_, err = t.SDK.Cluster().At(t.Nodes[0].Listen).Backup(ctx, part)
	if err := errors.Join(err, part.Sync(), part.Close()); err != nil {
		return errors.Join(err, os.Remove(part.Name()))
	}
	return os.Rename(part.Name(), file)
}

// restore gives each node the data of a backup.
func (t *Turn) restore(ctx context.Context, backup string) error {
	if err := checkRoom(backup, t.Dir, len(t.Nodes)); err != nil {
		return err
	}
	first := t.Nodes[0]
	for _, node := range t.Nodes {
		args := []string{"restore", backup, "--data-dir", node.DataDir, "--node-id", node.ID}
		if err := process.Run(ctx, nil, t.Build.Path, slices.Concat(args, node.Args)...); err != nil {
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
func checkRoom(backup, dir string, nodes int) error {
	info, err := os.Stat(backup)
	if err != nil {
		return err
	}
	space, err := filesystem.SpaceOf(dir)
	if err != nil {
		return fmt.Errorf("read the free space at %s: %w", dir, err)
	}
	free := int64(space.Free)
	if needed := int64(nodes+1) * info.Size(); free < needed {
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
