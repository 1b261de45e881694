package lint

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// root is the top of the repository, where each test runs.
const root = "../../.."

// repositoryFiles returns the paths of all files of the repository, without what builds leave.
func repositoryFiles(t *testing.T) (all []string) {
	t.Helper()
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case !entry.IsDir():
			if entry.Type().IsRegular() {
				all = append(all, filepath.ToSlash(path))
			}
		case path == "bin", entry.Name() == "node_modules",
			entry.Name() == "build" && path != "docs/build" && path != "testbed/recipe/build",
			entry.Name() == "dist" && strings.HasPrefix(path, "sdk"), path != "." && strings.HasPrefix(entry.Name(), "."):
			return filepath.SkipDir
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func textOf(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// pages returns the text of every Markdown page by its path. Golden files of packages' tests are no pages.
func pages(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	for _, path := range repositoryFiles(t) {
		if filepath.Ext(path) == ".md" && (!strings.Contains(path, "/testdata/") || filepath.Base(path) == "README.md") {
			found[path] = textOf(t, path)
		}
	}
	return found
}

// generatedPages are written from the code by make fix-generated.
var generatedPages = []string{"docs/reference/api.md", "docs/reference/cli.md", "docs/reference/metrics.md"}

var (
	markdownLink = regexp.MustCompile(`\[([^][]+)\]\(([^)\s]+)\)`)
	heading      = regexp.MustCompile(`(?m)^(#+) (.+)$`)
	number       = regexp.MustCompile(`\d+(?:[.,]\d+)*`)
	// A figure is a number alone or with the unit of a measurement.
	figure = regexp.MustCompile(`^(up to )?` + number.String() +
		`( (s|seconds|ms|µs|bytes|KB|MiB|GiB|messages/s|a second|times))?$`)
	// foreign matches the flags of other programs, and texts that go into hashes.
	foreign = regexp.MustCompile(`flock --.*?/|(helm|kubectl|npm|npx|protoc|psql|mysql|clang|xcrun) .*|--set |` +
		`--enable-native-access|` +
		`tidemark [a-z]+ 1\\n`)
)

// section returns the part of a page below the heading with the anchor, up to the next heading of
// the same level, and whether there is one. Without an anchor it is the whole page.
func section(page, anchor string) (string, bool) {
	if anchor == "" {
		return page, true
	}
	level, begin := 0, 0
	for _, at := range heading.FindAllStringSubmatchIndex(page, -1) {
		marks, title := page[at[2]:at[3]], page[at[4]:at[5]]
		switch {
		case level > 0 && len(marks) <= level:
			return page[begin:at[0]], true
		case level == 0 && anchorOf(title) == anchor:
			level, begin = len(marks), at[1]
		}
	}
	return page[begin:], level > 0
}

var notInAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)

// anchorOf returns the anchor that GitHub gives to a heading.
func anchorOf(title string) string {
	return strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
}

// sources returns the text of all Go files that are not tests.
func sources(t *testing.T) string {
	t.Helper()
	var all strings.Builder
	for _, path := range repositoryFiles(t) {
		if filepath.Ext(path) == ".go" && !strings.HasSuffix(path, "_test.go") {
			all.WriteString(textOf(t, path))
		}
	}
	return all.String()
}
