package lint

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/testbed/must"
)

// The page of limits has a row for each constant of the root package that begins with Max, with its value.
func TestLimits(t *testing.T) {
	t.Chdir(root)
	const page = "docs/reference/limits.md"
	want := limitsOfCode(t)
	row := regexp.MustCompile("(?m)\\| ([^|]+) \\| `(Max\\w+)` \\|$")
	for _, cells := range row.FindAllStringSubmatch(textOf(t, page), -1) {
		shown, name := cells[1], cells[2]
		if value, exists := want[name]; !exists {
			t.Errorf("%s lists %s twice, or the code has no such constant", page, name)
		} else if shown != value {
			t.Errorf("%s says that %s is %s, and the code says %s", page, name, shown, value)
		}
		delete(want, name)
	}
	for name, value := range want {
		t.Errorf("%s lacks %s, which is %s", page, name, value)
	}
}

// limitsOfCode returns the limits of the root package by name, written as the page writes them.
func limitsOfCode(t *testing.T) map[string]string {
	t.Helper()
	const year = 365 * 24 * time.Hour
	limits := map[string]string{
		"MaxLifetime":    fmt.Sprintf("%g years", tidemark.MaxLifetime.Hours()/year.Hours()),
		"MaxKeyLifetime": fmt.Sprintf("%g years", tidemark.MaxKeyLifetime.Hours()/year.Hours()),
		"MaxClockSkew":   fmt.Sprintf("%d ms", tidemark.MaxClockSkew.Milliseconds()),

		"MaxEntryBytes":    withByteUnit(raftlog.MaxEntryBytes),
		"MaxEntryCommands": withCommas(raftlog.MaxEntryCommands),
		"MaxTrimMessages":  withCommas(raftlog.MaxTrimMessages),
		"MaxExplained":     withCommas(query.MaxExplained),
	}
	scope := rootDeclarations()
	for _, name := range scope.Names() {
		limit, isConstant := scope.Lookup(name).(*types.Const)
		if !isConstant || !strings.HasPrefix(name, "Max") || limits[name] != "" {
			continue
		}
		switch value, known := constant.Int64Val(limit.Val()); {
		case !known:
			t.Errorf("%s depends on another package: add it to the map in limitsOfCode", name)
		case strings.HasSuffix(name, "Bytes"):
			limits[name] = withByteUnit(value)
		default:
			limits[name] = withCommas(value)
		}
	}
	return limits
}

// rootDeclarations reads the root package from its source, so that a new constant cannot be overlooked.
func rootDeclarations() *types.Scope {
	positions := token.NewFileSet()
	var files []*ast.File
	for _, path := range must.Get(filepath.Glob("*.go")) {
		if !strings.HasSuffix(path, "_test.go") {
			files = append(files, must.Get(parser.ParseFile(positions, path, nil, 0)))
		}
	}
	// Loading the imports is slow, and plain numbers do not need them. The errors about them are expected.
	config := types.Config{IgnoreFuncBodies: true, Error: func(error) {}}
	checked, _ := config.Check("tidemark", positions, files, nil)
	return checked.Scope()
}

func withByteUnit(n int64) string {
	switch {
	case n%(1<<20) == 0:
		return fmt.Sprintf("%d MiB", n>>20)
	case n%(1<<10) == 0:
		return fmt.Sprintf("%d KiB", n>>10)
	}
	return fmt.Sprintf("%d bytes", n)
}

func withCommas(n int64) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", withCommas(n/1000), n%1000)
}
