// Package recipe builds the tidemark binary. Packages, tests on processes, the fault harness and the benchmarks all use
// it, so what is tested and measured is what users get.
package recipe

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
)

// Binary is one build. Its zero value, with a Path, is that of the working directory for this machine.
type Binary struct {
	// Path is the file to write.
	Path string
	// Source is a directory of the module; empty for the working directory.
	Source string
	// Commit is what `tidemark version` prints after the version; empty for what git says of the source.
	Commit string
	// OS and Arch are as GOOS and GOARCH; empty for this machine's.
	OS, Arch string
	// Tags are build tags, separated by commas.
	Tags string
}

// Build writes a static binary that says nothing of the machine or the directory where it was built. It has no cgo,
// so one machine builds it for all platforms, and it needs no C library.
func (b Binary) Build(ctx context.Context) error {
	path, err := filepath.Abs(b.Path)
	if err != nil {
		return err
	}
	if b.Commit == "" {
		b.Commit = b.describe(ctx)
	}
	// A tagged release has another module path, so the main package is named by its directory.
	find := exec.CommandContext(ctx, "go", "env", "GOMOD")
	find.Dir = b.Source
	module, err := find.Output()
	if err != nil {
		return fmt.Errorf("find the module of tidemark: %w", err)
	}
	// The benchmarks also build commits without a file VERSION, which print main.version.
	link := "-ldflags=-s -w -X main.commit=" + b.Commit + " -X main.version=" + b.Commit
	// Debug information costs the compiler a tenth of its time, and the linker half. Stack traces and profiles keep
	// their names without it.
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-tags", b.Tags,
		"-gcflags=all=-dwarf=false", link, "-o", path, "./cmd/tidemark")
	build.Dir = filepath.Dir(strings.TrimSpace(string(module)))
	build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOFLAGS=-mod=readonly", "GOAMD64=v1", "GOARM64=v8.0",
		"GOOS="+cmp.Or(b.OS, runtime.GOOS), "GOARCH="+cmp.Or(b.Arch, runtime.GOARCH))
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build tidemark: %w\n%s", err, out)
	}
	return nil
}

func (b Binary) describe(ctx context.Context) string {
	git := exec.CommandContext(ctx, "git", "describe", "--exclude=*", "--always", "--abbrev=7", "--dirty")
	git.Dir = b.Source
	commit, err := git.Output()
	if err != nil {
		return "" // as of an archive without history
	}
	return strings.TrimSpace(string(commit))
}
