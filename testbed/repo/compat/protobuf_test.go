//go:build gates

package compat

import (
	"os"
	"regexp"
	"testing"
)

// breakingLine matches a complaint of buf. Its position is left out, because every edit above it changes that.
var breakingLine = regexp.MustCompile(`(?m)^[^:\n]+:\d+:\d+:(.+)$`)

// The .proto files break no rule of buf.yaml against the latest release.
func TestProtobuf(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat(protocolImage(t)); err != nil {
		t.Fatalf("%v; make fix-fixtures writes the fixtures of a new release", err)
	}
	r := buf(t, "breaking", "--against", protocolImage(t))
	var found []string
	for _, line := range breakingLine.FindAllStringSubmatch(r.stdout, -1) {
		found = append(found, line[1])
	}
	if r.status != 0 && len(found) == 0 {
		t.Fatalf("buf: exit status %d\n%s%s", r.status, r.stdout, r.stderr)
	}
	wantOnlyAccepted(t, "protobuf", found)
}

// protocolImage returns the path of the fixture with the descriptors of the latest release's .proto files.
func protocolImage(t *testing.T) string {
	return inTree(t, "testbed", "repo", "compat", "testdata", Baseline().Short(), "protocol.binpb.gz")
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
