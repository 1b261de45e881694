package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// platform is OS/ARCH, in the names of Go.
type platform string

func (p platform) os() string   { os, _, _ := strings.Cut(string(p), "/"); return os }
func (p platform) arch() string { _, arch, _ := strings.Cut(string(p), "/"); return arch }

// release is one commit that is being built.
type release struct {
	source string
	// version is that of the product, such as 1.2.3.
	version string
	// commit is the short hash, with "-dirty" after it if files have changed since.
	commit string
	// time is that of the commit. All files get it.
	time time.Time
	// scratch is a directory for what is not shipped as it is.
	scratch string
}

// openRelease reads the commit of a repository. close must follow.
func openRelease(source string) (r *release, err error) {
	r = new(release)
	if r.source, err = filepath.Abs(source); err != nil {
		return nil, err
	}
	commit, err := r.run(nil, "git", "log", "-1", "--format=%ct %H")
	if err != nil {
		return nil, err
	}
	seconds, hash, _ := strings.Cut(commit, " ")
	unix, err := strconv.ParseInt(seconds, 10, 64)
	if err != nil {
		return nil, fmt.Errorf("the time of the commit: %w", err)
	}
	r.time = time.Unix(unix, 0).UTC()
	changes, err := r.run(nil, "git", "status", "--porcelain")
	if err != nil {
		return nil, err
	}
	if r.commit = hash[:7]; changes != "" {
		r.commit += "-dirty"
	}
	version, err := os.ReadFile(filepath.Join(r.source, "cmd", "tidemark", "VERSION"))
	if err != nil {
		return nil, err
	}
	r.version = strings.TrimSpace(string(version))
	r.scratch, err = os.MkdirTemp("", "tidemark-dist-")
	return r, err
}

// revision sorts the packages of one version by age, so that apt and dnf take a later build for an upgrade.
func (r *release) revision() string {
	return r.time.Format("20060102150405.g") + strings.ReplaceAll(r.commit, "-", ".")
}

func (r *release) close() error { return os.RemoveAll(r.scratch) }

// build writes the binary by the recipe of the source, which its tests and benchmarks use too.
func (r *release) build(binary string, p platform) error {
	binary, err := filepath.Abs(binary)
	if err != nil {
		return err
	}
	_, err = r.run([]string{"GOOS=", "GOARCH="}, "go", "run", "./testbed/recipe/build",
		"-os", p.os(), "-arch", p.arch(), "-commit", r.commit, "-o", binary)
	return err
}

// run runs a program in the repository, and returns what it prints.
func (r *release) run(environment []string, program string, args ...string) (string, error) {
	var failure bytes.Buffer
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env, cmd.Stderr = r.source, append(os.Environ(), environment...), &failure
	printed, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", cmd, err, &failure)
	}
	return strings.TrimSpace(string(printed)), nil
}
