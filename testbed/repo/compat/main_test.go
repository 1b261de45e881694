//go:build gates

package compat

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// commandTimeout bounds one command, which may be a build with a cold cache.
const commandTimeout = 20 * time.Minute

// inTree returns the absolute path of a file of the repository.
func inTree(t *testing.T, path ...string) string {
	t.Helper()
	return filepath.Join(must(filepath.Abs("../../.."))(t), filepath.Join(path...))
}

// result is the output and the exit status of a command.
type result struct {
	stdout, stderr string
	status         int
}

// try runs a command in dir, with further environment variables.
func try(t *testing.T, dir string, env []string, program string, args ...string) result {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), commandTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, args...)
	var stdout, stderr bytes.Buffer
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), env...)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	err := cmd.Run()
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		check(t, err)
	}
	return result{stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()}
}

// output runs a command that must succeed, and returns its standard output.
func output(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	r := try(t, dir, nil, program, args...)
	if r.status != 0 {
		t.Fatalf("%s %s: exit status %d\n%s%s", program, strings.Join(args, " "), r.status, r.stdout, r.stderr)
	}
	return r.stdout
}

// tool builds a program of tools/go.mod and returns its path, so that it can run in any directory.
func tool(t *testing.T, mainPackage string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), filepath.Base(mainPackage))
	output(t, inTree(t), "go", "build", "-modfile=tools/go.mod", "-ldflags=-s", "-o", program, mainPackage)
	return program
}

// scratch is a directory for what the tests of one run share.
var scratch string

func TestMain(m *testing.M) {
	var err error
	if scratch, err = os.MkdirTemp("", "tidemark-gates-"); err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(scratch)
	m.Run()
}

// sources returns a directory with the files of a release. All tests share it, and must not change it.
func sources(t *testing.T, release Commit) string {
	t.Helper()
	return createOnce(t, filepath.Join(scratch, release.Short()), func(dir string) {
		check(t, os.Mkdir(dir, 0o755))
		check(t, release.Unpack(t.Context(), dir))
	})
}

// cached returns the path of a file in the release's cache. Unless the file is there, it has create write it.
func cached(t *testing.T, release Commit, name string, create func(path string)) string {
	t.Helper()
	return createOnce(t, filepath.Join(must(release.Cache())(t), name), create)
}

// creating has a *sync.Mutex for each path that createOnce was asked for.
var creating sync.Map

// createOnce returns path. Unless the file or directory is there, it has create write it.
func createOnce(t *testing.T, path string, create func(path string)) string {
	t.Helper()
	lock, _ := creating.LoadOrStore(path, new(sync.Mutex))
	lock.(*sync.Mutex).Lock()
	defer lock.(*sync.Mutex).Unlock()
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		check(t, err)
		return path
	}
	check(t, os.MkdirAll(filepath.Dir(path), 0o755))
	// An interrupted run must not leave half a file under the final name.
	partial := must(os.MkdirTemp(filepath.Dir(path), "partial-"))(t)
	defer os.RemoveAll(partial)
	created := filepath.Join(partial, filepath.Base(path))
	create(created)
	check(t, os.Rename(created, path))
	return path
}

// released returns the program of a release. TIDEMARK_RELEASES may name a directory that has it as tidemark-COMMIT.
func released(t *testing.T, release Commit) string {
	t.Helper()
	if dir := os.Getenv("TIDEMARK_RELEASES"); dir != "" {
		return filepath.Join(dir, "tidemark-"+release.Short())
	}
	return cached(t, release, "tidemark", func(path string) {
		check(t, release.buildIn(t.Context(), sources(t, release), path))
	})
}

// today returns the program of the tree.
func today(t *testing.T) string {
	t.Helper()
	binary := os.Getenv("TIDEMARK_BINARY")
	if !filepath.IsAbs(binary) {
		t.Fatal("TIDEMARK_BINARY must be the absolute path of the tree's program; make gates builds it and sets that")
	}
	return binary
}

// entries returns the lines of a file of testdata, without comments and empty lines.
func entries(t *testing.T, name string) []string {
	t.Helper()
	return withoutComments(readText(t, filepath.Join("testdata", name)))
}
