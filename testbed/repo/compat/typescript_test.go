//go:build gates

package compat

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

const typeScriptDir = "sdk/typescript"

// buildPackage builds the TypeScript package whose sources are in from, with the tree's tools. It returns a directory
// with the package, which the caller may change.
func buildPackage(t *testing.T, from string) string {
	t.Helper()
	tools := inTree(t, typeScriptDir, "node_modules")
	if _, err := os.Stat(tools); err != nil {
		t.Fatalf("%v; make gates installs it with npm", err)
	}
	built := createOnce(t, filepath.Join(scratch, "typescript", from), func(dir string) {
		check(t, os.Mkdir(dir, 0o755))
		check(t, os.Symlink(tools, filepath.Join(dir, "node_modules")))
		output(t, filepath.Join(from, typeScriptDir), "cp", "-R", "package.json", "tsconfig.json", "src", dir)
		output(t, dir, "node_modules/.bin/tsc", "-p", ".")
	})
	dir := filepath.Join(t.TempDir(), "package")
	output(t, "", "cp", "-RP", built, dir)
	return dir
}

// buildTests compiles the tests of the sources in from against a built package. It uses the tree's tools, which
// have @types/sql.js only because the tests of 0.6 import it.
func buildTests(t *testing.T, from, built string) {
	t.Helper()
	output(t, filepath.Join(from, typeScriptDir), "cp", "-R", "test", "examples", built)
	output(t, built, "node_modules/.bin/tsc", "-p", "test")
}

// The package has every exported declaration of the release, and the release's tests still compile against it.
func TestTypeScriptDeclarations(t *testing.T) {
	t.Parallel()
	release := sources(t, Baseline())
	current := buildPackage(t, inTree(t))
	compared, breaks := compareDeclarations(t, filepath.Join(buildPackage(t, release), "dist"),
		filepath.Join(current, "dist"))
	wantOnlyAccepted(t, "typescript", breaks)
	if compared == 0 {
		t.Error("found no declarations")
	}
	t.Logf("compared %d declarations", compared)
	buildTests(t, release, current)
}

var failedTest = regexp.MustCompile(`(?m)^not ok \d+ - (.+)$`)

// The released package passes its own tests of a real gateway with the tree's gateway and node. It also
// verifies and shows messages with tags.
func TestTypeScriptReleaseWithGateway(t *testing.T) {
	t.Parallel()
	release := sources(t, Baseline())
	built := buildPackage(t, release)
	buildTests(t, release, built)
	output(t, built, "cp", inTree(t, "testbed/repo/compat/testdata/tags.test.js"), "build/tagged.test.js")
	r := try(t, built, []string{"TIDEMARK_BINARY=" + today(t)},
		"node", "--test", "--test-reporter=tap", "build/gateway.test.js", "build/tagged.test.js")
	var found []string
	for _, line := range failedTest.FindAllStringSubmatch(r.stdout, -1) {
		found = append(found, "fails the test: "+line[1])
	}
	wantOnlyAccepted(t, "released typescript", found)
	if t.Failed() || (r.status != 0 && len(found) == 0) {
		t.Errorf("exit status %d\n%s%s", r.status, r.stdout, r.stderr)
	}
}
