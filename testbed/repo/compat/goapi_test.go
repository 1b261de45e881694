//go:build gates

package compat

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// documentedPackages are those that the manual tells users to import. All others change freely.
var documentedPackages = []string{
	"tidemark", "tidemark/client", "tidemark/device", "tidemark/device/boltstore", "tidemark/rpc/tidemarkv1",
	"tidemark/examples/chat",
}

// No exported name of a documented package of the latest release is gone or changed.
func TestGoAPI(t *testing.T) {
	t.Parallel()
	apidiff := tool(t, "golang.org/x/exp/cmd/apidiff")
	// The format of its files depends on the versions of Go and of apidiff, so they are cached, and are no fixtures.
	version := sha256.Sum256(must(os.ReadFile(apidiff))(t))
	var found []string
	for _, name := range documentedPackages {
		file := fmt.Sprintf("%s-%x.api", url.PathEscape(name), version[:6])
		old := cached(t, Baseline(), file, func(path string) {
			output(t, sources(t, Baseline()), apidiff, "-w", path, name)
		})
		current := filepath.Join(t.TempDir(), file)
		output(t, inTree(t), apidiff, "-w", current, name)
		for line := range strings.Lines(output(t, "", apidiff, "-incompatible", old, current)) {
			// Other lines are remarks of the tool about a second message for one name.
			if difference, ok := strings.CutPrefix(line, "- "); ok {
				found = append(found, name+"."+strings.TrimSpace(difference))
			}
		}
	}
	wantOnlyAccepted(t, "go", found)
}
