// Package compat names the released commits, and gets them from the history of the clone.
//
// Its tests with the build tag gates compare the tree with the releases: "make gates" runs them. After a release,
// add its commit to Releases, run "make fix-fixtures", and empty testdata/accepted.txt.
package compat

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Commit is the full hash of a commit of this repository.
type Commit string

// Releases are the released commits, oldest first. What any of them stored must open whole.
var Releases = []Commit{
	"287ade45a08ad1852e8fc8b4f6e8a351e0cba8df",
	"6e3360e7c56a88f0c48b0caac0fef4ce87af3653",
	"418f1f6a7de1788da9fca1aa270e26684214de2a",
	"82868f1cbace900d7d2080035bbf01aea4cf0e32",
	"4014ed4cb2d0b64dfb18b9be42bddc2b46d5e6f1",
	"b6bca5f00671df7f06903ca806f3f36db67b86a0",
}

// OldestFormat is the commit of store format 1. It is no release, but what it stored must open whole too.
const OldestFormat Commit = "922f306b72401efb83c341de3a80d67a3e217c0f"

// Baseline returns the latest release. Programs, the API and rolling upgrades are held to it alone.
func Baseline() Commit { return Releases[len(Releases)-1] }

// ErrNoHistory says that a commit is not in the clone, or that the directory is no clone.
var ErrNoHistory = errors.New("the history is missing")

// Short returns the abbreviated hash, by which files and docs name the commit.
func (c Commit) Short() string { return string(c[:7]) }

// Unpack writes the files of the commit into dir, which must exist. It reads the clone that holds the working
// directory. The error wraps ErrNoHistory if the commit is not there.
func (c Commit) Unpack(ctx context.Context, dir string) error {
	if err := run(ctx, "git", "cat-file", "-e", string(c)+"^{commit}"); err != nil {
		return fmt.Errorf("%w: commit %s is not here; work in a git clone, and run git fetch --unshallow if it is "+
			"shallow (%w)", ErrNoHistory, c, err)
	}
	root, err := exec.CommandContext(ctx, "git", "rev-parse", "--show-toplevel").Output()
	if err != nil {
		return fmt.Errorf("find the root of the clone: %w", err)
	}
	archive, err := filepath.Abs(filepath.Join(dir, "sources.tar"))
	if err != nil {
		return err
	}
	defer os.Remove(archive)
	err = run(ctx, "git", "-C", strings.TrimSpace(string(root)), "archive", "--output", archive, string(c))
	if err != nil {
		return err
	}
	return run(ctx, "tar", "-x", "-f", archive, "-C", dir)
}

// Build builds the program of the commit as the file binary. Its errors include those of Unpack.
func (c Commit) Build(ctx context.Context, binary string) error {
	binary, err := filepath.Abs(binary)
	if err != nil {
		return err
	}
	sources, err := os.MkdirTemp("", "tidemark-"+c.Short()+"-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(sources)
	if err := c.Unpack(ctx, sources); err != nil {
		return err
	}
	return c.buildIn(ctx, sources, binary)
}

// buildIn builds the program from the unpacked sources. The path of the binary must be absolute.
func (c Commit) buildIn(ctx context.Context, sources, binary string) error {
	// Without -trimpath, Go compiles every package anew for each temporary directory.
	return run(ctx, "go", "build", "-C", sources, "-trimpath", "-buildvcs=false",
		"-ldflags", "-s -w -X main.version="+c.Short(), "-o", binary, "./cmd/tidemark")
}

// Cache returns the directory for what is built of the commit, and does not create it. It is below TIDEMARK_CACHE, or
// else below the user's cache, so all clones share it. Anything in it may be deleted between two runs.
func (c Commit) Cache() (string, error) {
	root := os.Getenv("TIDEMARK_CACHE")
	if root == "" {
		user, err := os.UserCacheDir()
		if err != nil {
			return "", fmt.Errorf("%w; set TIDEMARK_CACHE to a directory for what is built of releases", err)
		}
		root = filepath.Join(user, "tidemark")
	}
	if !filepath.IsAbs(root) {
		return "", fmt.Errorf("TIDEMARK_CACHE must be an absolute path; it is %q", root)
	}
	return filepath.Join(root, "releases", c.Short()), nil
}

func run(ctx context.Context, program string, args ...string) error {
	if text, err := exec.CommandContext(ctx, program, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", program, err, strings.TrimSpace(string(text)))
	}
	return nil
}
