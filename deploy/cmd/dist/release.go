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
	// version is valid, and sorts by age, for deb, rpm and the tags of images alike.
	version string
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
	if r.version, err = r.versionOf(hash); err != nil {
		return nil, err
	}
	r.scratch, err = os.MkdirTemp("", "tidemark-dist-")
	return r, err
}

// versionOf returns 1.2.3 for the commit with the tag v1.2.3, and 1.2.3.TIME.gHASH for later ones.
func (r *release) versionOf(hash string) (string, error) {
	describe := []string{"describe", "--tags", "--abbrev=0", "--match=v[0-9]*", "--exclude=*-*"}
	tag, untagged := r.run(nil, "git", describe...)
	if untagged != nil {
		tag = "v0.0.0"
	}
	version := tag[1:]
	if _, later := r.run(nil, "git", append(describe, "--exact-match")...); later != nil {
		version += r.time.Format(".20060102150405.g") + hash[:7]
	}
	changes, err := r.run(nil, "git", "status", "--porcelain")
	if changes != "" {
		version += ".dirty"
	}
	return version, err
}

func (r *release) close() error { return os.RemoveAll(r.scratch) }

// build writes the binary by the recipe of the source, which its tests and benchmarks use too.
func (r *release) build(binary string, p platform) error {
	binary, err := filepath.Abs(binary)
	if err != nil {
		return err
	}
	_, err = r.run([]string{"GOOS=", "GOARCH="}, "go", "run", "./internal/recipe/build",
		"-os", p.os(), "-arch", p.arch(), "-version", r.version, "-o", binary)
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
