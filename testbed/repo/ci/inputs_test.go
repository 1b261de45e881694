//go:build linux

package ci

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tidemark/testbed/must"
)

// pageRead finds a page of the manual that a Go test reads. Its path may be written in parts, for filepath.Join.
var pageRead = regexp.MustCompile(`os\.ReadFile\(.*\b(docs(?:/|", ")[\w/", -]+\.md)"`)

// A change to a page that is no input would break its test only when somebody else's change runs the tier.
func TestThePagesThatATierReadsAreItsInputs(t *testing.T) {
	t.Parallel()
	for _, tier := range []string{"test-install", "test-sdks", "test-archive", "verify-bench"} {
		list := exec.Command("bash", "-ec", ". .ci/tiers; list_inputs "+tier)
		list.Dir = root
		inputs := strings.Split(string(must.Get(list.Output())), "\x00")
		for _, file := range inputs {
			if !strings.HasSuffix(file, "_test.go") {
				continue
			}
			for _, found := range pageRead.FindAllStringSubmatch(read(file), -1) {
				if page := strings.ReplaceAll(found[1], `", "`, "/"); !slices.Contains(inputs, page) {
					t.Errorf("%s reads %s: add it to the inputs of %s in .ci/tiers", file, page, tier)
				}
			}
		}
	}
}
