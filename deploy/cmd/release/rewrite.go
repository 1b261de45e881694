package main

import (
	"bytes"
	"fmt"
	"go/format"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const ownPath = "tidemark"

// inGoMod matches the module's own path where a go.mod declares, requires or replaces it.
var inGoMod = regexp.MustCompile(`(?m)^(module |require |replace |\t)` + ownPath + `([/ ]|$)`)

// rewrite gives the modules and the pages in dir the public path, and deletes the tests. `go mod tidy` downloads what
// the tests of an imported package need, and the SDK's tests start servers.
func rewrite(dir, path, tag string) error {
	return filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && entry.Name() == "testdata":
			return filepath.SkipDir
		case strings.HasSuffix(file, "_test.go"):
			return os.Remove(file)
		case entry.Name() == "go.mod":
			return edit(file, func(text []byte) ([]byte, error) {
				return inGoMod.ReplaceAll(text, []byte("${1}"+path+"${2}")), nil
			})
		case strings.HasSuffix(file, ".go"):
			return edit(file, func(source []byte) ([]byte, error) { return withImportsOf(path, source) })
		case strings.HasSuffix(file, ".md"):
			return edit(file, func(page []byte) ([]byte, error) { return releasedPage(string(page), path, tag), nil })
		}
		return nil
	})
}

var (
	// importOnPage matches an import of the module in a page's code, up to the end of ownPath.
	importOnPage = regexp.MustCompile(`(?m)^(\t|import )((?:\w+ )?")` + ownPath + `((?:/[\w/]+)?")$`)
	// onlyOnMain matches a paragraph that is wrong for a module with a public path, and the comment that marks it.
	onlyOnMain = regexp.MustCompile(`\n<!-- not in a release -->\n(?:.+\n)+`)
	linkToTest = regexp.MustCompile(`\[([^][]+)\]\((?:\.\./)*([^)\s]+_test\.go)\)`)
)

// releasedPage returns a page whose imports, commands and links work at the tag.
func releasedPage(page, path, tag string) []byte {
	const placeholder = "HOST/OWNER/" + ownPath
	page = onlyOnMain.ReplaceAllString(page, "")
	page = importOnPage.ReplaceAllString(page, "${1}${2}"+path+"${3}")
	page = linkToTest.ReplaceAllString(page, "$1 (`$2` on the branch `main`)")
	return []byte(strings.NewReplacer(
		"go mod edit -replace "+ownPath+"="+placeholder+"@main", "go get "+path+"@"+tag,
		placeholder, path,
	).Replace(page))
}

func edit(file string, change func([]byte) ([]byte, error)) error {
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if content, err = change(content); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return os.WriteFile(file, content, 0o644)
}

// withImportsOf returns source with path in place of ownPath in its imports. Other strings stay: "tidemark" is
// also the domain of errors and the scheme of certificates.
func withImportsOf(path string, source []byte) ([]byte, error) {
	files := token.NewFileSet()
	parsed, err := parser.ParseFile(files, "", source, parser.ImportsOnly)
	if err != nil {
		return nil, err
	}
	for _, imported := range slices.Backward(parsed.Imports) {
		quoted := imported.Path.Value
		if quoted == `"`+ownPath+`"` || strings.HasPrefix(quoted, `"`+ownPath+`/`) {
			at := files.Position(imported.Path.Pos()).Offset + len(`"`)
			source = slices.Concat(source[:at], []byte(path), source[at+len(ownPath):])
		}
	}
	// The fault harness builds the binary by this name.
	const program = `/cmd/tidemark"`
	return format.Source(bytes.ReplaceAll(source, []byte(`"`+ownPath+program), []byte(`"`+path+program)))
}
