//go:build e2e

package planted_test

import (
	"bytes"
	"os"
	"slices"
	"testing"

	"tidemark/internal/planted"
	"tidemark/testbed/testbin"
)

// traces returns byte strings that a program with planted bugs contains: the name of the variable,
// the names of the bugs, and functions that only a bug uses.
func traces() [][]byte {
	all := [][]byte{[]byte(planted.Variable), []byte("logstore.(*log).syncLate"), []byte("engine.(*DB).plantedOverwrite")}
	all = append(all, []byte(planted.UnlockedPool))
	for _, bug := range slices.Concat(planted.All(), planted.OfArchive(), planted.OfStore(), planted.OfViews()) {
		all = append(all, []byte(bug))
	}
	return all
}

// An ordinary build contains neither the variable nor the bugs. A build with the tag contains all
// of them, which shows that the test looks for the right strings.
func TestOnlyATaggedBuildHasBugs(t *testing.T) {
	for name, tags := range map[string]string{"ordinary": "", "tagged": planted.Tag} {
		t.Run(name, func(t *testing.T) {
			program := build(t, tags)
			for _, trace := range traces() {
				if has, want := bytes.Contains(program, trace), tags != ""; has != want {
					t.Errorf("that the program contains %q is %v, want %v", trace, has, want)
				}
			}
		})
	}
}

func build(t *testing.T, tags string) []byte {
	t.Helper()
	build := testbin.Build
	if tags != "" {
		build = func(dir string) (string, error) { return testbin.BuildTagged(dir, tags) }
	}
	path, err := build(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return program
}
