package lint

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The map in ARCHITECTURE.md, below "The packages", names each package of the module. An entry that
// ends in "/..." covers the packages below it. No entry is without a package.
func TestArchitectureMap(t *testing.T) {
	t.Chdir(root)
	out, err := exec.Command("go", "list", "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	floors, found := section(pages(t)["ARCHITECTURE.md"], "the-packages")
	if !found {
		t.Fatal("ARCHITECTURE.md has no section The packages")
	}
	covered := map[string]bool{}
	for _, entry := range regexp.MustCompile(`(?m)^ {4}(\w\S*)(?: \(root\))? +\S`).FindAllStringSubmatch(floors, -1) {
		// A directory with a go.mod is a module of its own, which go list does not show.
		_, err := os.Stat(filepath.Join(entry[1], "go.mod"))
		covered[entry[1]] = err == nil
	}
	for _, path := range strings.Fields(string(out)) {
		name := strings.TrimPrefix(strings.TrimPrefix(path, "tidemark"), "/")
		if name == "" {
			name = "tidemark"
		}
		if entry := entryOf(covered, name); entry != "" {
			covered[entry] = true
		} else {
			t.Errorf("ARCHITECTURE.md does not name the package %s", name)
		}
	}
	for entry, used := range covered {
		if !used {
			t.Errorf("ARCHITECTURE.md names %s, which is no package of the module", entry)
		}
	}
}

// entryOf returns the entry for a package: its own, or the nearest one above it that covers it.
func entryOf(entries map[string]bool, name string) string {
	if _, ok := entries[name]; ok {
		return name
	}
	for above := name; above != "."; above = filepath.Dir(above) {
		if _, ok := entries[above+"/..."]; ok {
			return above + "/..."
		}
	}
	return ""
}
