//go:build gates

package compat

import (
	"os"
	"testing"
)

// The .proto files break no rule of buf.yaml against any release.
func TestProtobuf(t *testing.T) {
	t.Parallel()
	for _, release := range Releases {
		image := protocolImage(t, release)
		if _, err := os.Stat(image); err != nil {
			t.Fatalf("%v; make fix-fixtures writes the fixtures of a new release", err)
		}
		if r := buf(t, "breaking", "--against", image); r.status != 0 {
			t.Errorf("breaks clients of %s:\n%s%s", release.Short(), r.stdout, r.stderr)
		}
	}
}

// protocolImage returns the path of the fixture with the descriptors of a release's .proto files.
func protocolImage(t *testing.T, release Commit) string {
	return inTree(t, "internal", "repo", "compat", "testdata", release.Short(), "protocol.binpb.gz")
}

// buf runs the Makefile's buf in the root of the tree.
func buf(t *testing.T, args ...string) result {
	t.Helper()
	command := os.Getenv("TEST_BUF")
	if command == "" {
		t.Fatal("TEST_BUF must be the command line that runs buf; make gates sets it")
	}
	return try(t, inTree(t), nil, "sh", append([]string{"-c", "exec " + command + ` "$@"`, "buf"}, args...)...)
}
