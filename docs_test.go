package tidemark_test

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/raftlog"
)

// pages returns the text of every Markdown page of the repository by its path.
func pages(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (path == "build" || path == "bin" || entry.Name() == "node_modules" || entry.Name() == "testdata" && path != "testdata" || path != "." && strings.HasPrefix(entry.Name(), ".")):
			return filepath.SkipDir
		case filepath.Ext(path) == ".md":
			text, err := os.ReadFile(path)
			found[path] = string(text)
			return err
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

var (
	markdownLink = regexp.MustCompile(`\[([^][]+)\]\(([^)\s]+)\)`)
	heading      = regexp.MustCompile(`(?m)^(#+) (.+)$`)
	number       = regexp.MustCompile(`\d+(?:[.,]\d+)*`)
	// A figure is a number alone or with the unit of a measurement.
	figure = regexp.MustCompile(`^` + number.String() + `( (s|ms|µs|MiB|messages/s|times))?$`)
)

// Each link to a file of the repository has a target, and each link to a heading of a page too. A
// link whose text is a measured figure leads to a section that contains this figure. So no page
// keeps a figure that was measured anew.
func TestLinks(t *testing.T) {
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
			section, found := section(all[path], anchor)
			if !found {
				t.Errorf("%s: %s: the page has no such heading", page, link[0])
			}
			if figure.MatchString(link[1]) && !slices.Contains(number.FindAllString(section, -1), number.FindString(link[1])) {
				t.Errorf("%s: %s: the figure is not there", page, link[0])
			}
		}
	}
}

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

// anchorOf returns the anchor that GitHub gives to a heading.
func anchorOf(title string) string {
	return strings.ReplaceAll(regexp.MustCompile(`[^\p{L}\p{N} _-]`).ReplaceAllString(strings.ToLower(title), ""), " ", "-")
}

// The README is short, and its table of limits is that of the code.
func TestReadmeLimits(t *testing.T) {
	readme := pages(t)["README.md"]
	if lines := strings.Count(readme, "\n"); lines >= 250 {
		t.Errorf("README.md has %d lines; move details into docs/", lines)
	}
	bytes := func(n int) string {
		switch {
		case n%(1<<20) == 0:
			return fmt.Sprintf("%d MiB", n>>20)
		case n%(1<<10) == 0:
			return fmt.Sprintf("%d KiB", n>>10)
		}
		return fmt.Sprintf("%d bytes", n)
	}
	count := func(n int) string {
		if n < 1000 {
			return fmt.Sprint(n)
		}
		return fmt.Sprintf("%d,%03d", n/1000, n%1000)
	}
	if tidemark.MaxMessageIDBytes != tidemark.MaxSenderBytes || tidemark.MaxSenderBytes != tidemark.MaxReaderIDBytes || tidemark.MaxReaderIDBytes != tidemark.MaxTypeBytes {
		t.Error("message ids, senders, readers and types differ in their limits: give each a row in README.md")
	}
	want := map[string]string{
		"payload of a message":             bytes(tidemark.MaxPayloadBytes),
		"attributes of a message":          bytes(tidemark.MaxAttributesBytes),
		"timeline id":                      bytes(tidemark.MaxTimelineIDBytes),
		"message id, sender, reader, type": bytes(tidemark.MaxMessageIDBytes) + " each",
		"batch":                            count(tidemark.MaxBatchMessages) + " messages, " + bytes(tidemark.MaxBatchBytes),
		"atomic batch":                     bytes(raftlog.MaxEntryBytes),
		"page of a read":                   count(tidemark.MaxPageMessages) + " messages, " + bytes(tidemark.MaxPageBytes),
		"inboxes in a recipient set":       count(tidemark.MaxRecipients),
		"timelines of one Sync":            count(tidemark.MaxSyncPositions),
		"timelines of one Tail":            count(tidemark.MaxTailSubscriptions),
	}
	limits, _ := section(readme, "limits")
	got := map[string]string{}
	for _, row := range regexp.MustCompile(`(?m)^\| ([a-z].*) \| (.+) \|$`).FindAllStringSubmatch(limits, -1) {
		got[row[1]] = row[2]
	}
	if !maps.Equal(got, want) {
		t.Errorf("README.md has the limits\n%v\nand the code has\n%v", got, want)
	}
}

// The digests in docs/format.md, with which other programs test themselves, are those of TestDigestVectors.
func TestFormatVectors(t *testing.T) {
	tested, err := os.ReadFile("digest_test.go")
	if err != nil {
		t.Fatal(err)
	}
	vectors := regexp.MustCompile(`\b[0-9a-f]{32,64}\b`).FindAllString(pages(t)["docs/format.md"], -1)
	if len(vectors) < 9 {
		t.Errorf("docs/format.md has only %d digests", len(vectors))
	}
	for _, vector := range vectors {
		if !strings.Contains(string(tested), vector) {
			t.Errorf("docs/format.md has the digest %s, which no test computes", vector)
		}
	}
}

// separators divide a message in a table "it says" into the texts that the code has: names of nodes,
// left-out values, and alternatives.
var separators = regexp.MustCompile(`…|; or |, or |; |, and |, |"?\bn\d\b"?( is)?`)

