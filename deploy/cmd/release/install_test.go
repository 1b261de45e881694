//go:build unix

package main

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

const checkout = "../../.."

// gitHost is a directory that stands for one owner at a git host. The go command knows the URLs of github.com
// without asking, and git may only use files, so nothing is sent to that host.
type gitHost struct {
	t           *testing.T
	module, tag string
	repository  repository
	environment []string
}

// publish releases HEAD of the checkout at a new host.
func publish(t *testing.T) *gitHost {
	dir := t.TempDir()
	// The module cache takes a version for immutable, so each run needs a path of its own.
	owner := fmt.Sprintf("github.com/tidemark-test-%d", rand.Uint64())
	h := &gitHost{t: t, module: owner + "/tidemark"}
	h.environment = []string{
		"GOPRIVATE=" + owner, "GOSUMDB=off", "GOWORK=off",
		// With the flags of make, the libraries are compiled already.
		"GOFLAGS=" + os.Getenv("GOFLAGS") + " -modcacherw -buildvcs=false -trimpath",
		"GIT_ALLOW_PROTOCOL=file", "GIT_CONFIG_COUNT=1",
		"GIT_CONFIG_KEY_0=url.file://" + dir + "/.insteadOf", "GIT_CONFIG_VALUE_0=https://" + owner + "/",
	}
	t.Cleanup(func() { h.forget(owner) })
	r := repository(filepath.Join(dir, "tidemark"))
	must(repository(checkout).git("clone", "--quiet", "--no-tags", ".", string(r)))
	r.configure()
	must(r.git("checkout", "--quiet", "-B", "main"))
	h.repository, h.tag = r, must(release(r, h.module, ""))
	return h
}

// forget removes the owner's modules from the module cache.
func (h *gitHost) forget(owner string) {
	cache := h.run("", "go", "env", "GOMODCACHE")
	paths := []string{filepath.Join(cache, owner), filepath.Join(cache, "cache", "download", owner)}
	for _, info := range must(filepath.Glob(filepath.Join(cache, "cache", "vcs", "*.info"))) {
		if bytes.Contains(must(os.ReadFile(info)), []byte(owner)) {
			clone := strings.TrimSuffix(info, ".info")
			paths = append(paths, info, clone, clone+".lock")
		}
	}
	for _, path := range paths {
		if err := os.RemoveAll(path); err != nil {
			h.t.Error(err)
		}
	}
}

func (h *gitHost) run(dir string, args ...string) string {
	h.t.Helper()
	var failure bytes.Buffer
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), h.environment...)
	cmd.Stderr = &failure
	printed, err := cmd.Output()
	if err != nil {
		h.t.Fatalf("%s: %v\n%s%s", cmd, err, printed, &failure)
	}
	return strings.TrimSpace(string(printed))
}

// program follows docs/build/sdks.md as a revision has it, and returns the directory of the program, which uses one
// node. The commands that get the SDK run with the settings.
func (h *gitHost) program(revision, address string, settings ...string) (dir string) {
	page := must(h.repository.git("show", revision+":docs/build/sdks.md"))
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```.*?```sh\n(.*?)```").FindStringSubmatch(page)
	dir = h.t.TempDir()
	write(h.t, filepath.Join(dir, "main.go"), regexp.MustCompile(`127\.0\.0\.1:\d+`).ReplaceAllString(blocks[1], address))
	h.run(dir, "go", "mod", "init", "app")
	commands := strings.ReplaceAll(blocks[2], "HOST/OWNER/tidemark", h.module)
	h.run(dir, slices.Concat([]string{"env"}, settings, []string{"sh", "-ec", commands})...)
	return dir
}

func freeAddress() string {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	return listener.Addr().String()
}

// serve starts one node, and returns its address when it has a leader.
func serve(t *testing.T, binary string) string {
	address, raft := freeAddress(), freeAddress()
	node := exec.Command(binary, "serve", "--node-id", "n1", "--data-dir", t.TempDir(), "--listen", address,
		"--raft-listen", raft, "--http-listen", freeAddress(), "--initial-cluster", "n1="+raft)
	node.Stderr = t.Output()
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		node.Process.Signal(syscall.SIGTERM)
		node.Wait()
	})
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		if exec.Command(binary, "timelines", "--endpoints", address).Run() == nil {
			return address
		}
	}
	t.Fatal("the node does not serve")
	return ""
}

func TestInstallFromAGitHost(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the binary: make test-install")
	}
	h := publish(t)
	bin := t.TempDir()
	h.run(bin, "env", "GOBIN="+bin, "go", "install", h.module+"/cmd/tidemark@latest")
	binary := filepath.Join(bin, "tidemark")
	if version := h.run(bin, binary, "version"); strings.Fields(version)[1] != h.tag[1:] {
		t.Errorf("the installed binary says:\n%s", version)
	}
	address := serve(t, binary)

	t.Log("the manual's lines, on the main branch")
	dir := h.program("main", address)
	if got := h.run(dir, "go", "run", "."); got != "appended as 1\n1 alice: hello\n"+
		"the tail delivers 1\nbob has missed 1\nbob has read up to 1" {
		t.Errorf("the program prints %q", got)
	}

	t.Log("the manual's lines, at the tag")
	cache, empty := h.run(dir, "go", "env", "GOMODCACHE"), t.TempDir()
	proxies := "file://" + cache + "/cache/download," + h.run(dir, "go", "env", "GOPROXY")
	dir = h.program(h.tag, address, "GOMODCACHE="+empty, "GOPROXY="+proxies)
	for pattern, want := range map[string]bool{
		"google.golang.org/grpc@*": true, "github.com/cockroachdb/*": false, "github.com/hashicorp/*": false,
	} {
		if found := must(filepath.Glob(filepath.Join(empty, pattern))); len(found) > 0 != want {
			t.Errorf("of %s, a user of the SDK downloads %q", pattern, found)
		}
	}
	if got := h.run(dir, "go", "run", "."); got != "appended as 2\n1 alice: hello\n2 alice: hello\n"+
		"the tail delivers 2\nbob has missed 1\nbob has read up to 2" {
		t.Errorf("the program prints %q", got)
	}
}
