package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"strconv"
	"strings"
)

// reader evaluates the arguments of one constructor.
type reader struct {
	*source
	bound map[types.Object]ast.Expr
	// helper is a function whose parameter was needed and has no value.
	helper *ast.FuncLit
	err    error
}

func (r *reader) metric(call *ast.CallExpr) metric {
	match := constructor.FindStringSubmatch(call.Fun.(*ast.SelectorExpr).Sel.Name)
	m := metric{kind: strings.ToLower(match[1])}
	if m.kind == "" {
		m = metric{name: r.text(call.Args[0]), help: r.text(call.Args[1]), labels: r.list(call.Args[2]), kind: "gauge"}
		// A description has no type. Counters have this suffix by the conventions of Prometheus.
		if strings.HasSuffix(m.name, "_total") {
			m.kind = "counter"
		}
		return m
	}
	options := r.value(call.Args[0])
	m.name = r.text(r.field(options, "Name"))
	m.help = r.text(r.field(options, "Help"))
	if match[2] == "Vec" {
		m.labels = r.list(call.Args[1])
	} else if labels := r.field(options, "ConstLabels"); labels != nil {
		m.labels = r.list(labels)
	}
	return m
}

// value follows variables, conversions, and calls of functions that only return something.
func (r *reader) value(e ast.Expr) ast.Expr {
	switch e := e.(type) {
	case *ast.Ident:
		object := r.info.Uses[e]
		if object == nil {
			return e
		}
		if value := r.bound[object]; value != nil {
			return r.value(value)
		}
		r.helper = cmp.Or(r.helper, r.owners[object])
	case *ast.CallExpr:
		if function := r.callee(e); function != nil && len(function.Body.List) == 1 {
			if result, ok := function.Body.List[0].(*ast.ReturnStmt); ok {
				r.bind(e, r.bound)
				return r.value(result.Results[0])
			}
		}
		if strings.HasSuffix(types.ExprString(e.Fun), "Opts") {
			return r.value(e.Args[0])
		}
	}
	return e
}

// field returns the value of a struct's field, or nil.
func (r *reader) field(e ast.Expr, name string) ast.Expr {
	if literal, ok := e.(*ast.CompositeLit); ok {
		for _, element := range literal.Elts {
			if pair, ok := element.(*ast.KeyValueExpr); ok && types.ExprString(pair.Key) == name {
				return pair.Value
			}
		}
	}
	return nil
}

func (r *reader) text(e ast.Expr) string {
	switch e := r.value(e).(type) {
	case *ast.BinaryExpr:
		return r.text(e.X) + r.text(e.Y)
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil {
			return text
		}
	}
	r.err = fmt.Errorf("the name, help or label %s is no constant text", types.ExprString(e))
	return ""
}

// list joins the elements of a slice, or the keys of a map.
func (r *reader) list(e ast.Expr) string {
	literal, ok := r.value(e).(*ast.CompositeLit)
	if !ok {
		if types.ExprString(e) != "nil" {
			r.err = fmt.Errorf("the labels %s are no literal", types.ExprString(e))
		}
		return ""
	}
	var names []string
	for _, element := range literal.Elts {
		if pair, ok := element.(*ast.KeyValueExpr); ok {
			element = pair.Key
		}
		names = append(names, "`"+r.text(element)+"`")
	}
	return strings.Join(names, ", ")
}
