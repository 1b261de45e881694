package lint

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A layering divides the files of one package into the database's and those of the messenger's features.
type layering struct {
	path string
	// features are what the names of the features' files begin with.
	features []string
	// hooks is the file through which the database calls them. The database may use its functions, and embed its
	// structs. Its fields, variables and aliases would only be other names for a feature, so they count as one.
	hooks string
	// lists are files of the database that may name features, because they have a row for each.
	lists []string
}

var layerings = []layering{
	{
		path: "tidemark/pebblestore",
		features: []string{
			"block", "catchup", "dialog", "receipt", "tag", "thread", "timer", "user", "upgradedialogs", "upgradeusers",
		},
		hooks: "features.go",
		lists: []string{"tables.go"},
	},
	{
		path:     "tidemark/fsm",
		features: []string{"block", "channel", "dialog", "reaction", "tag", "thread", "timer", "user"},
		hooks:    "features.go",
		lists:    []string{"fields.go"},
	},
}

// Within a package, features use the database, and the database does not know them. So it can be read alone.
func TestDatabaseNamesNoFeature(t *testing.T) {
	t.Chdir(root)
	for _, l := range layerings {
		positions := token.NewFileSet()
		paths, imports := compiledPackage(t, positions, l.path)
		var files []*ast.File
		for _, path := range paths {
			files = append(files, parseSource(t, positions, path, nil))
		}
		for _, prefix := range slices.Concat(l.features, l.lists, []string{l.hooks}) {
			if !slices.ContainsFunc(paths, func(path string) bool { return strings.HasPrefix(filepath.Base(path), prefix) }) {
				t.Errorf("no file of %s begins with %q; correct its row in layerings", l.path, prefix)
			}
		}
		wrong := l.wrongUses(t, positions, files, imports)
		if len(wrong) > 0 {
			t.Errorf("the database in %s names features:\n%s\n"+
				"Call the feature from a function in %s, and keep its state in a struct there. "+
				"If the name belongs to the database, move its declaration to a file of the database. "+
				"If the file that uses it belongs to a feature, begin its name with the feature: one of %v, "+
				"or a new one that you add to layerings.",
				l.path, strings.Join(wrong, "\n"), l.hooks, l.features)
		}
	}
}

// The rule goes by what a name means, and not by how it is spelled.
func TestWrongUsesOfFeatures(t *testing.T) {
	positions := token.NewFileSet()
	var files []*ast.File
	for name, source := range map[string]string{
		"poll.go": `type poll struct{ votes int }
			func (s *store) vote() { s.write() }`,
		"features.go": `type storeFeatures struct{ polls poll }
			type other = poll
			func (s *store) onWrite() { s.vote() }`,
		"tables.go": `var rows = []any{poll{}}`,
		"store.go": `type store struct{ storeFeatures }
			func (s *store) write() { vote := len(rows); _ = vote; s.onWrite() }
			func (s *store) method() { s.vote() }
			func (s *store) field() int { return s.polls.votes }
			var alias other`,
	} {
		files = append(files, parseSource(t, positions, name, "package p; "+source))
	}
	l := layering{path: "p", features: []string{"poll"}, hooks: "features.go", lists: []string{"tables.go"}}
	want := []string{
		"store.go:3 uses vote of poll.go",
		"store.go:4 uses polls of features.go",
		"store.go:4 uses votes of poll.go",
		"store.go:5 uses other of features.go",
	}
	if got := l.wrongUses(t, positions, files, nil); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// wrongUses returns the places at which a file of the database names a feature.
func (l layering) wrongUses(t *testing.T, positions *token.FileSet, files []*ast.File, imports types.Importer) []string {
	t.Helper()
	info := types.Info{Uses: map[*ast.Ident]types.Object{}}
	checked, err := (&types.Config{Importer: imports}).Check(l.path, positions, files, &info)
	if err != nil {
		t.Fatal(err)
	}
	var wrong []string
	for name, object := range info.Uses {
		at := positions.Position(name.Pos())
		user := filepath.Base(at.Filename)
		if object.Pkg() != checked || l.isFeature(user) || user == l.hooks || slices.Contains(l.lists, user) {
			continue
		}
		home := filepath.Base(positions.Position(object.Pos()).Filename)
		if l.isFeature(home) || home == l.hooks && !isHook(object) {
			wrong = append(wrong, fmt.Sprintf("%s:%d uses %s of %s", user, at.Line, name.Name, home))
		}
	}
	slices.Sort(wrong)
	return slices.Compact(wrong)
}

func (l layering) isFeature(file string) bool {
	return slices.ContainsFunc(l.features, func(prefix string) bool { return strings.HasPrefix(file, prefix) })
}

// isHook reports whether the database may use a declaration of the file of hooks.
func isHook(object types.Object) bool {
	switch object := object.(type) {
	case *types.Func:
		return true
	case *types.TypeName:
		return !object.IsAlias()
	}
	return false
}

// compiledPackage returns the source files of a package, and its imports as the compiler has left them in its cache.
func compiledPackage(t *testing.T, positions *token.FileSet, path string) (files []string, imports types.Importer) {
	t.Helper()
	list := exec.Command("go", "list", "-export", "-deps", "-json=ImportPath,Dir,GoFiles,Export", path)
	list.Stderr = t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list %s: %v", path, err)
	}
	exports := map[string]string{}
	for listed := json.NewDecoder(bytes.NewReader(out)); listed.More(); {
		var p struct {
			ImportPath, Dir, Export string
			GoFiles                 []string
		}
		if err := listed.Decode(&p); err != nil {
			t.Fatalf("go list %s: %v", path, err)
		}
		exports[p.ImportPath] = p.Export
		if p.ImportPath == path {
			for _, name := range p.GoFiles {
				files = append(files, filepath.Join(p.Dir, name))
			}
		}
	}
	open := func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) }
	return files, importer.ForCompiler(positions, "gc", open)
}

// parseSource reads the file if source is nil.
func parseSource(t *testing.T, positions *token.FileSet, path string, source any) *ast.File {
	t.Helper()
	file, err := parser.ParseFile(positions, path, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	return file
}
