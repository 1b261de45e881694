//go:build linux && e2e

package host

import (
	"context"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"tidemark/testbed/testbin"
	"tidemark/testbed/wait"
)

// program is the tidemark under test. It is built once.
var program string

func TestMain(m *testing.M) {
	if dir := os.Getenv(childDir); dir != "" {
		if err := childHarness(dir); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(run(m))
}

func run(m *testing.M) int {
	// Clusters spend most of their time waiting for elections.
	flag.Parse()
	if err := flag.Set("test.parallel", "16"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	dir, err := os.MkdirTemp("", "tidemark-host-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	program, err = testbin.Build(dir)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return m.Run()
}

// patience is the time limit of everything that has no limit of its own.
const patience = time.Minute

func testContext(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	t.Cleanup(cancel)
	return ctx
}

// eventually waits until the condition holds.
func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	wait.Until(t, patience, what, condition)
}

// describeHost describes a cluster that is removed at the end of its test.
func describeHost(t *testing.T, options Options) *Host {
	t.Helper()
	options.Binary, options.Dir = program, t.TempDir()
	h, err := New(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := h.Close(); err != nil {
			t.Error(err)
		}
		if t.Failed() {
			for _, n := range h.Nodes() {
				for _, path := range n.LogPaths() {
					text, _ := os.ReadFile(path)
					t.Logf("%s:\n%s", path, text)
				}
			}
		}
	})
	return h
}

// inNamespaces skips a test if network namespaces are not available.
func inNamespaces(t *testing.T, h *Host) *Host {
	t.Helper()
	if h.why != nil {
		t.Skipf("no network namespaces: %v", h.why)
	}
	return h
}

func form(t *testing.T, options Options) *Host {
	t.Helper()
	h := describeHost(t, options)
	if err := h.Form(testContext(t)); err != nil {
		t.Fatal(err)
	}
	return h
}
