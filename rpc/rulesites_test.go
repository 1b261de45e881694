package rpc_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// laterSites ask for grants only while a stream runs, or after a wait for the archive. No row reaches them.
var laterSites = []string{"Service.whileAttached", "Service.Has", "appendStream.answer", "guard.changed"}

// sitesThatAsk returns the methods of package service that ask the guard for a caller's permissions, as Type.method.
func sitesThatAsk(t *testing.T) (sites []string) {
	asks := func(n ast.Node) bool {
		selector, ok := n.(*ast.SelectorExpr)
		if !ok {
			return false
		}
		name, owner := selector.Sel.Name, types.ExprString(selector.X)
		if name == "permissions" { // it is also the name of some fields
			return owner == "g" || strings.HasSuffix(owner, "guard")
		}
		return strings.HasPrefix(name, "authorize") || name == "awaitAllowed" || name == "allows"
	}
	for _, name := range must(filepath.Glob("service/*.go"))(t) {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		for _, declaration := range must(parser.ParseFile(token.NewFileSet(), name, nil, 0))(t).Decls {
			f, ok := declaration.(*ast.FuncDecl)
			if !ok || !slices.ContainsFunc(slices.Collect(ast.Preorder(f)), asks) {
				continue
			}
			site := f.Name.Name
			if f.Recv != nil {
				site = strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*") + "." + site
			}
			sites = append(sites, site)
		}
	}
	return sites
}

// A new place that asks for a grant fails this test until a row of callRules or partRules reaches it. The other tests
// make their callers from that row.
func TestEveryPlaceThatAsksForAGrantHasARule(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var stacks sync.Map // each decision looks at the present rules
		c := startRuleClusterWith(t, 1, rpctest.Options{Auth: func(_ string, o *authn.Options) {
			rules := o.Rules
			o.Rules = func() *access.Rules {
				var stack [32]uintptr
				runtime.Callers(0, stack[:])
				stacks.Store(stack, nil)
				return rules()
			}
		}})
		c.fill()
		caller := c.callerWith(tidemark.Grant{Verbs: tidemark.VerbAdmin})
		stacks.Clear()
		for _, rule := range callRules {
			c.ask(caller, rule)
		}
		for _, rule := range partRules {
			c.ask(caller, rule.callRule)
		}
		reached := map[string]bool{}
		plain := strings.NewReplacer("tidemark/rpc/service.", "", "(*", "", ")", "")
		for key := range stacks.Range {
			stack := key.([32]uintptr)
			for frames, more := runtime.CallersFrames(stack[:]), true; more; {
				var frame runtime.Frame
				frame, more = frames.Next()
				site, _, _ := strings.Cut(plain.Replace(frame.Function), ".func")
				reached[site] = true
			}
		}
		sites := sitesThatAsk(t)
		for _, site := range laterSites {
			if !slices.Contains(sites, site) {
				t.Errorf("%s does not ask for a grant", site)
			}
		}
		for _, site := range sites {
			if !reached[site] && !slices.Contains(laterSites, site) {
				t.Errorf("%s asks for a grant, and no row of callRules or partRules reaches it", site)
			}
		}
	})
}
