package lint

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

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
