package lint

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Each link to a file of the repository has a target, and each link to a heading of a page too. A
// link whose text is a measured figure leads to a section that contains this figure. So no page
// keeps a figure that was measured anew.
func TestLinks(t *testing.T) {
	t.Chdir(root)
	all := pages(t)
	for page, text := range all {
		for _, link := range markdownLink.FindAllStringSubmatch(text, -1) {
			target, anchor, _ := strings.Cut(link[2], "#")
			if strings.Contains(target, ":") {
				continue // another site
			}
			path := page
			if target != "" {
				path = filepath.Join(filepath.Dir(page), target)
			}
			if _, err := os.Stat(path); err != nil {
				t.Errorf("%s: %s leads nowhere", page, link[0])
				continue
			}
			section, _ := section(all[path], anchor)
			if anchor != "" && !hasAnchor(all[path], anchor) {
				t.Errorf("%s: %s: the page has no such heading", page, link[0])
			}
			if figure.MatchString(link[1]) && !slices.Contains(number.FindAllString(section, -1), number.FindString(link[1])) {
				t.Errorf("%s: %s: the figure is not there", page, link[0])
			}
		}
	}
}

// The README is short, and leads to the index and into the main folders of the manual.
func TestReadmeLeadsIntoTheManual(t *testing.T) {
	t.Chdir(root)
	readme := textOf(t, "README.md")
	if words := len(strings.Fields(readme)); words > 750 {
		t.Errorf("README.md has %d words; move details into docs/", words)
	}
	for _, name := range []string{"README.md", "start/", "concepts/", "build/", "operate/", "reference/"} {
		if !strings.Contains(readme, "](docs/"+name) {
			t.Errorf("README.md has no link to docs/%s", name)
		}
	}
}

// Each page has one entry in the lists of docs/README.md. The site makes its navigation of these entries.
func TestEveryPageIsListed(t *testing.T) {
	t.Chdir(root)
	all := pages(t)
	_, index, _ := strings.Cut(all["docs/README.md"], "\n## ")
	entries := map[string]int{"docs/README.md": 1}
	for _, entry := range regexp.MustCompile(`(?m)^- `+markdownLink.String()).FindAllStringSubmatch(index, -1) {
		entries["docs/"+entry[2]]++
	}
	for path := range all {
		if strings.HasPrefix(path, "docs/") && entries[path] != 1 {
			t.Errorf("%d list items of docs/README.md begin with a link to %s, want 1", entries[path], path)
		}
	}
}

// Pages and headings that code, alerts and packages name exist.
func TestLinksFromCode(t *testing.T) {
	t.Chdir(root)
	all := pages(t)
	link := regexp.MustCompile(`\b(docs/[\w./-]+\.md)(?:#([\w-]+))?`)
	kinds := strings.Fields(".go .proto .ts .tsx .js .py .java .sh .mk .yaml .tpl .service .timer .env .txt")
	for _, file := range repositoryFiles(t) {
		kind := filepath.Ext(file)
		madeUp := strings.HasSuffix(file, "_test.go") || file == "tools/site/test_hooks.py"
		if kind != "" && !slices.Contains(kinds, kind) || madeUp {
			continue
		}
		for _, name := range link.FindAllStringSubmatch(textOf(t, file), -1) {
			if !hasAnchor(all[name[1]], name[2]) {
				t.Errorf("%s names %s, which does not exist", file, name[0])
			}
		}
	}
}

// hasAnchor reports whether a page exists, and has a heading or an element with the anchor, which may be empty.
func hasAnchor(page, anchor string) bool {
	_, found := section(page, anchor)
	return page != "" && (found || strings.Contains(page, `id="`+anchor+`"`))
}
