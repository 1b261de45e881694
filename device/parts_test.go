package device

import (
	"go/build"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tidemark/testbed/must"
)

func TestPartsImportOnlyLowerParts(t *testing.T) {
	var order []string
	for _, row := range regexp.MustCompile("(?m)^\\| `(\\w+)` \\|").FindAllSubmatch(must.Get(os.ReadFile("DESIGN.md")), -1) {
		order = append(order, string(row[1]))
	}
	for _, dir := range must.Get(os.ReadDir("internal")) {
		at := slices.Index(order, dir.Name())
		if at < 0 {
			t.Fatalf("the table in DESIGN.md lacks the part %s", dir.Name())
		}
		for _, path := range must.Get(build.ImportDir(filepath.Join("internal", dir.Name()), 0)).Imports {
			if strings.HasPrefix(path, "tidemark/device") && !slices.Contains(order[:at], filepath.Base(path)) {
				t.Errorf("%s imports %s, which is above it; return a result, and let the replica pass it on", dir.Name(), path)
			}
		}
	}
}