// Pages that explain messages quote them as the code has them.
func TestQuotedMessages(t *testing.T) {
	code := sources(t)
	quoted := 0
	for path, page := range pages(t) {
		_, table, found := strings.Cut(page, "| it says | do |\n|---|---|\n")
		if !found {
			continue
		}
		table, _, _ = strings.Cut(table, "\n\n")
		for row := range strings.Lines(table) {
			message := strings.TrimSpace(strings.Split(row, "|")[1])
			if strings.HasPrefix(message, "`") {
				continue // a reason, which docs/errors.md lists
			}
			for _, text := range separators.Split(message, -1) {
				if text = strings.TrimSpace(text); text != "" && !strings.Contains(code, text) {
					t.Errorf("%s explains %q; no code says %q", path, message, text)
				}
				quoted++
			}
		}
	}
	if quoted < 20 {
		t.Errorf("found only %d texts", quoted)
	}
}

// Commands, flags and targets of make in README.md and docs/ exist.
func TestNamedCommandsExist(t *testing.T) {
	code := sources(t)
	makefile, err := os.ReadFile("Makefile")
	if err != nil {
		t.Fatal(err)
	}
	target := regexp.MustCompile("[`$] ?make ([a-z][a-z0-9-]*)")
	flag := regexp.MustCompile(`(?:^|[^-\w])--([a-z][a-z-]+)`)
	command := regexp.MustCompile("(?m)(?:^ +|[`$] ?)(?:bin/)?tidemark ([a-z]+)")
	// Flags of another program, and texts that go into hashes.
	foreign := regexp.MustCompile(`flock --.*?/|--from-file|--set |tidemark [a-z]+ 1\\n`)
	for path, page := range pages(t) {
		if strings.Contains(path, "/") && !strings.HasPrefix(path, "docs/") {
			continue
		}
		page = foreign.ReplaceAllString(page, "")
		for _, name := range target.FindAllStringSubmatch(page, -1) {
			if !strings.Contains(string(makefile), "\n"+name[1]+":") {
				t.Errorf("%s names make %s, which is no target", path, name[1])
			}
		}
		for _, name := range flag.FindAllStringSubmatch(page, -1) {
			if !strings.Contains(code, `"`+name[1]+`"`) {
				t.Errorf("%s names the flag --%s, which does not exist", path, name[1])
			}
		}
		for _, name := range command.FindAllStringSubmatch(page, -1) {
			if !regexp.MustCompile(`Use: +"` + name[1] + `\b`).MatchString(code) {
				t.Errorf("%s names the command tidemark %s, which does not exist", path, name[1])
			}
		}
	}
}

// Files that README.md, ARCHITECTURE.md and docs/ name by a path exist.
func TestNamedFilesExist(t *testing.T) {
	for path, page := range pages(t) {
		if strings.Contains(path, "/") && !strings.HasPrefix(path, "docs/") {
			continue
		}
		for _, name := range regexp.MustCompile("`([a-z]\\w*/[\\w/]+\\.(?:go|md|proto|json))`").FindAllStringSubmatch(page, -1) {
			if _, err := os.Stat(name[1]); err != nil {
				t.Errorf("%s names the file %s, which does not exist", path, name[1])
			}
		}
	}
}

// sources returns the text of all Go files that are not tests.
func sources(t *testing.T) string {
	t.Helper()
	var all strings.Builder
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := os.ReadFile(path)
		all.Write(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all.String()
}

// The oldest version that can be upgraded is the one that the harness builds.
func TestOldestVersion(t *testing.T) {
	commit := regexp.MustCompile("The\\s+oldest\\s+one\\s+is\\s+commit\\s+`([0-9a-f]{7})`").FindStringSubmatch(pages(t)["docs/upgrading.md"])
	if commit == nil {
		t.Fatal("docs/upgrading.md does not name the oldest version that can be upgraded")
	}
	if !strings.Contains(sources(t), `commit:    "`+commit[1]) {
		t.Errorf("docs/upgrading.md says that commit %s can be upgraded; jepsen/cmd/jepsen/oldest.go has another one",
			commit[1])
	}
}

// Only these pages have measured figures, each with its commit, machine and command.
var measured = []string{"docs/benchmarks.md", "docs/growth.md", "docs/performance.md", "docs/failover.md", "docs/bench.md"}

// README.md, ARCHITECTURE.md and docs/ have no rates and latencies but in links to the pages that
// measure them: figures grow old, and nobody finds all copies.
func TestFiguresAreMeasuredInOnePlace(t *testing.T) {
	figures := regexp.MustCompile(`\d (µs|messages/s|appends/s|MiB/s)|\bp(50|99) \d`)
	for path, page := range pages(t) {
		if strings.Contains(path, "/") && !strings.HasPrefix(path, "docs/") || slices.Contains(measured, path) {
			continue
		}
		if found := figures.FindString(markdownLink.ReplaceAllString(page, "")); found != "" {
			t.Errorf("%s has a measured figure, %q: move it to docs/performance.md and link it", path, found)
		}
	}
}

// The map in ARCHITECTURE.md, below "The floors", names each package of the module. An entry that
// ends in "/..." covers the packages below it. No entry is without a package.
func TestArchitectureMap(t *testing.T) {
	out, err := exec.Command("go", "list", "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	floors, found := section(pages(t)["ARCHITECTURE.md"], "the-floors")
	if !found {
		t.Fatal("ARCHITECTURE.md has no section The floors")
	}
	covered := map[string]bool{}
	for _, entry := range regexp.MustCompile(`(?m)^ {4,}(\S+)(?: \(root\))? {2,}\S`).FindAllStringSubmatch(floors, -1) {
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
