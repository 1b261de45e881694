package lint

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
	"tidemark/internal/repo/compat"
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
		case path == "bin", entry.Name() == "build", entry.Name() == "node_modules", entry.Name() == "dist" &&
			strings.HasPrefix(path, "sdk"), path != "." && strings.HasPrefix(entry.Name(), "."):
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

var (
	markdownLink = regexp.MustCompile(`\[([^][]+)\]\(([^)\s]+)\)`)
	heading      = regexp.MustCompile(`(?m)^(#+) (.+)$`)
	number       = regexp.MustCompile(`\d+(?:[.,]\d+)*`)
	// A figure is a number alone or with the unit of a measurement.
	figure = regexp.MustCompile(`^(up to )?` + number.String() +
		`( (s|seconds|ms|µs|bytes|KB|MiB|GiB|messages/s|a second|times))?$`)
	// foreign matches the flags of other programs, and texts that go into hashes.
	foreign = regexp.MustCompile(`flock --.*?/|(helm|kubectl|npm|protoc|psql|mysql) .*|--set |tidemark [a-z]+ 1\\n`)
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

// The README is short, and both it and the index link every page of the manual.
func TestEveryPageIsListed(t *testing.T) {
	t.Chdir(root)
	all := pages(t)
	if words := len(strings.Fields(all["README.md"])); words > 1200 {
		t.Errorf("README.md has %d words; move details into docs/", words)
	}
	table, _ := section(all["README.md"], "pages")
	for path := range all {
		name, inManual := strings.CutPrefix(path, "docs/")
		if !inManual || name == "README.md" {
			continue
		}
		if !strings.Contains(table, "("+path+")") || !strings.Contains(all["docs/README.md"], "("+name+")") {
			t.Errorf("%s is missing from the table in README.md, or from docs/README.md", path)
		}
	}
}

// Pages and headings that code, alerts and packages name exist.
func TestLinksFromCode(t *testing.T) {
	t.Chdir(root)
	all := pages(t)
	link := regexp.MustCompile(`\b(docs/\w+\.md)(?:#([\w-]+))?`)
	for _, file := range repositoryFiles(t) {
		kinds := []string{"", ".go", ".proto", ".ts", ".tsx", ".yaml", ".service", ".txt"}
		if !slices.Contains(kinds, filepath.Ext(file)) || strings.HasSuffix(file, "_test.go") {
			continue
		}
		for _, name := range link.FindAllStringSubmatch(textOf(t, file), -1) {
			page, exists := all[name[1]]
			if _, found := section(page, name[2]); !exists || !found && !strings.Contains(page, `id="`+name[2]+`"`) {
				t.Errorf("%s names %s, which does not exist", file, name[0])
			}
		}
	}
}

// The table of limits is that of the code.
func TestLimits(t *testing.T) {
	t.Chdir(root)
	bytes := func(n int) string {
		switch {
		case n%(1<<20) == 0:
			return fmt.Sprintf("%d MiB", n>>20)
		case n%(1<<10) == 0:
			return fmt.Sprintf("%d KiB", n>>10)
		}
		return fmt.Sprintf("%d bytes", n)
	}
	var count func(n int) string
	count = func(n int) string {
		if n < 1000 {
			return fmt.Sprint(n)
		}
		return fmt.Sprintf("%s,%03d", count(n/1000), n%1000)
	}
	if tidemark.MaxMessageIDBytes != tidemark.MaxSenderBytes || tidemark.MaxSenderBytes != tidemark.MaxReaderIDBytes || tidemark.MaxReaderIDBytes != tidemark.MaxTypeBytes {
		t.Error("message ids, senders, readers and types differ in their limits: give each a row of its own")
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
		"participants of a conversation": count(tidemark.MaxRecipients) + ", or " + count(tidemark.MaxParticipants) +
			" without fan-out",
	}
	limits, _ := section(pages(t)["docs/concepts/timelines.md"], "limits")
	got := map[string]string{}
	for _, row := range regexp.MustCompile(`(?m)^\| ([a-z].*) \| (.+) \|$`).FindAllStringSubmatch(limits, -1) {
		got[row[1]] = row[2]
	}
	if !maps.Equal(got, want) {
		t.Errorf("docs/concepts/timelines.md has the limits\n%v\nand the code has\n%v", got, want)
	}
}

// The digests in docs/reference/format.md, with which other programs test themselves, are those of TestDigestVectors.
func TestFormatVectors(t *testing.T) {
	t.Chdir(root)
	tested, err := os.ReadFile("digest_test.go")
	if err != nil {
		t.Fatal(err)
	}
	vectors := regexp.MustCompile(`\b[0-9a-f]{32,64}\b`).FindAllString(pages(t)["docs/reference/format.md"], -1)
	if len(vectors) < 9 {
		t.Errorf("docs/reference/format.md has only %d digests", len(vectors))
	}
	for _, vector := range vectors {
		if !strings.Contains(string(tested), vector) {
			t.Errorf("docs/reference/format.md has the digest %s, which no test computes", vector)
		}
	}
}

// separators divide a message in a table "it says" into the texts that the code has: names of nodes,
// left-out values, and alternatives.
var separators = regexp.MustCompile(`…|; or |, or |; |, and |, |"?\bn\d\b"?( is)?`)

// Pages that explain messages quote them as the code has them.
func TestQuotedMessages(t *testing.T) {
	t.Chdir(root)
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

// Commands and targets of make that a page names exist.
func TestNamedCommandsExist(t *testing.T) {
	t.Chdir(root)
	code, makefile := sources(t), textOf(t, "Makefile")
	for _, path := range repositoryFiles(t) {
		if filepath.Ext(path) == ".mk" {
			makefile += textOf(t, path)
		}
	}
	target := regexp.MustCompile("(?m)(?:^    |^|[`$] ?)make ([a-z][a-z0-9-]*)(?:`|$|  | [A-Z]+=)")
	command := regexp.MustCompile("(?m)(?:^ +|[`$] ?)(?:bin/)?tidemark ([a-z]+)")
	commands := map[string]bool{}
	for _, use := range regexp.MustCompile(`Use: +"([a-z]+)`).FindAllStringSubmatch(code, -1) {
		commands[use[1]] = true
	}
	for path, page := range pages(t) {
		if path == "docs/reference/cli.md" {
			continue // generated from the commands
		}
		page = foreign.ReplaceAllString(page, "")
		for _, name := range target.FindAllStringSubmatch(page, -1) {
			// jepsen-NAME runs any nemesis.
			if !strings.Contains(makefile, "\n"+name[1]+":") &&
				!(strings.HasPrefix(name[1], "jepsen-") && strings.Contains(code, `"`+name[1][len("jepsen-"):]+`"`)) {
				t.Errorf("%s names make %s, which is no target", path, name[1])
			}
		}
		for _, name := range command.FindAllStringSubmatch(page, -1) {
			if !commands[name[1]] {
				t.Errorf("%s names the command tidemark %s, which does not exist", path, name[1])
			}
		}
	}
}

// Source files and tests that a page names exist. A page may give the end of a file's path.
func TestNamedFilesExist(t *testing.T) {
	t.Chdir(root)
	all := repositoryFiles(t)
	paths := "/" + strings.Join(all, "\n/") + "\n"
	function := regexp.MustCompile(`\b(?:Test|Fuzz|Benchmark)[A-Z]\w+`)
	tests := map[string]bool{}
	for _, file := range all {
		if strings.HasSuffix(file, "_test.go") {
			for _, name := range regexp.MustCompile(`\nfunc (\w+)\(`).FindAllStringSubmatch(textOf(t, file), -1) {
				tests[name[1]] = true
			}
		}
	}
	file := regexp.MustCompile("[`( ]([a-z][\\w/]*\\.(?:go|md|proto|tsx?))\\b")
	for path, page := range pages(t) {
		for _, name := range file.FindAllStringSubmatch(page, -1) {
			// Commands write the files below build.
			if !strings.Contains(paths, "/"+name[1]+"\n") && !strings.HasPrefix(name[1], "build/") {
				t.Errorf("%s names the file %s, which does not exist", path, name[1])
			}
		}
		for _, name := range function.FindAllString(page, -1) {
			if !tests[name] {
				t.Errorf("%s names %s, which does not exist", path, name)
			}
		}
	}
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

// The page on upgrades names each release, and the oldest version from which the harness upgrades.
func TestOldestVersion(t *testing.T) {
	t.Chdir(root)
	text := strings.Join(strings.Fields(pages(t)["docs/operate/upgrade.md"]), " ")
	if want := "The oldest one is commit `" + compat.OldestFormat.Short() + "`"; !strings.Contains(text, want) {
		t.Errorf("docs/operate/upgrade.md does not say %q", want)
	}
	for _, release := range compat.Releases {
		if !strings.Contains(text, "`"+release.Short()+"`") {
			t.Errorf("docs/operate/upgrade.md does not name the release %s", release.Short())
		}
	}
}

// Pages state the present. They name a commit only as a release, or as the source of a measured figure.
func TestPagesKeepNoDiary(t *testing.T) {
	t.Chdir(root)
	all := pages(t)
	commit := regexp.MustCompile("(?:^|[ `(])([0-9a-f]{7,8})(?:$|[ `).,;:\\n])")
	for path, page := range all {
		if path == "docs/reference/benchmarks.md" {
			continue
		}
		for _, name := range commit.FindAllStringSubmatch(page, -1) {
			isHash := strings.ContainsAny(name[1], "abcdef") && strings.ContainsAny(name[1], "0123456789")
			if isHash && !strings.Contains(all["docs/operate/upgrade.md"], "`"+name[1][:7]+"`") {
				t.Errorf("%s names the commit %s: leave the past to the log of git", path, name[1])
			}
		}
	}
}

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
