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

// rewrite gives the modules in dir the public path, and deletes their tests. `go mod tidy` downloads what the
// tests of an imported package need, and the SDK's tests start servers.
func rewrite(dir, path string) error {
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
		}
		return nil
	})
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
