//go:build linux

package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"tidemark/jepsen/host"
	"tidemark/jepsen/nemesis"
	"tidemark/testbed/must"
)

func TestListNamesEachExceptionToAll(t *testing.T) {
	var out strings.Builder
	list := listCommand()
	list.SetOut(&out)
	list.Run(list, nil)
	named := strings.Fields(regexp.MustCompile(`(?m)^  all .*`).FindString(out.String()))
	all := must.Get(nemesis.Choose([]string{"all"}, func(host.Feature) bool { return true }))
	for _, n := range nemesis.All() {
		isInAll := slices.ContainsFunc(all, func(chosen nemesis.Nemesis) bool { return chosen.Name == n.Name })
		if isInAll == slices.Contains(named, n.Name) {
			t.Errorf("%s is in the mix all: %v; the list says %q", n.Name, isInAll, named)
		}
	}
}
