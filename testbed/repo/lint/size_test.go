package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"
)

// Limits of the source: a reader takes in a function at one look, and a file in one sitting.
const (
	maxFunctionLines = 70
	maxFileLines     = 500
	// maxColumns counts a tab as tabColumns.
	maxColumns = 120
	tabColumns = 4
)

// Functions, files and lines stay short. Tests have only the limit on files, because a row of a table may be long.
func TestSourceStaysShort(t *testing.T) {
	t.Chdir(root)
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (path == "build" || path != "." && strings.HasPrefix(entry.Name(), ".")),
			entry.Name() == "node_modules":
			return filepath.SkipDir
		case filepath.Ext(path) != ".go" || strings.HasSuffix(path, ".pb.go"):
			return nil
		}
		source, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if lines := strings.Count(string(source), "\n"); lines > maxFileLines {
			t.Errorf("%s has %d lines; limit is %d", path, lines, maxFileLines)
		}
		if strings.HasSuffix(path, "_test.go") {
			return nil
		}
		functions, err := functionsAbove(path, source)
		if err != nil {
			return err
		}
		for _, name := range functions {
			t.Errorf("%s: %s has more than %d lines", path, name, maxFunctionLines)
		}
		for _, line := range linesAbove(string(source)) {
			t.Errorf("%s:%d has more than %d columns", path, line, maxColumns)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func functionsAbove(path string, source []byte) (names []string, err error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, declaration := range file.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if !ok || isList(function) {
			continue
		}
		if files.Position(function.End()).Line-files.Position(function.Pos()).Line >= maxFunctionLines {
			names = append(names, function.Name.Name)
		}
	}
	return names, nil
}

// isList reports whether a function only returns the literal of an array. That is data, which a reader looks up.
func isList(function *ast.FuncDecl) bool {
	if function.Body == nil || len(function.Body.List) != 1 {
		return false
	}
	returned, ok := function.Body.List[0].(*ast.ReturnStmt)
	if !ok || len(returned.Results) != 1 {
		return false
	}
	literal, ok := returned.Results[0].(*ast.CompositeLit)
	if ok {
		_, ok = literal.Type.(*ast.ArrayType)
	}
	return ok
}

func linesAbove(source string) (numbers []int) {
	number := 0
	for line := range strings.Lines(source) {
		number++
		if utf8.RuneCountInString(strings.TrimRight(line, "\n"))+(tabColumns-1)*strings.Count(line, "\t") > maxColumns {
			numbers = append(numbers, number)
		}
	}
	return numbers
}
