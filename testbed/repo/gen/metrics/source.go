package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

type metric struct{ name, kind, labels, help string }

// source is one package, with what is needed to follow a name to its value.
type source struct {
	files *token.FileSet
	info  types.Info
	// values has the first value of each variable, and the declaration of each function as a literal.
	values map[types.Object]ast.Expr
	// owners has the function of each parameter.
	owners map[types.Object]*ast.FuncLit
	calls  []*ast.CallExpr
}

// constructor matches the functions of the Prometheus library that declare a metric.
var constructor = regexp.MustCompile(`^New(?:(Counter|Gauge|Histogram|Summary)(Vec|Func)?|Desc)$`)

// inPackage returns the metrics that the package in dir declares.
func inPackage(dir string) ([]metric, error) {
	s, err := load(dir)
	if s == nil {
		return nil, err
	}
	var all []metric
	for _, call := range s.calls {
		if function, ok := call.Fun.(*ast.SelectorExpr); ok && constructor.MatchString(function.Sel.Name) {
			found, err := s.expand(call, s.values)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", s.files.Position(call.Pos()), err)
			}
			all = append(all, found...)
		}
	}
	return all, nil
}

// load returns nil for a package that does not import the Prometheus library.
func load(dir string) (*source, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	s := &source{files: token.NewFileSet(), values: map[types.Object]ast.Expr{}}
	s.owners = map[types.Object]*ast.FuncLit{}
	var files []*ast.File
	imported := false
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), ".go") || strings.HasSuffix(entry.Name(), "_test.go") {
			continue
		}
		file, err := parser.ParseFile(s.files, filepath.Join(dir, entry.Name()), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
		for _, spec := range file.Imports {
			imported = imported || strings.Contains(spec.Path.Value, "client_golang/prometheus")
		}
	}
	if !imported {
		return nil, nil
	}
	s.info.Defs = map[*ast.Ident]types.Object{}
	s.info.Uses = map[*ast.Ident]types.Object{}
	// Only the package's own names matter. The errors are those of imports, which are not loaded.
	_, _ = (&types.Config{Error: func(error) {}}).Check(dir, s.files, files, &s.info)
	for _, file := range files {
		ast.Inspect(file, s.note)
	}
	return s, nil
}

// note records the declarations and calls of a node.
func (s *source) note(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.CallExpr:
		s.calls = append(s.calls, node)
	case *ast.FuncDecl:
		function := &ast.FuncLit{Type: node.Type, Body: node.Body}
		s.values[s.info.Defs[node.Name]] = function
		s.note(function)
	case *ast.FuncLit:
		for _, parameter := range s.parameters(node) {
			s.owners[parameter] = node
		}
	case *ast.ValueSpec:
		for i, value := range node.Values {
			s.values[s.info.Defs[node.Names[i]]] = value
		}
	case *ast.AssignStmt:
		for i, value := range node.Rhs {
			if name, ok := node.Lhs[i].(*ast.Ident); ok && s.info.Defs[name] != nil {
				s.values[s.info.Defs[name]] = value
			}
		}
	}
	return true
}

func (s *source) parameters(function *ast.FuncLit) (all []types.Object) {
	for _, field := range function.Type.Params.List {
		for _, name := range field.Names {
			all = append(all, s.info.Defs[name])
		}
	}
	return all
}

// callee returns the function of this package that is called, or nil.
func (s *source) callee(call *ast.CallExpr) *ast.FuncLit {
	name, _ := call.Fun.(*ast.Ident)
	function, _ := s.values[s.info.Uses[name]].(*ast.FuncLit)
	return function
}

// bind adds the arguments of a call to values, as those of its function's parameters.
func (s *source) bind(call *ast.CallExpr, values map[types.Object]ast.Expr) {
	function := s.callee(call)
	parameters := s.parameters(function)
	for i, parameter := range parameters {
		fields := function.Type.Params.List
		_, variadic := fields[len(fields)-1].Type.(*ast.Ellipsis)
		if variadic && i == len(parameters)-1 && !call.Ellipsis.IsValid() {
			values[parameter] = &ast.CompositeLit{Elts: call.Args[i:]}
		} else {
			values[parameter] = call.Args[i]
		}
	}
}

// expand returns the metric of a constructor's call. A call within a helper gives one metric for each call of the
// helper.
func (s *source) expand(call *ast.CallExpr, values map[types.Object]ast.Expr) ([]metric, error) {
	r := reader{source: s, bound: maps.Clone(values)}
	m := r.metric(call)
	if r.helper == nil {
		return []metric{m}, r.err
	}
	var all []metric
	for _, site := range s.calls {
		if s.callee(site) != r.helper {
			continue
		}
		bound := maps.Clone(values)
		s.bind(site, bound)
		found, err := s.expand(call, bound)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("found no call of the helper at %s", s.files.Position(r.helper.Pos()))
	}
	return all, nil
}
