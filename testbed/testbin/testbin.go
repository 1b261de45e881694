// Package testbin gives tests the tidemark binary. Only tests may import it.
package testbin

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"

	"tidemark/testbed/recipe"
)

// Variable names a binary that is built already. `make test-e2e` sets it, so all packages share one build.
// It does not begin with TIDEMARK_, because the binary reads those variables as settings.
const Variable = "TEST_TIDEMARK_BINARY"

const mainPackage = "tidemark/cmd/tidemark"

// Build returns the path of the binary. It builds the binary into dir unless Variable is set.
func Build(dir string) (string, error) {
	if path := os.Getenv(Variable); path != "" {
		return path, nil
	}
	return BuildTagged(dir, "")
}

// BuildTagged builds the binary into dir with build tags, and returns its path.
func BuildTagged(dir, tags string) (string, error) {
	path := filepath.Join(dir, "tidemark")
	return path, recipe.Binary{Path: path, Tags: tags}.Build(context.Background())
}

// DependOnSources makes go test run the calling package again when a source of the binary changes.
// The test cache knows only the files that a test process opens, and only those opened after TestMain.
var DependOnSources = sync.OnceValue(func() error {
	const format = `{{if and .Module .Module.Main}}{{.Dir}}{{"\n"}}` +
		`{{range .EmbedFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}`
	out, err := exec.Command("go", "list", "-deps", "-f", format, mainPackage).Output()
	if err != nil {
		return fmt.Errorf("list the sources of %s: %w", mainPackage, err)
	}
	for line := range strings.Lines(string(out)) {
		if line == "\n" {
			continue
		}
		// For a directory, the cache records the size and time of each file in it.
		source, err := os.Open(strings.TrimSuffix(line, "\n"))
		if err != nil {
			return err
		}
		if err := source.Close(); err != nil {
			return err
		}
	}
	return nil
})
