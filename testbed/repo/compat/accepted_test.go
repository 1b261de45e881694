package compat

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

const (
	acceptedFile  = "testdata/accepted.txt"
	changelogFile = "../../../CHANGELOG.md"
)

// gateNames are the gates that report differences. sdk/compare-api is the gate of those that end in .api. No gate of
// stored data is here, because no changelog excuses a loss of data.
var gateNames = []string{
	"go", "protobuf", "typescript", "released typescript", "flags", "tree", "released client", "released servers",
	"java.api", "node.api", "python.api",
}

// readAccepted returns the accepted differences of each gate, and describes each entry that does not count.
func readAccepted(list, changelog string) (accepted map[string][]string, problems []string) {
	_, unreleased, _ := strings.Cut(changelog, "\n## Unreleased\n")
	unreleased, _, _ = strings.Cut(unreleased, "\n## ")
	unreleased = strings.Join(strings.Fields(unreleased), " ")
	accepted = map[string][]string{}
	for _, line := range withoutComments(list) {
		parts := strings.Split(line, " | ") // a difference may have the separator too
		gate, words := parts[0], parts[len(parts)-1]
		switch {
		case len(parts) < 3:
			problems = append(problems, fmt.Sprintf("%q needs a gate, a difference and words of the changelog", line))
		case !slices.Contains(gateNames, gate):
			problems = append(problems, fmt.Sprintf("%q is none of the gates %q", gate, gateNames))
		case !strings.Contains(unreleased, words):
			problems = append(problems, fmt.Sprintf("the section Unreleased of the changelog does not say %q", words))
		default:
			accepted[gate] = append(accepted[gate], strings.Join(parts[1:len(parts)-1], " | "))
		}
	}
	return accepted, problems
}

// judge describes each difference that is found and not accepted, or accepted and not found.
func judge(gate string, found, accepted []string) (problems []string) {
	for _, difference := range slices.Compact(slices.Sorted(slices.Values(found))) {
		if !slices.Contains(accepted, difference) {
			problems = append(problems, fmt.Sprintf("breaks programs of the latest release: %s | %s", gate, difference))
		}
	}
	for _, difference := range accepted {
		if !slices.Contains(found, difference) {
			problems = append(problems, fmt.Sprintf("is no difference; remove it: %s | %s", gate, difference))
		}
	}
	return problems
}

// wantOnlyAccepted fails the test unless a gate has found exactly the differences that testdata/accepted.txt lists.
func wantOnlyAccepted(t *testing.T, gate string, found []string) {
	t.Helper()
	accepted, problems := readAccepted(readText(t, acceptedFile), readText(t, changelogFile))
	if problems = append(problems, judge(gate, found, accepted[gate])...); len(problems) > 0 {
		t.Errorf("see %s:\n%s", acceptedFile, strings.Join(problems, "\n"))
	}
}

func readText(t *testing.T, path string) string {
	t.Helper()
	return string(must(os.ReadFile(path))(t))
}

// withoutComments returns the lines of a text, without comments and empty lines.
func withoutComments(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			lines = append(lines, line)
		}
	}
	return lines
}

func TestTheChangelogHasEachAcceptedDifference(t *testing.T) {
	t.Parallel()
	wantOnlyAccepted(t, "", nil)
}

func TestABreakPassesOnlyWithItsLineInTheChangelog(t *testing.T) {
	t.Parallel()
	const changelog = "# Changelog\n\n## Unreleased\n\n| Streams are\nclosed | bots | sign in |\n\n## 0.1\n\nAll is new\n"
	const union = `type T: was "a" | "b"`
	for name, c := range map[string]struct{ list, found, want string }{
		"no break":           {"# a comment", "", ""},
		"accepted":           {"go | " + union + " | Streams are closed", union, ""},
		"not listed":         {"", "F: removed", "breaks programs"},
		"of another gate":    {"flags | F: removed | Streams are closed", "F: removed", "breaks programs"},
		"another difference": {"go | F: removed | Streams are closed", "G: removed", "breaks programs"},
		"stale":              {"go | F: removed | Streams are closed", "", "remove it"},
		"no words":           {"go | F: removed | ", "F: removed", "needs a gate"},
		"other words":        {"go | F: removed | Streams are open", "F: removed", "does not say"},
		"released words":     {"go | F: removed | All is new", "F: removed", "does not say"},
		"unknown gate":       {"data | lost | Streams are closed", "", "none of the gates"},
	} {
		accepted, problems := readAccepted(c.list, changelog)
		got := strings.Join(append(problems, judge("go", withoutComments(c.found), accepted["go"])...), "\n")
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
