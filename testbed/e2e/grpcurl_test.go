package e2e

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// serveCommand begins the command of a page that starts the first node of a cluster.
const serveCommand = "tidemark serve "

// grpcurlPath downloads and builds grpcurl, and returns where it is.
func grpcurlPath(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "grpcurl")
	build := exec.Command("go", "build", "-modfile=tools/go.mod", "-ldflags=-s", "-o", path,
		"github.com/fullstorydev/grpcurl/cmd/grpcurl")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build grpcurl: %v\n%s", err, out)
	}
	return path
}
