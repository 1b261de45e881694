package lint

import (
	"regexp"
	"strings"
	"testing"
)

// fenced matches a block of code, with the mark that names its source if it has one.
var fenced = regexp.MustCompile("(?ms)^(?: *<!-- from: (\\S+) -->\n)? *```(\\w*)\n(.*?)^ *```$")

// A block below the line <!-- from: FILE --> is a part of that file, apart from white space. Tests run such files, so
// the page cannot keep code that has stopped working.
func TestBlocksAreInTheirSources(t *testing.T) {
	t.Chdir(root)
	squeeze := func(text string) string { return strings.Join(strings.Fields(text), "") }
	mark := regexp.MustCompile(`(?m)^ *<!-- *from:`)
	for path, page := range pages(t) {
		marked := 0
		for _, block := range fenced.FindAllStringSubmatch(page, -1) {
			source, code := block[1], block[3]
			if source == "" {
				continue
			}
			marked++
			if !strings.Contains(squeeze(textOf(t, source)), squeeze(code)) {
				t.Errorf("%s shows this, and %s does not have it:\n%s", path, source, code)
			}
		}
		if marks := len(mark.FindAllString(page, -1)); marks != marked {
			t.Errorf("%s has %d marks of sources, but only %d stand directly above a block", path, marks, marked)
		}
	}
}

// These pages walk through a program, so all their Go comes from it.
func TestWalkthroughsMarkAllTheirGo(t *testing.T) {
	t.Chdir(root)
	for _, path := range []string{"docs/start/backend.md", "docs/build/after-a-restore.md"} {
		page := textOf(t, path)
		if !strings.Contains(page, "```go\n") {
			t.Errorf("%s has no block of Go", path)
		}
		for _, block := range fenced.FindAllStringSubmatch(page, -1) {
			if block[2] == "go" && block[1] == "" {
				t.Errorf("%s does not name the source of this block:\n%s", path, block[3])
			}
		}
	}
}

// maxWordsBeforeCode leaves room for a title and a short paragraph.
const maxWordsBeforeCode = 70

func TestRecipesBeginWithCode(t *testing.T) {
	t.Chdir(root)
	recipes := 0
	for path, page := range pages(t) {
		if !strings.HasPrefix(path, "docs/build/") {
			continue
		}
		recipes++
		if at := fenced.FindStringIndex(page); at == nil || len(strings.Fields(page[:at[0]])) > maxWordsBeforeCode {
			t.Errorf("%s has no block of code within its first %d words", path, maxWordsBeforeCode)
		}
	}
	if recipes == 0 {
		t.Error("found no recipe in docs/build")
	}
}
