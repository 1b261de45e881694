package cli

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

// JavaScript, jq and others round numbers of more than 53 bits, so 64-bit numbers are printed as
// strings.
func TestLongNumbersAreStringsInJSON(t *testing.T) {
	t.Parallel()
	var files []string
	for _, pattern := range []string{"*.go", "*/*.go", "../audit/*.go"} {
		found, err := filepath.Glob(pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("%s: %v", pattern, err)
		}
		files = append(files, found...)
	}
	set := token.NewFileSet()
	for _, name := range files {
		file, err := parser.ParseFile(set, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			field, ok := node.(*ast.Field)
			if !ok || field.Tag == nil {
				return true
			}
			kind := field.Type
			if pointer, ok := kind.(*ast.StarExpr); ok {
				kind = pointer.X
			}
			long := false
			switch kind := kind.(type) {
			case *ast.Ident:
				long = kind.Name == "uint64" || kind.Name == "int64"
			case *ast.SelectorExpr:
				long = kind.Sel.Name == "SeqID"
			}
			if long && !strings.Contains(field.Tag.Value, ",string") {
				t.Errorf("%s: %s must have the option string", set.Position(field.Pos()), field.Tag.Value)
			}
			return true
		})
	}
}
