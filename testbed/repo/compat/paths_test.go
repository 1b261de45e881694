package compat

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Installations of the releases have their data at this path. A command that is copied from the manual must find it.
func TestOneDataDirectoryEverywhere(t *testing.T) {
	t.Parallel()
	const want = "/var/lib/tidemark/data"
	setting := regexp.MustCompile(`(?i)(?:data[-_]dir[=: ]+|\bdir: "|cp -a )(/var/lib/[\w/-]+)`)
	for _, patterns := range []string{
		"docs/*.md docs/*/*.md", "cmd/tidemark/internal/cli/*.go cmd/tidemark/internal/cli/*/*.go",
		"cmd/tidemark/internal/console/src/pages/*.tsx", "deploy/Dockerfile", "deploy/package/*",
		"deploy/helm/tidemark/templates/*",
	} {
		var names []string
		for pattern := range strings.FieldsSeq(patterns) {
			names = append(names, must(filepath.Glob("../../../"+pattern))(t)...)
		}
		found := 0
		for _, name := range names {
			for _, match := range setting.FindAllStringSubmatch(string(must(os.ReadFile(name))(t)), -1) {
				if found++; match[1] != want {
					t.Errorf("%s has %q, want the path %s", strings.TrimLeft(name, "./"), match[0], want)
				}
			}
		}
		if found == 0 {
			t.Errorf("no file of %s names the data directory", patterns)
		}
	}
}
