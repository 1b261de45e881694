package suite

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"tidemark/bench/process"
	"tidemark/testbed/recipe"
)

// The names of the builds.
const (
	Current  = "current"
	Baseline = "baseline"
)

// Build is a tidemark binary that takes turns.
type Build struct {
	Name string `json:"name"`
	// Version is the commit that the binary names, or else its version. SHA256 tells two builds of one commit apart.
	Version string `json:"version"`
	SHA256  string `json:"sha256"`
	Path    string `json:"-"`
	// Stores names the stores that it has filled. If it is empty, no other binary shares them.
	Stores string `json:"stores,omitempty"`
}

// FindBuild returns the build that source names: a file, a commit of the repository, or its working tree if source is
// empty. It builds the last two into dir.
func FindBuild(ctx context.Context, name, source, repository, dir string) (b Build, err error) {
	path := source
	if info, statErr := os.Stat(source); source == "" {
		path, err = buildTree(ctx, repository, dir)
	} else if statErr != nil || info.IsDir() {
		path, err = buildCommit(ctx, source, repository, dir)
	}
	if err != nil {
		return b, err
	}
	// Nodes run in other directories.
	if path, err = filepath.Abs(path); err != nil {
		return b, err
	}
	out, err := process.Output(ctx, path, "--version")
	if err != nil {
		return b, err
	}
	version, ok := strings.CutPrefix(strings.TrimSpace(string(out)), "tidemark ")
	if !ok {
		return b, fmt.Errorf("%s is no tidemark: its --version says %.80q", path, out)
	}
	if _, commit, found := strings.Cut(version, "+"); found {
		version = commit
	}
	content, err := os.ReadFile(path)
	return Build{Name: name, Version: version, SHA256: fmt.Sprintf("%x", sha256.Sum256(content)), Path: path}, err
}

func git(ctx context.Context, repository string, args ...string) (string, error) {
	out, err := process.Output(ctx, "git", append([]string{"-C", repository}, args...)...)
	return strings.TrimSpace(string(out)), err
}

// unmeasured are the paths that do not affect a server's speed. A run writes to docs, and a failed experiment is
// repaired in bench/internal or in a test. If these changed the version, the next run would have another binary and
// begin anew.
var unmeasured = []string{"--", ":!docs", ":!bench/internal", ":!*.md", ":!*_test.go"}

// TreeVersion names the working tree after the last commit that has changed more than documents, tests and
// experiments.
func TreeVersion(ctx context.Context, repository string) (string, error) {
	commit, err := git(ctx, repository, append([]string{"rev-list", "-1", "HEAD"}, unmeasured...)...)
	if err != nil {
		return "", err
	}
	version, err := git(ctx, repository, "describe", "--tags", "--always", commit)
	if err != nil {
		return "", err
	}
	changes, err := git(ctx, repository, append([]string{"status", "--porcelain"}, unmeasured...)...)
	if err != nil {
		return "", err
	}
	if changes != "" {
		version += "-dirty"
	}
	return version, nil
}

func buildTree(ctx context.Context, repository, dir string) (path string, err error) {
	version, err := TreeVersion(ctx, repository)
	if err != nil {
		return "", err
	}
	path = filepath.Join(dir, "tidemark")
	return path, recipe.Binary{Path: path, Source: repository, Commit: version}.Build(ctx)
}

func buildCommit(ctx context.Context, name, repository, dir string) (path string, err error) {
	commit, err := git(ctx, repository, "rev-parse", "--short", "--verify", "--end-of-options", name+"^{commit}")
	if err != nil {
		return "", fmt.Errorf("%s is neither a file nor a commit: %w", name, err)
	}
	source, err := os.MkdirTemp("", "tidemark-source-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(source)
	archive := filepath.Join(source, "source.tar")
	if _, err := git(ctx, repository, "archive", "--output", archive, commit); err != nil {
		return "", err
	}
	if err := process.Run(ctx, nil, "tar", "-xf", archive, "-C", source); err != nil {
		return "", err
	}
	path = filepath.Join(dir, "tidemark-"+commit)
	return path, recipe.Binary{Path: path, Source: source, Commit: commit}.Build(ctx)
}
